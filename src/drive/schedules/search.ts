/**
 * The cluster suite: searches for a schedule that makes a cluster fail. It runs delay-bounded
 * schedules exhaustively, then scripted schedules, then random ones. The trace checker checks the
 * events that nodes report, and systematic and random runs end with a liveness phase.
 *
 * In this folder, systematic.ts has the delay-bounded search, and partial-ballots.ts and its
 * neighbours have the scripts. random.ts runs random schedules, using phases.ts for action weights
 * and state-archive.ts for start states. failures.ts classifies failing runs, shorten.ts shrinks
 * them and report.ts builds the report. drive.ts starts the nodes.
 */
import { VERDICTS } from '../../../model/rules/rules.js';
import type { CheckResult } from '../../check/types/result.js';
import type { Disks } from '../adapter/temp-folder.js';
import { DriverError } from '../adapter/error.js';
import type { NodeHosts } from '../cluster/hosts.js';
import type { StopCondition } from '../cluster/trace-recorder.js';
import type { ClusterRun } from '../cluster/harness.js';
import { ClusterHarness } from '../cluster/harness.js';
import type { ClusterOptions } from '../cluster/options.js';
import { CLUSTER_DEFAULTS } from '../cluster/options.js';
import { twoDigitBallotRuns } from './two-digit-ballots.js';
import { latePromiseRuns, contestedValueRuns } from './contested.js';
import { partialBallotRuns } from './partial-ballots.js';
import { splitClusterRuns } from './split-cluster.js';
import { registerMajorityRuns } from './register-majorities.js';
import { edgeValuesFor, valueAdoptionRuns } from './edge-values.js';
import { nackAsPromiseRuns } from './nack-as-promise.js';
import type { SearchCallbacks } from './random.js';
import { runRandomSchedules } from './random.js';
import type { ClusterReport } from './report.js';
import { composeClusterReport } from './report.js';
import type { NodeAction, Schedule } from '../cluster/schedule.js';
import { shrinkSchedule } from './shorten.js';
import type { SystematicResult } from './systematic.js';
import { DelayBoundedSearch } from './systematic.js';
import type { FailureKind, EdgeValueCoverage, ReportedFailure } from './failures.js';
import {
  ImpactEstimator,
  searchImpactVerdict,
  describeRunDifference,
  hasSameFailure,
  violationSignature,
  truncateAtFinding,
  classifyFailure,
} from './failures.js';

/** A failure of a node or its adapter, with the schedule that led to it. */
export class NodeFailure extends DriverError {
  constructor(
    { code, message, command, stderr, hint }: DriverError,
    readonly schedule: Schedule,
  ) {
    super(code, message, { stderr, ...(command !== undefined && { command }) }, hint);
  }
}

/** Runs the suite. Throws NodeFailure if a node or its adapter fails. Does not close the hosts. */
export async function runClusterSuite(
  hosts: NodeHosts,
  disks: Disks,
  options: Partial<ClusterOptions> = {},
  progress: (text: string) => void = () => undefined,
): Promise<ClusterReport> {
  const harness = new ClusterHarness(hosts, disks, { ...CLUSTER_DEFAULTS, ...options });
  try {
    return await new ClusterSuite(harness, progress).run();
  } catch (error) {
    throw error instanceof DriverError ? new NodeFailure(error, harness.latestSchedule) : error;
  }
}

/** Replays one schedule without shrinking it. Throws DriverError. */
export async function replaySchedule(
  hosts: NodeHosts,
  disks: Disks,
  schedule: Schedule,
  options: Partial<ClusterOptions> = {},
): Promise<ClusterReport> {
  const harness = new ClusterHarness(hosts, disks, {
    ...CLUSTER_DEFAULTS,
    ...options,
    nodes: schedule.nodes,
    seed: schedule.seed,
  });
  const run = await harness.run(schedule.actions, 'none');
  const failureKind = classifyFailure(run);
  const failures: ReportedFailure[] =
    failureKind === null
      ? []
      : [
          {
            failureKind,
            run,
            result: analyzeRun(harness, failureKind, run),
            rerunDifference: null,
          },
        ];
  return composeClusterReport({
    harness,
    coverage: { systematicResult: null, partialBallotRuns: null, randomRuns: null },
    failures,
    replayed: { schedule, run },
  });
}

/**
 * The maximum number of runs with an apparently harmless rule violation that are shrunk anyway, to
 * check whether a shorter version is unsafe.
 */
const MAX_SPECULATIVE_SHRINKS = 8;

class ClusterSuite {
  private readonly failures: ReportedFailure[] = [];
  /**
   * These fields hold the shortest run found for each kind of failure that is not severe enough to
   * end the search.
   */
  private stuckRun: ClusterRun | null = null;
  private deviatingRun: ClusterRun | null = null;
  private harmlessRun: ClusterRun | null = null;
  private inconclusiveRun: ClusterRun | null = null;

  private readonly impactEstimator: ImpactEstimator;
  /**
   * The rule ids and violation keys (see `violationSignature`) for which a run has already been
   * shrunk, so that similar runs are not shrunk again.
   */
  private readonly shrunkSignatures = new Set<string>();

  constructor(
    private readonly harness: ClusterHarness,
    private readonly progress: (text: string) => void,
  ) {
    this.impactEstimator = new ImpactEstimator(harness.options);
  }

  async run(): Promise<ClusterReport> {
    for (const runs of [splitClusterRuns, registerMajorityRuns])
      await this.examineAll(runs(this.harness));
    const systematicResult = this.hasFoundUnsafe ? null : await this.runSystematic();
    const partialBallotRuns = this.hasFoundUnsafe ? null : await this.runPartialBallots();
    const randomRuns = this.hasFoundUnsafe ? null : await this.runRandom();
    // These scripted schedules run late because the other searches find shorter failing schedules.
    for (const runs of [nackAsPromiseRuns, twoDigitBallotRuns, contestedValueRuns, latePromiseRuns])
      await this.examineAll(runs(this.harness));
    if (!this.hasFoundUnsafe) {
      const violatingRun = this.inconclusiveRun ?? this.harmlessRun;
      if (violatingRun !== null) await this.reportFailure(violatingRun);
      if (this.stuckRun !== null) await this.reportFailure(this.stuckRun);
      if (this.failures.length === 0 && this.deviatingRun !== null)
        await this.reportFailure(this.deviatingRun);
    }
    const values = await this.runEdgeValues();
    return composeClusterReport({
      harness: this.harness,
      coverage: { systematicResult, partialBallotRuns, randomRuns, values },
      failures: sortBySeverity(this.failures),
    });
  }

  private get hasFoundUnsafe(): boolean {
    return this.failures.some(({ result }) => result.verdict === 'unsafe');
  }

  private async examineAll(runs: AsyncGenerator<ClusterRun>): Promise<void> {
    while (!this.hasFoundUnsafe) {
      const nextRun = await runs.next();
      if (nextRun.done === true) return;
      await this.examine(nextRun.value);
    }
  }

  /**
   * Tests edge-case values such as the empty string. These tests run last, because a node may fail
   * on such a value and no test can run after that failure.
   */
  private async runEdgeValues(): Promise<EdgeValueCoverage> {
    const testedValues: unknown[] = [];
    for (const value of edgeValuesFor(this.harness)) {
      if (this.hasFoundUnsafe || this.harness.options.isLate()) break;
      try {
        await this.examineAll(valueAdoptionRuns(this.harness, value));
        const violatingRun = this.inconclusiveRun ?? this.harmlessRun;
        if (this.failures.length === 0 && violatingRun !== null)
          await this.reportFailure(violatingRun);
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
      await this.examine(run);
      if (this.hasFoundUnsafe) break;
    }
    return systematicSearch.result;
  }

  private async runPartialBallots(): Promise<number> {
    let runCount = 0;
    for await (const run of partialBallotRuns(this.harness)) {
      this.progress(`${++runCount} schedules with interrupted ballots`);
      await this.examine(run);
      if (this.hasFoundUnsafe) break;
    }
    return runCount;
  }

  private async runRandom(): Promise<number> {
    const { runs, seed, isLate } = this.harness.options;
    let runCount = 0;
    for (let round = 0; runCount < runs && !this.hasFoundUnsafe && !isLate(); round++) {
      const isFailing = async (run: ClusterRun): Promise<boolean> => {
        if (this.triage(run)) return true;
        await this.shrinkAndExamine(run);
        return false;
      };
      const callbacks: SearchCallbacks = {
        isFailing,
        shouldStop: () => this.hasFoundUnsafe,
        isStillFailing: (originalRun: ClusterRun, run: ClusterRun) =>
          hasSameFailure(originalRun, classifyFailure(originalRun)!, run),
        progress: this.progress,
      };
      const {
        runs: batchRuns,
        firstFailingRun,
        shrunkRun,
      } = await runRandomSchedules(
        this.harness,
        { seed: seed + round, runs: runs - runCount },
        callbacks,
      );
      runCount += batchRuns;
      if (firstFailingRun !== null)
        await this.reportFailure(firstFailingRun, shrunkRun ?? firstFailingRun);
    }
    return runCount;
  }

  /** Reports the run if it is unsafe; otherwise checks whether a shrunk version is. */
  private async examine(run: ClusterRun): Promise<void> {
    await (this.triage(run) ? this.reportFailure(run) : this.shrinkAndExamine(run));
  }

  /**
   * Shrinks a run whose rule violation is not known to break safety. The shorter run may turn out
   * to be unsafe, because fewer values have been decided when its violation occurs.
   */
  private async shrinkAndExamine(run: ClusterRun): Promise<void> {
    const { firstViolation } = run.cluster.recorder;
    if (classifyFailure(run) !== 'safety' || firstViolation === undefined) return;
    const signature = violationSignature(run.cluster.recorder);
    const shrinkTargets = new Map([
      [firstViolation.rule, (candidate: ClusterRun) => hasSameFailure(run, 'safety', candidate)],
      [
        signature,
        ({ cluster: { recorder } }: ClusterRun) =>
          recorder.firstViolation !== undefined && violationSignature(recorder) === signature,
      ],
    ]);
    for (const [name, isSameFailure] of shrinkTargets) {
      if (
        this.hasFoundUnsafe ||
        this.shrunkSignatures.has(name) ||
        this.shrunkSignatures.size >= MAX_SPECULATIVE_SHRINKS
      )
        continue;
      this.shrunkSignatures.add(name);
      const shrunkRun = await this.shrink(run, 'safety', isSameFailure);
      if (this.isUnsafe(shrunkRun)) await this.reportFailure(shrunkRun);
    }
  }

  /**
   * Returns true if the run is unsafe. A run with a milder failure is remembered for the report if
   * it is the shortest of its kind.
   */
  private triage(run: ClusterRun): boolean {
    const failure = classifyFailure(run);
    if (failure === 'consensus') return true;
    if (failure === 'safety') {
      const impact = this.impactEstimator.impactOf(run);
      if (impact === 'unsafe') return true;
      if (impact === 'inconclusive')
        this.inconclusiveRun = pickShorterRun(this.inconclusiveRun, run);
      else this.harmlessRun = pickShorterRun(this.harmlessRun, run);
    }
    if (failure === 'stuck') this.stuckRun = pickShorterRun(this.stuckRun, run);
    if (failure === 'deviation') this.deviatingRun = pickShorterRun(this.deviatingRun, run);
    return false;
  }

  /**
   * Shrinks a failing run, reruns it twice and adds it to the report. `preShrunkRun` is a version
   * that fast-check has already shrunk.
   */
  private async reportFailure(run: ClusterRun, preShrunkRun = run): Promise<void> {
    const { harness } = this;
    const { failure: failureKind, actions } = await this.shrinkForReport(run, preShrunkRun);
    const stopCondition = stopConditionFor(failureKind);
    const [firstRerun, secondRerun] = [
      await harness.run(actions, stopCondition),
      await harness.run(actions, stopCondition),
    ];
    const isReproduced =
      hasSameFailure(run, failureKind, firstRerun) && firstRerun.impossibleActionIndex === null;
    const rerunDifference = isReproduced
      ? describeRunDifference(firstRerun, secondRerun)
      : 'the failure did not recur when the schedule was run again';
    // If the failure does not recur, report the original run.
    const reportedRun = isReproduced ? firstRerun : run;
    this.failures.push({
      failureKind,
      run: reportedRun,
      result: analyzeRun(harness, failureKind, reportedRun),
      rerunDifference,
    });
  }

  /**
   * Shrinks a failing run for the report. If the first rule violation can by itself lead to
   * disagreement, the run is cut off there, which is shorter than continuing until two values are
   * decided.
   */
  private async shrinkForReport(
    run: ClusterRun,
    preShrunkRun: ClusterRun,
  ): Promise<{ readonly failure: FailureKind; readonly actions: readonly NodeAction[] }> {
    const failure = classifyFailure(run)!;
    const { firstViolation, consensusViolation } = preShrunkRun.cluster.recorder;
    if (firstViolation !== undefined && firstViolation !== consensusViolation) {
      const shrunkRun = await this.shrink(preShrunkRun, 'safety');
      if (this.isUnsafe(await this.harness.run(shrunkRun.actions, 'rule')))
        return { failure: 'safety', actions: shrunkRun.actions };
      // Running the model checker at every shrink step is slow, so do it only if ordinary shrinking
      // produced a run that is no longer unsafe.
      if (failure === 'safety' && this.isUnsafe(preShrunkRun))
        return {
          failure,
          actions: (
            await this.shrink(
              preShrunkRun,
              failure,
              (candidate) => hasSameFailure(run, failure, candidate) && this.isUnsafe(candidate),
            )
          ).actions,
        };
    }
    return { failure, actions: (await this.shrink(preShrunkRun, failure)).actions };
  }

  private shrink(
    run: ClusterRun,
    failureKind: FailureKind,
    isSameFailure = (candidate: ClusterRun): boolean => hasSameFailure(run, failureKind, candidate),
  ): Promise<ClusterRun> {
    return shrinkSchedule(
      this.harness,
      truncateAtFinding(run, failureKind),
      {
        stopCondition: stopConditionFor(failureKind),
        hasSameFailure: isSameFailure,
        progress: this.progress,
      },
      this.harness.options.shrinkRuns,
    );
  }

  /**
   * Returns true if the run's violation can break agreement even if all nodes behave correctly
   * afterwards.
   */
  private isUnsafe({ cluster: { recorder } }: ClusterRun): boolean {
    return (
      recorder.firstViolation !== undefined &&
      searchImpactVerdict(recorder, this.harness.options) === 'unsafe'
    );
  }
}

/**
 * Checks a run's trace for the report. If the run itself violates consensus, the model checker need
 * not search for a continuation that does.
 */
const analyzeRun = (
  { options }: ClusterHarness,
  failure: FailureKind,
  { cluster: { recorder } }: ClusterRun,
): CheckResult => recorder.analyze(options, failure === 'consensus' ? 0 : undefined);

const stopConditionFor = (failure: FailureKind): StopCondition =>
  failure === 'safety' ? 'rule' : 'consensus';

const sortBySeverity = (failures: readonly ReportedFailure[]): ReportedFailure[] =>
  [...failures].sort(
    (a, b) => VERDICTS.indexOf(a.result.verdict) - VERDICTS.indexOf(b.result.verdict),
  );

const pickShorterRun = (currentRun: ClusterRun | null, candidate: ClusterRun): ClusterRun =>
  currentRun === null || candidate.actions.length < currentRun.actions.length
    ? candidate
    : currentRun;
