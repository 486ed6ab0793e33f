/** Formats the failures in a cluster report: their cause, their schedule and how to replay them. */
import { extname } from 'node:path';
import { count, plural } from '../../../base/base.js';
import type { DriveTextOptions, LabelledDetail } from '../../../report/text/drive-layout.js';
import {
  PLACEHOLDER_INVOCATION,
  formatCommand,
  formatDetail,
  labelledLines,
} from '../../../report/text/drive-layout.js';
import { describeEvent } from '../../../report/text/event.js';
import { indent } from '../../../report/text/lines.js';
import type { NodeAction } from '../schedule.js';
import { formatNodeAction } from '../schedule.js';
import { ASSERTION } from '../node-failure.js';
import { describeStall } from '../search/distinct-failures.js';
import type { ClusterFinding } from './finding.js';
import type { NodeFailure } from './node-failure.js';
import type { Shrinking } from '../shrink/shrink.js';
import type { ClusterReport } from './report.js';

/** Names the file of the finding with this index: `bug.json`, `bug-2.json` and so on. */
export function numberedFile(file: string, index: number): string {
  const extension = extname(file);
  return index === 0
    ? file
    : `${file.slice(0, file.length - extension.length)}-${index + 1}${extension}`;
}

/** Lists the commands that repeat the report's finding with this index. */
export function reproduceCommands(
  { findings, bounds: { seed }, keptGoing, replay }: ClusterReport,
  index: number,
  { invocation = PLACEHOLDER_INVOCATION }: DriveTextOptions,
): LabelledDetail[] {
  const finding = findings[index];
  if (invocation === null || finding === undefined) return [];
  const { boundArguments, adapterArguments, scheduleFile } = invocation;
  const commandWith = (...words: readonly string[]): string =>
    'paxcheck drive --role cluster ' +
    formatCommand([
      ...boundArguments,
      ...(keptGoing ? ['--keep-going'] : []),
      ...words,
      ...adapterArguments,
    ]);
  const { simulatedRun } = finding;
  const found: LabelledDetail[] =
    simulatedRun === undefined ? [] : [['Found', `seed ${seed}, simulated run ${simulatedRun}`]];
  if (scheduleFile !== undefined)
    return [
      ...found,
      ['Reproduce', commandWith('--replay', numberedFile(scheduleFile, replay ? 0 : index))],
    ];
  // The adapter arguments contain the seed if the user gave one.
  const runArguments = simulatedRun === undefined ? [] : ['--run', String(simulatedRun)];
  return [
    ...found,
    ['Reproduce', commandWith(...runArguments)],
    ['Save', 'add --save FILE to write the schedule, and rerun it with --replay FILE'],
  ];
}

/** Escapes control characters, so that message contents from nodes cannot control the terminal. */
const escapeControlCharacters = (line: string): string =>
  line.replace(/[\p{Cc}\p{Cf}]/gu, (character) => `\\u{${character.codePointAt(0)!.toString(16)}}`);

/** Returns the lines of each action: the action, then the events that it caused. */
function describeActions(
  { actions, events, severity }: ClusterFinding,
  showsEvent: (line: number) => boolean = () => true,
): string[][] {
  const lines = actions.map((action, index) => [`${index + 1}. ${formatNodeAction(action)}`]);
  if (severity !== 'liveness')
    for (const [index, { action, event }] of events.entries())
      if (event.kind !== 'propose' && showsEvent(index + 1))
        lines[action]?.push(`     event ${index + 1}: ${describeEvent(event)}`);
  return lines;
}

/** Formats a schedule step by step, with the events that each step caused. */
export const describeSchedule = (finding: ClusterFinding): string[] =>
  describeActions(finding).flat().map(escapeControlCharacters);

/** A longer schedule is shown in full only with `--verbose`. */
const MAX_FULL_SCHEDULE_ACTIONS = 30;
const SHOWN_LAST_ACTIONS = 5;
const MAX_SHOWN_CITED_EVENTS = 8;

/** Formats the last actions of a schedule, and the events that the finding cites with their actions. */
function describeScheduleExcerpt(finding: ClusterFinding): string[] {
  const { actions, events, because, line } = finding;
  const citedLines = [...because.slice(-MAX_SHOWN_CITED_EVENTS), line ?? 0];
  const citedActions = new Set(citedLines.map((cited) => events[cited - 1]?.action));
  const isShown = (index: number): boolean =>
    index >= actions.length - SHOWN_LAST_ACTIONS || citedActions.has(index);
  const hiddenCount = actions.filter((_, index) => !isShown(index)).length;
  return [
    ...describeActions(finding, (eventLine) => citedLines.includes(eventLine)).flatMap(
      (lines, index) => {
        if (isShown(index)) return lines;
        return index === 0 || isShown(index - 1) ? ['...'] : [];
      },
    ),
    `${count(hiddenCount)} of ${plural(actions.length, 'action')} hidden; --verbose and --save give all.`,
  ];
}

/** Summarizes a failing schedule in one line. */
export function describeScheduleFailure(finding: ClusterFinding): string {
  const { actions, events, line = 0, rule, at = 'a node', severity } = finding;
  if (severity === 'liveness') return `${describeStall(actions)} (action ${actions.length})`;
  const action = (events[line - 1]?.action ?? actions.length - 1) + 1;
  return `${at} ${rule === ASSERTION ? 'fails an assertion' : `violates ${rule}`} in action ${action}`;
}

function describeEarlyStop(
  actions: readonly NodeAction[],
  shrinking: Shrinking | undefined,
): string[] {
  if (shrinking?.stoppedBy === undefined) return [];
  const reasons: Record<NonNullable<Shrinking['stoppedBy']>, string> = {
    'shrink-seconds': 'at its time limit; raise --shrink-seconds for a shorter schedule',
    'shrink-runs': 'at its run limit; raise --shrink-runs for a shorter schedule',
    'max-seconds': "at the suite's time limit; raise --max-seconds for a shorter schedule",
    error: 'because a node failed in a shorter schedule',
  };
  return [
    `Shrinking from ${count(shrinking.originalActions)} to ${plural(actions.length, 'action')} ` +
      `stopped ${reasons[shrinking.stoppedBy]}.`,
  ];
}

export function describeFinding(finding: ClusterFinding, verbose: boolean): string[] {
  const { expected, got, check, sentence, actions, output = [] } = finding;
  const details: LabelledDetail[] = [
    ['Expected', expected],
    ['Actual', got],
    ['Rule', sentence],
  ];
  const failure = describeScheduleFailure(finding);
  const stackTrace = output.length > 1 ? output.map((line) => line.replaceAll('\t', '    ')) : [];
  const explanation =
    check.length === 0
      ? [
          '',
          `Cause: ${failure}`,
          ...indent(details.map(formatDetail)),
          ...indent(labelledLines('Output', stackTrace)),
          '',
          'Schedule:',
        ]
      : // The trace checker's first line is its own headline.
        [...check.slice(1), '', `Schedule (line numbers above are event numbers): ${failure}`];
  const isShownInFull = verbose || actions.length <= MAX_FULL_SCHEDULE_ACTIONS;
  return [
    ...explanation,
    ...indent(isShownInFull ? describeSchedule(finding) : describeScheduleExcerpt(finding)),
    ...indent(describeEarlyStop(actions, finding.shrinking)),
  ].map(escapeControlCharacters);
}

/** Formats the end of the schedule that made a node fail. `scheduleFile` is where it was saved. */
export function describeNodeFailure(
  { schedule: { actions }, shrinking }: NodeFailure,
  scheduleFile: string | undefined,
  verbose: boolean,
): string[] {
  const lines = actions.map((action, index) => `${index + 1}. ${formatNodeAction(action)}`);
  const shown = verbose ? lines : lines.slice(-MAX_FULL_SCHEDULE_ACTIONS);
  const originalCount = shrinking?.originalActions ?? actions.length;
  return [
    `The failure occurred in action ${actions.length} of this schedule` +
      (originalCount > actions.length ? `, shrunk from ${plural(originalCount, 'action')}` : '') +
      (shown.length < lines.length ? ` (last ${shown.length} shown; --verbose shows all):` : ':'),
    ...indent(shown),
    ...describeEarlyStop(actions, shrinking),
    scheduleFile === undefined
      ? 'To reproduce the failure, save the schedule with --save FILE and run it with --replay FILE.'
      : `To reproduce the failure, use --replay ${formatCommand([scheduleFile])}`,
  ].map(escapeControlCharacters);
}

export const describeNondeterminism = ({ nondeterminism }: ClusterReport): string[] =>
  nondeterminism === undefined
    ? []
    : [
        '',
        escapeControlCharacters(`The nodes are not deterministic: ${nondeterminism}`),
        '  The same seed or schedule may give another result. Draw random numbers from init.seed,',
        '  use timers instead of the clock, and reset all state in init.',
      ];
