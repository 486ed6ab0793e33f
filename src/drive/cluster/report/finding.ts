/** One failure in the JSON report of the cluster suite. */

import { commandsAreIntact } from '../../../../model/rules/entry-contents.js';
import { FAILURE_KINDS } from '../../../../model/rules/finding-kinds.js';
import {
  type Severity,
  type Verdict,
  VERDICTS,
  isSafetySeverity,
} from '../../../../model/rules/rules.js';
import type { CheckResult } from '../../../check/pipeline.js';
import { type Finding, firstOfEachRule } from '../../../check/rules/finding.js';
import { describeCheck } from '../../../report/check/check-report.js';
import type { ResultWithAudience } from '../../../report/check/remedies.js';
import { findObservedFailure } from '../../../report/check/safety-failure.js';
import { findOtherViolatedRules, summarizeTrace } from '../../../report/check/summary.js';
import {
  type NodeAction,
  type RunClocks,
  type RunSetup,
  actingNode,
} from '../../../schedule/schedule.js';
import type { TraceEvent, TraceHeader } from '../../../trace/wire/wire.js';
import { Terms } from '../../terms.js';
import { decideVerdict } from '../../verdict.js';
import { isOutcomeKind } from '../declarations/outcomes.js';
import { isStore } from '../declarations/store.js';
import type { ClusterHarness } from '../harness/harness.js';
import type { Laggard } from '../progress/replica-positions.js';
import {
  ASSERTION,
  assertionMessageOf,
  failedCommandOf,
  failureOutputOf,
} from '../recording/node-failure.js';
import { type RunSteps, stepsOf } from '../run/steps.js';
import type { Shrinking } from '../shrink/shrink.js';
import { withAdapterSlips } from '../triage/adapter-slips.js';
import { originOf, triggerOf } from '../triage/distinct-failures.js';
import { type ReportedFailure, findingFor } from '../triage/failures.js';
import { findHarm } from '../triage/harm.js';
import { describeLag } from './lag.js';
import { adviseUndeclaredRoles } from './undeclared-roles.js';

/** Whether the nodes' own decisions or answers show that a finding is unsafe. */
type Harm =
  | ({ readonly observed: true } & Pick<
      Finding,
      'rule' | 'line' | 'at' | 'expected' | 'got' | 'because'
    >)
  | {
      readonly observed: false;
      /** The number of longer runs in which the nodes did no harm either. */
      readonly trials: number;
      /** The number of other runs, judged by their outcomes alone, that had no harm. */
      readonly searchedRuns?: number;
      /** Set if this limit has ended the search for harm. */
      readonly stoppedBy?: 'shrink-seconds';
      /** The numbers of the reported events from which the verdict follows. */
      readonly restsOn: readonly number[];
    };

/** A failing schedule with the checker's explanation. */
export interface ClusterFinding extends RunSetup, Partial<RunSteps> {
  /** The id of the violated rule, such as `agreement`, or else `stuck` or `assertion`. */
  readonly rule: string;
  /** The rule that the run violates first, if that is another. */
  readonly cause?: string;
  /** The type of the message, or the other input, at which the failure begins. */
  readonly trigger: string;
  /** The names of the settings that have their first choice. */
  readonly defaultSettings?: readonly string[];
  readonly clocks?: RunClocks;
  readonly severity: Severity | 'liveness';
  readonly verdict: Verdict;
  readonly sentence: string;
  /**
   * The 1-based position of the violating event in the trace. The separate field `at` names the
   * node that logged it.
   */
  readonly line?: number;
  readonly at?: string;
  readonly expected: string;
  readonly got: string;
  readonly because: readonly number[];
  readonly actions: readonly NodeAction[];
  /** The events in order, each with the 0-based index of the action that caused it. */
  readonly events: readonly { readonly action: number; readonly event: TraceEvent }[];
  /**
   * The trace checker's text report on the run's events, which explains the rule violation and
   * whether it can break safety.
   */
  readonly check: readonly string[];
  readonly verboseCheck?: readonly string[];
  /** The numbers of the events that `check` lists, which include context such as a restart. */
  readonly citedEvents?: readonly number[];
  /** The violation with which the failure begins, if that is at an earlier event. */
  readonly firstViolation?: Pick<Finding, 'rule' | 'line' | 'because'>;
  /** The run's first finding of each rule, if possible in the harmed slot. */
  readonly violations?: readonly Omit<Finding, 'blocked'>[];
  /** Present if the verdict is `unsafe`, or harm was searched for. */
  readonly harm?: Harm;
  /** How a second run of the same schedule differed, if it did. */
  readonly differs?: string;
  /** The number of the simulated run that failed, as `--run` takes it. */
  readonly simulatedRun?: number;
  /** Set if the nodes vary the order of their recipients. Only the schedule then repeats the run. */
  readonly sortsOutput?: true;
  /** Set if the nodes were judged only by their outcomes. */
  readonly outcomesOnly?: true;
  /** For a damaged command: where the nodes' values were seen or declared to keep their commands. */
  readonly verbatim?: TraceHeader['verbatim'];
  /** The mistakes of the adapter that would together explain the failure. */
  readonly slips?: CheckResult['slips'];
  /** The number of simulated runs that the search had made. */
  readonly foundAfter?: number;
  /** For an assertion: the node's stack trace, or the end of its stderr. */
  readonly output?: readonly string[];
  /** For a stall: what the nodes do instead. */
  readonly reason?: string;
  /** For a cluster that completes requests: the replica that does not catch up. */
  readonly laggard?: Laggard;
  /** The last distinct actions of a failed liveness check, or the messages that a laggard keeps exchanging. */
  readonly lastActions?: readonly NodeAction[];
  /** Why the steps lack some of the nodes' states or printed lines. */
  readonly notRecorded?: string;
  readonly shrinking?: Shrinking;
  /** A much shorter run with the same cause but no harm. Reports show it in place of this one. */
  readonly shortRun?: ClusterFinding;
  /** The events as a paxos-trace file. */
  readonly trace: string;
}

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

export const worstFirst = (a: ClusterFinding, b: ClusterFinding): number =>
  VERDICTS.indexOf(a.verdict) - VERDICTS.indexOf(b.verdict) ||
  Number(b.harm?.observed === true) - Number(a.harm?.observed === true);

/** True for a stall or a violated safety rule, which fail a test even if it only `deviates`. */
export const isSeriousFinding = ({ severity }: Pick<ClusterFinding, 'severity'>): boolean =>
  severity === 'liveness' || isSafetySeverity(severity);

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
      adviseUndeclaredRoles(harness, failure) === undefined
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
