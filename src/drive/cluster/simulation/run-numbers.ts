/**
 * A run's number says which kind of run it is. Each kind has its own range, so that the mix of kinds
 * can change without changing the run that a saved `--seed` and `--run` select.
 */

export const FIRST_LEADERSHIP_RUN = 2_000_000_000;
export const FIRST_AIMED_RUN = 4_000_000_000;
export const MAX_RUN_NUMBER = 5_000_000_000;

/** One run in this many is timed. Two of the other four are aimed. */
const TIMED_RUN_INTERVAL = 5;

/** Its multiples have evenly spread fractions, with no period that a shard count could match. */
const GOLDEN_RATIO = (1 + Math.sqrt(5)) / 2;

export const isLeadershipRun = (runNumber: number): boolean => runNumber >= FIRST_LEADERSHIP_RUN;

/** An aimed run is a run of short leaderships on the network of aimed-waves.ts. */
export const isAimedRun = (runNumber: number): boolean => runNumber >= FIRST_AIMED_RUN;

/**
 * Returns the number of the run that has this index among all runs of a search. The timed run's
 * place in each group of five varies, or one of five shards would get all timed runs.
 */
export function runNumberOf(index: number): number {
  const group = Math.floor(index / TIMED_RUN_INTERVAL);
  const shift = Math.floor(((group * GOLDEN_RATIO) % 1) * TIMED_RUN_INTERVAL);
  const place = (index + shift) % TIMED_RUN_INTERVAL;
  if (place === 0) return group;
  const firstRun = place % 2 === 1 ? FIRST_LEADERSHIP_RUN : FIRST_AIMED_RUN;
  return firstRun + 2 * group + Math.floor((place - 1) / 2);
}
