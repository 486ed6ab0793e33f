/** Classifies failing cluster runs, and says when a shorter run has the same failure. */

import type { ImpactSearchLimits } from '../../../check/diagnosis/impact-search.js';
import { type Finding, isSafetyFinding } from '../../../check/rules/finding.js';
import type { CheckResult } from '../../../check/types/result.js';
import { canonicalJson } from '../../../trace/wire/values.js';
import type { DriverError } from '../../adapter/error.js';
import type { ClusterHarness, ClusterRun } from '../harness/harness.js';
import { ASSERTION, signatureOf } from '../recording/node-failure.js';
import type { FailureKind } from '../report/facts.js';
import type { Shrinking } from '../report/finding.js';
import type { ShrinkBudget } from '../shrink/budget.js';
import { type ShrinkResult, type ShrinkTarget, shrinkSchedule } from '../shrink/shrink.js';

export interface Failure {
  readonly failureKind: FailureKind;
  readonly run: ClusterRun;
  /** Selects among the run's deviations. By default, the failure is the first. */
  readonly rule?: string | undefined;
  /** The number of simulated runs that the search had made. */
  readonly foundAfter?: number | undefined;
  /** The number of the simulated run that the failure comes from. */
  readonly simulatedRun?: number | undefined;
  readonly shrinking?: Shrinking | undefined;
  /** False if the nodes did not repeat the failure when they were given the same schedule. */
  readonly hasRecurred?: boolean | undefined;
}

export interface JudgedFailure extends Failure {
  readonly result: CheckResult;
  /** Set if the deadline ended the search for an impact, which is then unknown despite `result`. */
  readonly isUnfinished?: true;
  /** The number of longer runs that were searched in vain for the harm (harm.ts). */
  readonly harmlessTrials?: number;
  /** Likewise for the ordinary runs (harm-search.ts). */
  readonly searchedRuns?: number;
  /** Set if `--shrink-seconds` has ended either of these searches. */
  readonly isHarmSearchCutShort?: true;
  /** True if the shrunk schedule does not have this failure without its duplicated messages. */
  readonly needsDuplicate?: boolean;
  /** A much shorter run with the same cause, but without the harm. */
  readonly shortRun?: JudgedFailure | undefined;
}

/** A failing run after it has been judged, shrunk and rerun. */
export interface ReportedFailure extends JudgedFailure {
  /** How a second run of the same schedule differed, or null if it did not. */
  readonly rerunDifference: string | null;
}

export function classifyFailure({
  cluster: { recorder },
  stuckNode,
  error,
}: ClusterRun): FailureKind | null {
  if (recorder.consensusViolation !== undefined) return 'consensus';
  if (recorder.firstViolation !== undefined) return 'safety';
  if (error !== undefined) return 'error';
  if (stuckNode !== null) return 'stuck';
  return findDeviation(recorder.summary().findings) === undefined ? null : 'deviation';
}

const findDeviation = (findings: readonly Finding[], id?: string): Finding | undefined =>
  findings.find(({ severity, rule }) => severity === 'deviation' && rule === (id ?? rule));

/**
 * Returns the trace checker's finding that caused the run to be classified as this kind of failure.
 * Returns undefined for a liveness failure or an error.
 */
export function findingFor({ failureKind, run, rule }: Failure): Finding | undefined {
  const { recorder } = run.cluster;
  switch (failureKind) {
    case 'consensus':
      return recorder.consensusViolation;
    case 'safety':
      return recorder.firstViolation;
    case 'error':
    case 'stuck':
      return undefined;
    case 'deviation':
      return findDeviation(recorder.summary().findings, rule);
  }
}

/** Accepts the runs that have the same kind of failure, with the same rule. */
export function targetFor(failure: Failure): ShrinkTarget {
  const { failureKind, run: originalRun } = failure;
  const findingOf = (run: ClusterRun): Finding | undefined => findingFor({ ...failure, run });
  const rule = findingOf(originalRun)?.rule;
  if (failureKind === 'error')
    return {
      // An assertion that follows a disagreement would otherwise seem not to recur.
      stopCondition: classifyFailure(originalRun) === 'consensus' ? 'none' : 'consensus',
      findingOf,
      hasSameFailure: ({ error }) =>
        error !== undefined && signatureOf(error) === signatureOf(originalRun.error!),
      isAtLastAction: true,
    };
  return {
    stopCondition: 'consensus',
    findingOf,
    hasSameFailure: (run) =>
      (failureKind === 'safety' || classifyFailure(run) === failureKind) &&
      findingOf(run)?.rule === rule &&
      (failureKind !== 'stuck' ||
        run.stuckNode?.property.group === originalRun.stuckNode?.property.group),
  };
}

/** Accepts the runs that violate a safety rule, which need not be the first that `run` violates. */
export function violationTarget(run: ClusterRun, rule: string): ShrinkTarget {
  if (run.cluster.recorder.firstViolation?.rule === rule)
    return { ...targetFor({ failureKind: 'safety', run }), stopCondition: 'rule' };
  const findingOf = (trialRun: ClusterRun): Finding | undefined =>
    firstFindingPerRule(trialRun).find((finding) => finding.rule === rule);
  return {
    stopCondition: 'consensus',
    findingOf,
    hasSameFailure: (trialRun) => findingOf(trialRun) !== undefined,
  };
}

/** Returns the key of a failure's group. A search reports the worst failure of each group. */
export type GroupOf = (failure: Failure) => string;

/** Narrows a target, so that shrinking does not drift to a simpler failure of another group. */
export const withinGroup = (
  target: ShrinkTarget,
  failure: Failure,
  groupOf: GroupOf,
): ShrinkTarget => ({
  ...target,
  hasSameFailure: (run) =>
    target.hasSameFailure(run) && groupOf({ ...failure, run }) === groupOf(failure),
});

/** Receives each shorter run, to be reported if shrinking is interrupted. It is not yet judged. */
export type OnShorter = (failure: Failure) => void;

/** `error` is the timeout or flood that ended shrinking early. */
export async function shrinkFailure(
  harness: ClusterHarness,
  failure: Failure,
  target: ShrinkTarget,
  budget: ShrinkBudget,
  onShorter?: OnShorter,
): Promise<{ shrunk: Failure; error: DriverError | undefined }> {
  const { run: originalRun, shrinking: earlier } = failure;
  const failureOf = ({ run, runCount, stoppedBy, hasRecurred }: ShrinkResult): Failure => ({
    ...failure,
    run,
    hasRecurred,
    shrinking: {
      originalActions: earlier?.originalActions ?? originalRun.actions.length,
      runs: (earlier?.runs ?? 0) + runCount,
      ...(stoppedBy && { stoppedBy }),
    },
  });
  const result = await shrinkSchedule(harness, originalRun, target, budget, (soFar) =>
    onShorter?.(failureOf({ ...soFar, stoppedBy: 'interrupt' })),
  );
  const shrunk = failureOf(result);
  onShorter?.(shrunk);
  return { shrunk, error: result.error };
}

/** Returns the first finding for each violated safety or consensus rule. */
export function firstFindingPerRule({ cluster: { recorder } }: ClusterRun): readonly Finding[] {
  const { findings } = recorder.summary();
  const seriousFindings = [recorder.firstViolation ?? [], findings].flat().filter(isSafetyFinding);
  return seriousFindings.filter(
    ({ rule }, index) =>
      seriousFindings.findIndex((otherFinding) => otherFinding.rule === rule) === index,
  );
}

/**
 * Returns a key that groups similar violations of one rule. The key lists
 * the numbers of values and ballots used before the violation, and whether a value was decided.
 * These details matter because the same bug is harmless if a value is already decided or only one
 * value was ever proposed.
 */
export function violationSignature({ cluster }: ClusterRun, { line }: Finding): string {
  const eventsBefore = cluster.recorder.events.slice(0, line);
  const countDistinct = (kind: string, field: 'ballot' | 'value'): number =>
    new Set(
      eventsBefore.flatMap((event) =>
        event.kind === kind && field in event
          ? [canonicalJson((event as unknown as Readonly<Record<string, unknown>>)[field])]
          : [],
      ),
    ).size;
  return [
    countDistinct('accept', 'value'),
    Math.min(3, countDistinct('accepted', 'ballot')),
    eventsBefore.some(({ kind }) => kind === 'decided' || kind === 'chosen'),
  ].join();
}

/**
 * Checks a run's trace, and model-checks whether its rule violations can break safety. A run that
 * itself violates consensus needs no such search.
 */
export function judgeFailure(failure: Failure, limits: ImpactSearchLimits): JudgedFailure {
  const maxSearches = ['consensus', 'error'].includes(failure.failureKind) ? 0 : undefined;
  const { cluster, actions } = failure.run;
  // The liveness phase of a stuck run is known to violate no safety rule. It can have thousands of
  // ballots, so checking it again would overrun the deadline.
  const lastStep =
    failure.failureKind === 'stuck'
      ? actions.length
      : failure.rule === undefined
        ? undefined
        : stepThatShows(findingFor(failure)!, failure.run);
  return { ...failure, result: cluster.recorder.analyze(limits, maxSearches, lastStep) };
}

/**
 * Returns the first step by which the events show the deviation, because a later failure of the run
 * has a report of its own. That can be after its own step: a node may seem to promise its own next
 * ballot, until another node promises it too.
 */
function stepThatShows(deviation: Finding, { cluster }: ClusterRun): number {
  const { recorder, performedActions } = cluster;
  const shows = (step: number): boolean =>
    recorder
      .analyze({}, 0, step)
      .findings.some(({ rule, line }) => rule === deviation.rule && line === deviation.line);
  let [low, high] = [recorder.stepOf(deviation), performedActions.length];
  // The first guess is nearly always right.
  for (let step = low; low < high; step = Math.floor((low + high) / 2))
    if (shows(step)) high = step;
    else low = step + 1;
  return high;
}

/** Finding a counterexample takes far fewer states than showing that there is none. */
const QUICK_IMPACT_STATES = 100_000;

export const quickLimits = ({
  isLate,
  maxStates = Infinity,
}: ImpactSearchLimits): ImpactSearchLimits => ({
  isLate,
  maxStates: Math.min(maxStates, QUICK_IMPACT_STATES),
});

/** The model checker looks at the deadline as it works, which is the time to show progress. */
export function showingProgress(
  { isLate, maxStates }: ImpactSearchLimits,
  progress: (text: string) => void,
): ImpactSearchLimits {
  const startMs = performance.now();
  return {
    maxStates,
    isLate() {
      const seconds = Math.round((performance.now() - startMs) / 1000);
      progress(`checking whether a rule violation can break safety: ${seconds} s`);
      return isLate?.() === true;
    },
  };
}

export const isUnsafe = ({ failureKind, result }: JudgedFailure): boolean =>
  failureKind !== 'error' && result.verdict === 'unsafe';

/** Returns the id under which a failure is reported, and listed as known. */
export const findingIdOf = (failure: Failure): string =>
  findingFor(failure)?.rule ?? (failure.failureKind === 'stuck' ? 'stuck' : ASSERTION);
