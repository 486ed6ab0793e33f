/**
 * The cluster suite: searches for a schedule that makes a cluster fail. It runs delay-bounded
 * schedules exhaustively, then scripted schedules, then simulated runs. The trace checker checks the
 * events that nodes report, and systematic and simulated runs end with a liveness phase.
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
import type { SystematicResult } from './systematic.js';
import { DelayBoundedSearch } from './systematic.js';
import type { EdgeValueCoverage } from './failures.js';
import { FailureTriage } from './triage.js';

/** Runs the suite. Throws NodeFailure if a node or its adapter fails. Does not close the hosts. */
export async function runClusterSuite(
  hosts: NodeHosts,
  disks: Disks,
  options: Partial<ClusterOptions> & WorkSplit = {},
  progress: (text: string) => void = () => undefined,
  bounds = simulationBoundsFor(options),
): Promise<ClusterReport> {
  const harness = new ClusterHarness(hosts, disks, { ...CLUSTER_DEFAULTS, ...options });
  try {
    return await new ClusterSuite(harness, bounds, options, progress).run();
  } catch (error) {
    throw error instanceof DriverError ? new NodeFailure(error, harness.latestSchedule) : error;
  }
}

/**
 * The shares of the time limit after which the systematic search and the simulation start no new
 * run. The rest is left for the later tests and for shrinking.
 */
const SYSTEMATIC_TIME_SHARE = 0.25;
const SIMULATION_TIME_SHARE = 0.8;

const MAX_STOPPED_RUNS_PER_RULE = 3;

class ClusterSuite {
  private readonly triage: FailureTriage;
  private readonly simulatedRuns: SimulatedRuns;
  private wasCutShort = false;

  constructor(
    private readonly harness: ClusterHarness,
    private readonly bounds: SimulationBounds,
    private readonly split: WorkSplit,
    private readonly progress: (text: string) => void,
  ) {
    this.simulatedRuns = new SimulatedRuns(harness, bounds, split);
    this.triage = new FailureTriage(harness, progress);
  }

  async run(): Promise<ClusterReport> {
    await this.examineAll(splitClusterRuns(this.harness));
    const skipsSystematic = this.split.run !== undefined || (this.split.shard?.number ?? 1) > 1;
    const systematicResult =
      this.hasFoundUnsafe || skipsSystematic ? null : await this.runSystematic();
    const handoverRuns =
      this.hasFoundUnsafe || skipsSystematic
        ? null
        : await this.examineAll(restartRuns(this.harness));
    const randomRuns = this.hasFoundUnsafe ? null : await this.runSimulation();
    await this.triage.reportMilderFailures();
    const values = await this.runEdgeValues();
    return composeClusterReport({
      harness: this.harness,
      coverage: {
        systematicResult,
        handoverRuns,
        randomRuns,
        values,
        wasCutShort: this.wasCutShort,
      },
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

  private async runSystematic(): Promise<SystematicResult> {
    const systematicSearch = new DelayBoundedSearch(this.harness);
    for await (const run of systematicSearch.runs(this.progress)) {
      await this.triage.examine(run);
      if (this.hasFoundUnsafe || this.isOutOfTime(SYSTEMATIC_TIME_SHARE)) break;
    }
    return systematicSearch.result;
  }

  private async runSimulation(): Promise<number> {
    const { harness, bounds, simulatedRuns: runs } = this;
    // A frequent violation that is not known to be unsafe would end every run early and hide other
    // bugs, so later runs continue past it. A single run must get as far as it did in the search.
    const stoppedRunsByRule = new Map<string, number>();
    const stopsAt = ({ rule }: { readonly rule: string }): boolean =>
      runs.plannedCount > 1 && (stoppedRunsByRule.get(rule) ?? 0) < MAX_STOPPED_RUNS_PER_RULE;
    try {
      while (
        runs.performedCount < runs.plannedCount &&
        !this.hasFoundUnsafe &&
        !this.isOutOfTime(SIMULATION_TIME_SHARE)
      ) {
        const performed = await runs.next((runNumber) =>
          simulateRun(harness, bounds, runNumber, stopsAt),
        );
        const rule = performed?.run.cluster.recorder.firstViolation?.rule;
        if (rule !== undefined) increment(stoppedRunsByRule, rule);
        if (performed !== null) await this.triage.examine(performed.run, performed.runNumber);
        this.progress(`${runs.performedCount} of ${runs.plannedCount} simulated runs`);
      }
    } finally {
      await runs.close();
    }
    return runs.performedCount;
  }

  private isOutOfTime(timeShare: number): boolean {
    const isLate = this.harness.options.isLate(timeShare);
    this.wasCutShort ||= isLate;
    return isLate;
  }
}
