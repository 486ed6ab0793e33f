/** Ballots that a log does not mention at all: steps that are not in it may be of these. */
import type { Ballot, Value } from '../../../../model/words.js';
import type { Facts } from './facts.js';
import { roomBetween } from '../unseen-ballots.js';

/** Below each ballot of the log, by rank, and at last above all, so many others may have been. */
export type Room = readonly number[];

export interface Unseen {
  readonly room: Room;
  /** The ballot that may do without phase 1. */
  readonly lowest: Ballot;
}

/** Between two ballots of the log so many are tried, at last. */
const MOST = 3;

/** Below all ballots of the log: a rank like others. */
const BELOW_ALL = 0.5;

/** Which ballots to try, from few to many. Where all proposals or all votes are in the log, no others were of any effect. */
export function* ballotsUnseen({ hides, acceptors, compiled }: Facts): Generator<Unseen> {
  yield { room: [], lowest: 1 };
  if (!hides.proposals || (!hides.votes && acceptors.every(({ stops }) => stops.length === 0)))
    return;
  const { ballots, header, tokenOf } = compiled;
  const room = Array.from({ length: ballots + 1 }, (_, below) =>
    roomBetween(header, tokenOf(below), tokenOf(below + 1), -1n),
  );
  for (const most of [1, MOST]) {
    const above = room.map((count, below) => (below === 0 ? 0 : Math.min(count, most)));
    if (above.some((count) => count > 0)) yield { room: above, lowest: 1 };
    if (ballots === 0 || room[0]! > 0) yield { room: [1, ...above.slice(1)], lowest: BELOW_ALL };
  }
}

/**
 * One for each place in which a ballot could make a difference for this value, beside those that are assumed already. Two of the same value
 * with none of the log's and no other value between them are not needed: all votes could be in that which was proposed first.
 */
export function unseenFor(
  value: Value,
  room: Room,
  values: ReadonlyMap<Ballot, { readonly value: Value }>,
): Ballot[] {
  const assumed = [...values.keys()]
    .filter((ballot) => !Number.isInteger(ballot))
    .sort((one, other) => one - other);
  return room.flatMap((count, below) => {
    const inside = assumed.filter((ballot) => ballot > below && ballot < below + 1);
    if (inside.length >= count) return [];
    const bounds = [below, ...inside, below + 1];
    const isOther = (ballot: Ballot): boolean =>
      Number.isInteger(ballot) || values.get(ballot)!.value !== value;
    return bounds
      .slice(1)
      .flatMap((high, index) =>
        isOther(high) && isOther(bounds[index]!) ? [(bounds[index]! + high) / 2] : [],
      );
  });
}
