/** Orders non-integer ballots, so that a trace header can list their names in ascending order. */

import type { MapFile } from '../../trace/wire/wire.js';

/**
 * The sort order for ballots that are written as text: either an order that a log map can declare,
 * or `moments`. The order `moments` sorts ballots as timestamps, which may be version 1 UUIDs.
 */
type NameOrder = NonNullable<MapFile['ballots']> | 'moments';

const DIGIT_RUNS = /[0-9]+/g;
const TIME_UUID = /^[0-9a-f]{8}-[0-9a-f]{4}-1[0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12}$/i;
const numbersIn = (text: string): readonly bigint[] => (text.match(DIGIT_RUNS) ?? []).map(BigInt);

/**
 * For each ballot order, a function that converts a ballot to a list of numbers. Ballots are sorted
 * by comparing these lists lexicographically.
 */
const SORT_KEY_BY_ORDER: Readonly<Record<NameOrder, (ballot: string) => readonly bigint[]>> = {
  integer: (ballot) => [BigInt(ballot)],
  numbers: numbersIn,
  timeuuid: timeUuidSortKey,
  moments: (text) => (TIME_UUID.test(text) ? timeUuidSortKey(text) : numbersIn(text)),
};

/**
 * Returns the sort key of a version 1 UUID: its timestamp, then its clock sequence and node. The
 * timestamp's parts are reordered, because a UUID has the low digits first.
 */
function timeUuidSortKey(uuid: string): readonly bigint[] {
  const [timeLow = '0', timeMid = '0', timeHigh = '0', clock = '0', node = '0'] = uuid.split('-');
  return [BigInt(`0x${timeHigh.slice(1)}${timeMid}${timeLow}`), BigInt(`0x${clock}${node}`)];
}

/**
 * Returns the distinct ballots in ascending order. Ballots with equal numbers, such as 1.a and 1.b,
 * are ordered as text.
 */
export function sortBallotNames(ballots: Iterable<string>, order: NameOrder): string[] {
  const sortKeys = new Map(
    [...ballots].map((ballot) => [ballot, SORT_KEY_BY_ORDER[order](ballot)]),
  );
  return [...sortKeys.keys()].sort(
    (ballotA, ballotB) =>
      compareSortKeys(sortKeys.get(ballotA)!, sortKeys.get(ballotB)!) ||
      (ballotA < ballotB ? -1 : 1),
  );
}

/** Returns a string that sorts as text the way `moment` sorts in the order `moments`. */
export function momentSortKey(moment: string): string {
  // A longer number is greater, so each number starts with its length.
  const numbers = SORT_KEY_BY_ORDER.moments(moment).map((number) => {
    const digits = String(number);
    return String(digits.length).padStart(5, '0') + digits;
  });
  return `${numbers.join('')} ${moment}`;
}

function compareSortKeys(keyA: readonly bigint[], keyB: readonly bigint[]): number {
  for (let index = 0; index < Math.max(keyA.length, keyB.length); index++) {
    const [a = -1n, b = -1n] = [keyA[index], keyB[index]];
    if (a !== b) return a < b ? -1 : 1;
  }
  return 0;
}
