/**
 * Prepares a failure for the report: shrinks it, continues it to its harm, and checks that it can be
 * replayed. It has its verdict before, and only a run with the same verdict replaces it.
 */

import type { ImpactSearchLimits } from '../../../check/diagnosis/impact-search.js';
import type { LivenessCheck } from '../../../schedule/schedule.js';
import { segmentOf } from '../../../schedule/segment.js';
import { DriverError } from '../../adapter/error.js';
import type { ClusterHarness, ClusterRun } from '../harness/harness.js';
import type { SimulationBounds } from '../options/options.js';
import { type ShrinkTime, shrinkTimeOf } from '../options/shrink-time.js';
import { UserShrinkBudget } from '../shrink/budget.js';
import type { ShrinkTarget } from '../shrink/shrink.js';
import { trialsForHarm } from './continuations.js';
import { findRerunDifference } from './determinism.js';
import { identityOf } from './distinct-failures.js';
import {
  type Failure,
  type GroupOf,
  type JudgedFailure,
  type OnShorter,
  type ReportedFailure,
  classifyFailure,
  findingIdOf,
  isUnsafe,
  judgeFailure,
  quickLimits,
  showingProgress,
  shrinkFailure,
  targetFor,
  violationTarget,
  withinGroup,
} from './failures.js';
import { findHarm } from './harm.js';

/** The cause has had the whole budget already. */
const MAX_HARM_SHRINKING_STEPS = 30_000;

/** Shrinking a run without harm leaves the rest of its time for finding and shrinking the harm. */
const CAUSE_TIME_SHARE = 0.5;

/** A harmful schedule is hard to read if it exceeds both this length and this multiple of its cause. */
const MAX_READABLE_ACTIONS = 50;
const MAX_GROWTH_FACTOR = 3;

/** Keeps the failure that a harmful run replaces, if that shows the same cause far more briefly. */
export function withShortRun<F extends JudgedFailure>(harmful: F, earlier: JudgedFailure): F {
  const limit = Math.max(MAX_READABLE_ACTIONS, MAX_GROWTH_FACTOR * earlier.run.actions.length);
  return harmful.run.actions.length > limit && identityOf(harmful) === identityOf(earlier)
    ? { ...harmful, shortRun: earlier, needsDuplicate: earlier.needsDuplicate }
    : harmful;
}

/** Replaces a failure by the run that shrinking has reached, but loses neither its verdict nor its harm. */
export function withShorterRun(
  failure: JudgedFailure,
  shorter: Failure,
  limits: ImpactSearchLimits,
): JudgedFailure {
  const hasHarm = isUnsafe(failure) && findHarm(shorter.run) !== undefined;
  const { result } = judgeFailure(
    hasHarm ? { ...shorter, failureKind: 'consensus' } : shorter,
    quickLimits(limits),
  );
  const judged = { ...shorter, result };
  if (!isUnsafe(failure)) return judged;
  if (!isUnsafe(judged) || (!hasHarm && findHarm(failure.run) !== undefined))
    return { ...failure, shortRun: judged };
  return failure.shortRun === undefined ? judged : withShortRun(judged, failure.shortRun);
}

/** Receives a harmful run before it is shrunk, because the user may interrupt the shrinking. */
type OnHarm = (failure: JudgedFailure) => void;

export class FailureShrinker {
  constructor(
    private readonly harness: ClusterHarness,
    private readonly bounds: SimulationBounds,
    private readonly progress: (text: string) => void,
    private readonly groupOf: GroupOf,
    private readonly onShorter: OnShorter,
  ) {}

  private get time(): ShrinkTime {
    return shrinkTimeOf(this.harness.options);
  }

  /** Only a violation of a safety rule has been judged. Throws DriverError. */
  async prepare(failure: Failure | JudgedFailure, onHarm: OnHarm): Promise<ReportedFailure> {
    if ('result' in failure)
      return this.checkRecurrence(
        isUnsafe(failure)
          ? await this.withHarm(await this.shrinkUnsafe(failure), failure, onHarm)
          : failure,
      );
    const shrunk = await (failure.failureKind === 'stuck'
      ? this.shrinkStuck(await this.withoutNeedlessOutage(failure))
      : this.shrinkUnjudged(failure));
    return this.checkRecurrence(judgeFailure(shrunk, this.harness.options));
  }

  /** Prepares a run that does harm, under its first violation. Throws DriverError. */
  async prepareHarmful(run: ClusterRun, onHarm: OnHarm): Promise<ReportedFailure> {
    const { firstViolation, consensusViolation } = run.cluster.recorder;
    const shrinking = { originalActions: run.actions.length, runs: 0 };
    const failure: JudgedFailure = {
      ...judgeFailure({ failureKind: 'consensus', run, shrinking }, this.harness.options),
      failureKind: firstViolation === consensusViolation ? 'consensus' : 'safety',
    };
    onHarm(failure);
    return this.time.spend(1, async () =>
      this.checkRecurrence(await this.shrinkHarmful(failure, run, harmTarget(failure))),
    );
  }

  /**
   * If the first rule violation can by itself lead to disagreement, the run is cut off there, and
   * is reported under that rule.
   */
  private async shrinkUnsafe(failure: JudgedFailure): Promise<JudgedFailure> {
    const { harness } = this;
    const { options } = harness;
    const budget = new UserShrinkBudget(options, this.progress);
    const limits = quickLimits(showingProgress(options, this.progress));
    const { firstViolation, consensusViolation } = failure.run.cluster.recorder;
    let best = failure;
    let target = withinGroup(targetFor(failure), failure, this.groupOf);
    const keepIfUnsafe = (trial: Failure): boolean => {
      const judged = judgeFailure(trial, limits);
      if (isUnsafe(judged)) best = judged;
      return isUnsafe(judged);
    };
    const finish = ({ shrinking, hasRecurred }: Failure): JudgedFailure => ({
      ...best,
      shrinking,
      hasRecurred,
    });

    let { shrinking } = failure;
    if (firstViolation !== undefined && firstViolation !== consensusViolation) {
      // If only one of the two rules is listed as known, the outcome decides whether the test passes.
      const isKnown = (rule: string): boolean => options.knownFailures?.includes(rule) === true;
      // So only the time limit itself, which prevents a pass, may end this work, and no share of it.
      const isLate = (): boolean => options.isLate();
      const causeBudget =
        isKnown(firstViolation.rule) === isKnown(findingIdOf(failure))
          ? budget
          : new UserShrinkBudget({ ...options, shrinkTime: undefined, isLate }, this.progress);
      const { shrunk, error } = await this.time.spend(CAUSE_TIME_SHARE, () =>
        shrinkFailure(
          harness,
          { ...failure, failureKind: 'safety' },
          withinGroup(violationTarget(failure.run, firstViolation.rule), failure, this.groupOf),
          causeBudget,
          this.onShorter,
        ),
      );
      const isCutOff = shrunk.run !== failure.run && keepIfUnsafe(shrunk);
      if (isCutOff || error !== undefined) return finish(shrunk);
      ({ shrinking } = shrunk);
    }
    // Model checking every trial run is slow, so it is the last resort.
    if (failure.failureKind === 'safety')
      target = { ...target, confirms: (run) => keepIfUnsafe({ ...failure, run }) };
    const share = findHarm(failure.run) === undefined ? CAUSE_TIME_SHARE : 1;
    const { shrunk } = await this.time.spend(share, () =>
      shrinkFailure(harness, { ...failure, shrinking }, target, budget, this.onShorter),
    );
    if (shrunk.run !== best.run) keepIfUnsafe(shrunk);
    return finish(shrunk);
  }

  /**
   * Tries to make the real nodes do the harm that the model predicts. The failure keeps its rule and
   * its trigger, by which users list it as known.
   */
  private async withHarm(
    failure: JudgedFailure,
    original: Failure,
    onHarm: OnHarm,
  ): Promise<JudgedFailure> {
    const { harness, bounds, progress } = this;
    const canRun = failure.hasRecurred !== false && failure.shrinking?.stoppedBy !== 'error';
    if (!canRun || harness.options.isLate() || findHarm(failure.run) !== undefined) return failure;
    const target = harmTarget(failure);
    let harmlessTrials = 0;
    try {
      for await (const run of trialsForHarm(harness, bounds, [failure, original], progress)) {
        if (target.hasSameFailure(run)) {
          onHarm(withShortRun(this.judgeHarmful({ ...failure, run }, failure), failure));
          return withShortRun(await this.shrinkHarmful(failure, run, target), failure);
        }
        if (run !== failure.run && findHarm(run) === undefined) harmlessTrials++;
      }
    } catch (error) {
      // A node that its bug has led astray may hang, which must not cost the user the finding.
      if (!(error instanceof DriverError)) throw error;
      return { ...failure, shrinking: { ...failure.shrinking!, stoppedBy: 'error' } };
    }
    return { ...failure, harmlessTrials, ...(this.time.isUp() && { isHarmSearchCutShort: true }) };
  }

  private async shrinkHarmful(
    failure: JudgedFailure,
    run: ClusterRun,
    target: ShrinkTarget,
  ): Promise<JudgedFailure> {
    const { harness, progress } = this;
    const { originalActions, runs } = failure.shrinking!;
    const shrinking = { originalActions: Math.max(originalActions, run.actions.length), runs };
    const budget = new UserShrinkBudget(harness.options, progress, MAX_HARM_SHRINKING_STEPS);
    const { shrunk } = await shrinkFailure(
      harness,
      { ...failure, run, shrinking },
      target,
      budget,
      this.onShorter,
    );
    return this.judgeHarmful(shrunk, failure);
  }

  /** Falls back on `failure` unless the harmful run is unsafe. */
  private judgeHarmful(harmful: Failure, failure: JudgedFailure): JudgedFailure {
    const judged = judgeFailure({ ...harmful, failureKind: 'consensus' }, this.harness.options);
    return isUnsafe(judged) ? { ...judged, failureKind: failure.failureKind } : failure;
  }

  /** Throws DriverError if a node hangs in a trial run, and that is the more severe finding. */
  private async shrinkUnjudged(failure: Failure, onShorter = this.onShorter): Promise<Failure> {
    const isMild = failure.failureKind !== 'error';
    const work = failure.run.stuckNode?.property.shrinking.maxSteps ?? Infinity;
    const budget = new UserShrinkBudget(this.harness.options, this.progress, work);
    const { shrunk, error } = await shrinkFailure(
      this.harness,
      failure,
      withinGroup(targetFor(failure), failure, this.groupOf),
      budget,
      onShorter,
    );
    if (error !== undefined && isMild) throw error;
    return shrunk;
  }

  /** A stall is blamed on unreachable nodes, or on load, only if it needs them. */
  private async withoutNeedlessOutage(failure: Failure): Promise<Failure> {
    const { harness } = this;
    const { actions, cluster } = failure.run;
    const { load, ...withoutLoad } = actions.at(-1) as LivenessCheck;
    const { down = [], sudden: _, ...withoutOutage } = withoutLoad;
    const mayShrink = down.length > 0 && harness.options.shrinkRuns > 0;
    // The advice depends on whether the load is needed, so that is tried even without shrinking.
    const checks = [...(mayShrink ? [withoutOutage] : []), ...(load ? [withoutLoad] : [])];
    const target = withinGroup(targetFor(failure), failure, this.groupOf);
    for (const check of checks) {
      if (harness.options.isLate()) break;
      const simpler = [...actions.slice(0, -1), check];
      const run = await harness.run(simpler, 'consensus', true, cluster.setup);
      if (target.hasSameFailure(run)) return { ...failure, run };
    }
    return failure;
  }

  /** Confirming that a busy cluster is stuck is slow, so only the shortest schedule is confirmed. */
  private async shrinkStuck(failure: Failure): Promise<Failure> {
    const { harness } = this;
    const { quietSteps } = harness.options;
    const { run } = failure;
    if (run.stuckNode!.steps < quietSteps) return this.shrinkUnjudged(failure);
    const shrunk = await this.shrinkUnjudged(
      {
        ...failure,
        run: withLivenessSteps(
          run,
          Math.ceil(run.stuckNode!.property.shrinking.phaseShare * quietSteps),
        ),
      },
      (shorter) => this.onShorter({ ...shorter, run: withLivenessSteps(shorter.run, quietSteps) }),
    );
    const { actions } = withLivenessSteps(shrunk.run, quietSteps);
    if (actions.length < run.actions.length) {
      const confirmed = await harness.run(actions, 'consensus', true, shrunk.run.cluster.setup);
      const { machines } = confirmed.cluster;
      if (machines) machines.need = shrunk.run.cluster.machines!.need;
      if (classifyFailure(confirmed) === 'stuck') return { ...shrunk, run: confirmed };
    }
    return { ...failure, shrinking: shrunk.shrinking };
  }

  private async checkRecurrence(failure: JudgedFailure): Promise<ReportedFailure> {
    const rerunDifference =
      (await this.checkReplay(failure)) ??
      (failure.hasRecurred === false
        ? 'the failure did not recur when the schedule was run again'
        : null);
    const needsDuplicate =
      rerunDifference === null && (await this.needsDuplicate(failure.shortRun ?? failure));
    return { ...failure, rerunDifference, needsDuplicate };
  }

  /** A duplicate may remain only because the harm needs it. A long run needs many steps by accident. */
  private async needsDuplicate(failure: Failure): Promise<boolean> {
    const { harness } = this;
    const { run, shrinking } = failure;
    // A second copy of a TCP segment never reaches the program.
    const actions = run.actions.filter(
      (action) => action.do !== 'duplicate' || segmentOf(action) !== undefined,
    );
    const isShrunk = (shrinking?.runs ?? 0) > 0 && shrinking?.stoppedBy === undefined;
    if (!isShrunk || harness.options.isLate() || actions.length === run.actions.length)
      return false;
    const target = targetFor(failure);
    try {
      return !target.hasSameFailure(
        await harness.run(actions, target.stopCondition, true, run.cluster.setup),
      );
    } catch (error) {
      if (!(error instanceof DriverError)) throw error;
      return false;
    }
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

/** Accepts the runs that begin to fail as this failure does, and then do harm. */
const harmTarget = (failure: Failure): ShrinkTarget => ({
  stopCondition: 'none',
  findingOf: findHarm,
  hasSameFailure: (run) =>
    findHarm(run) !== undefined &&
    identityOf({ ...failure, run }) === identityOf(failure) &&
    findingIdOf({ ...failure, run }) === findingIdOf(failure),
});

const withLivenessSteps = (run: ClusterRun, steps: number): ClusterRun => ({
  ...run,
  actions: run.actions.map((action) => (action.do === 'quiet' ? { ...action, steps } : action)),
});
