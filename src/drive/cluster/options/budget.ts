/**
 * How much work the cluster suite does. Work is counted in runs and steps, so that a slow machine
 * does as much as a fast one. A time limit can only end a test without a pass.
 */

import type { DriveCaps } from '../../../trace/wire/wire.js';
import { type ClusterOptions, CLUSTER_DEFAULTS, MIN_RUNS } from './options.js';

/** The work of one round. */
export const ROUND = { schedules: 20, runs: 100 };

/** Returns the systematic schedules of the rounds that make so many simulated runs. */
export const schedulesFor = (runs: number): number =>
  Math.max(1, Math.ceil(runs / ROUND.runs)) * ROUND.schedules;

/** Each is what such nodes usually do in one or two minutes. */
const USUAL_STEPS = { module: 6_000_000, sharedProcess: 1_500_000, ownProcesses: 500_000 };

/** Returns the steps after which a search ends once it has made the minimum of runs. */
export function stepLimitOf(
  { runs, schedules }: Partial<ClusterOptions>,
  isModule: boolean,
  caps: DriveCaps,
): number {
  if (runs !== undefined || schedules !== undefined) return Infinity;
  if (isModule) return USUAL_STEPS.module;
  return caps.cluster === true ? USUAL_STEPS.sharedProcess : USUAL_STEPS.ownProcesses;
}

/** Returns the fewest simulated runs that a search makes, in all shards together. */
export const requiredRunsOf = (plannedRuns = CLUSTER_DEFAULTS.runs): number =>
  Math.min(MIN_RUNS, plannedRuns);

/** The rest of the time limit is left for the edge-case values and for examining failures. */
export const SEARCH_TIME_SHARE = 0.8;
/** A program's stall waits until the search has ended, and must leave time for shrinking. */
export const PROGRAM_CONFIRMATION_TIME_SHARE = 0.9;
/** Until this share, the search pauses at once to examine a suspected stall. */
export const EARLY_CONFIRMATION_TIME_SHARE = 0.25;

/** Starts the clock of `--max-seconds`. */
export function startTimeLimit(
  maxSeconds = Infinity,
  nowMs: () => number = () => performance.now(),
): ClusterOptions['isLate'] {
  const startMs = nowMs();
  return (timeShare = 1) => nowMs() - startMs > 1000 * maxSeconds * timeShare;
}
