/**
 * A promise that omits its report is dropped if the report cannot be inferred. This module detects
 * when dropping it would hide a finding that does not depend on the report.
 */
import { includesQuorum } from '../../../model/quorum.js';
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import type { CompiledTrace } from '../rules/compile.js';
import { compileTrace } from '../rules/compile.js';

/**
 * Returns true if a proposal lacks a quorum of promises, or a new vote lies below a promise. Each
 * node's events must be in that node's order.
 */
export function needsPromises(header: TraceHeader, events: readonly TraceEvent[]): boolean {
  const traced = events.map((event, line) => ({ event, line }));
  const compiled = compileTrace({ file: '', header, headerLine: 0, warnings: [], events: traced });
  return (
    (compiled.isComplete('promise') && lacksQuorum(compiled, events)) ||
    (compiled.isComplete('accepted') && votesBelowPromise(compiled, events))
  );
}

function lacksQuorum(
  { header, isInOrder, acceptors, quorums, rankOf, needsPhase1 }: CompiledTrace,
  events: readonly TraceEvent[],
): boolean {
  // In per-node order a promise may come before the proposal wherever it is listed.
  const orderedEvents =
    header.order === 'total' && isInOrder
      ? events
      : [...events.filter(({ kind }) => kind === 'promise'), ...events];
  const promisersByBallot = new Map<number, number>();
  return orderedEvents.some((event) => {
    if (event.kind !== 'promise' && event.kind !== 'accept' && event.kind !== 'accepted')
      return false;
    const ballot = rankOf(event.ballot);
    const promisers = promisersByBallot.get(ballot) ?? 0;
    if (event.kind !== 'promise')
      return needsPhase1(ballot) && !includesQuorum(quorums.phase1, promisers);
    promisersByBallot.set(ballot, promisers | (1 << acceptors.indexOf(event.at)));
    return false;
  });
}

function votesBelowPromise({ rankOf }: CompiledTrace, events: readonly TraceEvent[]): boolean {
  const highestPromises = new Map<string, number>();
  const castVotes = new Set<string>();
  return events.some((event) => {
    if (event.kind !== 'promise' && event.kind !== 'accepted') return false;
    const [ballot, highest] = [rankOf(event.ballot), highestPromises.get(event.at) ?? 0];
    if (event.kind === 'promise') {
      highestPromises.set(event.at, Math.max(highest, ballot));
      return false;
    }
    const vote = `${ballot} ${event.at}`;
    const isNew = !castVotes.has(vote);
    castVotes.add(vote);
    return isNew && ballot < highest;
  });
}
