/** Orders non-integer ballots, so that a trace header can list their names in ascending order. */

import type { MapFile } from '../../trace/wire/wire.js';

/**
 * The sort order for ballots that are written as text: either an order that a log map can declare,
 * or `moments`. The order `moments` sorts ballots as timestamps, which may be version 1 UUIDs.
 */
type NameOrder = NonNullable<MapFile['ballots']> | 'moments';

/** A hyphen after a word, number or closing bracket joins two parts, as in `2-1`. */
const INTEGERS = /(?:(?<![\p{L}\p{N})\]}>])-)?[0-9]+/gu;
/** The decimals of a time of day or of a Unix time. Any other dot joins two parts, as in `2.10`. */
const SECOND_FRACTIONS = /(?<=\d\d:\d\d:\d\d[.,]|(?<!\d)1\d{9}\.)\d+/g;
/** Digits that cannot be a node's number, which may also follow a Unix time and a dot. */
const SURE_FRACTION = /(?<!\d)1\d{9}\.(?:0\d|\d{3})/;
const UNIX_TIME_DOT = /(?<=(?<!\d)1\d{9})\./g;
const FRACTION_DIGITS = 20;
const ZONED_TIME =
  /^(\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d)([.,]\d+)? ?([+-][01]\d:?(?:00|30|45)|\+[01]\d)(?!\d)/;
const TIME_UUID = /^[0-9a-f]{8}-[0-9a-f]{4}-1[0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12}$/i;

function numbersIn(text: string): readonly bigint[] {
  const padded = text.replace(SECOND_FRACTIONS, (digits) => digits.padEnd(FRACTION_DIGITS, '0'));
  return (padded.match(INTEGERS) ?? []).map(BigInt);
}

const inUtc = (moment: string): string =>
  moment.replace(ZONED_TIME, (whole, time: string, fraction: string | undefined, zone: string) => {
    const date = new Date(time + zone.padEnd('+0000'.length, '0'));
    return Number.isNaN(date.getTime())
      ? whole
      : date.toISOString().slice(0, 19) + (fraction ?? '');
  });

/**
 * For each ballot order, a function that converts a ballot to a list of numbers. Ballots are sorted
 * by comparing these lists lexicographically.
 */
const SORT_KEY_BY_ORDER: Readonly<Record<NameOrder, (ballot: string) => readonly bigint[]>> = {
  integer: (ballot) => [BigInt(ballot)],
  numbers: numbersIn,
  timeuuid: timeUuidSortKey,
  moments: (text) => (TIME_UUID.test(text) ? timeUuidSortKey(text) : numbersIn(inUtc(text))),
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
  const names = [...ballots];
  const arePairs = order === 'numbers' && !names.some((name) => SURE_FRACTION.test(name));
  const sortKeyOf = (name: string): readonly bigint[] =>
    SORT_KEY_BY_ORDER[order](arePairs ? name.replace(UNIX_TIME_DOT, ' ') : name);
  const sortKeys = new Map(names.map((name) => [name, sortKeyOf(name)]));
  return [...sortKeys.keys()].sort(
    (ballotA, ballotB) =>
      compareSortKeys(sortKeys.get(ballotA)!, sortKeys.get(ballotB)!) ||
      (ballotA < ballotB ? -1 : 1),
  );
}

/** Returns a string that sorts as text the way `moment` sorts in the order `moments`. */
export function momentSortKey(moment: string): string {
  // A longer number is greater, so each number starts with its length. A negative number is
  // written as its complement.
  const numbers = SORT_KEY_BY_ORDER.moments(moment).map((number) => {
    const digits = String(number);
    if (number >= 0n) return String(digits.length).padStart(5, '0') + digits;
    return `-${99_999 - digits.length}${10n ** BigInt(digits.length) + number}`;
  });
  return `${numbers.join('')} ${moment}`;
}

function compareSortKeys(keyA: readonly bigint[], keyB: readonly bigint[]): number {
  for (let index = 0; index < Math.min(keyA.length, keyB.length); index++) {
    const [a, b] = [keyA[index]!, keyB[index]!];
    if (a !== b) return a < b ? -1 : 1;
  }
  return keyA.length - keyB.length;
}
