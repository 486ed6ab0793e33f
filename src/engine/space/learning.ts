/** What acceptors can learn now: the one step that needs what others have said, and no message. */
import type { Quorums } from '../../../model/quorum.js';
import { membersOf } from '../../../model/quorum.js';
import type { Synod } from '../../../model/synod.js';
import type { Inputs } from './inputs.js';
import { lowestBit } from './inputs.js';

/** The proposals, as bits, that all of some quorum voted for. */
const chosenIn = ({ phase2 }: Quorums, votes: ArrayLike<number>): number =>
  phase2.reduce(
    (chosen, quorum) =>
      chosen | membersOf(quorum).reduce((all, member) => all & votes[member]!, -1),
    0,
  );

/** Of these votes, as bits, those in the highest ballot. */
const highestIn = (votes: number, values: number): number =>
  votes === 0 ? 0 : votes & (-1 << (31 - Math.clz32(votes) - ((31 - Math.clz32(votes)) % values)));

/** For each acceptor the inputs "learn" that it can get now, from what each of them has voted for. */
export function whatCanBeLearned(
  { values, learn }: Inputs,
  { quorums, slots }: Pick<Synod, 'quorums' | 'slots'>,
  votes: ArrayLike<number>,
): number[] {
  const chosen = chosenIn(quorums, votes);
  if (slots === undefined)
    return Array.from(votes, (own) => ((highestIn(own, values) & chosen) === 0 ? 0 : learn));
  let able = 0;
  for (let left = chosen; left !== 0; left &= left - 1) able |= 1 << (lowestBit(left) % values);
  // Slot after slot: up to the first in which nothing is chosen.
  const each = values / slots;
  const isOpen = (slot: number): boolean => ((able >> (slot * each)) & ((1 << each) - 1)) === 0;
  let told = 0;
  while (told < slots && !isOpen(told)) told++;
  return Array.from(votes, () => (able & ((1 << (told * each)) - 1)) * (learn & -learn));
}
