/**
 * The lookup tables for one pass over a state bitset: the steps that an acceptor can take in each
 * local state, and the states that each leader message leads to.
 */

import type { PropertyMonitor } from '../invariants/property-monitor.js';
import type { BlockTransitions } from '../space/block-transitions.js';
import { firstEntry } from '../space/blocks.js';
import { lowestBit } from '../space/inputs.js';
import type { StateSpace } from '../space/space.js';
import type { StateBitset } from './state-bitset.js';
import { type SweepLayout, possibleLeaderMessages } from './sweep-layout.js';

/** The lookup tables that are shared by the passes over all state bitsets. */
export interface SweepTables {
  readonly space: StateSpace;
  readonly sweepLayout: SweepLayout;
  readonly blockTransitions: BlockTransitions;
  /**
   * For each acceptor implementation, the number of messages that it has sent in each local state.
   */
  readonly messageCounts: readonly Int32Array[];
  /** For each acceptor implementation, the memory that backs `RowTable.visitCounts`. */
  readonly visitCounts: readonly Float64Array[];
}

/** The state counts, step counts and out-degree histograms, each indexed by run length. */
export interface LevelTally {
  readonly states: Float64Array;
  /**
   * For each run length, the number of steps per acceptor input, followed by the numbers of
   * prepares and accepts sent.
   */
  readonly counts: Float64Array;
  readonly degrees: Float64Array;
}

/**
 * The tables, property monitor and counters that are shared by the passes over all state bitsets.
 */
export interface PassContext extends SweepTables {
  readonly monitor: PropertyMonitor;
  readonly tally: LevelTally;
  /**
   * Marks states as reached, by ORing the first `words` words of `states` into the bitset at
   * `firstState`.
   */
  readonly markReached: (
    bitset: StateBitset,
    firstState: number,
    states: Uint32Array,
    words: number,
  ) => void;
}

/**
 * The effect of sending one leader message: the bitset that holds the successor states, and how
 * acceptor states map into that bitset.
 */
export interface LeaderMove {
  readonly targetBitset: StateBitset;
  /**
   * For each acceptor position, maps a local state's index in the source bitset to its index in the
   * target bitset.
   */
  readonly rows: readonly Int32Array[];
  /**
   * Used to compute a successor's index in the target bitset. For each acceptor and local state,
   * holds the amount that it adds to the index, or -1 if it has no successor. Null if the leader
   * message can change the sort order of acceptor states.
   */
  readonly targetIndexTerms: Int32Array | null;
}

export interface BallotMoves {
  readonly ballot: number;
  /**
   * The effect of proposing each value in this ballot, or null for a value that cannot be proposed.
   */
  readonly moveByValue: readonly (LeaderMove | null)[];
}

/**
 * Describes the local states that one acceptor implementation can have after a given set of leader
 * messages. The arrays are indexed by local state ("row").
 */
export interface RowTable {
  readonly acceptorTableIndices: Int32Array;
  readonly messageCounts: Int32Array;
  /**
   * For each local state, the bit mask of the proposals that the acceptor voted for.
   * `settledProposals` adds the proposals that it can no longer vote for.
   */
  readonly votes: Int32Array;
  readonly settledProposals: Int32Array;
  /** For each local state, the bit mask of the deliverable inputs that violate a step invariant. */
  readonly violatingInputs: Int32Array;
  /**
   * For each local state, the index of its first outgoing step in `stepTarget` and `stepInput`. Its
   * steps end where those of the next state begin.
   */
  readonly firstStep: Int32Array;
  /** The local state that each acceptor step leads to. */
  readonly stepTarget: Int32Array;
  /** The input that the acceptor receives in each step. */
  readonly stepInput: Int32Array;
  /**
   * How often an acceptor was seen in each local state, by run length. All passes share this
   * memory, so each pass must leave it zeroed.
   */
  readonly visitCounts: Float64Array;
}

/**
 * Builds the table of local states for each acceptor implementation. `lengthCount` is the number of
 * possible run lengths.
 */
export const buildRowTables = (
  sources: SweepTables,
  bitset: StateBitset,
  lengthCount: number,
): RowTable[] =>
  bitset.rowOffsets.map((_, machineId) => buildRowTable(sources, bitset, machineId, lengthCount));

function buildRowTable(
  { space, messageCounts, visitCounts }: SweepTables,
  { rowOffsets, rowByOffset, sentMessages, block }: StateBitset,
  machineId: number,
  lengthCount: number,
): RowTable {
  const { blocks, inputs } = space;
  const availableInputs = sentMessages | inputs.spontaneousInputMask;
  const inputCount = inputs.actions.length;
  const baseEntry = firstEntry(blocks, blocks.machineIdOf.indexOf(machineId), block);
  const acceptorTableIndices = rowOffsets[machineId]!.map((rowOffset) => baseEntry + rowOffset);
  const [firstStep, stepTargets, input] = [
    new Int32Array(acceptorTableIndices.length + 1),
    [] as number[],
    [] as number[],
  ];
  for (const [row, blockEntry] of acceptorTableIndices.entries()) {
    firstStep[row] = input.length;
    for (
      let pendingInputs = blocks.stateChangingInputs[blockEntry]! & availableInputs;
      pendingInputs !== 0;
      pendingInputs &= pendingInputs - 1
    ) {
      input.push(lowestBit(pendingInputs));
      stepTargets.push(
        rowByOffset[machineId]![
          blocks.transitionTargets[blockEntry * inputCount + lowestBit(pendingInputs)]!
        ]!,
      );
    }
  }
  firstStep[acceptorTableIndices.length] = input.length;
  return {
    acceptorTableIndices,
    messageCounts: acceptorTableIndices.map(
      (blockEntry) => messageCounts[machineId]![blocks.originalStateIndices[blockEntry]!]!,
    ),
    votes: acceptorTableIndices.map((blockEntry) => blocks.votes[blockEntry]!),
    settledProposals: acceptorTableIndices.map(
      (blockEntry) => blocks.settledProposals[blockEntry]!,
    ),
    violatingInputs: acceptorTableIndices.map(
      (blockEntry) => blocks.violatingInputs[blockEntry]! & availableInputs,
    ),
    firstStep,
    stepTarget: Int32Array.from(stepTargets),
    stepInput: Int32Array.from(input),
    visitCounts: visitCounts[machineId]!.subarray(0, lengthCount * acceptorTableIndices.length),
  };
}

/**
 * Computes the effect of every leader message that can be sent in the states of the `source`
 * bitset.
 */
export function buildLeaderMoves(
  { space, blockTransitions, sweepLayout }: SweepTables,
  source: StateBitset,
): { readonly prepares: LeaderMove[]; readonly proposals: BallotMoves[] } {
  const { ballots, values } = space.inputs;
  const messages = possibleLeaderMessages(space, blockTransitions, source.sentMessages)!;
  const moves = messages.map(({ sentMessages, rowOffsets }): LeaderMove => {
    const targetBitset = sweepLayout.bitsetByMessages.get(sentMessages)!;
    const rows = Array.from(sweepLayout.positions.acceptor, (acceptor, position) => {
      const machineId = sweepLayout.positions.machineId[position]!;
      return source.rowOffsets[machineId]!.map(
        (rowOffset) =>
          targetBitset.rowByOffset[machineId]![
            rowOffsets === null ? rowOffset : rowOffsets[acceptor]![rowOffset]!
          ] ?? -1,
      );
    });
    return {
      targetBitset,
      rows,
      targetIndexTerms: rows.every(preservesOrder)
        ? buildTargetTerms(source, targetBitset, rows)
        : null,
    };
  });
  const moveFor = (proposal: number): LeaderMove | null =>
    moves[messages.findIndex(({ bit }) => bit === ballots + proposal)] ?? null;
  const proposals = Array.from({ length: ballots }, (_, index): BallotMoves => ({
    ballot: index + 1,
    moveByValue: Array.from({ length: values }, (_, value) => moveFor(index * values + value)),
  }));
  return {
    prepares: moves.filter((_, moveIndex) => messages[moveIndex]!.bit < ballots),
    proposals: proposals.filter((ballotMoves) =>
      ballotMoves.moveByValue.some((move) => move !== null),
    ),
  };
}

function buildTargetTerms(
  { maxRows: sourceMaxRows }: StateBitset,
  { rankTerms, maxRows }: StateBitset,
  rows: readonly Int32Array[],
): Int32Array {
  const result = new Int32Array(rows.length * sourceMaxRows);
  for (const [position, rowMap] of rows.entries())
    rowMap.forEach(
      (targetRow, row) =>
        (result[position * sourceMaxRows + row] =
          targetRow < 0 ? -1 : rankTerms[position * maxRows + targetRow]!),
    );
  return result;
}

/**
 * Returns whether a mapping of acceptor states preserves their order, ignoring states that have no
 * target.
 */
const preservesOrder = (rows: Int32Array): boolean =>
  rows
    .filter((row) => row >= 0)
    .every((row, index, mappedRows) => index === 0 || row > mappedRows[index - 1]!);
