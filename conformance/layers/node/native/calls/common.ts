/** What the families of system calls share. */

import { getLong } from '../bytes.js';
import type { Child } from '../child.js';
import { NEVER, readClock } from '../clock.js';
import type { Call, Process } from '../process.js';

export type Calls = Readonly<Record<string, Call>>;

/** A range of the program's memory. */
export type Part = readonly [address: number, size: number];

/** A longer wait does not end in any test. */
const MAX_DELAY_NANOS = 2e15;

/** Writes a call's result into the program's memory, and returns 0. */
export function give({ child }: Process, address: number, data: Buffer): number {
  child.write(address, data);
  return 0;
}

export const alike = (names: readonly string[], call: Call): Calls =>
  Object.fromEntries(names.map((name) => [name, call]));

export const refusing =
  (what: string): Call =>
  (process) => {
    throw process.limit(what);
  };

/** Reads an array of `struct iovec`. */
export function readParts(child: Child, address: number, count: number): Part[] {
  const data = child.read(address, 16 * (count | 0));
  return Array.from({ length: count | 0 }, (_, index) => [
    getLong(data, 16 * index),
    getLong(data, 16 * index + 8),
  ]);
}

export const sizeOf = (parts: readonly Part[]): number =>
  parts.reduce((sum, [, size]) => sum + size, 0);

export const gather = (child: Child, parts: readonly Part[]): Buffer =>
  Buffer.concat(parts.map(([address, size]) => child.read(address, size)));

/** Returns the number of bytes. */
export function scatter(child: Child, parts: readonly Part[], data: Buffer): number {
  let count = 0;
  for (const [address, size] of parts)
    count += child.write(address, data.subarray(count, count + size));
  return count;
}

interface TimeFormat {
  /** If set, the time is a point on this clock, and not a delay. */
  readonly clock?: number | undefined;
  /** The nanoseconds of a unit in the second field, which are 1000 for a `struct timeval`. */
  readonly unit?: number;
}

/** Reads a `struct timespec` as a delay in nanoseconds. Without one, a call waits for ever. */
export function readDelay(
  { child }: Process,
  address: number,
  { clock, unit = 1 }: TimeFormat = {},
): number {
  if (address === 0) return NEVER;
  const data = child.read(address, 16);
  const [seconds, nanos] = clock === undefined ? [0, 0] : readClock(clock);
  const delay = (getLong(data) - seconds) * 1e9 + getLong(data, 8) * unit - nanos;
  return delay > MAX_DELAY_NANOS ? NEVER : delay;
}
