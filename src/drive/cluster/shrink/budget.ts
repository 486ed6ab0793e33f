/** Limits the effort of shrinking. */
import type { ClusterOptions } from '../options.js';

/** Shrinking for the report ends at this share of the time limit, so that later tests still run. */
const SHRINKING_TIME_SHARE = 0.95;

export type ShrinkLimit = 'shrink-seconds' | 'shrink-runs' | 'max-seconds';

export interface ShrinkBudget {
  /** Counts a trial run, or returns false if there may be no more. */
  claimRun(): boolean;
  /** The option that made `claimRun` return false. */
  readonly reachedLimit?: ShrinkLimit | undefined;
  /** The deadline of the whole test, which also interrupts a run. */
  readonly isLate: () => boolean;
  readonly progress: (text: string) => void;
}

/** What `--shrink-runs` and `--shrink-seconds` allow for one failure. */
export class UserShrinkBudget implements ShrinkBudget {
  reachedLimit: ShrinkLimit | undefined;
  private runCount = 0;
  private readonly startMs = performance.now();

  constructor(
    private readonly options: ClusterOptions,
    readonly progress: (text: string) => void,
    /** Lets the caller end shrinking before any limit is reached. */
    private readonly hasDoneEnough = (): boolean => false,
  ) {}

  readonly isLate = (): boolean => this.options.isLate();

  claimRun(): boolean {
    const { shrinkRuns, shrinkSeconds, isLate } = this.options;
    const seconds = (performance.now() - this.startMs) / 1000;
    if (this.runCount++ >= shrinkRuns) this.reachedLimit ??= 'shrink-runs';
    if (seconds >= shrinkSeconds) this.reachedLimit ??= 'shrink-seconds';
    if (isLate(SHRINKING_TIME_SHARE)) this.reachedLimit ??= 'max-seconds';
    return this.reachedLimit === undefined && !this.hasDoneEnough();
  }
}
