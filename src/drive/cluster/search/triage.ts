/**
 * Examines the runs of a search: decides which failures to report, shrinks them and checks that
 * they can be replayed.
 */
import { VERDICTS } from '../../../../model/rules/rules.js';
import type { ImpactSearchLimits } from '../../../check/diagnosis/impact-search.js';
import type { CheckResult } from '../../../check/types/result.js';
import { DriverError } from '../../adapter/error.js';
import type { StopCondition } from '../trace-recorder.js';
import type { ClusterHarness, ClusterRun } from '../harness.js';
import type { Shrinking, ShrinkTarget } from '../shrink/shrink.js';
import { deadlineIn, shrinkSchedule } from '../shrink/shrink.js';
import { DeterminismCheck, findRerunDifference } from './determinism.js';
import type { FailureKind, ReportedFailure } from './failures.js';
import {
  ImpactSearchQuota,
  classifyFailure,
  findingFor,
  hasSameFailure,
  searchImpact,
  violationSignature,
} from './failures.js';

/**
 * The maximum number of runs with an apparently harmless rule violation that are shrunk anyway, to
 * check whether a shorter version is unsafe.
 */
const MAX_SPECULATIVE_SHRINKS = 8;
/** The share of `shrinkSeconds` that each of those runs gets. */
const SPECULATIVE_SHRINK_SHARE = 0.1;
/** The share of `shrinkSeconds` for cutting an unsafe run off at its first rule violation. */
const CUT_OFF_TIME_SHARE = 0.7;

/**
 * Simulated runs have many ballots, so an impact search may take very long. These limits apply to
 * one search during the simulation and to the search for the report.
 */
const QUICK_IMPACT_SECONDS = 2;
const FINAL_IMPACT_SECONDS = 5;
/** The total time for judging the rule violations of simulated runs while the search goes on. */
const JUDGING_SECONDS = 10;

/** A failing run, with the number of the simulated run that it comes from. */
interface Candidate {
  readonly run: ClusterRun;
  readonly simulatedRun: number | undefined;
  readonly shrinking: Shrinking;
  /** False if the nodes did not repeat the failure when they were given the same schedule. */
  readonly hasRecurred: boolean;
}

/** The allowances that the systematic and the simulated runs each have for themselves. */
interface SearchState {
  readonly determinism: DeterminismCheck;
  readonly impactQuota: ImpactSearchQuota;
  /** The rule ids and violation keys (see `violationSignature`) for which a run has been shrunk. */
  readonly shrunkSignatures: Set<string>;
}

/** Like `deadlineIn`, but counts processor time, so that a busy machine does not change a verdict. */
function processorDeadlineIn(seconds: number): () => boolean {
  const start = process.cpuUsage();
  // The processor time includes worker threads, so the real time must have passed too.
  const hasTimePassed = deadlineIn(seconds);
  return () => hasTimePassed() && process.cpuUsage(start).user >= 1e6 * seconds;
}

export class FailureTriage {
  private readonly failures: ReportedFailure[] = [];
  /**
   * These fields hold the shortest run found for each kind of failure that is not severe enough to
   * end the search.
   */
  private stuckRun: Candidate | null = null;
  private deviatingRun: Candidate | null = null;
  private harmlessRun: Candidate | null = null;
  private inconclusiveRun: Candidate | null = null;

  private readonly systematic: SearchState;
  private readonly simulated: SearchState;
  /** The analyses that showed a rule violation to be unsafe. A repeated one could run out of time. */
  private readonly unsafeResults = new WeakMap<ClusterRun, CheckResult>();
  private judgingSecondsLeft = JUDGING_SECONDS;

  constructor(
    private readonly harness: ClusterHarness,
    private readonly progress: (text: string) => void,
  ) {
    const createState = (): SearchState => ({
      determinism: new DeterminismCheck(harness),
      impactQuota: new ImpactSearchQuota(),
      shrunkSignatures: new Set(),
    });
    this.systematic = createState();
    this.simulated = createState();
  }

  get hasFoundUnsafe(): boolean {
    return this.failures.some(({ result }) => result.verdict === 'unsafe');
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
      this.systematic.determinism.difference ??
      this.simulated.determinism.difference
    );
  }

  /** Reports the failures that did not end the search, unless an unsafe run has been reported. */
  async reportMilderFailures(): Promise<void> {
    const violatingRun = this.inconclusiveRun ?? this.harmlessRun;
    for (const candidate of [violatingRun, this.stuckRun])
      if (candidate !== null && !this.hasFoundUnsafe) await this.reportFailure(candidate);
    if (this.failures.length === 0 && this.deviatingRun !== null)
      await this.reportFailure(this.deviatingRun);
    for (const { determinism } of [this.systematic, this.simulated])
      if (!this.hasFoundUnsafe) await determinism.finish();
  }

  /** Reports a rule violation that was found after `reportMilderFailures` had nothing to report. */
  async reportLateViolation(): Promise<void> {
    const violatingRun = this.inconclusiveRun ?? this.harmlessRun;
    if (this.failures.length === 0 && violatingRun !== null) await this.reportFailure(violatingRun);
  }

  /**
   * Reports the run if it or a shrunk version is unsafe. `simulatedRun` is the number of a simulated
   * run.
   */
  async examine(run: ClusterRun, simulatedRun?: number): Promise<void> {
    const shrinking = { originalActions: run.actions.length, runs: 0 };
    const candidate = { run, simulatedRun, shrinking, hasRecurred: true };
    const failure = classifyFailure(run);
    if (failure === 'consensus') return this.reportFailure(candidate);
    if (failure === 'safety') await this.judgeViolation(candidate);
    if (failure === 'stuck') this.stuckRun = pickShorter(this.stuckRun, candidate);
    if (failure === 'deviation') this.deviatingRun = pickShorter(this.deviatingRun, candidate);
    if (this.hasFoundUnsafe) return;
    // The simulation passes on only a sample of its passing runs.
    const isSample = simulatedRun !== undefined && failure === null;
    await this.stateFor(candidate).determinism.sample(run, isSample);
  }

  private stateFor({ simulatedRun }: Candidate): SearchState {
    return simulatedRun === undefined ? this.systematic : this.simulated;
  }

  /**
   * Reports a rule violation if it is unsafe. Otherwise the run is remembered for the report if it
   * is the shortest of its kind.
   */
  private async judgeViolation(candidate: Candidate): Promise<void> {
    const isSimulated = candidate.simulatedRun !== undefined;
    const hasTime = !isSimulated || this.judgingSecondsLeft > 0;
    const startMs = performance.now();
    // Shrinking a simulated run is faster than an impact search with all of its ballots.
    if (isSimulated && hasTime) await this.shrinkAndExamine(candidate);
    if (this.hasFoundUnsafe) return;
    const isSearched = hasTime && this.stateFor(candidate).impactQuota.claim(candidate.run);
    const verdict = isSearched ? this.searchImpactQuickly(candidate).verdict : undefined;
    if (verdict === 'unsafe') return this.reportFailure(candidate);
    if (verdict === undefined || verdict === 'inconclusive')
      this.inconclusiveRun = pickShorter(this.inconclusiveRun, candidate);
    else this.harmlessRun = pickShorter(this.harmlessRun, candidate);
    if (isSimulated) this.judgingSecondsLeft -= (performance.now() - startMs) / 1000;
    else await this.shrinkAndExamine(candidate);
  }

  /**
   * Shrinks a run whose rule violation is not known to break safety. The shorter run may turn out
   * to be unsafe, because fewer values have been decided when its violation occurs.
   */
  private async shrinkAndExamine(candidate: Candidate): Promise<void> {
    const { shrunkSignatures } = this.stateFor(candidate);
    const { run, simulatedRun } = candidate;
    const { firstViolation } = run.cluster.recorder;
    if (firstViolation === undefined || shrunkSignatures.size >= MAX_SPECULATIVE_SHRINKS) return;
    const signature = violationSignature(run.cluster.recorder);
    const sameRule = targetFor(run, 'safety');
    const sameSignature: ShrinkTarget = {
      ...sameRule,
      hasSameFailure: ({ cluster: { recorder } }) =>
        recorder.firstViolation !== undefined && violationSignature(recorder) === signature,
    };
    // The signature counts the proposed values, so keeping it would keep a simulated run long.
    const targets =
      simulatedRun === undefined
        ? new Map([
            [firstViolation.rule, sameRule],
            [signature, sameSignature],
          ])
        : new Map([[signature, sameRule]]);
    const share = simulatedRun === undefined ? 1 : SPECULATIVE_SHRINK_SHARE;
    for (const [name, target] of targets) {
      if (this.hasFoundUnsafe || shrunkSignatures.has(name)) continue;
      shrunkSignatures.add(name);
      const isLate = deadlineIn(share * this.harness.options.shrinkSeconds);
      const shrunk = await this.shrink(candidate, target, isLate);
      if (this.searchImpactQuickly(shrunk).verdict === 'unsafe') await this.reportFailure(shrunk);
    }
  }

  /** Shrinks a failing run, checks that it can be replayed and adds it to the report. */
  private async reportFailure(candidate: Candidate): Promise<void> {
    const { shrunk, failureKind, result } = await this.shrinkForReport(candidate);
    const { run, simulatedRun, shrinking } = shrunk;
    const rerunDifference =
      (await this.checkReplay(shrunk, result)) ??
      // A rule violation can also fail to recur because its impact search ran out of time.
      (shrunk.hasRecurred || failureKind === 'safety'
        ? null
        : 'the failure did not recur when the schedule was run again');
    this.failures.push({ failureKind, run, result, rerunDifference, simulatedRun, shrinking });
  }

  /**
   * Shrinks a failing run for the report. If the first rule violation can by itself lead to
   * disagreement, the run is cut off there, which is shorter than continuing until two values are
   * decided. An unsafe run stays unsafe.
   */
  private async shrinkForReport(
    candidate: Candidate,
  ): Promise<{ shrunk: Candidate; failureKind: FailureKind; result: CheckResult }> {
    const { run } = candidate;
    const { shrinkSeconds } = this.harness.options;
    const isLate = deadlineIn(shrinkSeconds);
    const failureKind = classifyFailure(run)!;
    const { firstViolation, consensusViolation } = run.cluster.recorder;
    let target = targetFor(run, failureKind);
    if (firstViolation !== undefined && firstViolation !== consensusViolation) {
      const isUnsafe = this.isKnownUnsafe(run);
      const shrunk = await this.shrink(
        candidate,
        targetFor(run, 'safety'),
        isUnsafe ? deadlineIn(shrinkSeconds * CUT_OFF_TIME_SHARE) : isLate,
      );
      const result = this.analyze(shrunk, 'safety');
      if (!isUnsafe || (result.verdict === 'unsafe' && shrunk.hasRecurred))
        return { shrunk, failureKind: 'safety', result };
      // Running the model checker at every shrink step is slow, so do it only if ordinary shrinking
      // produced a run that is no longer unsafe.
      if (failureKind === 'safety')
        target = {
          ...target,
          stopCondition: 'consensus',
          hasSameFailure: (trialRun) =>
            hasSameFailure(run, 'safety', trialRun) &&
            this.searchImpactQuickly({ ...candidate, run: trialRun }).verdict === 'unsafe',
        };
    }
    const shrunk = await this.shrink(candidate, target, isLate);
    return { shrunk, failureKind, result: this.analyze(shrunk, failureKind) };
  }

  /** Throws DriverError if a node fails in a trial run, unless that would hide an unsafe run. */
  private async shrink(
    candidate: Candidate,
    target: ShrinkTarget,
    isOutOfShrinkTime: () => boolean,
  ): Promise<Candidate> {
    const { run, runCount, stoppedBy, error } = await shrinkSchedule(
      this.harness,
      candidate.run,
      target,
      { options: this.harness.options, isOutOfShrinkTime, progress: this.progress },
    );
    if (error !== undefined && !this.isKnownUnsafe(candidate.run)) throw error;
    const { originalActions, runs } = candidate.shrinking;
    return {
      ...candidate,
      run,
      hasRecurred: run !== candidate.run || error !== undefined,
      shrinking: { originalActions, runs: runs + runCount, ...(stoppedBy && { stoppedBy }) },
    };
  }

  /** Describes how a replay of the run differs, or returns null if it does not. */
  private async checkReplay(
    { run, shrinking }: Candidate,
    { verdict }: CheckResult,
  ): Promise<string | null> {
    if (shrinking.stoppedBy === 'error') return null;
    try {
      return await findRerunDifference(this.harness, run);
    } catch (error) {
      if (!(error instanceof DriverError) || verdict !== 'unsafe') throw error;
      return `a node failed only in the second run: ${error.message.split('\n')[0]!}`;
    }
  }

  private isKnownUnsafe(run: ClusterRun): boolean {
    return run.cluster.recorder.consensusViolation !== undefined || this.unsafeResults.has(run);
  }

  private searchImpactQuickly(candidate: Candidate): CheckResult {
    const { run } = candidate;
    const result = searchImpact(
      run.cluster.recorder,
      this.impactLimits(candidate, QUICK_IMPACT_SECONDS),
    );
    if (result.verdict === 'unsafe') this.unsafeResults.set(run, result);
    return result;
  }

  private analyze(candidate: Candidate, failure: FailureKind): CheckResult {
    const seconds = Math.max(FINAL_IMPACT_SECONDS, this.harness.options.shrinkSeconds / 3);
    return (
      this.unsafeResults.get(candidate.run) ??
      analyzeRun({ options: this.impactLimits(candidate, seconds) }, failure, candidate.run)
    );
  }

  private impactLimits({ simulatedRun }: Candidate, seconds: number): ImpactSearchLimits {
    const { maxStates, isLate } = this.harness.options;
    const isOutOfTime = processorDeadlineIn(simulatedRun === undefined ? Infinity : seconds);
    return { maxStates, isLate: () => isOutOfTime() || isLate() };
  }
}

/**
 * Checks a run's trace for the report. If the run itself violates consensus, the model checker need
 * not search for a continuation that does.
 */
export const analyzeRun = (
  { options }: { readonly options: ImpactSearchLimits },
  failure: FailureKind,
  { cluster: { recorder } }: ClusterRun,
): CheckResult => recorder.analyze(options, failure === 'consensus' ? 0 : undefined);

const stopConditionFor = (failure: FailureKind): StopCondition =>
  failure === 'safety' ? 'rule' : 'consensus';

const targetFor = (run: ClusterRun, failure: FailureKind): ShrinkTarget => ({
  stopCondition: stopConditionFor(failure),
  hasSameFailure: (trialRun) => hasSameFailure(run, failure, trialRun),
  findingOf: (trialRun) => findingFor(trialRun, failure),
});

const pickShorter = (current: Candidate | null, candidate: Candidate): Candidate =>
  current === null || candidate.run.actions.length < current.run.actions.length
    ? candidate
    : current;
