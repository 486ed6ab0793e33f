/**
 * Interns the patterns of lines (see line.ts). A line's pattern is the set of first-position rows
 * whose states are reached. A bitset has many lines but few patterns, so whatever depends only on
 * the pattern is computed once.
 */
import { readBits } from './bits.js';
import { lowestBit } from '../space/inputs.js';
import type { RowFacts } from './pass-tables.js';

export interface Shape {
  /**
   * Bit i of `reachedRows` and `rows` stands for row `firstRow` + i. `reachedRows` were set on
   * arrival; `rows` is their closure under the first position's own steps.
   */
  readonly first: number;
  readonly found: Uint32Array;
  readonly rows: Uint32Array;
  /** The number of states in a line with this pattern. */
  readonly width: number;
  /**
   * Successor rows outside the line, where the first acceptor overtakes an interchangeable second
   * one.
   */
  readonly beyond: readonly number[];
  /**
   * The number of rows. `states` is their histogram by message count, starting at `minMessages`.
   */
  readonly size: number;
  readonly said: number;
  readonly states: readonly number[];
  /** Triples of a message count, an out-degree, and the number of rows with both. */
  readonly steps: readonly number[];
  /** The union of the rows' vote masks. `settled` is the intersection of their settled masks. */
  readonly votes: number;
  readonly settled: number;
  /** Whether a step from one of the rows violates a step invariant. */
  readonly isBroken: boolean;
  /** The number of lines seen with this pattern, by the other positions' total message count. */
  readonly lines: number[];
}

/** The size of an allocation that many patterns share. */
const ARENA_WORDS = 1 << 12;

export class Shapes {
  private piece = new Uint32Array(0);
  private readonly byHash = new Map<number, Shape[]>();
  private readonly line: Uint32Array;
  private last: Shape | null = null;

  /**
   * `rowTable` belongs to the first position. `lengthCount` is the number of possible run lengths.
   */
  constructor(
    private readonly facts: RowFacts,
    private readonly lengths: number,
  ) {
    this.line = new Uint32Array((facts.entry.length >>> 5) + 1);
  }

  /**
   * Returns the pattern of the `width` states that start at bit `start`. No row before `firstRow`
   * is reached.
   */
  at(bits: Uint32Array, start: number, width: number, firstRow: number): Shape {
    const words = (width - firstRow + 31) >>> 5;
    readBits(bits, start + firstRow, width - firstRow, this.line);
    if (this.last !== null && this.isLine(this.last, width, firstRow)) return this.last;
    let hash = width * 0x10001 + firstRow;
    for (let word = 0; word < words; word++)
      hash = Math.imul(hash ^ this.line[word]!, 0x9e3779b1) ^ (hash >>> 15);
    const bucket = this.byHash.get(hash);
    const existing = bucket?.find((pattern) => this.isLine(pattern, width, firstRow));
    this.last = existing ?? this.shapeOf(this.copy(this.line, words), width, firstRow);
    if (bucket === undefined) this.byHash.set(hash, [this.last]);
    else if (existing === undefined) bucket.push(this.last);
    return this.last;
  }

  all(): Shape[] {
    return [...this.byHash.values()].flat();
  }

  private isLine(
    { found: reachedRows, width, first: firstRow }: Shape,
    lineWidth: number,
    lineFirstRow: number,
  ): boolean {
    if (width !== lineWidth || firstRow !== lineFirstRow) return false;
    for (let word = 0; word < reachedRows.length; word++)
      if (reachedRows[word] !== this.line[word]) return false;
    return true;
  }

  private copy(words: Uint32Array, count: number): Uint32Array {
    if (this.piece.length < count) this.piece = new Uint32Array(Math.max(ARENA_WORDS, count));
    const copy = this.piece.subarray(0, count);
    this.piece = this.piece.subarray(count);
    for (let word = 0; word < count; word++) copy[word] = words[word]!;
    return copy;
  }

  private shapeOf(reachedRows: Uint32Array, width: number, firstRow: number): Shape {
    const { from, to, said, votes, settled, broken } = this.facts;
    let rows = reachedRows;
    const overflowRows: number[] = [];
    const states: number[] = [];
    const degreeGroups: number[] = [];
    let size = 0;
    let minMessages = 0;
    let voteUnion = 0;
    let settledIntersection = -1;
    let hasViolatingStep = false;
    for (let bit = 0; bit < width - firstRow; bit++) {
      const remainingBits = rows[bit >>> 5]! >> (bit & 31);
      if (remainingBits === 0) {
        bit |= 31;
        continue;
      }
      bit += lowestBit(remainingBits);
      const row = firstRow + bit;
      if (size++ === 0) minMessages = said[row]!;
      while (states.length <= said[row]! - minMessages) states.push(0);
      states[said[row]! - minMessages]!++;
      let group = 0;
      while (
        group < degreeGroups.length &&
        (degreeGroups[group] !== said[row] ||
          degreeGroups[group + 1] !== from[row + 1]! - from[row]!)
      )
        group += 3;
      if (group === degreeGroups.length)
        degreeGroups.push(said[row]!, from[row + 1]! - from[row]!, 0);
      degreeGroups[group + 2]!++;
      voteUnion |= votes[row]!;
      settledIntersection &= settled[row]!;
      hasViolatingStep ||= broken[row] !== 0;
      for (let step = from[row]!; step < from[row + 1]!; step++) {
        const nextBit = to[step]! - firstRow;
        // Steps always lead to higher rows, so this loop will still visit them.
        if (nextBit >= width - firstRow) {
          if (!overflowRows.includes(nextBit + firstRow)) overflowRows.push(nextBit + firstRow);
        } else if (((rows[nextBit >>> 5]! >>> (nextBit & 31)) & 1) === 0) {
          if (rows === reachedRows) rows = this.copy(reachedRows, reachedRows.length);
          rows[nextBit >>> 5]! |= 1 << (nextBit & 31);
        }
      }
    }
    return {
      first: firstRow,
      found: reachedRows,
      rows,
      width,
      beyond: overflowRows,
      size,
      said: minMessages,
      states,
      steps: degreeGroups,
      votes: voteUnion,
      settled: settledIntersection,
      isBroken: hasViolatingStep,
      lines: new Array<number>(this.lengths).fill(0),
    };
  }
}
