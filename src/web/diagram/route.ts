/** Routes a message arrow around the symbols of the steps between its two ends. */

import type { Point } from '../../report/html/arrow.js';

/** A corner that an arrow must pass on its right (side 1) or on its left (side -1). */
export interface Corner extends Point {
  readonly side: number;
}

/** Returns the x coordinate at height `y` of the line through two points. */
export const xOnLine = (from: Point, to: Point, y: number): number =>
  from.x + ((to.x - from.x) * (y - from.y)) / (to.y - from.y);

/**
 * Returns the bends of a line that passes every corner on the required side. The corners are sorted
 * from top to bottom, and lie between the two ends.
 */
export function bendsAround(from: Point, to: Point, corners: readonly Corner[]): Point[] {
  // An overlap of half a unit is invisible, and would only add a bend.
  let [worstIndex, worstOverlap] = [-1, 0.5];
  corners.forEach(({ x, y, side }, index) => {
    const overlap = side * (x - xOnLine(from, to, y));
    if (overlap > worstOverlap) [worstIndex, worstOverlap] = [index, overlap];
  });
  const bend = corners[worstIndex];
  return bend === undefined
    ? []
    : [
        ...bendsAround(from, bend, corners.slice(0, worstIndex)),
        bend,
        ...bendsAround(bend, to, corners.slice(worstIndex + 1)),
      ];
}
