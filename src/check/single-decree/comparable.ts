/**
 * Detects consensus instances in which agreement cannot be checked, because values are not logged.
 */

import { includesQuorum } from '../../../model/quorum.js';
import type { Trace } from '../../trace/trace.js';
import { compileTrace } from '../rules/compile.js';
import { asLogged } from './infer-fields.js';
import { votesOf } from './partial-events.js';

/**
 * Returns true if one ballot is chosen, a later ballot has a proposal, and the value of at least
 * one of these ballots is not logged.
 */
export function hasIncomparableValues(trace: Trace): boolean {
  if (trace.supposed?.values !== true) return false;
  const { rankOf, acceptors, quorums } = compileTrace(trace);
  const [proposedBallots, ballotsWithValue, chosenBallots] = [
    new Set<number>(),
    new Set<number>(),
    new Set<number>(),
  ];
  const votersByBallot = new Map<number, number>();
  for (const { event } of asLogged(trace).events) {
    for (const vote of votesOf(event)) {
      const ballot = rankOf(vote.ballot);
      proposedBallots.add(ballot);
      if (vote.value !== undefined) ballotsWithValue.add(ballot);
      if (event.kind === 'accepted')
        votersByBallot.set(
          ballot,
          (votersByBallot.get(ballot) ?? 0) | (1 << acceptors.indexOf(event.at)),
        );
      const isDecision = event.kind === 'chosen' || event.kind === 'decided';
      if (isDecision || includesQuorum(quorums.phase2, votersByBallot.get(ballot) ?? 0))
        chosenBallots.add(ballot);
    }
  }
  const lowestChosenBallot = [...chosenBallots].reduce(
    (lowestBallot, ballot) => Math.min(lowestBallot, ballot),
    Infinity,
  );
  const comparedBallots = [...proposedBallots].filter((ballot) => ballot >= lowestChosenBallot);
  return (
    comparedBallots.length > 1 && comparedBallots.some((ballot) => !ballotsWithValue.has(ballot))
  );
}
