/** Turns a failing run into the plain data that the report has of it. */

import { commandsAreIntact } from '../../../../model/rules/entry-contents.js';
import { FAILURE_KINDS } from '../../../../model/rules/finding-kinds.js';
import type { CheckResult } from '../../../check/pipeline.js';
import { type Finding, firstOfEachRule } from '../../../check/rules/finding.js';
import { describeCheck } from '../../../report/check/check-report.js';
import type { ResultWithAudience } from '../../../report/check/remedies.js';
import { findObservedFailure } from '../../../report/check/safety-failure.js';
import { findOtherViolatedRules, summarizeTrace } from '../../../report/check/summary.js';
import { type NodeAction, actingNode } from '../../../schedule/schedule.js';
import { Terms } from '../../terms.js';
import { decideVerdict } from '../../verdict.js';
import { isOutcomeKind } from '../declarations/outcomes.js';
import { isStore } from '../declarations/store.js';
import type { ClusterHarness } from '../harness/harness.js';
import {
  ASSERTION,
  assertionMessageOf,
  failedCommandOf,
  failureOutputOf,
} from '../recording/node-failure.js';
import type { ClusterFinding, Harm } from '../report/finding.js';
import { adviseUndeclaredRoles } from '../report/undeclared-roles.js';
import { stepsOf } from '../run/steps.js';
import { withAdapterSlips } from './adapter-slips.js';
import { originOf, triggerOf } from './distinct-failures.js';
import { type ReportedFailure, findingFor } from './failures.js';
import { findHarm } from './harm.js';
import { describeLag } from './lag.js';

const MAX_LAST_ACTIONS = 10;

/** Idle timers and ignored requests would otherwise push the last messages out of view. */
function lastDistinctActions(actions: readonly NodeAction[]): NodeAction[] {
  const latest = new Map<string, NodeAction>();
  for (const action of actions) {
    const key = `${actingNode(action)} ${triggerOf(action)}`;
    latest.delete(key);
    latest.set(key, action);
  }
  return [...latest.values()].slice(-MAX_LAST_ACTIONS);
}

const isDamagedCommand = ({ blocked }: Finding): boolean =>
  blocked.some(({ conjunct }) => conjunct in commandsAreIntact);

const sentenceOf = (rule: string): string => FAILURE_KINDS.find(({ id }) => id === rule)!.sentence;

export function buildFinding(failure: ReportedFailure, harness: ClusterHarness): ClusterFinding {
  const finding = findingOfRun(failure, harness);
  if (failure.shortRun === undefined) return finding;
  const { harm: _, ...shortRun } = findingOfRun(
    { ...failure.shortRun, rerunDifference: null },
    harness,
  );
  return { ...finding, shortRun };
}

function findingOfRun(failure: ReportedFailure, harness: ClusterHarness): ClusterFinding {
  const {
    options: { knownFailures = [] },
    sortsOutput,
    hosts,
  } = harness;
  const { failureKind, run, result, rerunDifference, isUnfinished } = failure;
  const { simulatedRun, foundAfter, shrinking } = failure;
  const { rule: cause, trigger } = originOf(failure);
  const { recorder, performedActions } = run.cluster;
  const events = recorder.events.map((event, index) => ({
    action: recorder.stepOf({ line: index + 1 } as Finding),
    event,
  }));
  const actions = failureKind === 'stuck' ? run.actions : performedActions;
  const commonFields = {
    trigger,
    ...run.cluster.savedSetup,
    actions,
    ...stepsOf(run.cluster, actions),
    events,
    trace: recorder.serialize(),
    ...(rerunDifference !== null && { differs: rerunDifference }),
    ...(simulatedRun !== undefined && { simulatedRun }),
    ...(sortsOutput && { sortsOutput }),
    ...(hosts.hello.outcomesOnly && { outcomesOnly: true as const }),
    ...(foundAfter !== undefined && { foundAfter }),
    ...(shrinking !== undefined && { shrinking }),
  };
  if (failureKind === 'error') {
    const error = run.error!;
    // The run ends at the assertion, so only the user can vouch for what would have followed.
    const impact = knownFailures.includes(ASSERTION) ? 'harmless' : 'unknown';
    return {
      ...commonFields,
      rule: ASSERTION,
      severity: 'safety',
      verdict: decideVerdict({ impacts: [impact], gaps: [], tested: true }),
      at: failedCommandOf(error).node!,
      because: [],
      check: [],
      sentence: sentenceOf(ASSERTION),
      expected: 'the node keeps running',
      got: assertionMessageOf(error),
      output: failureOutputOf(error),
    };
  }
  const primaryFinding = primaryFindingOf(failure);
  if (primaryFinding === undefined) {
    const { node, steps, reason, laggard, property } = run.stuckNode!;
    const { operation } = property;
    return {
      ...commonFields,
      rule: 'stuck',
      severity: 'liveness',
      verdict: decideVerdict({ impacts: ['harmless'], gaps: [], tested: true }),
      at: node,
      reason,
      lastActions: lastDistinctActions(performedActions.slice(actions.length - 1)),
      because: [],
      check: [],
      sentence: operation
        ? 'Once all faults have ended, some node must complete each kind of operation.'
        : sentenceOf('stuck'),
      expected:
        operation || isStore(hosts.hello) ? `a completed ${operation ?? 'request'}` : 'a decision',
      got: `no ${operation ?? 'request'} completed in ${steps} steps: ${reason}`,
      ...(laggard && describeLag(laggard, performedActions.slice(-steps))),
    };
  }
  const { rule, severity, line, at, expected, got, because } = primaryFinding;
  const first = result.findings.find((finding) => finding.rule === cause);
  const { verbatim } = recorder.header;
  const adapterResult = {
    // Undeclared roles explain more than a slip that merely fits, such as an unreported own vote.
    ...forAdapter(
      adviseUndeclaredRoles(hosts.hello, harness.statistics, failureKind, run.cluster.nodes) ===
        undefined
        ? withAdapterSlips(result, run.cluster)
        : result,
      new Terms(hosts.hello),
      events.map(({ action }, index) => (index < run.cluster.startEventCount ? 0 : action + 1)),
    ),
    // The events that these rules lack are ignored, so the adapter cannot supply them.
    ...(hosts.hello.outcomesOnly && {
      lacking: result.lacking.filter(({ kinds }) =>
        kinds.every((kind) => isOutcomeKind(kind, run.cluster.profile)),
      ),
    }),
  };
  return {
    ...commonFields,
    rule,
    ...(cause !== rule && { cause }),
    ...(verbatim && result.findings.some(isDamagedCommand) && { verbatim }),
    ...(adapterResult.slips && { slips: adapterResult.slips }),
    severity,
    verdict: isUnfinished
      ? decideVerdict({ impacts: ['unknown'], gaps: [], tested: true })
      : result.verdict,
    sentence: sentenceOf(rule),
    line,
    ...(at !== undefined && { at }),
    expected,
    got,
    because,
    ...(first !== undefined &&
      first.line < line && {
        firstViolation: { rule: first.rule, line: first.line, because: first.because },
      }),
    ...((result.verdict === 'unsafe' || failure.searchedRuns !== undefined) && {
      harm: harmOf(failure, first ?? primaryFinding),
    }),
    violations: firstOfEachRule(result.findings, findObservedFailure(result)?.slot).map(
      ({ blocked: _, ...violation }) => violation,
    ),
    citedEvents: [...new Set(eventsCitedBy(result))],
    // A program's report lists the rules that lack events only with --verbose.
    check: describeCheck(
      harness.options.program ? { ...adapterResult, lacking: [] } : adapterResult,
    ),
    // The detailed evidence gives advice on log files, which an adapter does not have.
    verboseCheck: describeCheck(adapterResult, { verbose: true, verboseEvidence: false }),
  };
}

/** Returns the finding that names a failure other than an error. Only a stall has none. */
function primaryFindingOf(failure: ReportedFailure): Finding | undefined {
  if (failure.failureKind === 'stuck') return undefined;
  const { findings, first } = failure.result;
  const triggering = findingFor(failure);
  const same = findings.find(
    ({ rule, line }) => rule === triggering?.rule && line === triggering.line,
  );
  return same ?? first ?? findings[0] ?? triggering;
}

function harmOf(failure: ReportedFailure, cause: Finding): Harm {
  const { run, harmlessTrials = 0, searchedRuns, isHarmSearchCutShort } = failure;
  const harm = findHarm(run);
  if (harm === undefined) {
    const restsOn = [...new Set([...cause.because, cause.line])].sort((a, b) => a - b);
    return {
      observed: false,
      trials: harmlessTrials,
      ...(searchedRuns !== undefined && { searchedRuns }),
      ...(isHarmSearchCutShort && { stoppedBy: 'shrink-seconds' }),
      restsOn,
    };
  }
  const { rule, line, at, expected, got, because } = harm;
  return { observed: true, rule, line, at, expected, got, because };
}

/** `steps` has the number of each event's step, which the report cites. */
const forAdapter = (
  result: CheckResult,
  { place }: Terms,
  steps: readonly number[],
): ResultWithAudience => ({
  ...result,
  placeOfDeclarations: place,
  trace: { ...result.trace, steps },
  ...(result.slots && {
    slots: new Map([...result.slots].map(([slot, trace]) => [slot, { ...trace, steps }])),
  }),
});

function eventsCitedBy(result: CheckResult): number[] {
  const summary = summarizeTrace(result, false);
  return [
    ...summary.blocks.flatMap((block) => ('finding' in block ? block.events : [])),
    ...findOtherViolatedRules(result, summary),
  ].map(({ line }) => line);
}
