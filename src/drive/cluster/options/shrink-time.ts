/** Limits the time that one test spends on work which only improves its report. */

/** By default that work may take as long as the search has, but at least this long. */
export const MIN_SHRINK_SECONDS = 20;

/** What the default adds while a program's schedule is too long to read. Its runs are slow. */
const OVERTIME_MS = 40_000;

/** What `--shrink-seconds` allows for all failures of a test together. All other time is the search's. */
export class ShrinkTime {
  /** True once the test has an unsafe finding that the user has not listed as known. */
  isVerdictUnsafe = false;
  private readonly startMs: number;
  private spentMs = 0;
  /** Defined only during `spend`. */
  private deadlineMs: number | undefined;

  constructor(
    private readonly limitSeconds?: number,
    private readonly nowMs: () => number = () => performance.now(),
  ) {
    this.startMs = nowMs();
  }

  get isSpending(): boolean {
    return this.deadlineMs !== undefined;
  }

  /** True if the work in `spend` should end. */
  isUp(deservesOvertime = false): boolean {
    const overtimeMs = deservesOvertime && this.limitSeconds === undefined ? OVERTIME_MS : 0;
    return this.nowMs() >= (this.deadlineMs ?? Infinity) + overtimeMs;
  }

  /** The first call grants the whole time again, so that earlier failures take none from this one. */
  noteUnsafeVerdict(): void {
    if (!this.isVerdictUnsafe) this.spentMs = 0;
    this.isVerdictUnsafe = true;
  }

  /** Gives `work` this share of the time that is left, or that an enclosing call has left. */
  async spend<T>(share: number, work: () => Promise<T>): Promise<T> {
    const { deadlineMs: outerDeadlineMs } = this;
    const startMs = this.nowMs();
    const searchMs = startMs - this.startMs - this.spentMs;
    const limitMs = 1000 * (this.limitSeconds ?? Math.max(MIN_SHRINK_SECONDS, searchMs / 1000));
    const endMs = outerDeadlineMs ?? startMs + limitMs - this.spentMs;
    this.deadlineMs = startMs + share * (endMs - startMs);
    try {
      return await work();
    } finally {
      this.deadlineMs = outerDeadlineMs;
      if (outerDeadlineMs === undefined) this.spentMs += this.nowMs() - startMs;
    }
  }
}

export const shrinkTimeOf = (options: {
  readonly shrinkTime?: ShrinkTime | undefined;
}): ShrinkTime => options.shrinkTime ?? new ShrinkTime(Infinity);
