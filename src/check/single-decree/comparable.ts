/** Finds decisions in which agreement cannot be checked, because values are not logged. */
import { includesQuorum } from '../../../model/quorum.js';
import type { Trace } from '../../trace/trace.js';
import { compile } from '../rules/compile.js';
import { votesOf } from './untold.js';
import { asLogged } from './whole.js';

/** True if a ballot is chosen, a later one proposes, and the value of either is in no event. */
export function hasIncomparableValues(trace: Trace): boolean {
  if (trace.supposed?.values !== true) return false;
  const { rankOf, acceptors, quorums } = compile(trace);
  const [proposed, known, chosen] = [new Set<number>(), new Set<number>(), new Set<number>()];
  const voters = new Map<number, number>();
  for (const { event } of asLogged(trace).events) {
    for (const vote of votesOf(event)) {
      const ballot = rankOf(vote.ballot);
      proposed.add(ballot);
      if (vote.value !== undefined) known.add(ballot);
      if (event.kind === 'accepted')
        voters.set(ballot, (voters.get(ballot) ?? 0) | (1 << acceptors.indexOf(event.at)));
      const isDecision = event.kind === 'chosen' || event.kind === 'decided';
      if (isDecision || includesQuorum(quorums.phase2, voters.get(ballot) ?? 0)) chosen.add(ballot);
    }
  }
  const firstChosen = [...chosen].reduce((lowest, ballot) => Math.min(lowest, ballot), Infinity);
  const compared = [...proposed].filter((ballot) => ballot >= firstChosen);
  return compared.length > 1 && compared.some((ballot) => !known.has(ballot));
}
