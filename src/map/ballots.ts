/** Orders non-integer ballots, so that a trace header can list their names in ascending order. */
import type { MapFile } from '../trace/wire/wire.js';

/**
 * A ballot order that a map can declare, or `moments` for timestamps in any format, including
 * version 1 UUIDs.
 */
type NameOrder = NonNullable<MapFile['ballots']> | 'moments';

const DIGIT_RUNS = /[0-9]+/g;
const TIME_UUID = /^[0-9a-f]{8}-[0-9a-f]{4}-1[0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12}$/i;
const numbersIn = (text: string): readonly bigint[] => (text.match(DIGIT_RUNS) ?? []).map(BigInt);

/**
 * For each order, the function that turns a ballot into the numbers by which it is compared
 * lexicographically.
 */
const SORT_KEY_BY_ORDER: Readonly<Record<NameOrder, (ballot: string) => readonly bigint[]>> = {
  integer: (ballot) => [BigInt(ballot)],
  numbers: numbersIn,
  timeuuid: timeUuidSortKey,
  moments: (text) => (TIME_UUID.test(text) ? timeUuidSortKey(text) : numbersIn(text)),
};

/**
 * Returns a version 1 UUID's timestamp, whose low digits are written first, followed by its clock
 * sequence and node.
 */
function timeUuidSortKey(uuid: string): readonly bigint[] {
  const [low = '0', middle = '0', high = '0', clock = '0', node = '0'] = uuid.split('-');
  return [BigInt(`0x${high.slice(1)}${middle}${low}`), BigInt(`0x${clock}${node}`)];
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
    (first, second) =>
      compareSortKeys(sortKeys.get(first)!, sortKeys.get(second)!) || (first < second ? -1 : 1),
  );
}

function compareSortKeys(first: readonly bigint[], second: readonly bigint[]): number {
  for (let index = 0; index < Math.max(first.length, second.length); index++) {
    const [a = -1n, b = -1n] = [first[index], second[index]];
    if (a !== b) return a < b ? -1 : 1;
  }
  return 0;
}
