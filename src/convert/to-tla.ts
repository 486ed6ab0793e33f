/**
 * Exports a trace as records for `ndJsonDeserialize` in TLA+'s Json module. All records have the
 * same fields. Ballots are numbered from 1 in ascending order, and values are numbered from 1 too.
 * For both, 0 means none and -1 means not logged.
 */

import { highestVoteAmong } from '../../model/history.js';
import { type Vote, NO_BALLOT } from '../../model/types.js';
import { type CompiledTrace, compileTrace } from '../check/rules/compile.js';
import { isNoBallot, translateVotes } from '../check/rules/symbol-table.js';
import type { Trace } from '../trace/trace.js';
import type { TraceEvent } from '../trace/wire/wire.js';
import { requireClassicPaxos } from './classic-paxos.js';
import { type ConvertedEventFields, assignSafeNames } from './convert.js';

/**
 * Returns true if the node ID needs no escaping, so that it is the same string literal in JSON and
 * TLA+.
 */
const isSafeId = (id: string): boolean => /^[\w .:@/+-]+$/.test(id);

export const tlaNodeNames = ({ header }: Trace): Map<string, string> =>
  assignSafeNames(
    header.nodes.map(({ id }) => id),
    isSafeId,
    'node',
  );

export const NOT_LOGGED = -1;

export interface TlaRecord {
  readonly kind: string;
  readonly at: string;
  /**
   * The ballot of the event. For a restart or state event, this is the ballot that the acceptor has
   * promised.
   */
  readonly bal: number;
  readonly val: number;
  /**
   * The ballot of the highest vote that the event reports. The field `mval` holds that vote's
   * value.
   */
  readonly mbal: number;
  readonly mval: number;
  /**
   * The acceptors whose replies the event relied on. If the event does not log them, this list is
   * empty and `named` is false.
   */
  readonly quorum: readonly string[];
  readonly named: boolean;
}

/**
 * Converts a 0-based value index to the 1-based number used in the exported TLA+ records, where 0
 * means no value.
 */
export const tlaValueNumber = (value: number): number => value + 1;

function highestReportedVote(
  { votes }: ConvertedEventFields,
  compiledTrace: CompiledTrace,
): Vote | null | undefined {
  return votes && highestVoteAmong(translateVotes(compiledTrace, votes));
}

function ballotFieldOf(event: TraceEvent, { rankOf }: CompiledTrace): number {
  const { ballot, promised } = event as ConvertedEventFields;
  if (event.kind !== 'restart' && event.kind !== 'state')
    return ballot === undefined ? NOT_LOGGED : rankOf(ballot);
  if (promised === undefined) return NOT_LOGGED;
  return isNoBallot(promised) ? NO_BALLOT : rankOf(promised);
}

export function recordOf(
  loggedEvent: TraceEvent,
  compiledTrace: CompiledTrace,
  names: ReadonlyMap<string, string>,
): TlaRecord {
  // If the header declares no durable state, a restart loses the acceptor's promise and votes, even
  // if the restart event does not say so.
  const event: TraceEvent =
    loggedEvent.kind === 'restart' && compiledTrace.trace.header.durable === 'none'
      ? { promised: [], votes: [], ...loggedEvent }
      : loggedEvent;
  const fields = event as ConvertedEventFields;
  const highestVote = highestReportedVote(fields, compiledTrace);
  return {
    kind: event.kind,
    at: names.get(event.at)!,
    bal: ballotFieldOf(event, compiledTrace),
    val: 'value' in event ? tlaValueNumber(compiledTrace.valueOf(fields.value)) : NOT_LOGGED,
    mbal: highestVote === undefined ? NOT_LOGGED : (highestVote?.ballot ?? NO_BALLOT),
    mval:
      highestVote === undefined
        ? NOT_LOGGED
        : highestVote === null
          ? 0
          : tlaValueNumber(highestVote.value),
    quorum: (fields.quorum ?? []).map((id) => names.get(id)!),
    named: fields.quorum !== undefined,
  };
}

/**
 * Returns one TLA+ record per trace event, each as a line of NDJSON. Throws TraceVersionError
 * UNSUPPORTED if a promise reports a chosen value.
 */
export function formatTlaRecords(trace: Trace): Generator<string> {
  requireClassicPaxos(trace, 'tla');
  return recordLinesOf(trace);
}

function* recordLinesOf(trace: Trace): Generator<string> {
  const compiledTrace = compileTrace(trace);
  const names = tlaNodeNames(trace);
  for (const { event } of trace.events)
    yield `${JSON.stringify(recordOf(event, compiledTrace, names))}\n`;
}
