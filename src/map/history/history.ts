/**
 * Histories of Jepsen tests, as traces in which only clients act: one for each register. steps.ts reads what clients did and were told (edn-steps.ts and
 * edn.ts, where it is in EDN), operations.ts says what that means for a register; here it becomes events.
 */
import { traceError } from '../../trace/parse/errors.js';
import type { Trace, TracedEvent } from '../../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import type { Operation } from './operations.js';
import { areKeyed, foundBy, operationOf } from './operations.js';
import type { Step } from './step.js';
import { stepsIn } from './steps.js';

/** Of all registers of a file. */
const MOST_STEPS = 4_000_000;

/** What clients did with one register. */
interface Register {
  readonly clients: Set<string>;
  /** Somebody found no value. */
  isFoundEmpty: boolean;
  readonly events: TracedEvent[];
}

const newRegister = (): Register => ({ clients: new Set(), isFoundEmpty: false, events: [] });

/** The registers of a history. Throws TraceError for what is none of registers. */
export async function registersIn(
  file: string,
  input: AsyncIterable<Uint8Array>,
): Promise<readonly Trace[]> {
  const steps: Step[] = [];
  for await (const some of stepsIn(input, file)) {
    for (const step of some) steps.push(step);
    if (steps.length > MOST_STEPS)
      throw traceError(
        'TOO_MANY_EVENTS',
        { file },
        {
          expected: `a history of at most ${MOST_STEPS} steps`,
          got: 'more',
          hint: 'check a part of its registers at a time',
        },
      );
  }
  const registers = registersOf(steps, file);
  // Clients that did nothing put nothing to the test, and that is a verdict, too.
  if (registers.size === 0) registers.set('', newRegister());
  return [...registers].map(([key, register]) => ({
    file,
    header: headerOf(key, register),
    headerLine: 1,
    events: register.events,
    warnings: [],
  }));
}

/** By their keys. */
function registersOf(steps: readonly Step[], file: string): Map<string, Register> {
  const registers = new Map<string, Register>();
  const open = new Map<number, Operation | null>();
  const isKeyed = areKeyed(steps);
  for (const [index, step] of steps.entries()) {
    const { process, type, line } = step;
    const operation = type === ':invoke' ? operationOf(step, isKeyed, file) : open.get(process);
    if (operation === undefined && type === ':ok')
      throw traceError(
        'BAD_VALUE',
        { file, line },
        {
          expected: `an :invoke of process ${process} before its :ok`,
          got: 'none',
          hint: 'a history is judged from its beginning on',
        },
      );
    if (type === ':invoke') open.set(process, operation!);
    else open.delete(process);
    if (operation == null) continue;
    let register = registers.get(operation.key);
    if (register === undefined) registers.set(operation.key, (register = newRegister()));
    const at = String(process);
    register.clients.add(at);
    register.isFoundEmpty ||= type === ':ok' && findsNothing(operation, step);
    const said = type === ':invoke' ? operation.wanted : answerTo(operation, step);
    register.events.push({
      line: index + 2,
      event: { at, ...said, loc: `${file}:${line}` } as TraceEvent,
    });
  }
  return registers;
}

const findsNothing = (operation: Operation, step: Step): boolean =>
  operation.wanted.does === 'read'
    ? foundBy(operation, step) === null
    : operation.wanted.expected === null;

function answerTo(operation: Operation, step: Step): object {
  if (step.type === ':fail') return { kind: 'failed' };
  if (step.type === ':info') return { kind: 'unknown' };
  return {
    kind: 'returned',
    ...(operation.wanted.does === 'read' && { value: foundBy(operation, step) }),
  };
}

/** The register itself is a node that logs nothing. */
const headerOf = (
  key: string,
  { clients, isFoundEmpty }: Register,
): TraceHeader & { readonly 'x-mapped': true } => ({
  format: 'paxos-trace',
  version: '1.1',
  ...(key !== '' && { id: key, title: `register ${key}` }),
  profile: 'register',
  nodes: [
    { id: 'register', roles: ['acceptor'] },
    ...[...clients].map((id) => ({ id, roles: ['client' as const] })),
  ],
  quorums: { kind: 'majority' },
  ballots: { kind: 'integer' },
  order: 'total',
  complete: ['propose'],
  durable: 'before-send',
  source: { implementation: 'clients of a Jepsen test' },
  // Nothing was written. Some systems have a zero then, and whoever finds none cannot tell.
  initial: isFoundEmpty ? null : 0,
  // Reports show where the history says it, not these lines.
  'x-mapped': true,
});
