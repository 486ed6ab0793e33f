/**
 * Replays a saved schedule as a regression test. A fixed node sends other messages, so the replay
 * follows the schedule as closely as the nodes allow, and checks that it still fits them.
 */

import { count, plural } from '../../../base/base.js';
import { isSameJson } from '../../../base/objects.js';
import { formatDrift } from '../../../report/schedule/clock-text.js';
import { formatSetting } from '../../../report/schedule/setting-text.js';
import { DECLARATIONS, isRuledOut, listFaults } from '../../../schedule/machine-faults.js';
import { withSavedPools } from '../../../schedule/pools.js';
import {
  type NodeAction,
  type Schedule,
  cutOf,
  keepsWrites,
  setupOf,
} from '../../../schedule/schedule.js';
import type { SentMessage } from '../../../trace/wire/wire.js';
import { driveProfileOf } from '../../adapter/profiles.js';
import type { Disks } from '../../adapter/temp-folder.js';
import { wantsReads } from '../declarations/request-ids.js';
import { type ClusterRun, type SearchSetup, ClusterHarness } from '../harness/harness.js';
import { type ClusterOptions, CLUSTER_DEFAULTS, reportsEachFailure } from '../options/options.js';
import { watchJoining } from '../probes/start-probe.js';
import { type ClusterCoverage, coverageOfRun, replicaJumpsOf } from '../progress/coverage.js';
import { addCheck } from '../progress/statistics.js';
import { isAssertion } from '../recording/node-failure.js';
import { type FactsListener, type ReplayFit, type SuiteFacts, NO_SEARCH } from '../report/facts.js';
import { toleratesAssertions } from '../report/selection.js';
import { EXCUSED_REPLAY, describeUnfinishedCheck } from '../report/unjudged-checks.js';
import { type StepAnswer, canCutSteps } from '../run/cut-steps.js';
import type { NodeHosts } from '../run/hosts.js';
import type { Excuse } from '../run/phase-ending.js';
import { reusedBallotRuns } from '../scripts/reused-ballot.js';
import { AdaptedRun } from '../shrink/adapted-run.js';
import { findFormatMismatch } from '../shrink/message-format.js';
import type { Step } from '../shrink/step.js';
import { listFailures } from '../triage/distinct-failures.js';
import { type ReportedFailure, judgeFailure } from '../triage/failures.js';
import { gatherAfterError, gatherFacts } from '../triage/suite-facts.js';
import { findAlikeChoices } from './alike-choices.js';

/** A fix can prevent everything after the bug, but not the messages that lead up to it. */
const MIN_MATCHED_SHARE = 0.25;

type Ending = Pick<SearchSetup, 'endsAtUncaught'>;

interface ReplayOptions extends Partial<ClusterOptions> {
  readonly onFacts?: FactsListener<SuiteFacts> | undefined;
}

/** Replays one schedule without shrinking it. */
export async function replaySchedule(
  hosts: NodeHosts,
  disks: Disks,
  schedule: Schedule,
  options: ReplayOptions = {},
  ending: Ending = {},
): Promise<SuiteFacts> {
  const harness = new ClusterHarness(
    hosts,
    disks,
    { ...CLUSTER_DEFAULTS, ...options, nodes: schedule.nodes, seed: schedule.seed },
    {
      usesPrecheck: false,
      followsSavedRun: true,
      sortsOutput: schedule.sortsOutput === true,
      traits: { verbatim: schedule.verbatim },
    },
  );
  const gatherEarly = (): SuiteFacts =>
    gatherFacts(harness, [], { coverage: { ...NO_SEARCH, unfinished: 'under way' } });
  options.onFacts?.(gatherEarly(), gatherEarly);
  const changedClocks = findClockMismatch(schedule, hosts);
  // On arbitrary clocks, even a lease that has been fixed would fail.
  const requestMismatch = findRequestMismatch(schedule, hosts);
  const refusal = requestMismatch ?? (hosts.hello.clocks ? undefined : changedClocks);
  // A node that dies if it cannot join is excused, as it was in the search.
  const joining =
    schedule.calmMs === 0 &&
    (await watchJoining(new ClusterHarness(hosts, disks, harness.options)));
  if (joining) harness.traits = { ...harness.traits, joining };
  const adaptedRun = new AdaptedRun(
    refusal === undefined ? schedule.actions.map((action, id) => ({ id, action })) : [],
    'saved',
  );
  let run: ClusterRun;
  try {
    run = await perform(harness, schedule, ending, (cluster) => adaptedRun.actionsFor(cluster));
  } catch (error) {
    return gatherAfterError(harness, error);
  }
  const counterparts = counterpartsOf(schedule, adaptedRun.performedSteps);
  const counts = countMatches(schedule, counterparts);
  const hasDiverged = counts.changed + counts.skipped > 0;
  const found = listFailures(run).slice(0, reportsEachFailure(options) ? undefined : 1);
  const { error, checks = [] } = run;
  for (const check of checks) addCheck(harness.statistics, check);
  const isResumed = error === undefined && found.length === 0 && endsInResumedBallot(run);
  if (isResumed)
    for await (const longer of reusedBallotRuns(harness)) found.push(listFailures(longer)[0]!);
  if (error !== undefined && found[0]?.failureKind !== 'error')
    found.push({ failureKind: 'error', run });
  const failures = found.map((failure): ReportedFailure => ({
    ...judgeFailure(failure, harness.options),
    // The search has reported such a schedule under its first violation.
    ...(failure.failureKind === 'consensus' &&
      schedule.continuedAfter !== undefined && { failureKind: 'safety' }),
    rerunDifference: null,
  }));
  if (
    harness.statistics.uncaught.size > 0 &&
    failures[0]?.result.verdict !== 'unsafe' &&
    !ending.endsAtUncaught
  )
    return replaySchedule(hosts, disks, schedule, options, { endsAtUncaught: true });
  // A fixed node may decide nothing in the schedule, and send few kinds of message. A run without
  // faults shows whether the nodes report decisions, and what their messages look like.
  const probe = new ClusterHarness(hosts, disks, harness.options);
  const hasFailed = error !== undefined || failures[0]?.result.verdict === 'unsafe';
  const runs = [run];
  const isEmpty = schedule.actions.length === 0 && schedule.settings === undefined;
  if (!hasFailed && !isEmpty && (hasDiverged || !harness.statistics.hasDecided))
    try {
      runs.push(await performWithoutFaults(probe, schedule));
    } catch (probeError) {
      return gatherAfterError(probe, probeError);
    }
  let mismatch = hasDiverged && !hasFailed ? findMismatch(schedule, counterparts, runs) : undefined;
  if (!hasFailed)
    mismatch =
      refusal ?? changedClocks ?? (await findSettingMismatch(harness, schedule, runs)) ?? mismatch;
  if (run.cluster.cutSteps.hasRefusedPlan && !hasFailed)
    mismatch ??= 'it has a crash within a step that now reports too many events to be cut';
  const excusedStall =
    hasFailed || mismatch !== undefined ? undefined : findExcusedStall(run, hasDiverged);
  if (excusedStall !== undefined) mismatch = EXCUSED_REPLAY[excusedStall].reason;
  if (found.length === 0) mismatch ??= describeUnfinishedCheck(checks.at(-1));
  if (isResumed && found.length === 0)
    mismatch ??= 'it ends as a restarted leader prepares its ballot again, which shows no bug yet';
  const isTolerated = error === undefined || (toleratesAssertions(options) && isAssertion(error));
  return gatherFacts(harness, failures, {
    coverage: NO_SEARCH,
    ending: isTolerated ? undefined : { error, schedule: harness.latestSchedule },
    replayed: {
      actionCount: schedule.actions.length,
      fit: {
        ...counts,
        ...(mismatch !== undefined && { mismatch }),
        ...(excusedStall !== undefined && { excusedStall }),
        ...(changedClocks !== undefined && { changedClocks }),
      },
      reached: coverageOfReplay(harness, run),
      decidesWithoutFaults: probe.statistics.hasDecided,
      hasSkippedCheck: checks.some(({ kind }) => kind === 'not run'),
      isClockMismatch: !hasFailed && requestMismatch === undefined && changedClocks !== undefined,
    },
  });
}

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

/** A schedule is saved for its last check, but in a changed run the same stall may come earlier. */
function findExcusedStall(
  { cluster: { phaseResults } }: ClusterRun,
  hasDiverged: boolean,
): Excuse | undefined {
  const results = hasDiverged ? phaseResults : phaseResults.slice(-1);
  return results.find((result) => result.kind === 'excused')?.by;
}

/** Earlier releases reported a reused ballot at that step, but only a second value shows the bug. */
function endsInResumedBallot({ cluster: { recorder, lastAnswer } }: ClusterRun): boolean {
  const prepare = (lastAnswer as StepAnswer | undefined)?.events?.find(
    ({ kind }) => kind === 'prepare',
  );
  const own = recorder.events.filter(({ at }) => at === prepare?.at);
  return own
    .slice(0, own.map(({ kind }) => kind).lastIndexOf('restart') + 1)
    .some((event) => event.kind === 'prepare' && isSameJson(event.ballot, prepare?.ballot));
}

async function performWithoutFaults(
  harness: ClusterHarness,
  schedule: Schedule,
): Promise<ClusterRun> {
  const run = await perform(harness, schedule, { endsAtUncaught: true }, [
    { do: 'quiet', node: harness.nodes[0]!, steps: CLUSTER_DEFAULTS.quietSteps },
  ]);
  if (run.error !== undefined) throw run.error;
  return run;
}

/** Nodes would misread an operation that they do not support, so such a schedule is not started. */
function findRequestMismatch({ actions }: Schedule, { hello }: NodeHosts): string | undefined {
  if (actions.some(cutOf) && !canCutSteps(hello.caps))
    return 'it has a crash within a step, which needs the capability "syncs"';
  if (actions.some(keepsWrites) && !(hello.caps?.unsynced && hello.caps.crash))
    return 'it has a crash that keeps unsynced writes, which needs the capability "unsynced"';
  const faults = actions.flatMap(listFaults);
  if (faults.length > 0 && hello.caps?.machineFaults !== true)
    return 'it has faults of a machine, which need "drive --program"';
  const ruledOut = faults.find((fault) => isRuledOut(fault, hello.caps ?? {}));
  if (ruledOut !== undefined)
    return `it has a fault that the adapter rules out with "${DECLARATIONS[ruledOut]}"`;
  for (const action of actions)
    if (action.do === 'operate' && hello.commands?.includes(action.name) !== true)
      return `it has the command ${JSON.stringify(action.name)}, which the nodes do not declare`;
  const { hasMutableValue } = driveProfileOf(hello);
  if (hasMutableValue) return undefined;
  const operation = actions
    .map((action) => (action.do === 'propose' ? action.does : undefined))
    .find((does) => does !== undefined && (does !== 'read' || !wantsReads(hello)));
  return operation && `it has a ${operation} request, which the nodes do not declare support for`;
}

function findClockMismatch({ clocks }: Schedule, { hello }: NodeHosts): string | undefined {
  if (clocks?.drift === hello.clocks?.drift) return undefined;
  const saved = clocks
    ? `a clock drift of ${formatDrift(clocks.drift)}`
    : 'no bound on clock drift';
  return `it was saved with ${saved}, but the nodes declare ${hello.clocks ? formatDrift(hello.clocks.drift) : 'no bound'}`;
}

/** A node falls back to another choice, with which its bug may not show. */
async function findSettingMismatch(
  { hosts, disks, options, sortsOutput }: ClusterHarness,
  { settings, defaultSettings = [] }: Schedule,
  runs: readonly ClusterRun[],
): Promise<string | undefined> {
  const asked = runs.flatMap(({ cluster }) => cluster.settings.all);
  for (const [name, value] of Object.entries(settings?.chosen ?? {})) {
    const actual = asked.find((setting) => setting.name === name);
    if (actual === undefined && defaultSettings.includes(name)) continue;
    if (!isSameJson(actual?.value, value))
      return `it has the setting ${formatSetting(name, value)}, which the nodes no longer ${actual ? 'offer' : 'ask for'}`;
  }
  const harness = new ClusterHarness(hosts, disks, options, {
    sortsOutput,
    followsSavedRun: true,
  });
  // The first match is the default, so only other choices can be mistaken.
  for (const setting of runs[0]!.cluster.settings.all) {
    const isSaved =
      settings?.seed !== undefined || Object.hasOwn(settings?.chosen ?? {}, setting.name);
    if (!isSaved || defaultSettings.includes(setting.name)) continue;
    const doubt = await findAlikeChoices(harness, runs[0]!, setting);
    if (doubt !== undefined) return doubt;
  }
  if (settings?.seed === undefined) return undefined;
  const drawn = asked.find(({ name }) => !Object.hasOwn(settings.chosen ?? {}, name));
  return (
    drawn &&
    `the node failed before it reported a setting; if that was ${formatSetting(drawn.name, drawn.value)}, add it to "settings.chosen"`
  );
}

function perform(
  harness: ClusterHarness,
  schedule: Schedule,
  ending: Ending,
  actions: Parameters<ClusterHarness['run']>[0],
): Promise<ClusterRun> {
  const setup = setupOf(withSavedPools(schedule, harness.hosts.hello));
  return harness.run(actions, 'none', true, { ...setup, ...ending });
}

/** For each saved action, the action that was performed in its place, if any. */
type Counterparts = readonly (NodeAction | undefined)[];

function counterpartsOf({ actions }: Schedule, performedSteps: readonly Step[]): Counterparts {
  const performed = new Map(performedSteps.map(({ id, action }) => [id, action]));
  // A liveness check that passes at once takes no step.
  return actions.map((action, id) => (action.do === 'quiet' ? action : performed.get(id)));
}

function countMatches({ actions }: Schedule, counterparts: Counterparts): ReplayFit {
  const matched = counterparts.filter((action) => action !== undefined).length;
  const unchanged = actions.filter((action, index) =>
    isSameJson(action, counterparts[index] ?? null),
  ).length;
  return { matched, changed: matched - unchanged, skipped: actions.length - matched };
}

const messagesSentIn = ({ cluster }: ClusterRun): unknown[] =>
  cluster.answers.flatMap(({ out = [] }: { out?: readonly SentMessage[] }) =>
    out.map(({ message }) => message),
  );

/** Says why a pass would not show that the bug is fixed, or returns undefined if it would. */
function findMismatch(
  schedule: Schedule,
  counterparts: Counterparts,
  runs: readonly ClusterRun[],
): string | undefined {
  const actions = schedule.actions.slice(0, schedule.continuedAfter);
  const savedMessages = actions.flatMap((action) => ('message' in action ? [action.message] : []));
  const formatMismatch = findFormatMismatch(savedMessages, runs.flatMap(messagesSentIn));
  if (formatMismatch !== undefined) return formatMismatch;
  // Any node takes requests, so each kind of action that depends on the node is counted apart.
  for (const kind of ['deliver', 'fire', 'crash']) {
    const outcomes = counterparts.filter((_, index) => actions[index]?.do === kind);
    const matchedCount = outcomes.filter((action) => action !== undefined).length;
    if (matchedCount < MIN_MATCHED_SHARE * outcomes.length)
      return `${count(matchedCount)} of its ${plural(outcomes.length, `"${kind}" action`)} could be performed`;
  }
  return undefined;
}
