/** Words errors in terms of a module's exports and methods. Its author never sees the protocol. */

import { inspect } from 'node:util';
import { isObject } from '../../../base/objects.js';
import { truncateText } from '../../../base/truncate-text.js';
import type { DriveCommand, InitCommand } from '../../../trace/wire/wire.js';
import { DriverError } from '../error.js';
import { type AnsweringRole, findAnswerProblem } from '../validate.js';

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

const NEVER_SETTLES_HINT =
  'Look for a lock that is not released, or a path that calls neither resolve nor reject.';

/** `limitMs` is the time after which the call was given up, if it might yet have ended. */
export function stuckCallError(command: DriveCommand, limitMs: number | undefined): DriverError {
  const isStart = command.command === 'init';
  const call = isStart ? "the module's factory or start()" : `the module's ${showCall(command)}`;
  return new DriverError(
    'ADAPTER_TIMEOUT',
    `The promise from ${call} ${limitMs === undefined ? 'never settles' : `did not settle within ${limitMs / 1000} s`}`,
    { command: JSON.stringify(command) },
    NEVER_SETTLES_HINT + (limitMs === undefined ? '' : ' If it is just slow, raise --timeout.'),
  );
}

/** For an exception in a callback, or a rejection that nothing handles. */
export function strayModuleError(error: unknown): DriverError {
  const reported = error instanceof Error ? (error.stack ?? error.message) : showValue(error);
  return new DriverError(
    'ADAPTER_ERROR',
    `The module failed in a callback, or in a promise that nothing awaits: ${reported}`,
    { reported },
    'Fix this error. Let each handler await the work that it starts, so that the report can name the input.',
  );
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
