/**
 * Exports a trace as records for `ndJsonDeserialize` in TLA+'s Json module. All records have the
 * same fields. Ballots are ranks from 1 and values are numbers from 1; 0 means none and -1 means
 * not logged.
 */
import type { Vote } from '../../model/types.js';
import { NO_BALLOT } from '../../model/types.js';
import type { CompiledTrace } from '../check/rules/compile.js';
import { compileTrace } from '../check/rules/compile.js';
import { highestVoteAmong, isNoBallot, translateVotes } from '../check/rules/symbol-table.js';
import type { Trace } from '../trace/trace.js';
import type { TraceEvent } from '../trace/wire/wire.js';
import type { ConvertedEventFields } from './convert.js';
import { assignSafeNames } from './convert.js';

/** Returns true if the ID is written identically in JSON and TLA+. */
const isSafeId = (id: string): boolean => /^[\w .:@/+-]+$/.test(id);

export const tlaNodeNames = ({ header }: Trace): Map<string, string> =>
  assignSafeNames(
    header.nodes.map(({ id }) => id),
    isSafeId,
    'node',
  );

const NOT_LOGGED = -1;

interface TlaRecord {
  readonly kind: string;
  readonly at: string;
  /** The event's ballot, or for a restart or state event, the promised ballot. */
  readonly bal: number;
  readonly val: number;
  /** The ballot of the highest reported vote. `mval` is its value. */
  readonly mbal: number;
  readonly mval: number;
  /**
   * The acceptors whose messages were used. If they were not logged, it is empty and `named` is
   * false.
   */
  readonly quorum: readonly string[];
  readonly named: boolean;
}

/** Converts a value's index to its number in the records, where 0 means no value. */
export const tlaValueNumber = (value: number): number => value + 1;

function highestReportedVote(
  { votes }: ConvertedEventFields,
  compiled: CompiledTrace,
): Vote | null | undefined {
  return votes && highestVoteAmong(translateVotes(compiled, votes));
}

function ballotFieldOf(event: TraceEvent, { rankOf }: CompiledTrace): number {
  const { ballot, promised } = event as ConvertedEventFields;
  if (event.kind !== 'restart' && event.kind !== 'state')
    return ballot === undefined ? NOT_LOGGED : rankOf(ballot);
  if (promised === undefined) return NOT_LOGGED;
  return isNoBallot(promised) ? NO_BALLOT : rankOf(promised);
}

function recordOf(
  loggedEvent: TraceEvent,
  compiled: CompiledTrace,
  names: ReadonlyMap<string, string>,
): TlaRecord {
  // Without durable state, a restart loses the promise and the votes even if the trace does not say
  // so.
  const event: TraceEvent =
    loggedEvent.kind === 'restart' && compiled.trace.header.durable === 'none'
      ? { promised: [], votes: [], ...loggedEvent }
      : loggedEvent;
  const fields = event as ConvertedEventFields;
  const report = highestReportedVote(fields, compiled);
  return {
    kind: event.kind,
    at: names.get(event.at)!,
    bal: ballotFieldOf(event, compiled),
    val: 'value' in event ? tlaValueNumber(compiled.valueOf(fields.value)) : NOT_LOGGED,
    mbal: report === undefined ? NOT_LOGGED : (report?.ballot ?? NO_BALLOT),
    mval: report === undefined ? NOT_LOGGED : report === null ? 0 : tlaValueNumber(report.value),
    quorum: (fields.quorum ?? []).map((id) => names.get(id)!),
    named: fields.quorum !== undefined,
  };
}

/** Yields the records as NDJSON, one line at a time. */
export function* formatTlaRecords(trace: Trace): Generator<string> {
  const compiled = compileTrace(trace);
  const names = tlaNodeNames(trace);
  for (const { event } of trace.events)
    yield `${JSON.stringify(recordOf(event, compiled, names))}\n`;
}
