/** Finds the lines of a log file whose true position neither the file nor the timestamps prove. */

import { type TraceError, traceError } from '../../trace/parse/errors.js';
import { isSameRecord } from './copies.js';
import { type Mark, type MarkTable, isBefore, NO_NODE, SECOND_MS } from './marks.js';

/** A slow thread or a clock correction delays lines by up to this long, and then they catch up. */
const MAX_DELAY_MS = 60 * SECOND_MS;
/** A shorter repetition is more likely a node's retry than a second export. */
const MIN_REPEATED_RECORDS = 4;

/** `rows` are the file's records without the copies. */
export function findMisplacedLines(
  marks: MarkTable,
  rows: Uint32Array,
  file: string,
): TraceError | undefined {
  const rowsByNode = new Map<number, number[]>();
  for (const row of rows) {
    const { node, time } = marks.at(row);
    if (node === NO_NODE || Number.isNaN(time)) continue;
    if (!rowsByNode.has(node)) rowsByNode.set(node, []);
    rowsByNode.get(node)!.push(row);
  }
  for (const nodeRows of rowsByNode.values())
    for (let index = 1; index < nodeRows.length; index++)
      if (startsOlderPart(marks, nodeRows, index))
        return olderPartError(marks, rows, nodeRows[index - 1]!, file);
  return findDoubling(marks, rows, file, 1) ?? findDoubling(marks, rows, file, rows.length / 2);
}

/** A line that is dated before the previous one of its node and trace. */
export interface StepBack {
  readonly file: string;
  readonly line: number;
  readonly previousLine: number;
  readonly seconds: number;
}

/** Adds the first step back of each trace to `steps`, by the hash of the trace's key. */
export function collectStepsBack(
  marks: MarkTable,
  rows: Uint32Array,
  file: string,
  steps: Map<number, StepBack>,
): void {
  const previousMarks = new Map<string, Mark>();
  for (const row of rows) {
    const mark = marks.at(row);
    const { node, time, trace, line } = mark;
    if (node === NO_NODE || Number.isNaN(time) || steps.has(trace)) continue;
    const previous = previousMarks.get(`${node} ${trace}`);
    previousMarks.set(`${node} ${trace}`, mark);
    if (previous === undefined || !isBefore(time, previous.time)) continue;
    const seconds = secondsBetween(mark, previous);
    steps.set(trace, { file, line, previousLine: previous.line, seconds });
  }
}

const secondsBetween = (older: Mark, newer: Mark): number =>
  Number(((newer.time - older.time) / SECOND_MS).toFixed(6));

/**
 * Returns true if a node's events go back in time at `start`, to a period in which it has no other
 * events. They may be an older export, or follow a reset of the clock, and either guess could hide
 * a loss of state. Events that alternate in time with earlier ones can only be due to the clock.
 */
function startsOlderPart(marks: MarkTable, rows: readonly number[], start: number): boolean {
  const timeAt = (index: number): number => marks.at(rows[index]!).time;
  const newerMs = timeAt(start - 1);
  const startMs = timeAt(start);
  if (!isBefore(startMs, newerMs)) return false;
  let end = start + 1;
  const isOlder = (index: number): boolean =>
    index < rows.length && isBefore(timeAt(index), newerMs);
  while (isOlder(end) && timeAt(end) >= startMs) end++;
  const catchesUp = end < rows.length && timeAt(end) > newerMs;
  const precedesFile = !isBefore(timeAt(0), startMs);
  // In a very short log file, even a fraction of a second may be a whole export.
  const jitterMs = catchesUp ? SECOND_MS : Math.min(SECOND_MS, (newerMs - timeAt(0)) / 10);
  if (newerMs - startMs < (catchesUp && !precedesFile ? MAX_DELAY_MS : jitterMs)) return false;
  const traces = new Set(rows.slice(start, end).map((row) => marks.at(row).trace));
  let sharesTrace = false;
  for (let index = start - 1; index >= 0; index--) {
    const { time, trace } = marks.at(rows[index]!);
    // An export that reaches further back may also repeat the lines before it.
    if (!precedesFile && isBefore(startMs, time) && isBefore(time, timeAt(end - 1))) return false;
    sharesTrace ||= traces.has(trace);
  }
  return sharesTrace;
}

function olderPartError(
  marks: MarkTable,
  rows: Uint32Array,
  newerRow: number,
  file: string,
): TraceError {
  const newer = marks.at(newerRow);
  // The older part may start with lines that have no events.
  const older = marks.at(
    rows.find((row) => row > newerRow && isBefore(marks.at(row).time, newer.time))!,
  );
  return traceError(
    'UNSUPPORTED',
    { file, line: older.line },
    {
      expected: "each node's lines in time order, oldest first",
      got: `a timestamp ${secondsBetween(older, newer)} s before that of line ${newer.line}`,
      hint:
        'If a newer export or container comes first, put the older lines first. ' +
        'If the clock was set back here, correct the timestamps or check the two parts separately.',
    },
  );
}

/** Finds a file that has every record twice, `distance` apart, where no timestamp proves a copy. */
function findDoubling(
  marks: MarkTable,
  rows: Uint32Array,
  file: string,
  distance: number,
): TraceError | undefined {
  if (rows.length % 2 !== 0) return undefined;
  const markAt = (index: number): Mark => marks.at(rows[index]!);
  const texts = new Set<number>();
  for (let index = 0; index < rows.length; index++) {
    if (index % (2 * distance) >= distance) continue;
    if (!isSameRecord(markAt(index), markAt(index + distance))) return undefined;
    if (texts.size < MIN_REPEATED_RECORDS) texts.add(markAt(index).text);
  }
  if (texts.size < MIN_REPEATED_RECORDS) return undefined;
  return traceError(
    'UNSUPPORTED',
    { file, line: markAt(distance).line },
    {
      expected: 'each line once, or timestamps that tell a copy from a repeated event',
      got: `line ${markAt(0).line} a second time, like every line that the map matches`,
      hint: 'If the log was written or exported twice, remove the copies. Otherwise, log precise timestamps.',
    },
  );
}
