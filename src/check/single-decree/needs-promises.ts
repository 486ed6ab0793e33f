/**
 * A promise that omits its report is left out where the report cannot be inferred. That must not
 * hide the findings that the promise has whatever it reported.
 */
import { includesQuorum } from '../../../model/quorum.js';
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import type { Compiled } from '../rules/compile.js';
import { compile } from '../rules/compile.js';

/** True if a proposal lacks promises, or a new vote lies below one. `events`: those of each node in its order. */
export function needsPromises(header: TraceHeader, events: readonly TraceEvent[]): boolean {
  const traced = events.map((event, line) => ({ event, line }));
  const compiled = compile({ file: '', header, headerLine: 0, warnings: [], events: traced });
  return (
    (compiled.isComplete('promise') && lacksQuorum(compiled, events)) ||
    (compiled.isComplete('accepted') && votesBelowPromise(compiled, events))
  );
}

function lacksQuorum(
  { header, isInOrder, acceptors, quorums, rankOf, needsPhase1 }: Compiled,
  events: readonly TraceEvent[],
): boolean {
  // In per-node order a promise may come before the proposal wherever it is listed.
  const inOrder =
    header.order === 'total' && isInOrder
      ? events
      : [...events.filter(({ kind }) => kind === 'promise'), ...events];
  const promised = new Map<number, number>();
  return inOrder.some((event) => {
    if (event.kind !== 'promise' && event.kind !== 'accept' && event.kind !== 'accepted')
      return false;
    const ballot = rankOf(event.ballot);
    const known = promised.get(ballot) ?? 0;
    if (event.kind !== 'promise')
      return needsPhase1(ballot) && !includesQuorum(quorums.phase1, known);
    promised.set(ballot, known | (1 << acceptors.indexOf(event.at)));
    return false;
  });
}

function votesBelowPromise({ rankOf }: Compiled, events: readonly TraceEvent[]): boolean {
  const highestPromises = new Map<string, number>();
  const cast = new Set<string>();
  return events.some((event) => {
    if (event.kind !== 'promise' && event.kind !== 'accepted') return false;
    const [ballot, highest] = [rankOf(event.ballot), highestPromises.get(event.at) ?? 0];
    if (event.kind === 'promise') {
      highestPromises.set(event.at, Math.max(highest, ballot));
      return false;
    }
    const vote = `${ballot} ${event.at}`;
    const isNew = !cast.has(vote);
    cast.add(vote);
    return isNew && ballot < highest;
  });
}
