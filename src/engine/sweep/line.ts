/**
 * A cursor over the lines of a state bitset. A line is the run of consecutive states that differ
 * only in the row of the acceptor at the first position. This file has what the other positions
 * determine about a line; line-patterns.ts has what its reached states determine.
 */
import type { Offers } from './offers.js';
import type { RowFacts } from './pass-tables.js';
import type { Seats, Sheet } from './sheet.js';

export class Line {
  /** The range of the line's state indices. */
  start = 0;
  end = 0;
  /**
   * The row at each position. The first position has the row of the state that is being checked.
   */
  readonly row: Int32Array;
  /** The same rows as block entries (see blocks.ts), indexed by acceptor. */
  readonly entries: Int32Array;
  /**
   * Totals over all positions but the first: messages sent, enabled steps, the key of their
   * promises (see `EnabledProposalCache`), and whether a step violates a step invariant.
   */
  said = 0;
  steps = 0;
  heard = 0;
  isBroken = false;

  constructor(
    private readonly sheet: Sheet,
    private readonly seats: Seats,
    private readonly facts: readonly RowFacts[],
    private readonly offers: Offers | null,
  ) {
    [this.row, this.entries] = [new Int32Array(facts.length), new Int32Array(facts.length)];
  }

  /** Moves the cursor to the line that contains this state. */
  goTo(state: number): void {
    const {
      row,
      facts: rowTables,
      seats: positions,
      offers: proposalCache,
      entries,
      sheet: { terms, widest },
    } = this;
    this.said = 0;
    this.steps = 0;
    this.heard = 0;
    this.isBroken = false;
    let remainder = state;
    for (let position = row.length - 1; position > 0; position--) {
      const { entry, said, from, broken } = rowTables[position]!;
      const positionRow = findRowByTerm(
        remainder,
        terms,
        position * widest,
        entry.length,
        row[position]!,
      );
      remainder -= terms[position * widest + positionRow]!;
      row[position] = positionRow;
      entries[positions.acceptor[position]!] = entry[positionRow]!;
      this.said += said[positionRow]!;
      this.steps += from[positionRow + 1]! - from[positionRow]!;
      if (proposalCache !== null) this.heard += proposalCache.heard[position]![positionRow]!;
      this.isBroken ||= broken[positionRow] !== 0;
    }
    this.start = state - remainder;
    this.end = this.start + (positions.last[0] === 1 ? rowTables[0]!.entry.length : row[1]! + 1);
  }

  /**
   * Returns the first state index of the line reached when `position` steps to `nextRow`. For
   * position 0, returns the index of the single state reached.
   */
  after(position: number, nextRow: number): number {
    const {
      row,
      seats: positions,
      sheet: { terms, widest },
    } = this;
    let stateIndex =
      position === 0 ? this.start : this.start - terms[position * widest + row[position]!]!;
    // Interchangeable acceptors stay sorted, so the rows in between move down by one position.
    for (; positions.last[position] === 0 && row[position + 1]! < nextRow; position++)
      stateIndex +=
        terms[position * widest + row[position + 1]!]! -
        terms[(position + 1) * widest + row[position + 1]!]!;
    return stateIndex + terms[position * widest + nextRow]!;
  }

  /** Selects the state of the line in which the first position has this row. */
  look(row: number): void {
    this.row[0] = row;
    this.entries[this.seats.acceptor[0]!] = this.facts[0]!.entry[row]!;
  }
}

/**
 * Returns the last row whose rank term is at most `stateIndex`. Terms ascend from `firstTerm`, and
 * the search starts at row `guess`, which is usually right.
 */
function findRowByTerm(
  stateIndex: number,
  terms: Int32Array,
  firstTerm: number,
  rowCount: number,
  guess: number,
): number {
  let low = 0;
  let high = rowCount;
  if (terms[firstTerm + guess]! <= stateIndex) low = guess;
  else high = guess;
  for (let step = 1; low + step < high; step *= 2) {
    if (terms[firstTerm + low + step]! > stateIndex) {
      high = low + step;
      break;
    }
  }
  while (high - low > 1) {
    const middle = (low + high) >>> 1;
    if (terms[firstTerm + middle]! <= stateIndex) low = middle;
    else high = middle;
  }
  return low;
}
