/**
 * Interns line patterns. A line is a run of cluster states that differ only in the first acceptor's
 * local state (see line.ts), and its pattern tells which of these states are reached. A bitset has
 * many lines but few patterns, so everything that depends only on the pattern is computed once.
 */

import { lowestBit } from '../space/inputs.js';
import { readBits } from './bits.js';
import type { RowTable } from './pass-tables.js';

export interface LinePattern {
  /**
   * Bit i of `reachedRows` and `rows` stands for the first acceptor's local state `firstRow` + i.
   * `reachedRows` has the states that were already marked as reached in the bitset. `rows` adds the
   * states that follow from those by steps of the first acceptor.
   */
  readonly firstRow: number;
  readonly reachedRows: Uint32Array;
  readonly rows: Uint32Array;
  /**
   * The number of bits that this pattern covers in the state bitset, whether or not their states
   * are reached.
   */
  readonly bitCount: number;
  /**
   * The first acceptor's successor states that sort after the state of an interchangeable second
   * acceptor. The two acceptors then swap places, so the successor lies outside this pattern's
   * range of the bitset.
   */
  readonly overflowRows: readonly number[];
  /**
   * The number of reached states in this bit pattern. `states` is their histogram by message count,
   * starting at `minMessages`.
   */
  readonly size: number;
  readonly minMessages: number;
  readonly states: readonly number[];
  /**
   * A flat list of triples: a message count, an out-degree, and the number of the first acceptor's
   * states with that count and degree.
   */
  readonly degreeGroups: readonly number[];
  /**
   * The proposals that the first acceptor voted for in any reached state of this bit pattern.
   * `settledProposals` has the proposals that, in every such state, it voted for or can no longer
   * vote for.
   */
  readonly votes: number;
  readonly settledProposals: number;
  /**
   * Whether the first acceptor can violate a step invariant in some reached state of this bit
   * pattern.
   */
  readonly hasViolatingStep: boolean;
  /**
   * How often this bit pattern has occurred in the state bitset, indexed by the total number of
   * messages sent by all acceptors except the first.
   */
  readonly occurrenceCounts: number[];
}

/** The size, in 32-bit words, of one memory arena from which many patterns are allocated. */
const ARENA_WORDS = 1 << 12;

export class LinePatterns {
  private arena = new Uint32Array(0);
  private readonly patternsByHash = new Map<number, LinePattern[]>();
  private readonly lineBits: Uint32Array;
  private lastPattern: LinePattern | null = null;

  /**
   * `rowTable` describes the local states of the first acceptor. `lengthCount` is the number of
   * possible run lengths.
   */
  constructor(
    private readonly rowTable: RowTable,
    private readonly lengthCount: number,
  ) {
    this.lineBits = new Uint32Array((rowTable.acceptorTableIndices.length >>> 5) + 1);
  }

  /**
   * Returns the pattern of reached states among the `width` bits that begin at bit `start`. The
   * caller guarantees that no state before offset `firstRow` is reached.
   */
  patternAt(bits: Uint32Array, start: number, width: number, firstRow: number): LinePattern {
    const words = (width - firstRow + 31) >>> 5;
    readBits(bits, start + firstRow, width - firstRow, this.lineBits);
    if (this.lastPattern !== null && this.matchesLine(this.lastPattern, width, firstRow))
      return this.lastPattern;
    let hash = width * 0x10001 + firstRow;
    for (let word = 0; word < words; word++)
      hash = Math.imul(hash ^ this.lineBits[word]!, 0x9e3779b1) ^ (hash >>> 15);
    const bucket = this.patternsByHash.get(hash);
    const existingPattern = bucket?.find((pattern) => this.matchesLine(pattern, width, firstRow));
    this.lastPattern =
      existingPattern ?? this.buildPattern(this.copy(this.lineBits, words), width, firstRow);
    if (bucket === undefined) this.patternsByHash.set(hash, [this.lastPattern]);
    else if (existingPattern === undefined) bucket.push(this.lastPattern);
    return this.lastPattern;
  }

  allPatterns(): LinePattern[] {
    return [...this.patternsByHash.values()].flat();
  }

  private matchesLine(
    { reachedRows, bitCount, firstRow }: LinePattern,
    lineWidth: number,
    lineFirstRow: number,
  ): boolean {
    if (bitCount !== lineWidth || firstRow !== lineFirstRow) return false;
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

  private buildPattern(reachedRows: Uint32Array, bitCount: number, firstRow: number): LinePattern {
    const { firstStep, stepTarget, messageCounts, votes, settledProposals, violatingInputs } =
      this.rowTable;
    let rows = reachedRows;
    const overflowRows: number[] = [];
    const states: number[] = [];
    const degreeGroups: number[] = [];
    let size = 0;
    let minMessages = 0;
    let voteUnion = 0;
    let settledIntersection = -1;
    let hasViolatingStep = false;
    for (let bit = 0; bit < bitCount - firstRow; bit++) {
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
      settledIntersection &= settledProposals[row]!;
      hasViolatingStep ||= violatingInputs[row] !== 0;
      for (let step = firstStep[row]!; step < firstStep[row + 1]!; step++) {
        const nextBit = stepTarget[step]! - firstRow;
        // A step always leads to a state with a higher index, so the enclosing loop will still
        // visit the successor.
        if (nextBit >= bitCount - firstRow) {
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
      bitCount,
      overflowRows,
      size,
      minMessages,
      states,
      degreeGroups,
      votes: voteUnion,
      settledProposals: settledIntersection,
      hasViolatingStep,
      occurrenceCounts: new Array<number>(this.lengthCount).fill(0),
    };
  }
}
