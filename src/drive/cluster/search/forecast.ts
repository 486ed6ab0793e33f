/** Estimates how long a cluster test takes, from its speed so far. The estimate changes no run. */

import { count, plural } from '../../../base/base.js';
import type { Shard } from '../../../base/shard.js';
import { requiredRunsOf, schedulesFor } from '../options/budget.js';
import type { ClusterOptions } from '../options/options.js';
import { USUAL_STEPS_PER_RUN } from '../options/start-allowance.js';
import { runCountOf } from '../threads/task.js';

/** The time until the first announcement, and at least between two. A step may delay it further. */
const ANNOUNCEMENT_SECONDS = 20;
/** A later estimate is announced if it differs by this factor. */
const CORRECTION_FACTOR = 1.5;

const SHORT_TEST_SECONDS = 120;
const LONG_TEST_SECONDS = 180;

/** Fewer runs say little, either about the nodes or about their speed. */
const FEW_RUNS = 20;

interface Milestone {
  readonly runs: number;
  readonly seconds: number;
}

type ForecastOptions = Partial<Pick<ClusterOptions, 'runs' | 'program' | 'notify'>> & {
  readonly shard?: Shard | undefined;
};

export class Forecast {
  /** The suites that the test consists of, each with its own simulated runs. */
  suiteCount = 1;
  /** The simulated runs that this job is expected to make in each suite. */
  runsPerSuite: number;
  private stepCount = 0;
  private runCount = 0;
  private readonly startMs: number;
  /** The time before the first simulated run. */
  private preparationSeconds: number | undefined;
  /** The speed is measured since the first of these, because workers and warm code raise it. */
  private milestones: readonly [Milestone, Milestone] | undefined;
  private announced: { readonly atSeconds: number; readonly totalSeconds: number } | undefined;

  constructor(
    private readonly options: ForecastOptions = {},
    private readonly nowMs: () => number = () => performance.now(),
  ) {
    const { runs = requiredRunsOf(), shard } = options;
    this.runsPerSuite = shard === undefined ? runs : runCountOf(shard, runs);
    this.startMs = nowMs();
  }

  /** Until a simulated run has ended, only steps show the speed. */
  countStep(): void {
    this.stepCount++;
    if (this.runCount === 0) this.announce();
  }

  beginRuns(): void {
    if (this.preparationSeconds !== undefined) return;
    const start = { runs: 0, seconds: this.elapsedSeconds };
    this.preparationSeconds = start.seconds;
    this.milestones = [start, start];
  }

  countRun(runsPerSuite: number): void {
    this.runsPerSuite = runsPerSuite;
    const runs = ++this.runCount;
    const [, latest] = this.milestones!;
    if (runs >= Math.max(FEW_RUNS, 2 * latest.runs))
      this.milestones = [latest, { runs, seconds: this.elapsedSeconds }];
    this.announce();
  }

  /** `performed` counts the runs of the current suite. */
  describeProgress(performed: number): string {
    const done = `${count(performed)} of ${plural(this.runsPerSuite, 'simulated run')}`;
    return this.runCount < FEW_RUNS
      ? done
      : `${done}, about ${describeDuration(this.remainingSeconds)} more`;
  }

  /** Says what to do about a test that its time limit has ended. */
  adviseOnTimeLimit(): string {
    return (
      `The whole test takes about ${describeDuration(this.totalSeconds)}, so omit --max-seconds ` +
      `or raise it well above that.${this.adviseShorterTest()}`
    );
  }

  private announce(): void {
    const { elapsedSeconds, announced } = this;
    if (elapsedSeconds < (announced?.atSeconds ?? 0) + ANNOUNCEMENT_SECONDS) return;
    if (this.remainingSeconds < ANNOUNCEMENT_SECONDS) return;
    const { totalSeconds } = this;
    if (announced !== undefined) {
      const ratio = totalSeconds / announced.totalSeconds;
      if (this.runCount < FEW_RUNS || Math.max(ratio, 1 / ratio) < CORRECTION_FACTOR) return;
    }
    this.announced = { atSeconds: elapsedSeconds, totalSeconds };
    const advice = totalSeconds > LONG_TEST_SECONDS ? this.adviseShorterTest() : '';
    this.options.notify?.(
      `At the speed so far, the whole test takes about ${describeDuration(totalSeconds)}.${advice}`,
    );
  }

  /** Returns a sentence after a space, unless no fewer runs would do. */
  private adviseShorterTest(): string {
    const { program, shard } = this.options;
    const { preparationSeconds = this.elapsedSeconds } = this;
    const shardCount = shard?.shardCount ?? 1;
    const secondsPerRun = (this.suiteCount * this.secondsPerRun) / shardCount;
    const allRuns = this.runsPerSuite * shardCount;
    const fittingRuns = (SHORT_TEST_SECONDS - preparationSeconds) / secondsPerRun;
    const runs = Math.min(allRuns, roundDown(Math.max(FEW_RUNS, fittingRuns)));
    // A program's schedules follow its runs by default.
    if (program !== undefined && runs === allRuns) return '';
    const schedules = program === undefined ? ` --max-schedules ${schedulesFor(runs)}` : '';
    return (
      ` With --random-runs ${runs}${schedules}, it takes about ` +
      describeDuration(preparationSeconds + runs * secondsPerRun) +
      (runs < allRuns ? ', but finds fewer bugs.' : '.')
    );
  }

  private get elapsedSeconds(): number {
    return (this.nowMs() - this.startMs) / 1000;
  }

  private get secondsPerRun(): number {
    const { elapsedSeconds, runCount } = this;
    if (runCount === 0) return (USUAL_STEPS_PER_RUN * elapsedSeconds) / Math.max(1, this.stepCount);
    const [since] = this.milestones!;
    return (elapsedSeconds - since.seconds) / (runCount - since.runs);
  }

  private get remainingSeconds(): number {
    return this.secondsPerRun * Math.max(0, this.suiteCount * this.runsPerSuite - this.runCount);
  }

  private get totalSeconds(): number {
    return this.elapsedSeconds + this.remainingSeconds;
  }
}

const roundDown = (runs: number): number => 10 * Math.floor(runs / 10);

function describeDuration(seconds: number): string {
  if (seconds < 90) return plural(Math.ceil(seconds), 'second');
  const minutes = seconds / 60;
  return minutes < 90
    ? plural(Math.round(minutes), 'minute')
    : plural(Math.round(minutes / 60), 'hour');
}
