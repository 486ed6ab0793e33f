/** The range of rows to render in a virtualized list. */

export interface RowRange {
  readonly first: number;
  /** The index after the last rendered row. */
  readonly end: number;
}

/**
 * The number of extra rows rendered on each side of the viewport, so that short scrolls show no
 * blank space.
 */
const OVERSCAN_ROWS = 8;

export function visibleRowRange(
  rowCount: number,
  rowHeight: number,
  scrollTop: number,
  viewportHeight: number,
): RowRange {
  const firstRow = Math.max(0, Math.floor(scrollTop / rowHeight) - OVERSCAN_ROWS);
  return {
    first: Math.min(firstRow, rowCount),
    end: Math.min(rowCount, Math.ceil((scrollTop + viewportHeight) / rowHeight) + OVERSCAN_ROWS),
  };
}

/**
 * Returns the scroll offset that makes a list row and its two neighbours visible, aligned to a row
 * boundary. Returns `scrollTop` unchanged if those rows are already visible. A viewport too short
 * for two rows shows only the requested row.
 */
export function scrollOffsetForRow(
  row: number,
  rowHeight: number,
  scrollTop: number,
  viewportHeight: number,
  rowCount = Infinity,
): number {
  if (viewportHeight < 2 * rowHeight) return row * rowHeight;
  const [top, bottom] = [(row - 1) * rowHeight, Math.min(rowCount, row + 2) * rowHeight];
  if (top < scrollTop) return Math.max(0, top);
  return bottom > scrollTop + viewportHeight
    ? Math.min(row, Math.ceil((bottom - viewportHeight) / rowHeight)) * rowHeight
    : scrollTop;
}
