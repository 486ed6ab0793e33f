/** The node's clocks in nanoseconds. Each reading by the shim moves them on by a microsecond. */

import { readNanos, readWallOffsetMs } from '../runtime/clock.js';
import { perStart } from '../start.js';

/** The times at which a wait ends, if it is not at some point in between. */
export const AT_ONCE = 0;
export const NEVER = Infinity;

const REALTIME_CLOCKS = [0, 5];

const shim = perStart(() => ({ nanos: 0 }));

export function noteReadings(count: number): void {
  shim().nanos += 1000 * count;
}

export const monotonic = (): number => Number(readNanos()) + shim().nanos;

/** A number cannot hold the wall clock in nanoseconds. */
export function readClock(clock: number): [seconds: number, nanos: number] {
  const offsetMs = REALTIME_CLOCKS.includes(clock | 0) ? readWallOffsetMs() : 0;
  const nanos = monotonic() + (offsetMs % 1000) * 1e6;
  return [Math.floor(offsetMs / 1000) + Math.floor(nanos / 1e9), nanos % 1e9];
}

export const after = (delayNanos: number): number =>
  delayNanos <= 0 ? AT_ONCE : monotonic() + delayNanos;
