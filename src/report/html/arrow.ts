/** Draws the message arrows of sequence charts, for the HTML report and the teaching page. */

export interface Point {
  readonly x: number;
  readonly y: number;
}

/**
 * Returns the SVG path of an arrow between two points. The arrow stops `gapPx` pixels short of each
 * point.
 */
export function arrowPath(from: Point, to: Point, gapPx = 9): string {
  const length = Math.hypot(to.x - from.x, to.y - from.y);
  const [dx, dy] = [(to.x - from.x) / length, (to.y - from.y) / length];
  const [endX, endY] = [to.x - gapPx * dx, to.y - gapPx * dy];
  const formatPoint = (x: number, y: number): string => `${x.toFixed(1)} ${y.toFixed(1)}`;
  const arrowheadCorner = (side: 1 | -1): string =>
    formatPoint(endX - 7 * dx + side * 4 * dy, endY - 7 * dy - side * 4 * dx);
  return (
    `M${formatPoint(from.x + gapPx * dx, from.y + gapPx * dy)}L${formatPoint(endX, endY)}M` +
    `${arrowheadCorner(1)}L${formatPoint(endX, endY)}L${arrowheadCorner(-1)}`
  );
}
