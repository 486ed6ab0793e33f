/** Which rows of a long list are to be drawn. */

export interface Shown {
  readonly first: number;
  /** The one after the last. */
  readonly end: number;
}

/** Rows beyond those that can be seen, so that a small scroll finds them there. */
const MARGIN = 8;

export function shownOf(
  count: number,
  rowHeight: number,
  scrollTop: number,
  height: number,
): Shown {
  const first = Math.max(0, Math.floor(scrollTop / rowHeight) - MARGIN);
  return {
    first: Math.min(first, count),
    end: Math.min(count, Math.ceil((scrollTop + height) / rowHeight) + MARGIN),
  };
}

/** Where to scroll so that the row is in sight, with one more on either side, and the topmost row is whole; the same if it is. */
export function scrollTo(
  row: number,
  rowHeight: number,
  scrollTop: number,
  height: number,
): number {
  const [top, bottom] = [(row - 1) * rowHeight, (row + 2) * rowHeight];
  if (top < scrollTop) return Math.max(0, top);
  return bottom > scrollTop + height
    ? Math.min(row, Math.ceil((bottom - height) / rowHeight)) * rowHeight
    : scrollTop;
}
