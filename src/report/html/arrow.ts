/** An arrow in a chart, from dot to dot with a head, as the path of an SVG: for the report and for the teaching page. */

export interface Point {
  readonly x: number;
  readonly y: number;
}

/** `gap`: how far from the dots it begins and ends. */
export function arrowPath(from: Point, to: Point, gap = 9): string {
  const length = Math.hypot(to.x - from.x, to.y - from.y);
  const [dx, dy] = [(to.x - from.x) / length, (to.y - from.y) / length];
  const [endX, endY] = [to.x - gap * dx, to.y - gap * dy];
  const point = (x: number, y: number): string => `${x.toFixed(1)} ${y.toFixed(1)}`;
  const back = (side: 1 | -1): string =>
    point(endX - 7 * dx + side * 4 * dy, endY - 7 * dy - side * 4 * dx);
  return `M${point(from.x + gap * dx, from.y + gap * dy)}L${point(endX, endY)}M${back(1)}L${point(endX, endY)}L${back(-1)}`;
}
