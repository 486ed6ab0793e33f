/**
 * Examines the runs of a search: decides which failures to report, shrinks them and checks that
 * they can be replayed.
 */
import { VERDICTS } from '../../../model/rules/rules.js';
import type { CheckResult } from '../../check/types/result.js';
import type { StopCondition } from '../cluster/trace-recorder.js';
import type { ClusterHarness, ClusterRun } from '../cluster/harness.js';
import type { NodeAction } from '../cluster/schedule.js';
import { shrinkSchedule } from './shorten.js';
import type { FailureKind, ReportedFailure } from './failures.js';
import {
  ImpactEstimator,
  searchImpactVerdict,
  describeRunDifference,
  hasSameFailure,
  violationSignature,
  truncateAtFinding,
  classifyFailure,
} from './failures.js';

/**
 * The maximum number of runs with an apparently harmless rule violation that are shrunk anyway, to
 * check whether a shorter version is unsafe.
 */
const MAX_SPECULATIVE_SHRINKS = 8;

export class FailureTriage {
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

  get hasFoundUnsafe(): boolean {
    return this.failures.some(({ result }) => result.verdict === 'unsafe');
  }

  /** The reported failures, most severe first. */
  get reportedFailures(): ReportedFailure[] {
    return sortBySeverity(this.failures);
  }

  /** Reports the failures that did not end the search, unless an unsafe run has been reported. */
  async reportMilderFailures(): Promise<void> {
    if (this.hasFoundUnsafe) return;
    const violatingRun = this.inconclusiveRun ?? this.harmlessRun;
    if (violatingRun !== null) await this.reportFailure(violatingRun);
    if (this.stuckRun !== null) await this.reportFailure(this.stuckRun);
    if (this.failures.length === 0 && this.deviatingRun !== null)
      await this.reportFailure(this.deviatingRun);
  }

  /** Reports a rule violation that was found after `reportMilderFailures` had nothing to report. */
  async reportLateViolation(): Promise<void> {
    const violatingRun = this.inconclusiveRun ?? this.harmlessRun;
    if (this.failures.length === 0 && violatingRun !== null) await this.reportFailure(violatingRun);
  }

  /** Reports the run if it is unsafe; otherwise checks whether a shrunk version is. */
  async examine(run: ClusterRun): Promise<void> {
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
      await harness.run(actions, stopCondition, false, run.cluster.nodes.length),
      await harness.run(actions, stopCondition, false, run.cluster.nodes.length),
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
      if (
        this.isUnsafe(
          await this.harness.run(shrunkRun.actions, 'rule', false, run.cluster.nodes.length),
        )
      )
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
export const analyzeRun = (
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
