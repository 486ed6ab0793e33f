/** The order of ballots that are no integers: a trace lists their names, the lowest first. */
import type { MapFile } from '../trace/wire/wire.js';

/** `moments`: whatever a log says of the time, UUIDs of version 1 among them. */
type Order = NonNullable<MapFile['ballots']> | 'moments';

const NUMBERS = /[0-9]+/g;
const TIME_UUID = /^[0-9a-f]{8}-[0-9a-f]{4}-1[0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12}$/i;
const numbersIn = (text: string): readonly bigint[] => (text.match(NUMBERS) ?? []).map(BigInt);

/** What a ballot is ordered by, number by number. */
const PARTS: Readonly<Record<Order, (ballot: string) => readonly bigint[]>> = {
  integer: (ballot) => [BigInt(ballot)],
  numbers: numbersIn,
  timeuuid: timeParts,
  moments: (text) => (TIME_UUID.test(text) ? timeParts(text) : numbersIn(text)),
};

/** The time of a version 1 UUID stands in it with its lowest digits first; then whatever else it has. */
function timeParts(uuid: string): readonly bigint[] {
  const [low = '0', middle = '0', high = '0', clock = '0', node = '0'] = uuid.split('-');
  return [BigInt(`0x${high.slice(1)}${middle}${low}`), BigInt(`0x${clock}${node}`)];
}

/** Distinct names in their order: of the same numbers as texts, such as 1.a and 1.b. */
export function inOrder(ballots: Iterable<string>, order: Order): string[] {
  const parts = new Map([...ballots].map((ballot) => [ballot, PARTS[order](ballot)]));
  return [...parts.keys()].sort(
    (one, other) => compare(parts.get(one)!, parts.get(other)!) || (one < other ? -1 : 1),
  );
}

function compare(one: readonly bigint[], other: readonly bigint[]): number {
  for (let index = 0; index < Math.max(one.length, other.length); index++) {
    const [a = -1n, b = -1n] = [one[index], other[index]];
    if (a !== b) return a < b ? -1 : 1;
  }
  return 0;
}
