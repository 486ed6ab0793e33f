/**
 * Decides when starting worker threads pays off. Each worker must first build the same tables and
 * compile the same code as the main thread, on a core that the main thread's JIT compiler would
 * otherwise use.
 */

import type { ModelConfig } from '../paxos/model-config.js';

/**
 * For each protocol family, the model size at which exploration starts to take seconds. Size is
 * measured as (acceptors - 1) * (ballots - 1) * slots.
 */
const MIN_SLOW_SIZE: Readonly<Record<string, number>> = { synod: 16, register: 9, multi: 9 };

/**
 * Returns whether the model's bounds alone predict an exploration that takes seconds. Mutants are
 * excluded, because a violation may end their exploration immediately.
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
/**
 * The factor by which the estimated remaining time must exceed the workers' start-up time. The
 * estimate tends to be too high, because the last work items are often empty.
 */
const SAFETY_FACTOR = 4;

/**
 * Returns a predicate that decides whether to start worker threads, given the completed fraction of
 * the work. The predicate measures time from this call. `setupMs` is the time that building the
 * transition tables took.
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
