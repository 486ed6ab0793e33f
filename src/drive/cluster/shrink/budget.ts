/** Limits the effort of shrinking. */

import type { ClusterRun } from '../harness/harness.js';
import { type ClusterOptions, CLUSTER_DEFAULTS } from '../options/options.js';
import type { ShrinkLimit } from '../report/finding.js';
import type { NodeHosts } from '../run/hosts.js';

/** The work that each of `--shrink-runs` adds. A limit below the default bounds only the runs. */
const STEPS_PER_RUN = 30;

/** Starting a process takes about as long as this many steps. */
const STEPS_PER_PROCESS_START = 300;

/** Measures a trial in steps, so that a busy machine shrinks as far as an idle one. */
export function workOf({ cluster, error }: ClusterRun, { caps }: NodeHosts): number {
  const killCount = caps.crash === true ? 0 : cluster.crashCount;
  const startCount = killCount + (error === undefined ? 0 : 1);
  return cluster.performedActions.length + STEPS_PER_PROCESS_START * startCount;
}

/** Shrinking for the report ends at this share of the time limit, so that later tests still run. */
const SHRINKING_TIME_SHARE = 0.95;

export interface ShrinkBudget {
  /** Counts a trial run, or returns false if there may be no more after this much work. */
  claimRun(spentWork: number, isLong?: boolean): boolean;
  /** The option that made `claimRun` return false. */
  readonly reachedLimit?: ShrinkLimit | undefined;
  /** The deadline of the whole test, which also interrupts a run. */
  readonly isLate: () => boolean;
  readonly progress: (text: string) => void;
}

/** What `--shrink-runs` allows for one failure, within its part of `--shrink-seconds`. */
export class UserShrinkBudget implements ShrinkBudget {
  reachedLimit: ShrinkLimit | undefined;
  private runCount = 0;

  constructor(
    private readonly options: ClusterOptions,
    readonly progress: (text: string) => void,
    /** Lets the caller end shrinking before any limit is reached. */
    private readonly sufficientWork = Infinity,
  ) {}

  readonly isLate = (): boolean => this.options.isLate();

  claimRun(spentWork: number, isLong = false): boolean {
    this.reachedLimit = this.findReachedLimit(spentWork, isLong);
    this.runCount++;
    return this.reachedLimit === undefined && spentWork < this.sufficientWork;
  }

  private findReachedLimit(spentWork: number, isLong: boolean): ShrinkLimit | undefined {
    const { shrinkRuns, shrinkTime, isLate, program } = this.options;
    const maxWork = STEPS_PER_RUN * Math.max(shrinkRuns, CLUSTER_DEFAULTS.shrinkRuns);
    if (this.runCount >= shrinkRuns || spentWork >= maxWork) return 'shrink-runs';
    if (shrinkTime?.isUp(isLong && program !== undefined) === true) return 'shrink-seconds';
    return isLate(SHRINKING_TIME_SHARE) ? 'max-seconds' : undefined;
  }
}
