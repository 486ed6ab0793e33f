/**
 * Computes which chosen values each acceptor can learn. Learning is the only acceptor step that
 * depends on other acceptors' votes instead of on a message.
 */

import { type Quorums, membersOf } from '../../../../model/quorum.js';
import type { Synod } from '../../../../model/synod.js';
import { type InputAlphabet, lowestBit } from './inputs.js';

/** Returns the mask of the proposals that all members of some quorum voted for. */
const chosenProposals = ({ phase2 }: Quorums, votes: ArrayLike<number>): number =>
  phase2.reduce(
    (chosenMask, quorum) =>
      chosenMask |
      membersOf(quorum).reduce((commonVotes, member) => commonVotes & votes[member]!, -1),
    0,
  );

/** Returns the votes in the mask that belong to its highest ballot. */
const highestBallotVotes = (votes: number, values: number): number =>
  votes === 0 ? 0 : votes & (-1 << (31 - Math.clz32(votes) - ((31 - Math.clz32(votes)) % values)));

/** Returns the mask of enabled learn inputs for each acceptor, given every acceptor's vote mask. */
export function enabledLearnInputs(
  { values, learnInputMask }: InputAlphabet,
  { quorums, slots }: Pick<Synod, 'quorums' | 'slots'>,
  votes: ArrayLike<number>,
): number[] {
  const chosenMask = chosenProposals(quorums, votes);
  if (slots === undefined)
    return Array.from(votes, (ownVotes) =>
      (highestBallotVotes(ownVotes, values) & chosenMask) === 0 ? 0 : learnInputMask,
    );
  let chosenValueMask = 0;
  for (let remainingBits = chosenMask; remainingBits !== 0; remainingBits &= remainingBits - 1)
    chosenValueMask |= 1 << (lowestBit(remainingBits) % values);
  // Slots are learned in order, so learning stops at the first slot in which no value is chosen.
  const valuesPerSlot = values / slots;
  const isUndecided = (slot: number): boolean =>
    ((chosenValueMask >> (slot * valuesPerSlot)) & ((1 << valuesPerSlot) - 1)) === 0;
  let decidedSlots = 0;
  while (decidedSlots < slots && !isUndecided(decidedSlots)) decidedSlots++;
  return Array.from(
    votes,
    () =>
      (chosenValueMask & ((1 << (decidedSlots * valuesPerSlot)) - 1)) *
      (learnInputMask & -learnInputMask),
  );
}
