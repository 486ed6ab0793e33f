/**
 * Interns the patterns of lines (see line.ts). A line's pattern is the set of first-position rows
 * whose states are reached. A bitset has many lines but few patterns, so whatever depends only on
 * the pattern is computed once.
 */
import { readBits } from './bits.js';
import { lowestBit } from '../space/inputs.js';
import type { RowTable } from './pass-tables.js';

export interface LinePattern {
  /**
   * Bit i of `reachedRows` and `rows` stands for row `firstRow` + i. `reachedRows` were set on
   * arrival; `rows` is their closure under the first position's own steps.
   */
  readonly firstRow: number;
  readonly reachedRows: Uint32Array;
  readonly rows: Uint32Array;
  /** The number of states in a line with this pattern. */
  readonly width: number;
  /**
   * Successor rows outside the line, where the first acceptor overtakes an interchangeable second
   * one.
   */
  readonly overflowRows: readonly number[];
  /**
   * The number of rows. `states` is their histogram by message count, starting at `minMessages`.
   */
  readonly size: number;
  readonly minMessages: number;
  readonly states: readonly number[];
  /** Triples of a message count, an out-degree, and the number of rows with both. */
  readonly degreeGroups: readonly number[];
  /** The union of the rows' vote masks. `settled` is the intersection of their settled masks. */
  readonly votes: number;
  readonly settled: number;
  /** Whether a step from one of the rows violates a step invariant. */
  readonly hasViolatingStep: boolean;
  /** The number of lines seen with this pattern, by the other positions' total message count. */
  readonly lineCounts: number[];
}

/** The size of an allocation that many patterns share. */
const ARENA_WORDS = 1 << 12;

export class LinePatterns {
  private arena = new Uint32Array(0);
  private readonly byHash = new Map<number, LinePattern[]>();
  private readonly lineBits: Uint32Array;
  private lastPattern: LinePattern | null = null;

  /**
   * `rowTable` belongs to the first position. `lengthCount` is the number of possible run lengths.
   */
  constructor(
    private readonly rowTable: RowTable,
    private readonly lengthCount: number,
  ) {
    this.lineBits = new Uint32Array((rowTable.entry.length >>> 5) + 1);
  }

  /**
   * Returns the pattern of the `width` states that start at bit `start`. No row before `firstRow`
   * is reached.
   */
  patternAt(bits: Uint32Array, start: number, width: number, firstRow: number): LinePattern {
    const words = (width - firstRow + 31) >>> 5;
    readBits(bits, start + firstRow, width - firstRow, this.lineBits);
    if (this.lastPattern !== null && this.matchesLine(this.lastPattern, width, firstRow))
      return this.lastPattern;
    let hash = width * 0x10001 + firstRow;
    for (let word = 0; word < words; word++)
      hash = Math.imul(hash ^ this.lineBits[word]!, 0x9e3779b1) ^ (hash >>> 15);
    const bucket = this.byHash.get(hash);
    const existing = bucket?.find((pattern) => this.matchesLine(pattern, width, firstRow));
    this.lastPattern =
      existing ?? this.buildPattern(this.copy(this.lineBits, words), width, firstRow);
    if (bucket === undefined) this.byHash.set(hash, [this.lastPattern]);
    else if (existing === undefined) bucket.push(this.lastPattern);
    return this.lastPattern;
  }

  all(): LinePattern[] {
    return [...this.byHash.values()].flat();
  }

  private matchesLine(
    { reachedRows, width, firstRow }: LinePattern,
    lineWidth: number,
    lineFirstRow: number,
  ): boolean {
    if (width !== lineWidth || firstRow !== lineFirstRow) return false;
    for (let word = 0; word < reachedRows.length; word++)
      if (reachedRows[word] !== this.lineBits[word]) return false;
    return true;
  }

  private copy(words: Uint32Array, count: number): Uint32Array {
    if (this.arena.length < count) this.arena = new Uint32Array(Math.max(ARENA_WORDS, count));
    const copy = this.arena.subarray(0, count);
    this.arena = this.arena.subarray(count);
    for (let word = 0; word < count; word++) copy[word] = words[word]!;
    return copy;
  }

  private buildPattern(reachedRows: Uint32Array, width: number, firstRow: number): LinePattern {
    const { firstStep, stepTarget, messageCounts, votes, settled, violatingInputs } = this.rowTable;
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
      if (size++ === 0) minMessages = messageCounts[row]!;
      while (states.length <= messageCounts[row]! - minMessages) states.push(0);
      states[messageCounts[row]! - minMessages]!++;
      let group = 0;
      while (
        group < degreeGroups.length &&
        (degreeGroups[group] !== messageCounts[row] ||
          degreeGroups[group + 1] !== firstStep[row + 1]! - firstStep[row]!)
      )
        group += 3;
      if (group === degreeGroups.length)
        degreeGroups.push(messageCounts[row]!, firstStep[row + 1]! - firstStep[row]!, 0);
      degreeGroups[group + 2]!++;
      voteUnion |= votes[row]!;
      settledIntersection &= settled[row]!;
      hasViolatingStep ||= violatingInputs[row] !== 0;
      for (let step = firstStep[row]!; step < firstStep[row + 1]!; step++) {
        const nextBit = stepTarget[step]! - firstRow;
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
      firstRow,
      reachedRows,
      rows,
      width,
      overflowRows,
      size,
      minMessages,
      states,
      degreeGroups,
      votes: voteUnion,
      settled: settledIntersection,
      hasViolatingStep,
      lineCounts: new Array<number>(this.lengthCount).fill(0),
    };
  }
}
