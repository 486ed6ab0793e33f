/**
 * Decides when worker threads pay off. Each must first build the same tables and compile the same
 * code, on a core that the main thread's JIT compiler would otherwise use.
 */
import type { ModelConfig } from '../model-config.js';

/**
 * The size from which a protocol takes seconds, measured as (acceptors - 1) * (ballots - 1) *
 * slots.
 */
const MIN_SLOW_SIZE: Readonly<Record<string, number>> = { synod: 16, register: 9, multi: 9 };

/**
 * Returns whether the bounds alone predict a run of seconds. Mutants are excluded because they may
 * fail at once.
 */
export const isExpectedToBeSlow = ({
  protocol,
  mutant,
  acceptors,
  ballots,
  slots = 1,
  values,
  reduce,
}: ModelConfig): boolean =>
  mutant === undefined &&
  reduce !== true &&
  values > 1 &&
  (acceptors - 1) * (ballots - 1) * slots >= (MIN_SLOW_SIZE[protocol ?? 'synod'] ?? Infinity);

/** The time that the JIT compiler takes to warm up. */
const WARM_UP_MS = 400;
/** Discounts the estimate of the remaining time, because the last work items are often empty. */
const SAFETY_FACTOR = 4;

/**
 * Returns a function that tells, from the fraction done of work that starts now, whether to start
 * workers. `setupMs` is the time that building the tables took.
 */
export function createPayoffEstimator(setupMs: number): (doneFraction: number) => boolean {
  const startTime = performance.now();
  return (doneFraction) => {
    const elapsedMs = performance.now() - startTime;
    return (
      elapsedMs >= WARM_UP_MS &&
      elapsedMs * (1 - doneFraction) >= SAFETY_FACTOR * (setupMs + WARM_UP_MS) * doneFraction
    );
  };
}
