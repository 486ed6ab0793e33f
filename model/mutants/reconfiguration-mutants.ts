/** Mutants of Multi-Paxos with reconfiguration. */

import { isFinished } from '../draft.js';
import type { ProposalContext } from '../leader.js';
import { setsOfSize, sizeOf } from '../quorum.js';
import {
  type ReconfigurationParts,
  configurationsInForce,
  quorumsKnownToLeader,
  reconfiguration,
  reconfiguringLeader,
} from '../reconfiguration.js';
import type { Synod } from '../synod.js';
import { type Mutant, unsafeMutant } from './mutant.js';

export interface ReconfigurationMutant extends Mutant {
  /** The buggy components that replace those of the correct reconfiguration model. */
  readonly parts: Partial<ReconfigurationParts>;
}

/**
 * Counts the nodes that believe they own the slot's lowest ballot. After a reconfiguration there
 * are two: the old owner and the new one.
 */
function countLowestBallotOwners(context: ProposalContext): number {
  const { slot } = context.log!;
  if (slot === 0) return 0;
  const oldQuorums = quorumsKnownToLeader(context, 0).phase1;
  return quorumsKnownToLeader(context, slot).phase1.some((quorum) => !oldQuorums.includes(quorum))
    ? 2
    : 1;
}

/**
 * Mutant R3: each node that believes it owns the lowest ballot proposes in that ballot without
 * phase 1, unaware of other proposals.
 */
function skipsPhase1(): Partial<ReconfigurationParts> {
  const mayPropose = (context: ProposalContext): boolean =>
    context.ballot === 1 && context.proposed.length < countLowestBallotOwners(context);
  // The leader's preconditions get new names, because this buggy leader no longer guarantees one
  // value per ballot.
  const guard = Object.entries(reconfiguringLeader.mayAccept).map(
    ([name, conjunct]) =>
      [
        `${name}-or-reserved`,
        {
          ...conjunct,
          holds: (context: ProposalContext) => conjunct.holds(context) || mayPropose(context),
        },
      ] as const,
  );
  return { leader: { ...reconfiguringLeader, mayAccept: Object.fromEntries(guard) } };
}

const ALL_WITH_DRAFTS: readonly ReconfigurationMutant[] = [
  unsafeMutant(
    'R1',
    'quorum',
    'some nodes use the old configuration while others use the new one',
    'configuration-of-slot',
    { configurationsForSlot: (_slot, _decidedBy, candidates) => candidates.slice(0, 2) },
  ),
  unsafeMutant(
    'R2',
    'leader',
    'a new configuration is used before the old one has decided the change',
    'configuration-of-slot',
    { decidedValues: (_chosen, proposedValues) => proposedValues },
  ),
  unsafeMutant(
    'R3',
    'leader',
    'two nodes skip phase 1 in the lowest ballot of a slot, one per configuration',
    'one-value-per-ballot',
    skipsPhase1(),
  ),
  unsafeMutant(
    'R4',
    'quorum',
    'a new member counts toward quorums in earlier slots without having their votes',
    'configuration-of-slot',
    {
      configurationsForSlot: (slot, decidedConfigurations) =>
        [slot, slot + 1].flatMap((targetSlot) =>
          configurationsInForce(targetSlot, decidedConfigurations),
        ),
    },
  ),
  unsafeMutant(
    'R5',
    'learner',
    'votes from non-members count toward a quorum',
    'decision-has-quorum',
    {
      phase2Quorums: (members, acceptors) =>
        setsOfSize(acceptors, Math.floor(sizeOf(members) / 2) + 1),
    },
  ),
  unsafeMutant(
    'M12',
    'leader',
    'the leader proposes beyond the reconfiguration window, in a ' +
      'slot whose members are not yet decided',
    'configuration-of-slot',
    {
      configurationsForSlot: (slot, decidedConfigurations) =>
        configurationsInForce(
          slot,
          (targetSlot) =>
            decidedConfigurations(targetSlot) ?? decidedConfigurations(targetSlot - 1),
        ),
    },
  ),
];

export const RECONFIGURATION_MUTANTS: readonly ReconfigurationMutant[] =
  ALL_WITH_DRAFTS.filter(isFinished);

/**
 * The model size needed to trigger every reconfiguration mutant's bug in two slots. It has two
 * acceptors, one of which replaces the other as the only member.
 */
export const BOUNDS_OF_RECONFIGURATION = { acceptors: 2, ballots: 2 };

/** Creates a reconfiguration model that contains the mutant's bug. */
export const reconfigurationWith = (
  { parts }: ReconfigurationMutant,
  acceptors: number,
  ballots: number,
  slots: number,
  values: number,
  windowSlots = 1,
): Synod => reconfiguration(acceptors, ballots, slots, values, { ...parts, windowSlots });
