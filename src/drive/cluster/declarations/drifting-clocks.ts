/**
 * The clocks of nodes that declare a bound on drift. They follow from that bound and the run's seed,
 * so no change to a schedule can leave the bound. Saved schedules rely on these draws.
 */

import { RandomChoices } from '../../../base/random-choices.js';
import type { HelloAnswer } from '../../../trace/wire/wire.js';

/** Clocks start this far apart or a multiple of it, which is longer than most leases. */
const OFFSET_UNIT_MS = 100_000;

/** Absorbs the rounding of floating-point numbers. */
const TOLERANCE_MS = 1e-6;

export class DriftingClock {
  constructor(
    /** The milliseconds that pass on this clock in one simulated millisecond. */
    readonly rate: number,
    readonly offsetMs: number,
  ) {}

  /** Returns the first whole reading at or after a simulated time. */
  nextReading(timeMs: number): number {
    return this.offsetMs + Math.ceil(this.rate * timeMs - TOLERANCE_MS);
  }

  timeOf(readingMs: number): number {
    return (readingMs - this.offsetMs) / this.rate;
  }
}

export type DriftingClocks = ReadonlyMap<string, DriftingClock>;

/** A lease is tightest if its holder's clock is the slowest, and those of a majority the fastest. */
export function drawClocks(nodes: readonly string[], seed: number, drift: number): DriftingClocks {
  const random = new RandomChoices(seed, 0);
  const slowNode = random.pick(nodes);
  const byOffset = random.shuffled(nodes);
  return new Map(
    nodes.map((node) => {
      const share =
        node === slowNode ? -1 : random.pick([1, 1, 1, 1, -1, 2 * random.fraction() - 1]);
      return [
        node,
        new DriftingClock(1 + share * drift, OFFSET_UNIT_MS * (1 + byOffset.indexOf(node))),
      ];
    }),
  );
}

export function findClockProblem({
  clocks,
}: HelloAnswer): [declared: string, advice: string] | undefined {
  if (clocks === undefined) return undefined;
  if (!(clocks.drift >= 0 && clocks.drift < 1))
    return [
      `clocks.drift as ${clocks.drift}, but it must be at least 0 and less than 1`,
      'Give a fraction, such as 0.1 for clocks that run up to 10% fast or slow.',
    ];
  return undefined;
}
