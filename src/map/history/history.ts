/**
 * Converts a Jepsen history to one trace per register, in which only clients log events. steps.ts
 * reads the invocations and completions (with edn-steps.ts and edn.ts for EDN), and operations.ts
 * interprets them as register operations.
 */
import { traceError } from '../../trace/parse/errors.js';
import type { Trace, TracedEvent } from '../../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import type { Operation } from './operations.js';
import { isKeyedHistory, readResultOf, operationOf } from './operations.js';
import type { HistoryStep } from './step.js';
import { readSteps } from './steps.js';

/** The maximum number of entries in a Jepsen history file, across all registers. */
const MAX_STEPS = 4_000_000;

/** The client events of one register. */
interface RegisterHistory {
  readonly clients: Set<string>;
  /** True if a successful read or compare-and-set found the register empty. */
  wasSeenEmpty: boolean;
  readonly events: TracedEvent[];
}

const newRegister = (): RegisterHistory => ({
  clients: new Set(),
  wasSeenEmpty: false,
  events: [],
});

/**
 * Returns one trace for each register in a history. Throws a TraceError if it is not a valid
 * register history.
 */
export async function readJepsenHistory(
  file: string,
  input: AsyncIterable<Uint8Array>,
): Promise<readonly Trace[]> {
  const steps: HistoryStep[] = [];
  for await (const batch of readSteps(input, file)) {
    for (const step of batch) steps.push(step);
    if (steps.length > MAX_STEPS)
      throw traceError(
        'TOO_MANY_EVENTS',
        { file },
        {
          expected: `a history of at most ${MAX_STEPS} entries`,
          got: 'more',
          hint: 'Split the history by register, and check each part separately.',
        },
      );
  }
  const registers = groupByRegister(steps, file);
  // A history without client operations still gets an empty trace, so that its verdict is
  // inconclusive.
  if (registers.size === 0) registers.set('', newRegister());
  return [...registers].map(([key, register]) => ({
    file,
    header: headerOf(key, register),
    headerLine: 1,
    events: register.events,
    warnings: [],
  }));
}

/**
 * Converts Jepsen history entries to client events, grouped by the key of the register that they
 * access.
 */
function groupByRegister(
  steps: readonly HistoryStep[],
  file: string,
): Map<string, RegisterHistory> {
  const registers = new Map<string, RegisterHistory>();
  const pendingByProcess = new Map<number, Operation | null>();
  const isKeyed = isKeyedHistory(steps);
  for (const [index, step] of steps.entries()) {
    const { process, type, line } = step;
    const operation =
      type === ':invoke' ? operationOf(step, isKeyed, file) : pendingByProcess.get(process);
    if (operation === undefined && type === ':ok')
      throw traceError(
        'BAD_VALUE',
        { file, line },
        {
          expected: `an :invoke of process ${process} before its :ok`,
          got: 'none',
          hint: 'Pass the complete history, including its start.',
        },
      );
    if (type === ':invoke') pendingByProcess.set(process, operation!);
    else pendingByProcess.delete(process);
    if (operation == null) continue;
    let register = registers.get(operation.key);
    if (register === undefined) registers.set(operation.key, (register = newRegister()));
    const at = String(process);
    register.clients.add(at);
    register.wasSeenEmpty ||= type === ':ok' && findsRegisterEmpty(operation, step);
    const eventFields = type === ':invoke' ? operation.request : completionFields(operation, step);
    register.events.push({
      line: index + 2,
      event: { at, ...eventFields, loc: `${file}:${line}` } as TraceEvent,
    });
  }
  return registers;
}

const findsRegisterEmpty = (operation: Operation, step: HistoryStep): boolean =>
  operation.request.does === 'read'
    ? readResultOf(operation, step) === null
    : operation.request.expected === null;

function completionFields(operation: Operation, step: HistoryStep): object {
  if (step.type === ':fail') return { kind: 'failed' };
  if (step.type === ':info') return { kind: 'unknown' };
  return {
    kind: 'returned',
    ...(operation.request.does === 'read' && { value: readResultOf(operation, step) }),
  };
}

/**
 * Builds the trace header for one register. The system under test is declared as a single node that
 * logs no events.
 */
const headerOf = (
  key: string,
  { clients, wasSeenEmpty }: RegisterHistory,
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
  // Some systems return 0 for a register that was never written. Assume an initial value of 0,
  // unless a client found the register empty.
  initial: wasSeenEmpty ? null : 0,
  // This flag makes reports cite the lines of the Jepsen history instead of the generated trace
  // lines.
  'x-mapped': true,
});
