/**
 * The loop of seeded random walks, for models that are too large to search. A stepper connects it
 * to one representation of states: walk/tabulated-stepper.ts, walk/model-stepper.ts or
 * general/random/random-walk.ts.
 */

import { type RandomNumbers, randomNumbers } from '../../../base/random.js';
import type { StopReason } from '../../search-limits.js';
import { Pacer } from '../pacer.js';

/** Holds the current state of a walk, and checks the properties on every state and step. */
export interface Stepper {
  /** Returns to the initial state. `walk` is the 1-based number of the walk that begins. */
  start(walk: number): void;
  /** Takes a random step that changes the state. Returns false if there is none. */
  step(random: RandomNumbers): boolean;
  /** True once a walk has violated a safety property. */
  readonly isUnsafe: boolean;
}

export interface WalkOptions {
  readonly runs: number;
  /** The maximum number of steps in a walk. */
  readonly depth: number;
  /**
   * The random seed, from 0 to 2^32 - 1. For a given seed, the k-th walk does not depend on how
   * many walks are requested.
   */
  readonly seed: number;
  /** Whether to continue after a safety violation. Default: false. */
  readonly exhaust?: boolean;
  /** Is polled periodically. Returns the reason to stop, or null to continue. */
  readonly interrupted?: () => StopReason | null;
  readonly progress?: (counts: WalkCounts) => void;
}

export interface WalkCounts {
  /** The number of walks started. The last one may have been cut short. */
  walks: number;
  steps: number;
  /** The number of steps in the longest walk. */
  longest: number;
  /** The limit that ended the walks early, or null. */
  limit: StopReason | null;
}

const MAX_STEPS_BETWEEN_POLLS = 1024;

/** Yields at least every few milliseconds, so that the caller can handle signals. */
export function* runWalks(
  stepper: Stepper,
  { runs, depth, seed, exhaust, interrupted, progress }: WalkOptions,
): Generator<undefined, WalkCounts> {
  const counts: WalkCounts = { walks: 0, steps: 0, longest: 0, limit: null };
  const poll = (): void => void (counts.limit = interrupted?.() ?? null);
  const mayContinue = (): boolean =>
    counts.limit === null && (!stepper.isUnsafe || exhaust === true);
  const pacer = new Pacer(MAX_STEPS_BETWEEN_POLLS);
  let movesUntilYield = pacer.startBatch();
  while (counts.walks < runs && mayContinue()) {
    const random = randomNumbers(seed, ++counts.walks);
    stepper.start(counts.walks);
    for (let length = 1; ; length++) {
      if (--movesUntilYield === 0) {
        pacer.endBatch();
        progress?.(counts);
        yield;
        poll();
        movesUntilYield = pacer.startBatch();
      }
      if (length > depth || !mayContinue() || !stepper.step(random)) break;
      counts.steps++;
      counts.longest = Math.max(counts.longest, length);
    }
    if (counts.walks < runs && mayContinue()) poll();
  }
  return counts;
}
