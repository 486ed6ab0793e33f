/** The measures of the diagram, in units of which a row is forty high. The page scales them with its type. */
import { arrowPath } from '../../report/html/arrow.js';
import { followersOf } from '../playback/story.js';
import type { Row } from '../playback/story.js';

export const ROW = 40;
/** Half of what a glyph needs. */
const GAP = 12;

export interface Diagram {
  readonly lane: number;
  readonly x: (lane: number) => number;
  /** Of the row; the one at 0 is the start, before the first step. */
  readonly y: (row: number) => number;
}

export const diagramOf = (lane: number): Diagram => ({
  lane,
  x: (at) => at * lane + lane / 2,
  y: (row) => row * ROW + ROW / 2,
});

export interface Arrow {
  /** Places of steps in the story. */
  readonly from: number;
  readonly to: number;
  readonly path: string;
}

/** The arrows that can be seen where the rows from `first` to `last` are shown. Steps are rows from 1 on. */
export function arrowsIn(
  rows: readonly Row[],
  first: number,
  last: number,
  { x, y }: Diagram,
): Arrow[] {
  const pairs = new Map<string, readonly [number, number]>();
  const followers = followersIn(rows);
  for (let at = Math.max(0, first - 1); at < Math.min(rows.length, last); at++) {
    for (const from of rows[at]!.from) pairs.set(`${from} ${at}`, [from, at]);
    for (const to of followers[at]!) pairs.set(`${at} ${to}`, [at, to]);
  }
  return [...pairs.values()]
    .filter(([from, to]) => rows[from]!.lane !== rows[to]!.lane)
    .map(([from, to]) => {
      const [start, end] = [
        { x: x(rows[from]!.lane), y: y(from + 1) },
        { x: x(rows[to]!.lane), y: y(to + 1) },
      ];
      return { from, to, path: arrowPath(start, end, GAP) };
    });
}

export interface Fence {
  /** Place of the promise in the story. */
  readonly at: number;
  /** Place of a vote that is behind the fence all the same; each has a fence of its own. Null if every vote respects it. */
  readonly wrong: number | null;
  readonly path: string;
}

/** Half of the width of a fence, and what it stands below its promise. */
const [POST, BELOW] = [11, 15];
/** The property of the model, and the rule of logs. */
const KEEPS = ['PromiseKept', 'promise-kept'];

/** Below each promise a fence across the lane of its acceptor, for votes in lower ballots. To a vote that is behind it a line leads down. */
export function fencesIn(
  rows: readonly Row[],
  first: number,
  last: number,
  { x, y }: Diagram,
): Fence[] {
  const fence = (at: number, wrong: number | null): Fence => {
    const [lane, top] = [x(rows[at]!.lane), y(at + 1) + BELOW];
    return {
      at,
      wrong,
      path: `M${lane - POST} ${top}h${2 * POST}${wrong === null ? '' : `M${lane} ${top}V${y(wrong + 1) - GAP}`}`,
    };
  };
  const shown = rows
    .slice(Math.max(0, first - 1), last)
    .map((row, index) => ({ row, at: Math.max(0, first - 1) + index }));
  const broken = shown
    .flatMap(({ row, at }) =>
      row.breaks.some((name) => KEEPS.includes(name)) ? [[fenceAbove(rows, at), at] as const] : [],
    )
    .filter(([at]) => at >= 0);
  const kept = shown.filter(
    ({ row, at }) => row.shape === 'promise' && !broken.some(([other]) => other === at),
  );
  return [
    ...kept.map(({ at }) => fence(at, null)),
    ...broken.map(([at, wrong]) => fence(at, wrong)),
  ];
}

/** The last promise of the same acceptor of a higher ballot; -1 if there is none. */
function fenceAbove(rows: readonly Row[], at: number): number {
  const vote = rows[at]!;
  let above = at - 1;
  while (
    above >= 0 &&
    !(
      rows[above]!.shape === 'promise' &&
      rows[above]!.lane === vote.lane &&
      rows[above]!.ballot! > vote.ballot!
    )
  )
    above--;
  return above;
}

const followers = new WeakMap<readonly Row[], number[][]>();

function followersIn(rows: readonly Row[]): number[][] {
  const known = followers.get(rows) ?? followersOf(rows);
  followers.set(rows, known);
  return known;
}
