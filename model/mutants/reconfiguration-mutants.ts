/** How a log goes wrong that decides about its own members. */
import { isFinished } from '../draft.js';
import { setsOfSize, sizeOf } from '../quorum.js';
import type { ProposalContext } from '../leader.js';
import type { ReconfigurationParts } from '../reconfiguration.js';
import {
  inForceIn,
  quorumsKnown,
  reconfiguration,
  reconfiguringLeader,
} from '../reconfiguration.js';
import type { Synod } from '../synod.js';
import type { Mutant } from './mutant.js';

export interface ReconfigurationMutant extends Mutant {
  /** What takes the place of the reference. */
  readonly parts: Partial<ReconfigurationParts>;
}

/** How many nodes take the lowest ballot of the slot for theirs: the one that had it under the old configuration, and the one that has it now. */
function ownersOfLowest(context: ProposalContext): number {
  const { slot } = context.log!;
  if (slot === 0) return 0;
  const old = quorumsKnown(context, 0).phase1;
  return quorumsKnown(context, slot).phase1.some((quorum) => !old.includes(quorum)) ? 2 : 1;
}

/** Whoever takes the lowest ballot for its own proposes there without phase 1, and knows of no other proposal. */
function skipsPhase1(): Partial<ReconfigurationParts> {
  const mayPropose = (context: ProposalContext): boolean =>
    context.ballot === 1 && context.proposed.length < ownersOfLowest(context);
  // Under names of its own: it does not keep to one value in a ballot.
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

const R = (
  id: string,
  role: Mutant['role'],
  title: string,
  rule: string,
  parts: Partial<ReconfigurationParts>,
): ReconfigurationMutant => ({ id, role, title, breaks: 'agreement', rule, parts });

const ALL: readonly ReconfigurationMutant[] = [
  R(
    'R1',
    'quorum',
    'some nodes go by the old members, others by the new ones',
    'configuration-of-slot',
    { inForce: (_slot, _decidedBy, all) => all.slice(0, 2) },
  ),
  R(
    'R2',
    'leader',
    'a new configuration is used before the old one has decided it',
    'configuration-of-slot',
    { decision: (_chosen, proposed) => proposed },
  ),
  R(
    'R3',
    'leader',
    'a slot reserved under the old configuration is used in the lowest ballot without phase 1',
    'one-value-per-ballot',
    skipsPhase1(),
  ),
  R(
    'R4',
    'quorum',
    'a new member counts in slots from before its time, without what was accepted there',
    'configuration-of-slot',
    {
      inForce: (slot, decidedBy) => [slot, slot + 1].flatMap((each) => inForceIn(each, decidedBy)),
    },
  ),
  R('R5', 'learner', 'votes of nodes that are no members count', 'decision-has-quorum', {
    choosing: (members, acceptors) => setsOfSize(acceptors, Math.floor(sizeOf(members) / 2) + 1),
  }),
  R(
    'M12',
    'leader',
    'exceeds the window: goes by the members that it knows in a slot whose members are not decided yet',
    'configuration-of-slot',
    {
      inForce: (slot, decidedBy) =>
        inForceIn(slot, (each) => decidedBy(each) ?? decidedBy(each - 1)),
    },
  ),
];

export const RECONFIGURATION_MUTANTS: readonly ReconfigurationMutant[] = ALL.filter(isFinished);

/** Enough to see what each does, in two slots: one member takes the place of another. */
export const BOUNDS_OF_RECONFIGURATION = { acceptors: 2, ballots: 2 };

/** Reconfiguration with the mutant's decision in place of the reference's. */
export const reconfigurationWith = (
  { parts }: ReconfigurationMutant,
  acceptors: number,
  ballots: number,
  slots: number,
  values: number,
  window = 1,
): Synod => reconfiguration(acceptors, ballots, slots, values, { ...parts, window });
