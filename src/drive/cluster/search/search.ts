/**
 * The cluster suite: searches for a schedule that makes a cluster fail. After the scripted
 * schedules, it alternates between delay-bounded schedules and simulated runs until the budget
 * (budget.ts) is spent. The trace checker checks the events that nodes report.
 *
 * In this folder, systematic.ts has the delay-bounded search, and handovers.ts and its
 * neighbours have the scripts. triage.ts examines the runs, failures.ts classifies failing ones,
 * ../shrink shrinks them and report.ts builds the report. drive.ts starts the nodes.
 */
import { increment } from '../../../base/counts.js';
import type { Disks } from '../../adapter/temp-folder.js';
import { DriverError } from '../../adapter/error.js';
import type { NodeHosts } from '../hosts.js';
import type { ClusterRun } from '../harness.js';
import { ClusterHarness } from '../harness.js';
import type { ClusterOptions, SimulationBounds } from '../options.js';
import { CLUSTER_DEFAULTS, simulationBoundsFor } from '../options.js';
import { restartRuns } from './handovers.js';
import { splitClusterRuns } from './split-cluster.js';
import { edgeValuesFor, valueAdoptionRuns } from './edge-values.js';
import { simulateRun } from '../simulation/simulator.js';
import type { WorkSplit } from './simulated-runs.js';
import { SimulatedRuns } from './simulated-runs.js';
import type { ClusterReport } from '../report/report.js';
import { composeClusterReport } from '../report/report.js';
import { NodeFailure } from '../shrink/node-failure.js';
import type { TimeBudget } from './budget.js';
import {
  ROUND,
  SEARCH_TIME_SHARE,
  SUSPECTED_SEARCH_TIME_SHARE,
  describeProgress,
  startBudget,
} from './budget.js';
import { StuckSuspects } from './stuck-suspects.js';
import { DelayBoundedSearch } from './systematic.js';
import type { EdgeValueCoverage } from './failures.js';
import { classifyFailure } from './failures.js';
import { FailureTriage } from './triage.js';

/** Runs the suite. Throws NodeFailure if a node or its adapter fails. Does not close the hosts. */
export async function runClusterSuite(
  hosts: NodeHosts,
  disks: Disks,
  options: Partial<ClusterOptions & TimeBudget> & WorkSplit = {},
  progress: (text: string) => void = () => undefined,
  bounds = simulationBoundsFor(options),
): Promise<ClusterReport> {
  const harness = new ClusterHarness(hosts, disks, { ...CLUSTER_DEFAULTS, ...options });
  harness.postponesConfirmation = true;
  const budget = { ...startBudget(harness.options, Infinity), ...options };
  try {
    return await new ClusterSuite(harness, bounds, options, budget, progress).run();
  } catch (error) {
    throw error instanceof DriverError ? new NodeFailure(error, harness.latestSchedule) : error;
  }
}

const MAX_STOPPED_RUNS_PER_RULE = 3;

class ClusterSuite {
  private readonly triage: FailureTriage;
  private readonly simulatedRuns: SimulatedRuns;
  private readonly suspects: StuckSuspects;
  private readonly stoppedRunsByRule = new Map<string, number>();
  private wasCutShort = false;

  constructor(
    private readonly harness: ClusterHarness,
    private readonly bounds: SimulationBounds,
    private readonly split: WorkSplit,
    private readonly budget: TimeBudget,
    private readonly progress: (text: string) => void,
  ) {
    this.simulatedRuns = new SimulatedRuns(harness, bounds, split);
    this.suspects = new StuckSuspects(harness, progress);
    this.triage = new FailureTriage(harness, progress, bounds);
  }

  async run(): Promise<ClusterReport> {
    await this.examineAll(splitClusterRuns(this.harness));
    const skipsSystematic =
      this.hasFoundUnsafe || this.split.run !== undefined || (this.split.shard?.number ?? 1) > 1;
    const systematicSearch = skipsSystematic ? null : new DelayBoundedSearch(this.harness);
    const schedules = systematicSearch?.runs(this.progress);
    // The first schedules are the simplest, and so are their counterexamples.
    await this.runSchedules(schedules);
    const handoverRuns =
      this.hasFoundUnsafe || skipsSystematic
        ? null
        : await this.examineAll(restartRuns(this.harness));
    const randomRuns = this.hasFoundUnsafe ? null : await this.runRounds(schedules);
    await this.triage.reportLateViolation();
    await this.examineSuspects();
    await this.triage.reportMilderFailures();
    const values = await this.runEdgeValues();
    return composeClusterReport({
      harness: this.harness,
      coverage: {
        systematicResult: systematicSearch?.result ?? null,
        handoverRuns,
        randomRuns,
        values,
        wasCutShort: this.wasCutShort,
      },
      requiredRuns: this.simulatedRuns.requiredCount,
      hasStuckSuspects: this.suspects.hasPending,
      failures: this.triage.reportedFailures,
      nondeterminism: this.triage.nondeterminism,
      unrepeatedRunNumber: this.simulatedRuns.unrepeatedRunNumber,
    });
  }

  private get hasFoundUnsafe(): boolean {
    return this.triage.hasFoundUnsafe;
  }

  /** Returns the number of runs. */
  private async examineAll(runs: AsyncGenerator<ClusterRun>): Promise<number> {
    let runCount = 0;
    for (; !this.hasFoundUnsafe && this.split.run === undefined; runCount++) {
      const nextRun = await runs.next();
      if (nextRun.done === true) break;
      await this.triage.examine(nextRun.value);
    }
    return runCount;
  }

  /**
   * Tests edge-case values such as the empty string. These tests run last, because a node may fail
   * on such a value and no test can run after that failure.
   */
  private async runEdgeValues(): Promise<EdgeValueCoverage> {
    const testedValues: unknown[] = [];
    for (const value of edgeValuesFor(this.harness)) {
      if (this.hasFoundUnsafe || this.harness.options.isLate() || this.split.run !== undefined)
        break;
      try {
        await this.examineAll(valueAdoptionRuns(this.harness, value));
        await this.triage.reportLateViolation();
      } catch (error) {
        if (!(error instanceof DriverError)) throw error;
        return { testedValues, failure: { value, reason: error.message.split('\n')[0]! } };
      }
      testedValues.push(value);
    }
    return { testedValues };
  }

  /** Returns the number of simulated runs. */
  private async runRounds(schedules: AsyncGenerator<ClusterRun> | undefined): Promise<number> {
    try {
      for (let hasMore = true; hasMore;) {
        const hasMoreRuns = await this.runSimulation();
        hasMore = (await this.runSchedules(schedules)) || hasMoreRuns;
        if (this.suspects.isFull) await this.examineSuspects();
      }
    } finally {
      await this.simulatedRuns.close();
    }
    return this.simulatedRuns.performedCount;
  }

  /** Performs one round's schedules. Returns true if another round should follow. */
  private async runSchedules(schedules: AsyncGenerator<ClusterRun> | undefined): Promise<boolean> {
    for (let left = ROUND.schedules; left > 0; left--) {
      const next = this.hasFoundUnsafe ? undefined : await schedules?.next();
      if (next === undefined || next.done === true) return false;
      await this.examine(next.value);
      if (this.mustStop()) return false;
    }
    return true;
  }

  /** Performs one round's simulated runs. Returns true if another round should follow. */
  private async runSimulation(): Promise<boolean> {
    const { harness, bounds, simulatedRuns: runs, stoppedRunsByRule } = this;
    const { plannedCount: planned, requiredCount: required } = runs;
    // A frequent violation that is not known to be unsafe would end every run early and hide other
    // bugs, so later runs continue past it. A single run must get as far as it did in the search.
    const stopsAt = ({ rule }: { readonly rule: string }): boolean =>
      planned > 1 && (stoppedRunsByRule.get(rule) ?? 0) < MAX_STOPPED_RUNS_PER_RULE;
    // The first shard performs the schedules of all, so a round's runs are divided among the shards.
    for (let left = ROUND.runs / (this.split.shard?.shardCount ?? 1); left > 0; left--) {
      if (runs.performedCount === planned || this.mustStop()) return false;
      const next = await runs.next((runNumber) => simulateRun(harness, bounds, runNumber, stopsAt));
      const rule = next?.run.cluster.recorder.firstViolation?.rule;
      if (rule !== undefined) increment(stoppedRunsByRule, rule);
      if (next !== null) await this.examine(next.run, next.runNumber);
      this.progress(
        describeProgress(this.budget, { performed: runs.performedCount, required, planned }),
      );
    }
    return true;
  }

  private async examine(run: ClusterRun, simulatedRun?: number): Promise<void> {
    if (!this.suspects.setAside(run, simulatedRun)) await this.triage.examine(run, simulatedRun);
  }

  private async examineSuspects(): Promise<void> {
    while (this.suspects.hasPending && !this.hasFoundUnsafe && !this.budget.isLate()) {
      const { run, simulatedRun } = await this.suspects.checkNext();
      if (classifyFailure(run) !== null) await this.examine(run, simulatedRun);
    }
  }

  private get hasRequiredRuns(): boolean {
    return this.simulatedRuns.performedCount >= this.simulatedRuns.requiredCount;
  }

  private mustStop(): boolean {
    if (this.hasFoundUnsafe) return true;
    const { isLate, elapsedSeconds, usualSeconds } = this.budget;
    const isTimeForExtraRunsOver =
      elapsedSeconds() > usualSeconds ||
      (this.suspects.hasPending && isLate(SUSPECTED_SEARCH_TIME_SHARE));
    this.wasCutShort ||=
      isLate(SEARCH_TIME_SHARE) || (this.hasRequiredRuns && isTimeForExtraRunsOver);
    return this.wasCutShort;
  }
}
