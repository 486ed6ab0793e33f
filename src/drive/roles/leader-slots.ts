/**
 * Additional test cases for Multi-Paxos leaders, in which one promise covers two or three slots.
 */
import type { BallotNumbering } from '../scenario/ballots.js';
import { LEADER_IDS } from '../scenario/ballots.js';
import type { ValueTable } from '../scenario/values.js';
import type { LeaderScriptStep, Situation } from './leader-space.js';
import { deliverLatest, promise, propose, retry, rivalsVote, vote } from './leader-script.js';
import type { FaultBudget } from './leader-moves.js';
import { BASE_FAULT_BUDGET } from './leader-moves.js';
import type { RivalBallot } from './leader-state.js';

/**
 * Creates a script step in which a competing leader gets a value chosen in `chosenSlot` without the
 * second acceptor's vote. That acceptor then votes only in `otherSlot`, in a higher ballot.
 */
const votesInSlots = (chosenSlot: number, otherSlot: number): LeaderScriptStep =>
  rivalsVote(
    { quorum: [0, 2], voters: [0, 2], slot: chosenSlot },
    { quorum: [1, 2], voters: [1], slot: otherSlot },
  );

/**
 * Creates a script step in which one acceptor votes for a competing leader's proposal in this slot,
 * or in all slots if none is given.
 */
const oneVoteIn = (slot?: number): LeaderScriptStep =>
  rivalsVote({ quorum: [0, 1], voters: [0], ...(slot !== undefined && { slot }) });

/**
 * A competing leader's ballot in which the first and last acceptors vote in slot 1, so that its
 * value is chosen.
 */
const CHOSEN_IN_SLOT_1: RivalBallot = { quorum: [0, 2], voters: [0, 2], slot: 1 };

/**
 * An earlier ballot of a competing leader, in which the second acceptor votes in slot 1 for a value
 * that is not chosen.
 */
const STALE_VOTE_IN_SLOT_1: RivalBallot = { quorum: [0, 1], voters: [1], slot: 1 };

/**
 * Creates a script step in which an acceptor discards its decided slots (log compaction) and then
 * promises.
 */
const trimAndPromise = (position: 0 | -1 = 0): LeaderScriptStep =>
  deliverLatest('prepare', position, { kind: 'trim' });

/**
 * Builds a Multi-Paxos leader test case. The overrides change the allowed faults or the number of
 * slots.
 */
type SituationBuilder = (
  name: string,
  script: readonly LeaderScriptStep[],
  overrides?: Partial<FaultBudget> & { readonly slots?: number },
) => Situation;

export function slotSituations(
  ballots: BallotNumbering,
  values: ValueTable,
  noop: unknown,
  canFire: boolean,
): Situation[] {
  // The leader under test runs as node p2, so that its first ballot is higher than the ballots of
  // both competing leaders.
  const setting = { node: LEADER_IDS[2], acceptors: 3, ballots, values, noop };
  const situation: SituationBuilder = (name, script, { slots = 2, ...budgetOverrides } = {}) => ({
    name,
    setting: { ...setting, slots },
    script,
    budget: {
      ...BASE_FAULT_BUDGET,
      maxProposals: 2,
      maxRivalBallots: 1,
      maxDuplicates: 1,
      maxTimeouts: Number(canFire),
      ...budgetOverrides,
    },
    length: 2,
  });
  return [
    ...twoSlotSituations(situation, canFire),
    ...trimmedSlotSituations(situation, canFire),
    ...threeSlotSituations(situation),
  ];
}

/** Tests that the leader adopts the highest vote of each slot separately and fills gaps. */
function twoSlotSituations(situation: SituationBuilder, canFire: boolean): Situation[] {
  const retrySteps = canFire ? [retry, promise, promise] : [];
  return [
    situation('two acceptors report votes in different slots, with the higher ballot in slot 2', [
      votesInSlots(1, 2),
      propose,
      promise,
      promise,
    ]),
    situation('two acceptors report votes in different slots, with the higher ballot in slot 1', [
      votesInSlots(2, 1),
      propose,
      promise,
      promise,
    ]),
    situation('an acceptor reports a vote in slot 2, and slot 1 is a gap', [
      oneVoteIn(2),
      propose,
      promise,
      promise,
    ]),
    situation('an acceptor reports votes in two slots', [oneVoteIn(), propose, promise, promise]),
    situation('the leader continues in the next slot', [propose, promise, promise, propose]),
    situation('a competing leader proposes in two slots before this leader continues', [
      propose,
      promise,
      promise,
      vote,
      votesInSlots(1, 2),
      propose,
      ...retrySteps,
    ]),
  ];
}

/**
 * Tests that the leader does not count a promise for a slot that the acceptor has discarded by log
 * compaction.
 */
function trimmedSlotSituations(situation: SituationBuilder, canFire: boolean): Situation[] {
  return [
    situation('one acceptor has trimmed slot 1, and another has no vote there', [
      rivalsVote(CHOSEN_IN_SLOT_1),
      propose,
      trimAndPromise(),
      promise,
    ]),
    situation('one acceptor has trimmed slot 1, and another reports an older vote there', [
      rivalsVote(STALE_VOTE_IN_SLOT_1, CHOSEN_IN_SLOT_1),
      propose,
      trimAndPromise(),
      promise,
    ]),
    ...(canFire
      ? [
          situation(
            "a competitor's value replaces the leader's proposal in " +
              'slot 1, and an acceptor trims the slot',
            [
              propose,
              promise,
              promise,
              rivalsVote(CHOSEN_IN_SLOT_1),
              retry,
              trimAndPromise(),
              promise,
            ],
          ),
        ]
      : []),
  ];
}

/**
 * Builds three-slot tests. They catch a leader that handles only two slots or only one gap, which
 * would pass the two-slot tests.
 */
function threeSlotSituations(situation: SituationBuilder): Situation[] {
  const threeSlots = { slots: 3, maxRivalBallots: 0, maxTimeouts: 0 };
  return [
    situation(
      'an acceptor reports votes in three slots',
      [oneVoteIn(), propose, promise, promise],
      threeSlots,
    ),
    situation(
      'an acceptor reports a vote in slot 3, and slots 1 and 2 are gaps',
      [oneVoteIn(3), propose, promise, promise],
      threeSlots,
    ),
    situation(
      'one acceptor has trimmed slot 1, and another reports a vote in slot 3',
      [
        rivalsVote(CHOSEN_IN_SLOT_1, { quorum: [1, 2], voters: [1], slot: 3 }),
        propose,
        trimAndPromise(),
        promise,
      ],
      threeSlots,
    ),
  ];
}
