/**
 * A cursor over the lines of a state bitset. A line is the run of consecutive states that differ
 * only in the row of the acceptor at the first position. This file has what the other positions
 * determine about a line; line-patterns.ts has what its reached states determine.
 */
import type { EnabledProposalCache } from './enabled-proposals.js';
import type { RowTable } from './pass-tables.js';
import type { AcceptorPositions, StateBitset } from './state-bitset.js';

export class LineCursor {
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
  messageCount = 0;
  stepCount = 0;
  promiseKey = 0;
  hasViolatingStep = false;

  constructor(
    private readonly bitset: StateBitset,
    private readonly positions: AcceptorPositions,
    private readonly rowTables: readonly RowTable[],
    private readonly proposalCache: EnabledProposalCache | null,
  ) {
    [this.row, this.entries] = [new Int32Array(rowTables.length), new Int32Array(rowTables.length)];
  }

  /** Moves the cursor to the line that contains this state. */
  moveTo(state: number): void {
    const {
      row,
      rowTables,
      positions,
      proposalCache,
      entries,
      bitset: { rankTerms, maxRows },
    } = this;
    this.messageCount = 0;
    this.stepCount = 0;
    this.promiseKey = 0;
    this.hasViolatingStep = false;
    let remainder = state;
    for (let position = row.length - 1; position > 0; position--) {
      const { entry, messageCounts, firstStep, violatingInputs } = rowTables[position]!;
      const positionRow = findRowByTerm(
        remainder,
        rankTerms,
        position * maxRows,
        entry.length,
        row[position]!,
      );
      remainder -= rankTerms[position * maxRows + positionRow]!;
      row[position] = positionRow;
      entries[positions.acceptor[position]!] = entry[positionRow]!;
      this.messageCount += messageCounts[positionRow]!;
      this.stepCount += firstStep[positionRow + 1]! - firstStep[positionRow]!;
      if (proposalCache !== null)
        this.promiseKey += proposalCache.promiseWeights[position]![positionRow]!;
      this.hasViolatingStep ||= violatingInputs[positionRow] !== 0;
    }
    this.start = state - remainder;
    this.end =
      this.start + (positions.isLastInGroup[0] === 1 ? rowTables[0]!.entry.length : row[1]! + 1);
  }

  /**
   * Returns the first state index of the line reached when `position` steps to `nextRow`. For
   * position 0, returns the index of the single state reached.
   */
  successorIndex(position: number, nextRow: number): number {
    const {
      row,
      positions,
      bitset: { rankTerms, maxRows },
    } = this;
    let stateIndex =
      position === 0 ? this.start : this.start - rankTerms[position * maxRows + row[position]!]!;
    // Interchangeable acceptors stay sorted, so the rows in between move down by one position.
    for (; positions.isLastInGroup[position] === 0 && row[position + 1]! < nextRow; position++)
      stateIndex +=
        rankTerms[position * maxRows + row[position + 1]!]! -
        rankTerms[(position + 1) * maxRows + row[position + 1]!]!;
    return stateIndex + rankTerms[position * maxRows + nextRow]!;
  }

  /** Selects the state of the line in which the first position has this row. */
  selectRow(row: number): void {
    this.row[0] = row;
    this.entries[this.positions.acceptor[0]!] = this.rowTables[0]!.entry[row]!;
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
