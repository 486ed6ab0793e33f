/**
 * A run's number says which kind of run it is. Each kind has its own range, so that the mix of kinds
 * can change without changing the run that a saved `--seed` and `--run` select.
 */

export const FIRST_LEADERSHIP_RUN = 2_000_000_000;
export const MAX_RUN_NUMBER = 3_000_000_000;

/** One run in this many is timed. Timed runs are longer, so each kind gets about half the steps. */
const TIMED_RUN_INTERVAL = 5;

export const isLeadershipRun = (runNumber: number): boolean => runNumber >= FIRST_LEADERSHIP_RUN;

/** Returns the number of the run that has this index among all runs of a search. */
export function runNumberOf(index: number): number {
  const earlierTimedRuns = Math.ceil(index / TIMED_RUN_INTERVAL);
  return index % TIMED_RUN_INTERVAL === 0
    ? earlierTimedRuns
    : FIRST_LEADERSHIP_RUN + index - earlierTimedRuns;
}
