/** Weighs what a cluster test has found, and what it lacks for a pass. */

import type { Verdict } from '../../../../model/rules/rules.js';
import type { UnknownImpact } from '../../../check/diagnosis/impact-search.js';
import { Terms } from '../../terms.js';
import { type SuiteEvidence, impactsBehind, verdictRowFor } from '../../verdict.js';
import { STORE_ADVICE, isStore } from '../declarations/store.js';
import type { ClusterHarness, ClusterRun } from '../harness/harness.js';
import {
  type ClusterCoverage,
  coverageOfRun,
  missingEvidence,
  replicaJumpsOf,
} from '../progress/coverage.js';
import { describeUnreportedKinds } from '../progress/required-kinds.js';
import { ASSERTION, isAssertion } from '../recording/node-failure.js';
import type { ReportedFailure } from '../triage/failures.js';
import { adviseDecisionEvents, hidesProgress, lacksWholeLogDecisions } from './event-advice.js';
import { type ClusterFinding, buildFinding, worstFirst } from './finding.js';
import { type Gap, TOO_EARLY, lackOfTimeOf, listGaps } from './gaps.js';
import type { ClusterSuiteResults } from './suite-results.js';
import { adviseUndeclaredRoles } from './undeclared-roles.js';

export interface Assessment {
  /** Worst first. */
  readonly findings: readonly ClusterFinding[];
  readonly reached: ClusterCoverage;
  readonly evidence: SuiteEvidence;
  readonly gaps: readonly Gap[];
  readonly hasDecided: boolean;
  /** True for a report from the midst of a search that has found nothing yet. */
  readonly isTooEarly: boolean;
  /** What the time limit has left out. It is one of the gaps. */
  readonly lackOfTime: string | null;
  /** Why the runs have reached too little. */
  readonly lackOfEvidence: string | null;
  /** True if that is because the nodes never report a kind of event that they must. */
  readonly lacksKinds: boolean;
  /** True if nothing but `lackOfEvidence` keeps the test from a verdict. */
  readonly onlyLacksRuns: boolean;
  /** Advice, if the failing nodes seem to have roles that they do not declare. */
  readonly undeclaredRoles: string | undefined;
}

export function assess(results: ClusterSuiteResults): Assessment {
  const { harness, failures, replayed, requiredRuns = 0 } = results;
  // A single run may lack outcomes because it really is stuck.
  const isSearch = results.coverage.systematicResult !== null || requiredRuns > 0;
  const ranked = failures
    .filter(({ failureKind }) => failureKind !== 'stuck' || !isSearch || !hidesProgress(harness))
    .filter(({ failureKind, run }) => failureKind !== 'error' || isAssertion(run.error!))
    .map((failure) => ({ failure, finding: buildFinding(failure, harness) }))
    .sort((a, b) => worstFirst(a.finding, b.finding));
  const findings = ranked.map(({ finding }) => finding);
  const reached =
    replayed === undefined ? harness.reached : coverageOfReplay(harness, replayed.run);
  const lackOfTime = lackOfTimeOf(results)?.reason ?? null;
  const lackOfEvidence = replayed === undefined ? missingEvidence(reached) : null;
  const omitsDecisions = replayed === undefined && lacksWholeLogDecisions(reached);
  // What the runs have not reached yet says nothing about the nodes.
  const isTooEarly = results.coverage.isUnderWay === true && findings.length === 0;
  const gaps = [...listGaps(results, reached), ...(isTooEarly ? [TOO_EARLY] : [])];
  const hasDecided = harness.statistics.hasDecided && !omitsDecisions;
  const evidence: SuiteEvidence = {
    impacts: findings.flatMap(({ verdict }) => impactsBehind(verdict)),
    gaps: gaps.map(({ reason }) => reason),
    // A safety violation shows that the nodes were really tested, even if no node decided a value.
    tested:
      hasDecided ||
      (replayed !== undefined && (replayed.decidesWithoutFaults || findings.length > 0)) ||
      findings.some(
        ({ rule, severity }) =>
          rule !== ASSERTION && (severity === 'consensus' || severity === 'safety'),
      ),
    hasTooFewRuns: lackOfEvidence !== null,
  };
  const [worst] = ranked;
  return {
    findings,
    reached,
    evidence,
    gaps,
    hasDecided,
    isTooEarly,
    lackOfTime,
    lackOfEvidence,
    lacksKinds:
      lackOfEvidence !== null && lackOfEvidence === describeUnreportedKinds(reached.requiredKinds),
    onlyLacksRuns: verdictRowFor(evidence).name === 'too-few-runs',
    undeclaredRoles:
      worst === undefined || worst.finding.harm?.observed === true
        ? undefined
        : adviseUndeclaredRoles(harness, worst.failure),
  };
}

/** Says why the runs are not enough for a pass, if they are not. */
export function describeShortfall(
  { harness, replayed }: ClusterSuiteResults,
  { lackOfTime, hasDecided, lackOfEvidence, lacksKinds }: Assessment,
): Gap | undefined {
  // What the runs had no time to reach says nothing about the nodes.
  if (lackOfTime !== null) return undefined;
  if (replayed === undefined && !hasDecided)
    return {
      reason: describeNoDecision(harness),
      remedy: adviseDecisionEvents(harness),
    };
  if (lackOfEvidence === null) return undefined;
  return { reason: lackOfEvidence, ...(!lacksKinds && { remedy: adviseMoreRuns(harness) }) };
}

export const adviseMoreRuns = ({ hosts }: ClusterHarness): string =>
  isStore(hosts.hello)
    ? STORE_ADVICE
    : 'Test more or longer runs: raise --random-runs or --actions, and omit --run. If requests still do not complete, check that the ' +
      `${new Terms(hosts.hello).noun} passes them to the node, sets its timers and reports its decisions.`;

function coverageOfReplay(
  { statistics }: ClusterHarness,
  { cluster }: ClusterRun,
): ClusterCoverage {
  const { unjudgedChecks, hasAbandonedLoad } = statistics.reached;
  return {
    ...coverageOfRun(cluster),
    ...replicaJumpsOf(cluster),
    livenessChecks: Number(statistics.livenessPhaseCount > 0),
    ...(unjudgedChecks && { unjudgedChecks }),
    ...(hasAbandonedLoad && { hasAbandonedLoad }),
  };
}

export const describeNoDecision = ({ hosts }: ClusterHarness): string =>
  isStore(hosts.hello)
    ? 'no operation completed'
    : `no node reported ${hosts.hello.outcomesOnly ? 'an outcome' : 'a decision'}`;

export const mayPass = (verdict: Verdict): boolean =>
  verdict === 'conforms' || verdict === 'deviates';

/** Returns the outcomes of the searches that could not determine a violation's safety impact. */
export const unknownImpacts = (failures: readonly ReportedFailure[]): UnknownImpact[] =>
  failures.flatMap(({ result: { consequence, whole } }) => {
    const impact = consequence?.consequence ?? whole?.cost;
    return impact?.kind === 'unknown' ? [impact] : [];
  });

export const countOutages = ({ harness, coverage }: ClusterSuiteResults): number =>
  (coverage.minorityDownRuns ?? 0) + (harness.reached.faults.outages ?? 0);
