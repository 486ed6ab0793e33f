/** The ballots that a slot has heard of. Its state has numbers for them, from 1 on and in their order: so slots in which the same happened in other ballots share one. */
import type { Ballot } from '../../../../../model/words.js';
import type { Aside } from './idle-ballots.js';

export interface OwnBallots {
  /** Those that the state speaks of, ascending. */
  readonly known: readonly Ballot[];
  readonly aside: Aside | null;
}

export const NO_BALLOTS: OwnBallots = { known: [], aside: null };

/** The number of one that is known; 0 and Infinity, which are none, stay what they are. */
export function numberIn(known: readonly Ballot[], ballot: Ballot): Ballot {
  if (ballot === 0 || ballot === Infinity) return ballot;
  let at = known.length;
  while (at > 0 && known[at - 1] !== ballot) at--;
  return at;
}

export const ballotOf = (known: readonly Ballot[], number: Ballot): Ballot =>
  number === 0 || number === Infinity ? number : known[number - 1]!;

/** Equal for ballots that are in the same place: even for one that is known, odd for one between two of them. */
export function placeAmong(known: readonly Ballot[], ballot: Ballot): number {
  let at = known.length;
  while (at > 0 && known[at - 1]! > ballot) at--;
  return known[at - 1] === ballot ? 2 * at : 2 * at + 1;
}

/** With these ballots, too; the same list if it has them. */
export function including(known: readonly Ballot[], ballots: readonly Ballot[]): readonly Ballot[] {
  const more = ballots.filter((ballot) => !known.includes(ballot));
  return more.length === 0
    ? known
    : [...new Set([...known, ...more])].sort((one, other) => one - other);
}
