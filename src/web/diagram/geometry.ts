/**
 * Computes the geometry of the space-time diagram. Coordinates are in diagram units, in which one
 * row is 40 units high; the page scales them with its font size.
 */

import { arrowPath } from '../../report/html/arrow.js';
import { followersOf, type PlaybackRow } from '../playback/playback.js';
import { type Corner, bendsAround, xOnLine } from './route.js';

export const ROW_HEIGHT = 40;
/**
 * The distance, in diagram units, between the centre of an event's symbol and the end of an arrow.
 */
const GLYPH_CLEARANCE = 13;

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
  layout: DiagramLayout,
): Arrow[] {
  const endpoints = new Map<string, readonly [number, number]>();
  const followersByRow = cachedFollowers(rows);
  const levelArrows: Arrow[] = [];
  for (
    let rowIndex = Math.max(0, firstRow - 1);
    rowIndex < Math.min(rows.length, lastRow);
    rowIndex++
  ) {
    for (const from of rows[rowIndex]!.causeStepIndexes)
      endpoints.set(`${from} ${rowIndex}`, [from, rowIndex]);
    for (const to of followersByRow[rowIndex]!) endpoints.set(`${rowIndex} ${to}`, [rowIndex, to]);
    const { laneIndex, senderLaneIndex = laneIndex } = rows[rowIndex]!;
    if (senderLaneIndex === laneIndex) continue;
    const pointOn = (lane: number) => ({ x: layout.x(lane), y: layout.y(rowIndex + 1) });
    const sender = pointOn(senderLaneIndex);
    // The sender has no symbol in this row, so the arrow starts on its lane.
    sender.x += Math.sign(senderLaneIndex - laneIndex) * GLYPH_CLEARANCE;
    const path = arrowPath(sender, pointOn(laneIndex), GLYPH_CLEARANCE);
    levelArrows.push({ fromStepIndex: rowIndex, toStepIndex: rowIndex, path });
  }
  return [...endpoints.values()]
    .filter(([from, to]) => rows[from]!.laneIndex !== rows[to]!.laneIndex)
    .map(([from, to]) => ({
      fromStepIndex: from,
      toStepIndex: to,
      path: routeArrow(rows, from, to, [firstRow - ROUTED_ROWS, lastRow + ROUTED_ROWS], layout),
    }))
    .concat(levelArrows);
}

/** The free space above and below the centre of a symbol, and below the centre of a promise. */
const [SYMBOL_MARGIN, PROMISE_MARGIN] = [17, 21];
/** The least and the greatest free space to the left and right of the centre of a symbol. */
const [MIN_SIDE_MARGIN, MAX_SIDE_MARGIN] = [16, 28];

/** Arrows ignore the symbols beyond this many rows out of view, so that long traces stay fast. */
const ROUTED_ROWS = 100;

/** Returns the path of an arrow, which is straight unless a symbol or a bar is in its way. */
function routeArrow(
  rows: readonly PlaybackRow[],
  from: number,
  to: number,
  [first, last]: readonly [number, number],
  { x, y, laneWidth }: DiagramLayout,
): string {
  const centreOf = (index: number) => ({ x: x(rows[index]!.laneIndex), y: y(index + 1) });
  const [start, end] = [centreOf(from), centreOf(to)];
  // Arrows from different steps keep different distances, so that they do not merge at a bend.
  const margin =
    Math.max(MIN_SIDE_MARGIN, Math.min(MAX_SIDE_MARGIN, laneWidth * 0.35)) + (from % 3) * 3;
  let side = Math.sign(end.x - start.x);
  const corners: Corner[] =
    rows[from]!.shape === 'promise'
      ? [{ x: start.x + side * MIN_SIDE_MARGIN, y: start.y + BAR_OFFSET - 2, side }]
      : [];
  for (let index = Math.max(from + 1, first); index < Math.min(to, last); index++) {
    if (rows[index]!.shape === 'network') continue;
    const symbol = centreOf(index);
    // Squeezing between two consecutive symbols of one lane would look like touching both.
    if (rows[index]!.laneIndex !== rows[index - 1]!.laneIndex)
      side = Math.sign(xOnLine(start, end, symbol.y) - symbol.x || end.x - start.x);
    const below = rows[index]!.shape === 'promise' ? PROMISE_MARGIN : SYMBOL_MARGIN;
    for (const offset of [-SYMBOL_MARGIN, below])
      corners.push({ x: symbol.x + side * margin, y: symbol.y + offset, side });
  }
  const bends = bendsAround(start, end, corners);
  if (bends.length === 0) return arrowPath(start, end, GLYPH_CLEARANCE);
  // The first leg supplies the starting point, and the last leg the end and the arrowhead.
  const firstLeg = arrowPath(start, bends[0]!, GLYPH_CLEARANCE);
  const lastLeg = arrowPath(bends.at(-1)!, end, GLYPH_CLEARANCE);
  return (
    firstLeg.slice(0, firstLeg.indexOf('L')) +
    bends.map((bend) => `L${bend.x.toFixed(1)} ${bend.y}`).join('') +
    lastLeg.slice(lastLeg.indexOf('L'))
  );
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
