/** Words errors in terms of a module's exports and methods. Its author never sees the protocol. */
import { inspect } from 'node:util';
import { isObject } from '../../../base/objects.js';
import { truncateText } from '../../../report/text/lines.js';
import type { DriveCommand, InitCommand } from '../../../trace/wire/wire.js';
import { rewordForModule } from '../../terms.js';
import { DriverError } from '../error.js';
import type { AnsweringRole } from '../validate.js';
import { findAnswerProblem } from '../validate.js';

type Fields = Readonly<Record<string, unknown>>;
type Role = InitCommand['role'];

export const MODULE_REFERENCE = 'See "In-process modules" in spec/driver-protocol.md.';

export const EXCEPTION_HINT =
  'Fix the exception in the module. If a handler does not expect this input, ' +
  "return { skip: { reason: '...' } }.";

const MAX_VALUE_CHARS = 300;

/** Formats a value as JavaScript, on one line. */
export const showValue = (value: unknown): string =>
  truncateText(inspect(value, { breakLength: Infinity, compact: true, depth: 4 }), MAX_VALUE_CHARS);

/** Formats the keys that lead to a value, as in `votes[0].ballot`. */
export const formatPath = ([root = '', ...keys]: readonly string[]): string =>
  root + keys.map((key) => (/^\d+$/.test(key) ? `[${key}]` : `.${key}`)).join('');

export const moduleError = (problem: string, hint: string): DriverError =>
  new DriverError('ADAPTER_INVALID_ANSWER', `The module ${problem}`, {}, hint);

/** Rewords an error of a suite, which does not know whether it drives an adapter or a module. */
export function addressToModule(error: DriverError): DriverError {
  // An exception's text is the user's own.
  if (error.reported === undefined) error.message = rewordForModule(error.message);
  error.hint = rewordForModule(error.hint);
  return error;
}

/** Shows what a method returned, why that is invalid, and a valid result. */
export function explainInvalidAnswer(
  command: DriveCommand,
  answer: Fields,
  role: Role,
  schemaRole: AnsweringRole,
): { readonly message: string; readonly hint: string } {
  const { result, resultPath } = findResult(answer, role);
  const problem = findAnswerProblem(command.command, answer, schemaRole, (path) =>
    path[0] === 'decided'
      ? formatPath(['tells()', ...path.slice(1)])
      : formatPath(['result', ...path.slice(resultPath.length)]),
  );
  return {
    message: `returned ${showValue(result)} from ${showCall(command)}, but ${problem ?? 'that is invalid'}`,
    hint: `${showValidResult(command, answer, role)} ${MODULE_REFERENCE}`,
  };
}

/** Finds a method's result in the answer that was built around it. */
function findResult(answer: Fields, role: Role): { result: unknown; resultPath: string[] } {
  const { id: _id, ok: _ok, settings: _settings, ...body } = answer;
  const { out, ...others } = body;
  if (role === 'node')
    return { result: Array.isArray(out) && out.length === 0 ? others : body, resultPath: [] };
  if ('state' in body) return { result: body.state, resultPath: ['state'] };
  if (!Array.isArray(out)) return { result: body, resultPath: [] };
  return out.length === 1
    ? { result: out[0], resultPath: ['out', '0'] }
    : { result: out, resultPath: ['out'] };
}

function showCall(command: DriveCommand): string {
  if (command.command === 'deliver') return `deliver(${showValue(command.message)})`;
  if (command.command === 'propose') return `propose(${showValue(command.value)})`;
  if (command.command === 'fire') return `fire(${showValue(command.timer)})`;
  return command.command === 'init' ? 'start()' : `${command.command}()`;
}

export const EFFECTS_HINT =
  "Return { out: [{ to: 'n2', message }], events: [{ kind: 'decided', value }], " +
  "timers: [{ id: 'retry', after: 100 }] }, some of these fields, or nothing.";

function showValidResult(command: DriveCommand, answer: Fields, role: Role): string {
  if ('skip' in answer) return "To skip an input, return { skip: { reason: '...' } }.";
  if (command.command === 'state' && role === 'acceptor')
    return "Return { promised: 1, votes: [{ ballot: 1, value: 'x' }] }.";
  if (command.command === 'state' || command.command === 'snapshot') return 'Return JSON data.';
  if (role === 'node') return EFFECTS_HINT;
  if (role === 'learner') return "Return { kind: 'decided', value }, or nothing.";
  const request = command.command === 'deliver' && isObject(command.message) ? command.message : {};
  if (role === 'leader' && request.kind !== 'prepare' && request.kind !== 'accept')
    return (
      "Return { kind: 'prepare', ballot }, { kind: 'accept', ballot, value }, " +
      'an array of messages, or nothing.'
    );
  // Both replies are shown, because whoever has one wrong usually has the other wrong too.
  const { ballot = 1, value = 'x', slot } = request;
  const vote = { kind: 'accepted', ballot, ...(slot !== undefined && { slot }), value };
  return (
    `Answer a prepare with ${showValue({ kind: 'promise', ballot, votes: [] })}, and list the ` +
    'latest vote in votes as { ballot, value }, with its slot in Multi-Paxos. ' +
    `Answer an accept with ${showValue(vote)}. To refuse, return nothing.`
  );
}
