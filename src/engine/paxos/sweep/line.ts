/**
 * A cursor over the lines of a state bitset. A line is a run of consecutive cluster states that
 * differ only in the local state of the first acceptor. This file computes the data that depends on
 * the other acceptors; line-patterns.ts computes the data that depends on which states of the line
 * are reached.
 */

import type { EnabledProposalCache } from './enabled-proposals.js';
import type { RowTable } from './pass-tables.js';
import type { AcceptorPositions, StateBitset } from './state-bitset.js';

export class LineCursor {
  /**
   * The range of bitset indices at the cursor; `end` is exclusive. The cluster states in this range
   * differ only in the first acceptor's local state.
   */
  start = 0;
  end = 0;
  /**
   * The local state of each acceptor, in the order in which the bitset indexes acceptors. Element 0
   * varies over the cursor's range, and holds the state that is currently being checked.
   */
  readonly acceptorStateIndices: Int32Array;
  /** Each acceptor's local state, as an index into the arrays of `Blocks`. */
  readonly acceptorTableIndices: Int32Array;
  /**
   * Totals over all acceptors except the first: the messages sent, the enabled steps, the cache key
   * of their promises (see `EnabledProposalCache`), and whether one of their steps violates a step
   * invariant.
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
    [this.acceptorStateIndices, this.acceptorTableIndices] = [
      new Int32Array(rowTables.length),
      new Int32Array(rowTables.length),
    ];
  }

  /**
   * Moves the cursor to the range of cluster states that differ from `state` only in the first
   * acceptor.
   */
  moveTo(state: number): void {
    const {
      acceptorStateIndices,
      rowTables,
      positions,
      proposalCache,
      acceptorTableIndices,
      bitset: { rankTerms, maxRows },
    } = this;
    this.messageCount = 0;
    this.stepCount = 0;
    this.promiseKey = 0;
    this.hasViolatingStep = false;
    let remainder = state;
    for (let position = acceptorStateIndices.length - 1; position > 0; position--) {
      const {
        acceptorTableIndices: entry,
        messageCounts,
        firstStep,
        violatingInputs,
      } = rowTables[position]!;
      const positionRow = findRowByTerm(
        remainder,
        rankTerms,
        position * maxRows,
        entry.length,
        acceptorStateIndices[position]!,
      );
      remainder -= rankTerms[position * maxRows + positionRow]!;
      acceptorStateIndices[position] = positionRow;
      acceptorTableIndices[positions.acceptor[position]!] = entry[positionRow]!;
      this.messageCount += messageCounts[positionRow]!;
      this.stepCount += firstStep[positionRow + 1]! - firstStep[positionRow]!;
      if (proposalCache !== null)
        this.promiseKey += proposalCache.promiseWeights[position]![positionRow]!;
      this.hasViolatingStep ||= violatingInputs[positionRow] !== 0;
    }
    this.start = state - remainder;
    this.end =
      this.start +
      (positions.isLastInGroup[0] === 1
        ? rowTables[0]!.acceptorTableIndices.length
        : acceptorStateIndices[1]! + 1);
  }

  /**
   * Returns the bitset index at which the successors of the cursor's states begin, when the
   * acceptor at `position` moves to local state `nextRow`. For position 0, returns the index of the
   * single successor state.
   */
  successorIndex(position: number, nextRow: number): number {
    const {
      acceptorStateIndices,
      positions,
      bitset: { rankTerms, maxRows },
    } = this;
    let stateIndex =
      position === 0
        ? this.start
        : this.start - rankTerms[position * maxRows + acceptorStateIndices[position]!]!;
    // Interchangeable acceptors are kept sorted by state. If the new state sorts after the states
    // of other acceptors, each of those acceptors moves down by one position.
    for (
      ;
      positions.isLastInGroup[position] === 0 && acceptorStateIndices[position + 1]! < nextRow;
      position++
    )
      stateIndex +=
        rankTerms[position * maxRows + acceptorStateIndices[position + 1]!]! -
        rankTerms[(position + 1) * maxRows + acceptorStateIndices[position + 1]!]!;
    return stateIndex + rankTerms[position * maxRows + nextRow]!;
  }

  /**
   * Sets the first acceptor's local state to `row`, which selects one cluster state within the
   * cursor's range.
   */
  selectRow(row: number): void {
    this.acceptorStateIndices[0] = row;
    this.acceptorTableIndices[this.positions.acceptor[0]!] =
      this.rowTables[0]!.acceptorTableIndices[row]!;
  }
}

/**
 * Decodes one acceptor's local state from a bitset index. Returns the last local state whose
 * contribution to the index is at most `stateIndex`. The contributions are stored in `terms` in
 * ascending order, starting at `firstTerm`. The search starts at `guessedRow`, which is usually the
 * answer.
 */
function findRowByTerm(
  stateIndex: number,
  terms: Int32Array,
  firstTerm: number,
  rowCount: number,
  guessedRow: number,
): number {
  let low = 0;
  let high = rowCount;
  if (terms[firstTerm + guessedRow]! <= stateIndex) low = guessedRow;
  else high = guessedRow;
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
