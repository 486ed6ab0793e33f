/**
 * A bitset with one bit for each possible cluster state that has a given set of leader messages.
 *
 * With the leader messages fixed, acceptors are independent. So a cluster state is one local state
 * ("row") per acceptor, or a multiset of rows for interchangeable acceptors. The combinatorial
 * number system ranks multisets without gaps: the sorted rows e1 <= e2 <= ... <= ek have index
 * C(e1, 1) + C(e2 + 1, 2) + ... + C(ek + k - 1, k). So a state needs no hashing, and an acceptor
 * step changes only a few terms of this sum. Rows are sorted by their number of messages, so every
 * step leads to a larger index.
 */

import { messagesIn } from '../../../../model/history.js';
import { blockOf } from '../space/blocks.js';
import type { StateSpace } from '../space/space.js';

/**
 * The maximum size of a state bitset, in bits. State indices must fit into a signed 32-bit integer.
 */
export const MAX_BITS = 2 ** 31 - 64;

/**
 * The order in which acceptors are encoded in a cluster state's bitset index. Interchangeable
 * acceptors have adjacent positions in this order.
 */
export interface AcceptorPositions {
  readonly acceptor: Int32Array;
  readonly machineId: Int32Array;
  /**
   * For each acceptor position, the acceptor's 1-based index within its group of interchangeable
   * acceptors.
   */
  readonly rankInSymmetryGroup: Int32Array;
  /**
   * One flag per acceptor position: 1 for the last acceptor of each group of interchangeable
   * acceptors, otherwise 0.
   */
  readonly isLastInGroup: Uint8Array;
}

export function assignPositions({ canonicalizer, blocks }: StateSpace): AcceptorPositions {
  const { previousPeer, nextPeer } = canonicalizer.linkSymmetricAcceptors();
  const order: number[] = [];
  for (const [firstAcceptor, previousAcceptor] of previousPeer.entries()) {
    if (previousAcceptor < 0)
      for (let member = firstAcceptor; member >= 0; member = nextPeer[member]!) order.push(member);
  }
  const rankInSymmetryGroup = new Int32Array(order.length);
  for (const [position, acceptor] of order.entries())
    rankInSymmetryGroup[position] =
      previousPeer[acceptor]! < 0 ? 1 : rankInSymmetryGroup[position - 1]! + 1;
  return {
    acceptor: Int32Array.from(order),
    machineId: Int32Array.from(order, (acceptor) => blocks.machineIdOf[acceptor]!),
    rankInSymmetryGroup,
    isLastInGroup: Uint8Array.from(order, (acceptor) => (nextPeer[acceptor]! < 0 ? 1 : 0)),
  };
}

/**
 * Returns, for each acceptor implementation, the number of messages that it has sent in each local
 * state.
 */
export const messageCountsByRow = (space: StateSpace): readonly Int32Array[] =>
  [...new Set(space.tables)].map((table) =>
    Int32Array.from(table.rows, ({ history }) => messagesIn(history, space.inputs.slots)),
  );

export class StateBitset {
  readonly block: number;
  /**
   * For each acceptor implementation, maps this bitset's numbering of local states to the numbering
   * used in packed states (see blocks.ts). `rowByOffset` is the inverse mapping, with -1 for states
   * that are not in the bitset.
   */
  readonly rowOffsets: readonly Int32Array[];
  readonly rowByOffset: readonly Int32Array[];
  /**
   * A cluster state's bitset index is a sum with one term per acceptor. The term for the acceptor
   * at `position` in local state `row` is stored at position * maxRows + row.
   */
  readonly rankTerms: Int32Array;
  readonly maxRows: number;
  /** The number of possible states. The bitset is unusable if this exceeds MAX_BITS. */
  readonly size: number;
  /** The bits of the reached states, or null until the first state is reached. */
  bits: Uint32Array | null = null;

  constructor(
    { blocks, inputs }: StateSpace,
    positions: AcceptorPositions,
    readonly sentMessages: number,
    rowOffsets: readonly Int32Array[],
  ) {
    this.block = blockOf(blocks, sentMessages >>> inputs.ballots);
    this.rowOffsets = rowOffsets;
    this.rowByOffset = rowOffsets.map((rows, machineId) => {
      const rowByOffset = new Int32Array(blocks.size[machineId * blocks.count + this.block]!).fill(
        -1,
      );
      rows.forEach((rowOffset, row) => (rowByOffset[rowOffset] = row));
      return rowByOffset;
    });
    this.maxRows = Math.max(...rowOffsets.map((rows) => rows.length));
    this.rankTerms = new Int32Array(positions.rankInSymmetryGroup.length * this.maxRows);
    let [size, stride] = [1, 1];
    for (let position = 0; position < positions.rankInSymmetryGroup.length; position++) {
      const rows = rowOffsets[positions.machineId[position]!]!.length;
      const rank = positions.rankInSymmetryGroup[position]!;
      if (rank === 1) stride = size;
      size = stride * countMultisets(rows, rank);
      for (let row = 0; row < rows; row++)
        this.rankTerms[position * this.maxRows + row] = stride * countMultisets(row, rank);
    }
    this.size = size;
  }

  /** The number of words to allocate, including one spare word. */
  get wordCount(): number {
    return Math.ceil(this.size / 32) + 1;
  }

  has(index: number): boolean {
    return this.bits !== null && ((this.bits[index >>> 5]! >>> (index & 31)) & 1) === 1;
  }
}

/**
 * Returns the number of multisets of size `rank` over `rows` distinct elements: C(rows + rank - 1,
 * rank).
 */
function countMultisets(rows: number, rank: number): number {
  let count = 1;
  for (let i = 1; i <= rank; i++) count = (count * (rows + i - 1)) / i;
  return count;
}
