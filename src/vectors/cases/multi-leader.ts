/** The cases of a Multi-Paxos leader. leader/groups.ts generates them within these bounds. */
import type { CaseGroup, ClusterShape } from '../table/steps.js';
import { groupsFromPlan } from './leader/groups.js';

/** Rivals use up to three slots, which leaves room for a request. */
export const MULTI_LEADER_SLOTS = 4;

/** The most adoption and disturbance cases, by the number of acceptors. */
const CASE_COUNTS: Readonly<Record<number, readonly [number, number]>> = {
  3: [70, 650],
  4: [12, 100],
  5: [20, 100],
};

export function multiLeaderGroups(shape: ClusterShape): CaseGroup[] {
  const [adoptionCases, disturbanceCases] = CASE_COUNTS[shape.acceptors]!;
  return groupsFromPlan(shape, {
    adoption: {
      ownBallots: 2,
      width: 60,
      rivalSlots: [1, 2, 3],
      trims: true,
      cases: adoptionCases,
    },
    disturbance: { ownBallots: 2, width: 40, rivalSlots: [1, 2], cases: disturbanceCases },
    hasExtremes: shape.acceptors === 3,
  });
}
