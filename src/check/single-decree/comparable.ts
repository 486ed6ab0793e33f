/** Finds decisions in which agreement cannot be checked, because values are not logged. */
import { includesQuorum } from '../../../model/quorum.js';
import type { Trace } from '../../trace/trace.js';
import { compileTrace } from '../rules/compile.js';
import { votesOf } from './partial-events.js';
import { asLogged } from './infer-fields.js';

/**
 * Returns true if a ballot is chosen, a later ballot has a proposal, and no event gives the value
 * of one of them.
 */
export function hasIncomparableValues(trace: Trace): boolean {
  if (trace.supposed?.values !== true) return false;
  const { rankOf, acceptors, quorums } = compileTrace(trace);
  const [proposedBallots, ballotsWithValue, chosenBallots] = [
    new Set<number>(),
    new Set<number>(),
    new Set<number>(),
  ];
  const voters = new Map<number, number>();
  for (const { event } of asLogged(trace).events) {
    for (const vote of votesOf(event)) {
      const ballot = rankOf(vote.ballot);
      proposedBallots.add(ballot);
      if (vote.value !== undefined) ballotsWithValue.add(ballot);
      if (event.kind === 'accepted')
        voters.set(ballot, (voters.get(ballot) ?? 0) | (1 << acceptors.indexOf(event.at)));
      const isDecision = event.kind === 'chosen' || event.kind === 'decided';
      if (isDecision || includesQuorum(quorums.phase2, voters.get(ballot) ?? 0))
        chosenBallots.add(ballot);
    }
  }
  const firstChosen = [...chosenBallots].reduce(
    (lowest, ballot) => Math.min(lowest, ballot),
    Infinity,
  );
  const comparedBallots = [...proposedBallots].filter((ballot) => ballot >= firstChosen);
  return (
    comparedBallots.length > 1 && comparedBallots.some((ballot) => !ballotsWithValue.has(ballot))
  );
}
