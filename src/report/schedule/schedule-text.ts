/** Formats a schedule step by step, with what the nodes did. */
import { count, plural } from '../../base/base.js';
import { stringifyExactJson } from '../../base/exact-json.js';
import type { TraceHeader } from '../../trace/wire/wire.js';
import { describeEvent } from '../text/event.js';
import { truncateText } from '../text/lines.js';
import { formatNodeAction, formatWholeAction } from './action-text.js';
import { describeStepClock } from './clock-text.js';
import { describeCut } from './cut-text.js';
import type { JsonChange } from './json-changes.js';
import { listChanges } from './json-changes.js';
import { describeOrigin, historyOf } from './schedule-history.js';
import type { RecordedFailure, RecordedStep, Schedule } from './schedule.js';

// These limits do not apply with --verbose.
const MAX_WHOLE_STEPS = 200;
const SHOWN_LAST_STEPS = 30;
const MAX_SHOWN_CITED_STEPS = 30;
const MAX_LINES_PER_KIND = 8;
const MAX_LINE_CHARS = 300;

const EFFECT_INDENT = '       ';

export interface FailureMarks extends Pick<RecordedFailure, 'step' | 'cited'> {
  /** The numbers of the violating event and of those that it cites. */
  readonly events: ReadonlySet<number>;
}

export const MARKS_LEGEND = '! fails, * is cited';

export function describeSteps(
  schedule: Pick<Schedule, 'nodes' | 'actions' | 'start' | 'steps' | 'trace' | 'clocks'>,
  marks: FailureMarks,
  verbose: boolean,
): string[] {
  const { actions, start = [], steps = [], trace } = schedule;
  const history = historyOf(schedule);
  const states = new Map(start.map(({ node, state }) => [node, state]));
  const cited = new Set(marks.cited);
  const header =
    trace === undefined ? undefined : (JSON.parse(trace.split('\n', 1)[0]!) as TraceHeader);
  const blocks = actions.map((action, index) => {
    const step = steps[index] ?? {};
    const changes =
      step.state === undefined ? [] : listChanges('state', states.get(step.node), step.state);
    if (step.state !== undefined) states.set(step.node, step.state);
    const mark = index === marks.step ? '!' : cited.has(index) ? '*' : ' ';
    const { origin } = history[index + 1]!;
    const isDelayed = action.do === 'deliver' && origin !== undefined && origin.sentIn < index;
    const [clock] = describeStepClock(step, schedule.clocks);
    return [
      `${mark} ${index + 1}. ${verbose ? formatWholeAction(action) : formatNodeAction(action)}` +
        (isDelayed ? ` (${describeOrigin(origin)})` : '') +
        (clock === undefined ? '' : ` [${clock}]`),
      ...describeEffects(step, changes.map(describeChange), marks, verbose, header),
      ...describeCut(action, step).map((line) => EFFECT_INDENT + line),
    ];
  });
  const startLines = start.flatMap((step) => {
    const state =
      verbose && step.state !== undefined ? [`state: ${stringifyExactJson(step.state)}`] : [];
    const effects = describeEffects(step, state, marks, verbose, header);
    return effects.length === 0 ? [] : [`  start ${step.node}`, ...effects];
  });
  return [
    ...startLines,
    ...(verbose || blocks.length <= MAX_WHOLE_STEPS ? blocks.flat() : excerptOf(blocks, marks)),
  ];
}

function excerptOf(blocks: readonly string[][], { step, cited }: FailureMarks): string[] {
  const marked = new Set([step, ...cited.slice(-MAX_SHOWN_CITED_STEPS)]);
  const isShown = (index: number): boolean =>
    index >= blocks.length - SHOWN_LAST_STEPS || marked.has(index);
  const hiddenCount = blocks.filter((_, index) => !isShown(index)).length;
  return [
    ...blocks.flatMap((lines, index) => {
      if (isShown(index)) return lines;
      return index === 0 || isShown(index - 1) ? ['  ...'] : [];
    }),
    `${count(hiddenCount)} of ${plural(blocks.length, 'step')} hidden; --verbose and --open show all.`,
  ];
}

function describeEffects(
  { events = [], printed = [], out = [] }: RecordedStep,
  changes: readonly string[],
  marks: FailureMarks,
  verbose: boolean,
  header: TraceHeader | undefined,
): string[] {
  const shownEvents = events.filter(
    ({ number }, index) => verbose || index < MAX_LINES_PER_KIND || marks.events.has(number),
  );
  const shorten = (lines: readonly string[], noun: string): readonly string[] =>
    verbose
      ? lines
      : [
          ...lines.slice(0, MAX_LINES_PER_KIND).map((line) => truncateText(line, MAX_LINE_CHARS)),
          ...describeOmitted(lines.length - MAX_LINES_PER_KIND, noun),
        ];
  return [
    ...shownEvents
      // A request's event repeats its action.
      .filter(({ number, event }) => event.kind !== 'propose' || marks.events.has(number))
      .map(({ number, event }) => `event ${number}: ${describeEvent(event, header)}`),
    ...describeOmitted(events.length - shownEvents.length, 'event'),
    ...shorten(
      printed.map((line) => `printed: ${line.replaceAll('\t', '    ')}`),
      'line',
    ),
    ...shorten(changes, 'change'),
    ...(verbose ? out : []).map(
      ({ to, message }) => `sent to ${to}: ${stringifyExactJson(message)}`,
    ),
  ].map((line) => EFFECT_INDENT + line);
}

const describeOmitted = (omittedCount: number, noun: string): string[] =>
  omittedCount > 0 ? [`(${plural(omittedCount, `more ${noun}`)} with --verbose)`] : [];

const describeChange = ({ path, after }: JsonChange): string =>
  after === undefined ? `${path} is removed` : `${path} = ${stringifyExactJson(after)}`;
