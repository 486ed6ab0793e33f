/**
 * Formats a cluster report as text: the verdict, the failing schedule with its events, and the
 * checker's explanation.
 */
import { count, plural } from '../../base/base.js';
import type { DriveTextOptions, LabelledDetail } from '../../report/text/drive-layout.js';
import {
  PLACEHOLDER_INVOCATION,
  formatCommand,
  formatDetail,
  layOutDriveReport,
} from '../../report/text/drive-layout.js';
import { indent } from '../../report/text/lines.js';
import { describeEvent } from '../../report/text/event.js';
import { coverageLines } from './coverage-text.js';
import { CONFIRMATION_FACTOR } from '../cluster/liveness-phase.js';
import type { ClusterFinding, ClusterReport } from './report.js';
import { formatNodeAction } from '../cluster/schedule.js';

export function describeClusterReport(
  report: ClusterReport,
  options: DriveTextOptions = {},
): string[] {
  const { findings } = report;
  const shownCount = options.verbose === true ? findings.length : 1;
  return layOutDriveReport(
    report,
    {
      failure: findings.slice(0, shownCount).flatMap(describeFinding),
      commands: findings.length > 0 ? reproduceCommands(options) : [],
      otherViolations: findings
        .slice(shownCount)
        .map((finding) => `${describeScheduleFailure(finding)} (--verbose shows the schedule)`),
      bounds: boundsLines(report),
      reached: report.verdict === 'unsafe' && options.verbose !== true ? [] : coverageLines(report),
      statistics: statisticsLines(report),
    },
    options,
  );
}

const SUGGESTED_SCHEDULE_FILE = 'schedule.json';

function reproduceCommands({
  invocation = PLACEHOLDER_INVOCATION,
}: DriveTextOptions): LabelledDetail[] {
  if (invocation === null) return [];
  const { boundArguments, adapterArguments, scheduleFile } = invocation;
  const commandWith = (...words: readonly string[]): string =>
    'paxcheck drive --role cluster ' +
    formatCommand([...boundArguments, ...words, ...adapterArguments]);
  if (scheduleFile !== undefined) return [['Reproduce', commandWith('--replay', scheduleFile)]];
  return [
    ['Reproduce', commandWith('--save', SUGGESTED_SCHEDULE_FILE)],
    ['Replay', commandWith('--replay', SUGGESTED_SCHEDULE_FILE)],
  ];
}

/** Escapes control characters, so that message contents from nodes cannot control the terminal. */
const escapeControlCharacters = (line: string): string =>
  line.replace(/[\p{Cc}\p{Cf}]/gu, (character) => `\\u{${character.codePointAt(0)!.toString(16)}}`);

/** Formats a schedule step by step, with the events that each step caused. */
export const describeSchedule = ({ actions, events, severity }: ClusterFinding): string[] =>
  actions
    .flatMap((action, index) => [
      `${index + 1}. ${formatNodeAction(action)}`,
      ...events.flatMap((entry, eventIndex) =>
        entry.action === index && severity !== 'liveness' && entry.event.kind !== 'propose'
          ? [`     event ${eventIndex + 1}: ${describeEvent(entry.event)}`]
          : [],
      ),
    ])
    .map(escapeControlCharacters);

/** Summarizes a failing schedule in one line. */
export const describeScheduleFailure = ({ actions, rule, at, severity }: ClusterFinding): string =>
  severity === 'liveness'
    ? `no request completes after ${plural(actions.length, 'action')}`
    : `${at ?? 'a node'} violates ${rule} in action ${actions.length}`;

function describeFinding(finding: ClusterFinding): string[] {
  const { expected, got, check, differs, severity, sentence } = finding;
  const livenessDetails: LabelledDetail[] = [
    ['Expected', expected],
    ['Actual', got],
    ['Rule', sentence],
  ];
  const failure = describeScheduleFailure(finding);
  const explanation =
    severity === 'liveness'
      ? ['', `Cause: ${failure}`, ...indent(livenessDetails.map(formatDetail)), '', 'Schedule:']
      : // The trace checker's first line is its own headline.
        [...check.slice(1), '', `Schedule (line numbers above are event numbers): ${failure}`];
  return [
    ...explanation,
    ...indent(describeSchedule(finding)),
    ...(differs === undefined ? [] : ['', `The nodes are not deterministic: ${differs}`]),
  ].map(escapeControlCharacters);
}

function boundsLines({ bounds, cutShort }: ClusterReport): string[] {
  const { systematic, random, restarts, replayed, crashes } = bounds;
  if (replayed !== null)
    return [`one schedule of ${plural(replayed, 'action')} on ${plural(bounds.nodes, 'node')}`];
  const crashText =
    restarts === 'none' ? 'no crashes' : `${crashes} ${crashes === 1 ? 'crash' : 'crashes'}`;
  return [
    `${plural(bounds.nodes, 'node')}, ${plural(bounds.values, 'value')}; per systematic run up to ` +
      `${plural(bounds.actions, 'action')}, ${plural(bounds.proposals, 'client request')}, ${crashText}`,
    systematic !== null && systematic.schedules > 0 && describeSystematicBounds(systematic),
    random !== null &&
      random.runs > 0 &&
      `${plural(random.runs, 'simulated run')} (seed ${bounds.seed})`,
    cutShort === true &&
      'the time limit ended the search early; raise --max-seconds to run the rest',
    bounds.kills !== undefined &&
      `${count(bounds.kills)} process kills in total; raise --max-kills to run the remaining crash schedules`,
  ].filter((line) => line !== false);
}

function describeSystematicBounds({
  schedules,
  departures: delayBound,
  complete,
  exhausted,
}: NonNullable<ClusterReport['bounds']['systematic']>): string {
  const coverage =
    complete === null
      ? 'only some of those without delays'
      : `all with delay bound ${complete}` +
        (exhausted || complete === delayBound ? '' : `, some with delay bound ${complete + 1}`);
  return `${plural(schedules, 'systematic schedule')}: ${coverage}`;
}

function statisticsLines({ bounds }: ClusterReport): string[] {
  const { systematic, quiet, restarts, halfWay, halves, oneMore } = bounds;
  return [
    `In total, ${plural(bounds.runs, 'run')} took ${plural(bounds.steps, 'step')}, including shrinking.`,
    restarts === 'crash' && 'Crashes used the crash command.',
    restarts === 'kill' && 'Crashes killed the process with SIGKILL.',
    systematic !== null &&
      (systematic.pruned === null
        ? 'No systematic run was pruned, because the adapter does not declare caps.state.'
        : `${count(systematic.pruned)} systematic runs were pruned at a known state.`),
    halfWay !== undefined &&
      `${plural(halfWay, 'scripted schedule')} interrupted ballots, mostly after a single vote.`,
    halves !== undefined &&
      `With ${plural(halves, 'node')} split into halves, neither half decided alone.`,
    oneMore !== undefined &&
      `The suite was repeated with ${plural(bounds.nodes + 1, 'node')} to test recovery from ` +
        `fast-ballot collisions (${plural(oneMore, 'run')}).`,
    `The liveness check ran ${plural(quiet.phases, 'time')}, and allowed a busy cluster ` +
      `at least ${plural(CONFIRMATION_FACTOR * quiet.steps, 'step')}.`,
  ].filter((line) => line !== false);
}
