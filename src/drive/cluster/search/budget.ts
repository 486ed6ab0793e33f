/** How much work a pass of the cluster suite needs, and how much time the suite may take. */

import { count, plural } from '../../../base/base.js';
import { type ClusterOptions, CLUSTER_DEFAULTS, MIN_RUNS } from '../options.js';

/** The work of one round. Rounds are counted in runs, so every machine finds the same failure. */
export const ROUND = { schedules: 20, runs: 100 };

/** A program's runs are slow, so it may pass after these, which the report calls a short search. */
const MIN_PROGRAM_RUNS = 20;
export const MIN_SCHEDULES = (MIN_RUNS / ROUND.runs) * ROUND.schedules;

/** The default time after which a search ends once it has made the minimum of runs. */
export const USUAL_SECONDS = { module: 45, command: 90 } as const;
export const DEFAULT_MAX_SECONDS = 1800;

/** The rest of the time limit is left for the edge-case values and for examining failures. */
export const SEARCH_TIME_SHARE = 0.8;
/** Runs beyond the minimum end sooner if liveness checks remain to be finished. */
export const SUSPECTED_SEARCH_TIME_SHARE = 0.5;
/** A program's stall waits longer, and must leave time for shrinking. */
export const PROGRAM_TIME_SHARES = { suspectedSearch: 0.7, confirmation: 0.9 } as const;
/** Until this share, the search pauses at once to examine a suspected stall. */
export const EARLY_CONFIRMATION_TIME_SHARE = 0.25;

export interface TimeBudget extends Pick<ClusterOptions, 'isLate'> {
  readonly elapsedSeconds: () => number;
  /** The time after which the search performs no runs beyond the minimum. */
  readonly usualSeconds: number;
}

/** Starts the clock. Any limit that the user sets replaces both default times. */
export function startBudget(
  limits: Partial<ClusterOptions> & { readonly maxSeconds?: number | undefined },
  usualSeconds: number,
  nowMs: () => number = () => performance.now(),
): TimeBudget {
  const isDefault =
    (limits.runs ?? limits.schedules ?? limits.maxSeconds ?? limits.isLate) === undefined;
  const { maxSeconds = isDefault ? DEFAULT_MAX_SECONDS : Infinity } = limits;
  const startMs = nowMs();
  const elapsedSeconds = (): number => (nowMs() - startMs) / 1000;
  return {
    elapsedSeconds,
    usualSeconds: isDefault ? usualSeconds : Infinity,
    isLate: limits.isLate ?? ((timeShare = 1) => elapsedSeconds() > maxSeconds * timeShare),
  };
}

/** Returns the simulated runs that a pass needs, in all shards together. */
export const requiredRunsOf = (plannedRuns = CLUSTER_DEFAULTS.runs, isProgram = false): number =>
  Math.min(isProgram ? MIN_PROGRAM_RUNS : MIN_RUNS, plannedRuns);

/** Says why a search that the clock ended cannot pass, or returns null if it made enough runs. */
export const missingRuns = (performed: number, required: number): string | null =>
  performed >= required
    ? null
    : `time ran out after ${count(performed)} of the ${plural(required, 'simulated run')} that a pass needs`;

/** Runs differ widely in length, and the first ones also pay for the start. */
const MIN_RUNS_FOR_ESTIMATE = 50;

/** Estimates the remaining time from the speed so far. */
export function describeProgress(
  { elapsedSeconds, usualSeconds }: TimeBudget,
  runs: { readonly performed: number; readonly required: number; readonly planned: number },
): string {
  const { performed, required, planned } = runs;
  const elapsed = elapsedSeconds();
  const secondsUntil = (goal: number): number => (elapsed / performed) * (goal - performed);
  const [goal, seconds] =
    performed < required
      ? [`at least ${count(required)}`, secondsUntil(required)]
      : [`up to ${count(planned)}`, Math.min(secondsUntil(planned), usualSeconds - elapsed)];
  const done = `${count(performed)} of ${goal} simulated runs`;
  return performed < MIN_RUNS_FOR_ESTIMATE
    ? done
    : `${done}, about ${count(Math.max(0, Math.round(seconds)))} s more`;
}
