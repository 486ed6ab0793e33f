/** The defaults of a test of a whole program, whose runs are slow. It answers first whether the nodes agree. */

import { type ClusterOptions, MIN_RUNS } from '../options.js';
import { ROUND } from './budget.js';

export const PROGRAM_SECONDS = 120;

/** The layers notice a program that computes or blocks, so this only has to outlast a busy machine. */
export const PROGRAM_TIMEOUT_SECONDS = 60;

type Limits = Partial<ClusterOptions> & { readonly maxSeconds?: number | undefined };

/** Naming the number of runs removes the default time limit. */
export function programDefaultsFor({ runs, schedules, maxSeconds }: Limits): Limits {
  const plannedRuns = runs ?? MIN_RUNS;
  return {
    runs: plannedRuns,
    schedules: schedules ?? Math.max(1, Math.ceil(plannedRuns / ROUND.runs)) * ROUND.schedules,
    maxSeconds: maxSeconds ?? (runs === undefined ? PROGRAM_SECONDS : undefined),
  };
}
