/** Takes the facts for the report from a harness and its failing runs. */

import { isSafetyFinding } from '../../../check/rules/finding.js';
import { DriverError } from '../../adapter/error.js';
import type { ClusterHarness } from '../harness/harness.js';
import { SYSTEMATIC_KILL_SHARE } from '../options/options.js';
import { isAssertion } from '../recording/node-failure.js';
import { hidesProgress } from '../report/event-advice.js';
import {
  type FailureFacts,
  type StallFacts,
  type SuiteFacts,
  type SuiteWork,
  NO_SEARCH,
} from '../report/facts.js';
import { delegateTo } from '../run/hosts.js';
import { listUntestedParts } from '../simulation/parts/parts.js';
import { buildFinding } from './build-finding.js';
import { type ReportedFailure, findingFor } from './failures.js';

export function gatherFacts(
  harness: ClusterHarness,
  failures: readonly ReportedFailure[],
  work: SuiteWork,
): SuiteFacts {
  const { hosts, traits, statistics, canCrash } = harness;
  const { isLate, notify: _notify, shrinkTime: _shrinkTime, ...options } = harness.options;
  const { coverage, replayed, requiredRuns = 0 } = work;
  const reached = replayed?.reached ?? harness.reached;
  // A single run may lack outcomes because it really is stuck.
  const isSearch = coverage.systematicResult !== null || requiredRuns > 0;
  const isFinding = ({ failureKind, run }: ReportedFailure): boolean => {
    if (failureKind === 'stuck') return !isSearch || !hidesProgress(hosts.hello, statistics);
    return failureKind !== 'error' || isAssertion(run.error!);
  };
  return {
    ...work,
    purpose: 'main',
    hello: hosts.hello,
    options,
    traits,
    statistics,
    reached,
    failures: failures.map((failure) => ({
      ...factsOf(failure),
      finding: isFinding(failure) ? buildFinding(failure, harness) : undefined,
    })),
    canCrash,
    hasSpentKills: !harness.mayKill(SYSTEMATIC_KILL_SHARE),
    isLate: isLate(),
    untestedParts: listUntestedParts({ ...delegateTo(hosts), canCrash }, reached, !replayed),
    unfinishedProbes: [...harness.startAllowance.unfinishedProbes],
  };
}

function factsOf(failure: ReportedFailure): Omit<FailureFacts, 'finding'> {
  const { failureKind, run, result } = failure;
  const impact = result.consequence?.consequence ?? result.whole?.cost;
  const violations = [findingFor(failure) ?? [], result.findings.filter(isSafetyFinding)].flat();
  return {
    kind: failureKind,
    violatedRules: violations.map(({ rule }) => rule),
    causeAt: run.cluster.recorder.firstViolation?.at,
    unknownImpact: impact?.kind === 'unknown' ? impact : undefined,
    usesUnsafeQuorumSizes: result.usedQuorums?.kind === 'unsafe-sizes',
    needsDuplicate: failure.needsDuplicate === true,
    isUncaught: run.error?.isUncaught === true,
    stall: stallOf(failure),
  };
}

function stallOf({
  run: { stuckNode, actions, cluster },
}: ReportedFailure): StallFacts | undefined {
  if (stuckNode === null) return undefined;
  const check = actions.at(-1);
  const down = check?.do === 'quiet' ? (check.down ?? []) : [];
  return {
    property: stuckNode.property.name,
    steps: stuckNode.steps,
    isUnderLoad: stuckNode.isUnderLoad === true,
    hasNoFaults: actions.length === 1,
    cutsOffNonVoter: down.some((node) => !cluster.layout.votes(node)),
  };
}

/** For an error that comes before any failing run is examined. Rethrows all but DriverError. */
export function gatherAfterError(harness: ClusterHarness, error: unknown): SuiteFacts {
  if (!(error instanceof DriverError)) throw error;
  return gatherFacts(harness, [], {
    coverage: { ...NO_SEARCH, unfinished: 'error' },
    ending: { error, schedule: harness.latestSchedule },
  });
}
