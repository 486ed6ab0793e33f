/**
 * Finds the records that a second export repeats. Equal lines alone prove nothing, because a node
 * may do the same thing twice within one tick of its clock, and that may be the fault.
 */

import { type Mark, type MarkTable, isBefore, NO_NODE, SECOND_MS } from './marks.js';

/** The first and last line of a part of a file. */
export type LineRange = readonly [first: number, last: number];

/** Bounds the search among lines that are equal even in their timestamps. */
const MAX_CANDIDATES = 64;

export const isSameRecord = (a: Mark, b: Mark): boolean =>
  a.text === b.text &&
  Object.is(a.time, b.time) &&
  (a.node === b.node || a.node === NO_NODE || b.node === NO_NODE);

const keyOf = ({ time, text }: Mark): number => time + text;

/**
 * Returns the copied lines of each file, given the files' rows, oldest file first. A copy starts
 * where an export can: at the start of a file, or where the timestamps go back. It repeats earlier
 * records one by one, until either export ends.
 */
export function findCopies(marks: MarkTable, files: readonly Uint32Array[]): LineRange[][] {
  const timedFiles = files.map((rows) => rows.filter((row) => !Number.isNaN(marks.at(row).time)));
  const originals = new Originals(marks, timedFiles);
  return timedFiles.map((rows) => {
    const copies: LineRange[] = [];
    for (let index = 0; index < rows.length;) {
      const length = isExportEdge(marks, rows, index) ? originals.copyLengthAt(rows, index) : 0;
      if (length === 0) originals.add(rows[index]!);
      else copies.push([marks.at(rows[index]!).line, marks.at(rows[index + length - 1]!).line]);
      index += Math.max(length, 1);
    }
    return copies;
  });
}

const isExportEdge = (marks: MarkTable, rows: Uint32Array, index: number): boolean =>
  index === 0 ||
  index === rows.length ||
  isBefore(marks.at(rows[index]!).time, marks.at(rows[index - 1]!).time);

/** The records so far that are not copies. */
class Originals {
  private readonly rows: Uint32Array;
  private length = 0;
  /** The positions in `rows` of only those records with which a copy can start. */
  private readonly positionsByKey = new Map<number, number[]>();

  constructor(
    private readonly marks: MarkTable,
    files: readonly Uint32Array[],
  ) {
    this.rows = new Uint32Array(files.reduce((sum, { length }) => sum + length, 0));
    for (const rows of files)
      for (const [index, row] of rows.entries())
        if (isExportEdge(marks, rows, index)) this.positionsByKey.set(keyOf(marks.at(row)), []);
  }

  add(row: number): void {
    const positions = this.positionsByKey.get(keyOf(this.marks.at(row)));
    if (positions !== undefined && positions.length < MAX_CANDIDATES) positions.push(this.length);
    this.rows[this.length++] = row;
  }

  /** Returns the number of records from `start` on that are a copy. */
  copyLengthAt(rows: Uint32Array, start: number): number {
    const { marks } = this;
    const originals = this.rows.subarray(0, this.length);
    const first = marks.at(rows[start]!);
    // One equal line is too little, unless it starts a file and has a precise timestamp.
    const minLength = start === 0 && first.time % SECOND_MS !== 0 ? 1 : 2;
    for (const position of this.positionsByKey.get(keyOf(first))!) {
      const maxLength = Math.min(rows.length - start, originals.length - position);
      let length = 0;
      while (
        length < maxLength &&
        isSameRecord(marks.at(rows[start + length]!), marks.at(originals[position + length]!))
      )
        length++;
      const endsExport =
        isExportEdge(marks, rows, start + length) ||
        isExportEdge(marks, originals, position + length);
      if (endsExport && length >= minLength) return length;
    }
    return 0;
  }
}
