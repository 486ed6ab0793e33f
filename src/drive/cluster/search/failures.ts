/** Classifies failing cluster runs, and estimates whether their rule violations can break safety. */
import type { ImpactSearchLimits } from '../../../check/diagnosis/impact-search.js';
import type { CheckResult } from '../../../check/types/result.js';
import { DEFAULT_MAX_IMPACT_SEARCHES } from '../../../check/types/result.js';
import type { Finding } from '../../../check/rules/finding.js';
import { isSafetyFinding } from '../../../check/rules/finding.js';
import { canonicalJson } from '../../../trace/wire/values.js';
import type { TraceRecorder } from '../trace-recorder.js';
import type { ClusterRun } from '../harness.js';
import type { Shrinking } from '../shrink/shrink.js';
import type { SystematicResult } from './systematic.js';

/**
 * The kinds of failure, most severe first. `consensus` means that the run itself violates agreement
 * or validity, and `safety` that it violates a rule that agreement may depend on.
 */
export type FailureKind = 'consensus' | 'safety' | 'stuck' | 'deviation';

/** A failing run after it has been shrunk, checked and rerun. */
export interface ReportedFailure {
  readonly failureKind: FailureKind;
  readonly run: ClusterRun;
  readonly result: CheckResult;
  /** How a second run of the same schedule differed, or null if it did not. */
  readonly rerunDifference: string | null;
  readonly simulatedRun?: number | undefined;
  readonly shrinking?: Shrinking;
}

export interface SearchCoverage {
  readonly systematicResult: SystematicResult | null;
  /** The number of scripted handovers (handovers.ts), or null if they were skipped. */
  readonly handoverRuns: number | null;
  /** The number of random runs, or null if the random search was skipped. */
  readonly randomRuns: number | null;
  readonly values?: EdgeValueCoverage;
  /** True if the time limit ended the systematic search or the simulation early. */
  readonly wasCutShort?: boolean;
}

/** The edge-case values that were tested, and the one on which a node failed, if any. */
export interface EdgeValueCoverage {
  readonly testedValues: readonly unknown[];
  readonly failure?: { readonly value: unknown; readonly reason: string };
}

export function classifyFailure({
  cluster: { recorder },
  stuckNode,
}: ClusterRun): FailureKind | null {
  if (recorder.consensusViolation !== undefined) return 'consensus';
  if (recorder.firstViolation !== undefined) return 'safety';
  if (stuckNode !== null) return 'stuck';
  return findDeviation(recorder.summary().findings) === undefined ? null : 'deviation';
}

const findDeviation = (findings: readonly Finding[]): Finding | undefined =>
  findings.find(({ severity }) => severity === 'deviation');

/**
 * Returns the trace checker's finding that caused the run to be classified as this kind of failure.
 * Returns undefined for a liveness failure.
 */
export function findingFor(
  { cluster: { recorder } }: ClusterRun,
  failure: FailureKind,
): Finding | undefined {
  switch (failure) {
    case 'consensus':
      return recorder.consensusViolation;
    case 'safety':
      return recorder.firstViolation;
    case 'stuck':
      return undefined;
    case 'deviation':
      return findDeviation(recorder.summary().findings);
  }
}

/** Returns true if `run` has the same kind of failure as `originalRun`, with the same rule. */
export const hasSameFailure = (
  originalRun: ClusterRun,
  failure: FailureKind,
  run: ClusterRun,
): boolean =>
  failure === 'consensus' || failure === 'safety'
    ? findingFor(run, failure)?.rule === findingFor(originalRun, failure)!.rule
    : classifyFailure(run) === failure &&
      findingFor(run, failure)?.rule === findingFor(originalRun, failure)?.rule;

/**
 * Model-checking whether a rule violation can break safety is expensive. The number of such
 * searches is therefore limited, both per group of similar violations and in total.
 */
const MAX_SEARCHES_PER_SIGNATURE = 2;
const MAX_IMPACT_SEARCHES = 20;

/** Returns the first finding for each violated safety or consensus rule. */
function firstFindingPerRule(recorder: TraceRecorder): readonly Finding[] {
  const seriousFindings = recorder.summary().findings.filter(isSafetyFinding);
  return seriousFindings.filter(
    ({ rule }, index) =>
      seriousFindings.findIndex((otherFinding) => otherFinding.rule === rule) === index,
  );
}

/**
 * Returns a key that groups runs with similar rule violations. The key lists the violated rules,
 * the numbers of values and ballots used before the violation, and whether a value was decided.
 * These details matter because the same bug is harmless if a value is already decided or only one
 * value was ever proposed.
 */
export function violationSignature(recorder: TraceRecorder): string {
  const { events } = recorder;
  const violations = firstFindingPerRule(recorder);
  const eventsBefore = events.slice(0, violations.at(-1)?.line);
  const countDistinct = (kind: string, field: 'ballot' | 'value'): number =>
    new Set(
      eventsBefore.flatMap((event) =>
        event.kind === kind && field in event
          ? [canonicalJson((event as unknown as Readonly<Record<string, unknown>>)[field])]
          : [],
      ),
    ).size;
  return [
    ...violations.map(({ rule }) => rule),
    countDistinct('accept', 'value'),
    Math.min(3, countDistinct('accepted', 'ballot')),
    eventsBefore.some(({ kind }) => kind === 'decided' || kind === 'chosen'),
  ].join();
}

/**
 * Model-checks whether a run's rule violations can break safety, assuming that all nodes behave
 * correctly after the run. If several rules are violated, later violations are examined too,
 * because the first may be harmless.
 */
export const searchImpact = (recorder: TraceRecorder, limits: ImpactSearchLimits): CheckResult =>
  recorder.analyze(
    limits,
    firstFindingPerRule(recorder).length === 1 ? 1 : DEFAULT_MAX_IMPACT_SEARCHES,
  );

/** Limits the number of impact searches. */
export class ImpactSearchQuota {
  private remainingSearches = MAX_IMPACT_SEARCHES;
  private readonly searchesBySignature = new Map<string, number>();

  /** Counts a search for this run, or returns false if none is left for it. */
  claim({ cluster: { recorder } }: ClusterRun): boolean {
    if (this.remainingSearches <= 0) return false;
    const signature = violationSignature(recorder);
    const searchCount = this.searchesBySignature.get(signature) ?? 0;
    if (searchCount >= MAX_SEARCHES_PER_SIGNATURE) return false;
    this.searchesBySignature.set(signature, searchCount + 1);
    this.remainingSearches--;
    return true;
  }
}
