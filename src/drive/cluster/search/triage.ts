/**
 * Examines the runs of a search: decides which failures to report, shrinks them and checks that
 * they can be replayed. A failure has its verdict (violation-judge.ts) before it is shrunk for the
 * report, and only a run with the same verdict replaces it.
 */
import { VERDICTS } from '../../../../model/rules/rules.js';
import { DriverError } from '../../adapter/error.js';
import type { ClusterHarness, ClusterRun } from '../harness.js';
import { simulationBoundsFor } from '../options.js';
import type { ShrinkTarget } from '../shrink/shrink.js';
import { UserShrinkBudget } from '../shrink/budget.js';
import { DeterminismCheck, findRerunDifference } from './determinism.js';
import type { Failure, JudgedFailure, ReportedFailure } from './failures.js';
import {
  classifyFailure,
  judgeFailure,
  quickLimits,
  shrinkFailure,
  targetFor,
  violationTarget,
} from './failures.js';
import { ViolationJudge } from './violation-judge.js';

/** While a busy, stuck cluster is shrunk, its liveness phase has this share of the usual steps. */
const TRIAL_LIVENESS_SHARE = 0.05;

/** A failure that is not unsafe is worth only this much shrinking. */
const MAX_MILD_SHRINKING_STEPS = 30_000;

export class FailureTriage {
  private readonly failures: ReportedFailure[] = [];
  /** These failures wait until the search is over, so that they take none of its time. */
  private readonly shortestMildFailures: { stuck?: Failure; deviation?: Failure } = {};
  private readonly judge: ViolationJudge;
  private readonly systematicDeterminism: DeterminismCheck;
  private readonly simulatedDeterminism: DeterminismCheck;

  constructor(
    private readonly harness: ClusterHarness,
    private readonly progress: (text: string) => void,
    bounds = simulationBoundsFor({}),
  ) {
    this.judge = new ViolationJudge(harness, bounds, progress);
    this.systematicDeterminism = new DeterminismCheck(harness);
    this.simulatedDeterminism = new DeterminismCheck(harness);
  }

  get hasFoundUnsafe(): boolean {
    return this.failures.some(isUnsafe);
  }

  /** The reported failures, most severe first. */
  get reportedFailures(): ReportedFailure[] {
    return [...this.failures].sort(
      (a, b) => VERDICTS.indexOf(a.result.verdict) - VERDICTS.indexOf(b.result.verdict),
    );
  }

  /** How two runs of one schedule differed, or null if no difference was seen. */
  get nondeterminism(): string | null {
    return (
      this.failures.find(({ rerunDifference }) => rerunDifference !== null)?.rerunDifference ??
      this.systematicDeterminism.difference ??
      this.simulatedDeterminism.difference
    );
  }

  /**
   * Reports the run if it or a simpler version is unsafe. `simulatedRun` is the number of a
   * simulated run.
   */
  async examine(run: ClusterRun, simulatedRun?: number): Promise<void> {
    const failureKind = classifyFailure(run);
    if (failureKind !== null) await this.examineFailure({ failureKind, run, simulatedRun });
    if (this.hasFoundUnsafe) return;
    if (simulatedRun === undefined) await this.systematicDeterminism.sample(run, false);
    // The simulation passes on only a sample of its passing runs.
    else await this.simulatedDeterminism.sample(run, failureKind === null);
  }

  /** Reports the failures that did not end the search, unless a run turns out to be unsafe. */
  async reportMilderFailures(): Promise<void> {
    await this.reportLateViolation();
    if (this.hasFoundUnsafe) return;
    await this.systematicDeterminism.finish();
    await this.simulatedDeterminism.finish();
    const { stuck, deviation } = this.shortestMildFailures;
    const failure = stuck ?? (this.failures.length === 0 ? deviation : undefined);
    if (failure === undefined) return;
    const shrunk = await (failure === stuck ? this.shrinkStuck(failure) : this.shrinkMild(failure));
    await this.report(judgeFailure(shrunk, this.harness.options));
  }

  /** Reports the worst rule violation since the last call, unless one as bad has been reported. */
  async reportLateViolation(): Promise<void> {
    const violation = this.hasFoundUnsafe ? undefined : await this.judge.conclude();
    if (violation === undefined) return;
    if (isUnsafe(violation)) return this.reportUnsafe(violation);
    const reported = this.failures.filter(({ failureKind }) => failureKind === 'safety');
    if (reported.every((earlier) => isHarmless(earlier) && !isHarmless(violation)))
      await this.report(violation);
  }

  private async examineFailure(failure: Failure): Promise<void> {
    const { failureKind, run } = failure;
    if (failureKind === 'consensus')
      return this.reportUnsafe(judgeFailure(failure, this.harness.options));
    if (failureKind === 'safety') {
      const unsafe = await this.judge.examine(failure);
      return unsafe && this.reportUnsafe(unsafe);
    }
    const shortestLength = this.shortestMildFailures[failureKind]?.run.actions.length ?? Infinity;
    if (run.actions.length < shortestLength) this.shortestMildFailures[failureKind] = failure;
  }

  /**
   * If the first rule violation can by itself lead to disagreement, the run is cut off there, which
   * is shorter than continuing until two values are decided.
   */
  private async reportUnsafe(failure: JudgedFailure): Promise<void> {
    const { harness } = this;
    const budget = new UserShrinkBudget(harness.options, this.progress);
    const limits = quickLimits(harness.options);
    const { firstViolation, consensusViolation } = failure.run.cluster.recorder;
    let best = failure;
    let target: ShrinkTarget = targetFor(failure);
    const keepIfUnsafe = (trial: Failure): boolean => {
      const judged = judgeFailure(trial, limits);
      if (isUnsafe(judged)) best = judged;
      return isUnsafe(judged);
    };
    const finish = ({ shrinking, hasRecurred }: Failure): Promise<void> =>
      this.report({ ...best, shrinking, hasRecurred });

    let { shrinking } = failure;
    if (firstViolation !== undefined && firstViolation !== consensusViolation) {
      const { shrunk, error } = await shrinkFailure(
        harness,
        { ...failure, failureKind: 'safety' },
        violationTarget(failure.run, firstViolation.rule),
        budget,
      );
      const isCutOff = shrunk.run !== failure.run && keepIfUnsafe(shrunk);
      if (isCutOff || error !== undefined) return finish(shrunk);
      ({ shrinking } = shrunk);
    }
    // Model checking every trial run is slow, so it is the last resort.
    if (failure.failureKind === 'safety')
      target = { ...target, confirms: (run) => keepIfUnsafe({ ...failure, run }) };
    const { shrunk } = await shrinkFailure(harness, { ...failure, shrinking }, target, budget);
    if (shrunk.run !== best.run) keepIfUnsafe(shrunk);
    return finish(shrunk);
  }

  /** Throws DriverError if a node fails in a trial run, because that is the more severe finding. */
  private async shrinkMild(failure: Failure): Promise<Failure> {
    const lastStep = this.harness.stepCount + MAX_MILD_SHRINKING_STEPS;
    const hasDoneEnough = (): boolean => this.harness.stepCount >= lastStep;
    const budget = new UserShrinkBudget(this.harness.options, this.progress, hasDoneEnough);
    const { shrunk, error } = await shrinkFailure(
      this.harness,
      failure,
      targetFor(failure),
      budget,
    );
    if (error !== undefined) throw error;
    return shrunk;
  }

  /** Confirming that a busy cluster is stuck is slow, so only the shortest schedule is confirmed. */
  private async shrinkStuck(failure: Failure): Promise<Failure> {
    const { harness } = this;
    const { quietSteps } = harness.options;
    const { run } = failure;
    if (run.stuckNode!.steps < quietSteps) return this.shrinkMild(failure);
    const shrunk = await this.shrinkMild({
      ...failure,
      run: withLivenessSteps(run, Math.ceil(TRIAL_LIVENESS_SHARE * quietSteps)),
    });
    const { actions } = withLivenessSteps(shrunk.run, quietSteps);
    if (actions.length < run.actions.length) {
      const confirmed = await harness.run(actions, 'consensus', true, run.cluster.nodes.length);
      if (classifyFailure(confirmed) === 'stuck') return { ...shrunk, run: confirmed };
    }
    return { ...failure, shrinking: shrunk.shrinking };
  }

  private async report(failure: JudgedFailure): Promise<void> {
    const rerunDifference =
      (await this.checkReplay(failure)) ??
      (failure.hasRecurred === false
        ? 'the failure did not recur when the schedule was run again'
        : null);
    this.failures.push({ ...failure, rerunDifference });
  }

  /** Describes how a replay of the run differs, or returns null if it does not. */
  private async checkReplay(failure: JudgedFailure): Promise<string | null> {
    if (failure.shrinking?.stoppedBy === 'error') return null;
    try {
      return await findRerunDifference(this.harness, failure.run);
    } catch (error) {
      if (!(error instanceof DriverError) || !isUnsafe(failure)) throw error;
      return `a node failed only in the second run: ${error.message.split('\n')[0]!}`;
    }
  }
}

const isUnsafe = ({ result }: JudgedFailure): boolean => result.verdict === 'unsafe';

const isHarmless = ({ result, isUnfinished }: JudgedFailure): boolean =>
  result.verdict === 'deviates' && isUnfinished !== true;

const withLivenessSteps = (run: ClusterRun, steps: number): ClusterRun => ({
  ...run,
  actions: run.actions.map((action) => (action.do === 'quiet' ? { ...action, steps } : action)),
});
