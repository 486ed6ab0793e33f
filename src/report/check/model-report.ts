/** Words the result of checking a run against the user's node model, once for all output formats. */

import { displayOf } from '../../../model/nodes/text.js';
import { count, plural } from '../../base/base.js';
import { LOOKAHEAD_LINES } from '../../check/node-model/pending-lines.js';
import type {
  GroupCoverage,
  ModelCheckResult,
  ModelEvent,
  ModelMismatch,
} from '../../check/node-model/types.js';
import type { SourcePosition } from '../../trace/parse/errors.js';
import { toPrintable } from '../../trace/parse/show.js';
import { MISMATCH_TEXTS } from '../text/runner-findings.js';
import type { TraceIdentity } from './check-report.js';
import type { Level } from './levels.js';
import type { RunOutcome } from './outcome.js';
import { formatLabel, joinParagraphs, wrapAfter } from './summary-text.js';

export interface CheckedModelRun {
  readonly name: string;
  readonly id: string | undefined;
  readonly files: readonly string[];
  readonly module: string;
  readonly params: Readonly<Record<string, unknown>>;
  readonly result: ModelCheckResult;
}

export interface ModelReport extends RunOutcome {
  /** A mismatch fails the command, although its verdict is only `deviates`. */
  readonly hasFailed: boolean;
  readonly name: string;
  readonly statement: string;
  /** The line at fault, or else the first file. */
  readonly place: SourcePosition;
  /** Absent if the run conforms. */
  readonly problem: { readonly id: string; readonly level: Level } | undefined;
  /** The report below its headline. */
  readonly lines: readonly string[];
  /** The lines that even a collapsed report must show. */
  readonly limitations: readonly string[];
  readonly json: object;
}

type Row = readonly [label: string, text: string];

const MAX_VALUE_LENGTH = 600;
const MAX_LISTED_ITEMS = 8;

function showValue(value: unknown): string {
  const text = value === undefined ? 'absent' : displayOf(value);
  return text.length <= MAX_VALUE_LENGTH
    ? text
    : `${text.slice(0, MAX_VALUE_LENGTH)}... (see --json)`;
}

const placeOf = ({ file, line }: ModelEvent): string => `${file}:${line}`;

function describeEvent({ node, data }: ModelEvent): string {
  const { from, to, message, queued, restart, step, state } = data;
  if (from !== undefined)
    return `${node} ${queued === true ? 'queues' : 'receives'} ${showValue(message)} from ${from}`;
  if (to !== undefined) return `${node} sends ${showValue(message)} to ${[to].flat().join(', ')}`;
  if (step !== undefined) return `${node} takes step ${step}`;
  return restart === true ? `${node} restarts` : `${node} has the state ${showValue(state)}`;
}

export function failureOf({
  mismatch,
  violation,
}: ModelCheckResult): { rule: string; event: ModelEvent } | undefined {
  if (violation !== undefined) return { rule: violation.invariant, event: violation.event };
  return mismatch && { rule: mismatch.kind, event: mismatch.event };
}

export function statementOf({ mismatch, violation, gaps, events }: ModelCheckResult): string {
  if (violation !== undefined) return `the invariant ${violation.invariant} is violated`;
  if (mismatch?.isRepeat === true)
    return `${mismatch.event.node} receives a message more often than it has been sent`;
  if (mismatch !== undefined) return `${mismatch.event.node} ${MISMATCH_TEXTS[mismatch.kind]}`;
  if (gaps.length === 0) return `the model allows the run (${plural(events, 'event')})`;
  return gaps.every(({ kind }) => kind === 'nothing-exercised')
    ? 'nothing was exercised'
    : 'the run could not be checked in full';
}

function mismatchRows({
  kind,
  event,
  expected,
  difference,
  state,
  candidates,
  similarSend,
  isRepeat,
}: ModelMismatch): Row[] {
  const rows: Row[] = [];
  if (similarSend !== undefined)
    rows.push(['Closest', `${placeOf(similarSend)}  ${describeEvent(similarSend)}`]);
  if (difference !== undefined && isRepeat !== true)
    rows.push([
      'Field',
      `${difference.path} is ${showValue(difference.actual)}, but ${showValue(difference.expected)} in the model`,
    ]);
  const label = kind === 'never-sent' || kind === 'out-of-order' ? 'Network' : 'Expected';
  const sends = [...Map.groupBy(expected, ({ message }) => showValue(message))];
  for (const [text, copies] of sends.slice(0, MAX_LISTED_ITEMS))
    rows.push([label, `${text} to ${copies.map(({ to }) => to).join(', ')}`]);
  if (sends.length > MAX_LISTED_ITEMS) rows.push([label, 'more messages; --json lists all']);
  if (expected.length === 0 && kind === 'unexpected-send') rows.push([label, 'no message']);
  const choice = candidates > 1 ? `, the closest of ${count(candidates)} possible states` : '';
  return [...rows, ['State', `${event.node} = ${showValue(state)} in the model${choice}`]];
}

const finalStatesOf = ({ run }: ModelCheckResult): [node: string, state: unknown][] =>
  Object.values((run?.transitions.at(-1)?.next ?? run?.start)?.nodes ?? {}).flatMap((group) =>
    Object.entries(group),
  );

const rowLines = (rows: readonly Row[], width: number, indent = ''): string[] =>
  rows.flatMap(([label, text]) => wrapAfter(`${indent}${formatLabel(label)}`, text, width));

export function causeLines(result: ModelCheckResult, width: number): string[] {
  const failure = failureOf(result);
  if (failure === undefined) return [];
  const { mismatch, run } = result;
  const rows =
    mismatch === undefined
      ? finalStatesOf(result).map(([node, state]): Row => [
          'State',
          `${node} = ${showValue(state)}`,
        ])
      : mismatchRows(mismatch);
  const earlierEvents = new Set(mismatch?.lastInputs ?? run?.events.slice(-MAX_LISTED_ITEMS));
  earlierEvents.delete(failure.event);
  return [
    ...wrapAfter('Cause: ', `${placeOf(failure.event)} [${failure.rule}]`),
    ...rowLines(rows, width, '  '),
    ...[...earlierEvents, failure.event].flatMap((event) =>
      wrapAfter(
        `  ${event === failure.event ? '>' : ' '} ${placeOf(event)}  `,
        describeEvent(event),
        width,
      ),
    ),
  ];
}

function coverageRows({ group, steps, received, sent, restarts }: GroupCoverage): Row[] {
  const parts = Object.entries({ steps, received, sent }).flatMap(([label, counts]) => {
    const items = Object.entries(counts).map(([name, times]) => `${name} (${count(times)})`);
    return items.length === 0 ? [] : `${label} ${items.join(', ')}`;
  });
  if (restarts > 0) parts.push(plural(restarts, 'restart'));
  return parts.length === 0 ? [] : [['Coverage', `${group}: ${parts.join('; ')}`]];
}

function limitationRows({
  gaps,
  unloggedNodes,
  unconfirmed,
  invariants,
  invariantsStoppedAt,
}: ModelCheckResult): Row[] {
  const rows = gaps.flatMap(({ event, message, remedy }): Row[] => [
    ['Gap', event === undefined ? message : `${placeOf(event)}: ${message}`],
    ['  To fix', remedy],
  ]);
  if (unloggedNodes.length > 0)
    rows.push(['Unseen', `There are no events of ${unloggedNodes.join(', ')}.`]);
  if (unconfirmed.first !== undefined)
    rows.push([
      'Assumed',
      `The trace does not show the sending of ${plural(unconfirmed.count, 'received message')}, first at ${placeOf(unconfirmed.first)}. If the sender's file lacks no events, declare "complete":true in its header.`,
    ]);
  const skippedNames = invariants
    .filter(({ evaluations }) => evaluations === 0)
    .map(({ name }) => name);
  if (skippedNames.length > 0)
    rows.push(['Untested', `Not evaluated: ${skippedNames.join(', ')}.`]);
  for (const { name, evaluations, firstSkippedAt } of invariants)
    if (evaluations > 0 && firstSkippedAt !== undefined)
      rows.push([
        'Untested',
        `${name} was evaluated only ${plural(evaluations, 'time')}: from ${placeOf(firstSkippedAt)} on, it reads long inboxes or state that depends on missing events.`,
      ]);
  if (invariantsStoppedAt !== undefined && skippedNames.length < invariants.length)
    rows.push([
      'Note',
      `The global state is unknown from ${placeOf(invariantsStoppedAt)} on, so the invariants saw only the logged nodes and messages.`,
    ]);
  return rows;
}

/** Lists the ways in which a correct program can cause this mismatch. */
function adviceFor(mismatch: ModelMismatch): string[] {
  const { kind, event, difference, expected, lastInputs } = mismatch;
  if (mismatch.isRepeat === true)
    return ["If messages can arrive twice, set duplication: true in the model's network."];
  if (difference?.isReordered === true)
    return [
      'The two arrays differ only in order. If they are sets, sort them in the model and in its convertEvent export.',
    ];
  const advice: string[] = [];
  if (kind === 'missing-send')
    advice.push(
      `A send may be logged late, but within the node's next ${count(LOOKAHEAD_LINES)} events, before it restarts, and in order on a FIFO network.`,
    );
  if (difference !== undefined && difference.expected === undefined)
    advice.push('To drop fields that the model lacks, export convertEvent from the model.');
  const exceedsModel =
    typeof difference?.actual === 'number' &&
    typeof difference.expected === 'number' &&
    difference.actual > difference.expected;
  const isDisabled =
    kind === 'disabled-step' || (kind === 'unexpected-send' && expected.length === 0);
  if (isDisabled || exceedsModel)
    advice.push(
      'If the model has a limit that only keeps its search finite, mark it, as in "if (!within(ballot, 3)) return;", so that a trace may exceed it.',
    );
  if (mismatch.hasUnloggedSteps === true && lastInputs.length > 0)
    advice.push(
      'If a step queued this message before the last input, log {"step":NAME} when the step runs.',
    );
  if (lastInputs.length <= 1)
    advice.push(
      `If ${event.node} ran before its first line, log its state and declare "lateStart":true in the header.`,
    );
  return advice;
}

function scopeRows({ mismatch, invariants, steps, coverage }: ModelCheckResult): Row[] {
  if (mismatch !== undefined) {
    const rows: Row[] = [
      [
        'Impact',
        'Unknown. The code, its logging or the model is wrong; the check stopped at this line.',
      ],
    ];
    return [...rows, ...adviceFor(mismatch).map((text): Row => ['Note', text])];
  }
  const names = invariants.filter(({ evaluations }) => evaluations > 0).map(({ name }) => name);
  const rows = coverage.flatMap(coverageRows);
  if (names.length > 0)
    rows.push([
      'Checked',
      `${names.join(', ')}, along one causal order of ${plural(steps, 'step')}; the run may have others.`,
    ]);
  return rows;
}

export function describeModelRun(
  { name, result, ...input }: CheckedModelRun,
  identity: TraceIdentity,
  { width, webCommand }: { readonly width: number; readonly webCommand: string | undefined },
): ModelReport {
  const { run: _, gaps, violation, ...fields } = result;
  const failure = failureOf(result);
  const [gap] = gaps;
  const isUntested =
    failure === undefined &&
    gap !== undefined &&
    gaps.every(({ kind }) => kind === 'nothing-exercised');
  const { file, line } = failure?.event ?? gap?.event ?? { file: input.files[0]!, line: 1 };
  const statement = toPrintable(statementOf(result));
  const limitations = result.mismatch === undefined ? rowLines(limitationRows(result), width) : [];
  const footer = [...rowLines(scopeRows(result), width), ...limitations];
  if (failure !== undefined && webCommand !== undefined)
    footer.push(...rowLines([['View', webCommand]], Infinity));
  return {
    verdict: result.verdict,
    hasViolation: failure !== undefined,
    hasFailed: failure !== undefined,
    isUntested,
    name: toPrintable(name),
    statement,
    place: { file, line },
    problem:
      failure === undefined ? gap && { id: gap.kind, level: 1 } : { id: failure.rule, level: 0 },
    lines: joinParagraphs([causeLines(result, width), footer]),
    limitations,
    json: {
      format: 'paxcheck-verdict',
      version: 1,
      ...identity,
      file: input.files[0],
      line: 1,
      ...input,
      statement,
      first: failure && { file, line, rule: failure.rule },
      tested: !isUntested,
      ...fields,
      violation: violation && { ...violation, states: Object.fromEntries(finalStatesOf(result)) },
      gaps,
      warnings: [],
    },
  };
}
