/** Measures how many steps a randomized search needs to detect a bug. */

import { median } from '../../../src/tools/bench/statistics.js';

/** Performs the run with this number in the search with this seed. */
export type Simulate = (
  seed: number,
  runNumber: number,
) => Promise<{ readonly steps: number; readonly hasFailed: boolean }>;

/**
 * Returns the median steps to the first failure over the seeds from 1 to `seedCount`, or Infinity
 * if it exceeds `maxSteps`. The search with the fewest steps always runs next, so that no time is
 * spent on seeds that are known to lie above the median.
 */
export async function medianStepsToDetection(
  simulate: Simulate,
  seedCount: number,
  maxSteps: number,
): Promise<number> {
  const searches = Array.from({ length: seedCount }, (_, index) => ({
    seed: index + 1,
    runCount: 0,
    steps: 0,
    hasFailed: false,
  }));
  for (;;) {
    searches.sort((a, b) => a.steps - b.steps);
    const lowerHalf = searches.slice(0, (seedCount >> 1) + 1);
    const search = lowerHalf.find(({ hasFailed }) => !hasFailed);
    if (search === undefined) return median(searches.map(({ steps }) => steps));
    if (search.steps > maxSteps) return Infinity;
    const { steps, hasFailed } = await simulate(search.seed, search.runCount++);
    // A run without steps must not stall the measurement.
    search.steps += Math.max(1, steps);
    search.hasFailed = hasFailed;
  }
}
