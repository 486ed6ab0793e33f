/**
 * Computes the geometry of the space-time diagram. Coordinates are in diagram units, in which one
 * row is 40 units high; the page scales them with its font size.
 */
import { arrowPath } from '../../report/html/arrow.js';
import { followersOf } from '../playback/playback.js';
import type { PlaybackRow } from '../playback/playback.js';

export const ROW_HEIGHT = 40;
/**
 * The distance, in diagram units, between the centre of an event's symbol and the end of an arrow.
 */
const GLYPH_CLEARANCE = 12;

export interface DiagramLayout {
  readonly laneWidth: number;
  readonly x: (lane: number) => number;
  /**
   * Returns the y coordinate of the centre of a diagram row. Row 0 shows the initial state, and
   * each later row shows one step.
   */
  readonly y: (row: number) => number;
}

export const createDiagramLayout = (laneWidth: number): DiagramLayout => ({
  laneWidth,
  x: (laneIndex) => laneIndex * laneWidth + laneWidth / 2,
  y: (row) => row * ROW_HEIGHT + ROW_HEIGHT / 2,
});

export interface Arrow {
  /** The index of the step at which the message arrow starts. */
  readonly fromStepIndex: number;
  readonly toStepIndex: number;
  readonly path: string;
}

/**
 * Returns the message arrows that start or end in diagram rows `firstRow` to `lastRow`. Diagram row
 * 1 shows the first step of the run.
 */
export function visibleArrows(
  rows: readonly PlaybackRow[],
  firstRow: number,
  lastRow: number,
  { x, y }: DiagramLayout,
): Arrow[] {
  const endpoints = new Map<string, readonly [number, number]>();
  const followersByRow = cachedFollowers(rows);
  for (
    let rowIndex = Math.max(0, firstRow - 1);
    rowIndex < Math.min(rows.length, lastRow);
    rowIndex++
  ) {
    for (const from of rows[rowIndex]!.causeStepIndexes)
      endpoints.set(`${from} ${rowIndex}`, [from, rowIndex]);
    for (const to of followersByRow[rowIndex]!) endpoints.set(`${rowIndex} ${to}`, [rowIndex, to]);
  }
  return [...endpoints.values()]
    .filter(([from, to]) => rows[from]!.laneIndex !== rows[to]!.laneIndex)
    .map(([from, to]) => {
      const [start, end] = [
        { x: x(rows[from]!.laneIndex), y: y(from + 1) },
        { x: x(rows[to]!.laneIndex), y: y(to + 1) },
      ];
      return { fromStepIndex: from, toStepIndex: to, path: arrowPath(start, end, GLYPH_CLEARANCE) };
    });
}

export interface PromiseBar {
  /** The index of the step in which the acceptor made the promise. */
  readonly promiseStepIndex: number;
  /**
   * The index of the step whose vote violates the promise, or null if no vote does. The diagram
   * draws a separate promise marker for each violating vote.
   */
  readonly violatingStepIndex: number | null;
  readonly path: string;
}

/**
 * Half the width of the bar that marks a promise, and the bar's distance below the promise's
 * symbol, in diagram units.
 */
const [BAR_HALF_WIDTH, BAR_OFFSET] = [11, 15];
/**
 * The two names under which a violated promise is reported: the model's property name and the trace
 * checker's rule ID.
 */
const PROMISE_KEPT_NAMES = ['PromiseKept', 'promise-kept'];

/**
 * Returns the horizontal bars that the diagram draws below promises. A bar marks that the acceptor
 * must reject lower ballots from then on. A line leads from the bar to any vote that violates the
 * promise.
 */
export function visiblePromiseBars(
  rows: readonly PlaybackRow[],
  firstRow: number,
  lastRow: number,
  { x, y }: DiagramLayout,
): PromiseBar[] {
  const createBar = (rowIndex: number, violatingStepIndex: number | null): PromiseBar => {
    const [lane, top] = [x(rows[rowIndex]!.laneIndex), y(rowIndex + 1) + BAR_OFFSET];
    return {
      promiseStepIndex: rowIndex,
      violatingStepIndex,
      path:
        `M${lane - BAR_HALF_WIDTH} ${top}h${2 * BAR_HALF_WIDTH}` +
        (violatingStepIndex === null
          ? ''
          : `M${lane} ${top}V${y(violatingStepIndex + 1) - GLYPH_CLEARANCE}`),
    };
  };
  const visibleRows = rows
    .slice(Math.max(0, firstRow - 1), lastRow)
    .map((row, index) => ({ row, at: Math.max(0, firstRow - 1) + index }));
  const violatedPromises = visibleRows
    .flatMap(({ row, at: rowIndex }) =>
      row.violations.some((name) => PROMISE_KEPT_NAMES.includes(name))
        ? [[findViolatedPromise(rows, rowIndex), rowIndex] as const]
        : [],
    )
    .filter(([rowIndex]) => rowIndex >= 0);
  const unviolatedPromises = visibleRows.filter(
    ({ row, at: rowIndex }) =>
      row.shape === 'promise' && !violatedPromises.some(([promiseRow]) => promiseRow === rowIndex),
  );
  return [
    ...unviolatedPromises.map(({ at: rowIndex }) => createBar(rowIndex, null)),
    ...violatedPromises.map(([rowIndex, violatingRow]) => createBar(rowIndex, violatingRow)),
  ];
}

/**
 * Finds the promise that the vote at `rowIndex` violates: the same acceptor's latest earlier
 * promise for a higher ballot. Returns the index of that promise, or -1 if there is none.
 */
function findViolatedPromise(rows: readonly PlaybackRow[], rowIndex: number): number {
  const vote = rows[rowIndex]!;
  let candidateRow = rowIndex - 1;
  while (
    candidateRow >= 0 &&
    !(
      rows[candidateRow]!.shape === 'promise' &&
      rows[candidateRow]!.laneIndex === vote.laneIndex &&
      rows[candidateRow]!.ballot! > vote.ballot!
    )
  )
    candidateRow--;
  return candidateRow;
}

const followersCache = new WeakMap<readonly PlaybackRow[], number[][]>();

function cachedFollowers(rows: readonly PlaybackRow[]): number[][] {
  const result = followersCache.get(rows) ?? followersOf(rows);
  followersCache.set(rows, result);
  return result;
}
