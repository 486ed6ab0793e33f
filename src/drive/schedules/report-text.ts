/**
 * Formats a cluster report as text: the verdict, the failing schedule with its events, and the
 * checker's explanation.
 */
import type { Verdict } from '../../../model/rules/rules.js';
import { count, plural } from '../../base/base.js';
import { formatImplementation, indent, titledList } from '../../report/text/lines.js';
import { describeEvent } from '../../report/text/event.js';
import type { ClusterFinding, ClusterReport } from './report.js';
import { formatNodeAction } from '../cluster/schedule.js';

export interface ClusterTextOptions {
  readonly paint?: (verdict: Verdict) => string;
}

export function describeClusterReport(
  report: ClusterReport,
  { paint = (verdict) => verdict }: ClusterTextOptions = {},
): string[] {
  const { implementation } = report;
  return [
    `${paint(report.verdict)}: ${formatImplementation(implementation)}: ${report.summary}`,
    ...report.findings.flatMap(describeFinding),
    ...titledList('what to do next', report.next),
    '',
    'rules',
    ...indent(
      report.rules.map(
        ({ id, result, exercised }) =>
          `${id.padEnd(29)} ` +
          (result === 'not tested'
            ? 'not tested'
            : `${result}, put to the test ${plural(exercised, 'time')}`),
      ),
    ),
    '',
    'bounds',
    ...indent(formatBounds(report)),
    ...titledList('taken for granted', report.assumptions),
    ...titledList('not checked', report.notChecked),
  ].map(escapeControlCharacters);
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

function describeFinding(finding: ClusterFinding): string[] {
  const { actions, rule, at, expected, got, check, differs, severity, sentence } = finding;
  const explanation =
    severity === 'liveness'
      ? [`expected  ${expected}`, `got       ${got}`, `${rule}: ${sentence}`]
      : check;
  return [
    '',
    `schedule: ${plural(actions.length, 'action')}, and ` +
      (severity === 'liveness'
        ? `${at ?? 'a node'} gets nothing decided`
        : `the last breaks ${rule}`),
    ...indent(describeSchedule(finding)),
    '',
    severity === 'liveness'
      ? 'what is missing'
      : 'what the trace checker says of these events (lines are their numbers)',
    ...indent(explanation),
    ...(differs === undefined ? [] : ['', `not deterministic: ${differs}`]),
  ];
}

function formatBounds({ bounds }: ClusterReport): string[] {
  const { systematic, random, quiet, restarts, replayed } = bounds;
  const crashDescription = {
    crash: 'crashes by the command crash',
    kill: 'crashes by SIGKILL',
    none: 'no crashes',
  }[restarts];
  const limits =
    `${plural(bounds.nodes, 'node')}, ${plural(bounds.values, 'value')}; in a run up to ` +
    `${plural(bounds.actions, 'action')}, ${plural(bounds.proposals, 'request')} of ` +
    'clients, ' +
    (restarts === 'none'
      ? crashDescription
      : `${plural(bounds.crashes, 'crash').replace(/crashs$/, 'crashes')} (${crashDescription})`);
  if (replayed !== null)
    return [`one schedule of ${plural(replayed, 'action')}, of ${plural(bounds.nodes, 'node')}`];
  return [
    limits,
    ...(bounds.kills === undefined
      ? []
      : [
          `crashes: ${count(bounds.kills)} in all. Each takes a new process, so that some ` +
            'schedules with crashes were left out; --kills allows more',
        ]),
    ...(systematic === null || systematic.schedules === 0
      ? []
      : [formatSystematicBounds(systematic)]),
    ...(bounds.halfWay === undefined
      ? []
      : [
          `ballots that get half-way: ${plural(bounds.halfWay, 'schedule')} of two or ` +
            'three ballots, in most of which one node of a majority votes',
        ]),
    ...(random === null || random.runs === 0
      ? []
      : [
          `at random: ${plural(random.runs, 'schedule')} (seed ${bounds.seed}); the same seed gives the same ones`,
        ]),
    ...(bounds.halves === undefined
      ? []
      : [`${plural(bounds.halves, 'node')}, divided in halves: neither decided without the other`]),
    ...(bounds.oneMore === undefined
      ? []
      : [
          `the same with ${plural(bounds.nodes + 1, 'node')}, for one of several values ` +
            `can have been chosen there: ${plural(bounds.oneMore, 'run')}`,
        ]),
    `quiet: ${plural(quiet.phases, 'time')} a node was left alone, and had ` +
      `${plural(quiet.steps, 'step')} to get a value decided`,
    `in all ${plural(bounds.runs, 'run')} of ${plural(bounds.steps, 'step')}, those that made schedules short included`,
  ];
}

function formatSystematicBounds({
  schedules,
  departures,
  complete,
  exhausted,
  pruned,
}: NonNullable<ClusterReport['bounds']['systematic']>): string {
  const completedPart =
    complete === null
      ? 'not all of those in order'
      : complete === 0
        ? 'all of those in order'
        : `all with up to ${plural(complete, 'departure')} from order`;
  const partialPart = exhausted
    ? ''
    : complete === departures
      ? ''
      : `, and some with ${complete === null ? 'none' : complete + 1}`;
  const pruningNote =
    pruned === null
      ? 'nodes do not tell their state, so that runs are not cut short'
      : `${count(pruned)} of them ended where another one had been`;
  return (
    `systematically: ${plural(schedules, 'schedule')}: ${completedPart}${partialPart}; ` +
    `${pruningNote}. Other schedules, and longer ones, were not run`
  );
}
