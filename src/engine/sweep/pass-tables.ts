/**
 * The lookup tables for one pass over a state bitset: the steps of each acceptor row, and the
 * targets of leader messages.
 */
import { firstEntry } from '../space/blocks.js';
import { lowestBit } from '../space/inputs.js';
import type { BlockTransitions } from '../space/block-transitions.js';
import type { StateBitset } from './state-bitset.js';
import type { SweepLayout } from './sweep-layout.js';
import { possibleLeaderMessages } from './sweep-layout.js';
import type { StateSpace } from '../space/space.js';
import type { PropertyMonitor } from '../invariants/property-monitor.js';

/** The data that all passes of a sweep share. */
export interface SweepTables {
  readonly space: StateSpace;
  readonly sweepLayout: SweepLayout;
  readonly blockTransitions: BlockTransitions;
  /** For each machine, the number of messages sent in each table row. */
  readonly messageCounts: readonly Int32Array[];
  /** For each machine, the storage for `RowTable.visitCounts`. */
  readonly visitCounts: readonly Float64Array[];
}

/** The state counts, step counts and out-degree histograms, each indexed by run length. */
export interface LevelTally {
  readonly states: Float64Array;
  /** Per run length, the step counts by input, then of prepares and accepts. */
  readonly counts: Float64Array;
  readonly degrees: Float64Array;
}

/** Everything that a pass needs from its sweep. */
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

/** The effect of one leader message: the target bitset, and how rows map into it. */
export interface LeaderMove {
  readonly bitset: StateBitset;
  /** For each position, maps a source row to its row in the target bitset. */
  readonly rows: readonly Int32Array[];
  /**
   * The target's rank term for each position and source row, or -1 if the row has no target. Null
   * if the mapping can change the order of rows.
   */
  readonly terms: Int32Array | null;
}

export interface BallotMoves {
  readonly ballot: number;
  /** The move for each value, or null if the value cannot be proposed. */
  readonly moveByValue: readonly (LeaderMove | null)[];
}

/** The properties of one machine's rows in one bitset, as arrays indexed by row. */
export interface RowTable {
  readonly entry: Int32Array;
  readonly messageCounts: Int32Array;
  /** The masks of the same name in `Blocks`. */
  readonly votes: Int32Array;
  readonly settled: Int32Array;
  /** The mask of the available inputs that violate a step invariant. */
  readonly violatingInputs: Int32Array;
  /** The index of the row's first step. Its steps end where those of the next row begin. */
  readonly firstStep: Int32Array;
  /** The target row of each step. */
  readonly stepTarget: Int32Array;
  /** The input of each step. */
  readonly stepInput: Int32Array;
  /**
   * How often an acceptor was seen in each row, by run length. Passes reuse this memory, so it is
   * zero before and after each pass.
   */
  readonly visitCounts: Float64Array;
}

/** Builds the row table of each machine. `lengthCount` is the number of possible run lengths. */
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
  const availableInputs = sentMessages | inputs.spontaneous;
  const inputCount = inputs.actions.length;
  const baseEntry = firstEntry(blocks, blocks.machineIdOf.indexOf(machineId), block);
  const entry = rowOffsets[machineId]!.map((rowOffset) => baseEntry + rowOffset);
  const [firstStep, stepTargets, input] = [
    new Int32Array(entry.length + 1),
    [] as number[],
    [] as number[],
  ];
  for (const [row, blockEntry] of entry.entries()) {
    firstStep[row] = input.length;
    for (
      let pendingInputs = blocks.changes[blockEntry]! & availableInputs;
      pendingInputs !== 0;
      pendingInputs &= pendingInputs - 1
    ) {
      input.push(lowestBit(pendingInputs));
      stepTargets.push(
        rowByOffset[machineId]![blocks.next[blockEntry * inputCount + lowestBit(pendingInputs)]!]!,
      );
    }
  }
  firstStep[entry.length] = input.length;
  return {
    entry,
    messageCounts: entry.map((blockEntry) => messageCounts[machineId]![blocks.row[blockEntry]!]!),
    votes: entry.map((blockEntry) => blocks.votes[blockEntry]!),
    settled: entry.map((blockEntry) => blocks.settled[blockEntry]!),
    violatingInputs: entry.map(
      (blockEntry) => blocks.violatingInputs[blockEntry]! & availableInputs,
    ),
    firstStep,
    stepTarget: Int32Array.from(stepTargets),
    stepInput: Int32Array.from(input),
    visitCounts: visitCounts[machineId]!.subarray(0, lengthCount * entry.length),
  };
}

/** Builds the moves for all leader messages that can be sent from this bitset. */
export function buildLeaderMoves(
  { space, blockTransitions, sweepLayout }: SweepTables,
  source: StateBitset,
): { readonly prepares: LeaderMove[]; readonly proposals: BallotMoves[] } {
  const { ballots, values } = space.inputs;
  const messages = possibleLeaderMessages(space, blockTransitions, source.sentMessages)!;
  const moves = messages.map(({ sentMessages, rowOffsets }): LeaderMove => {
    const bitset = sweepLayout.bitsetByMessages.get(sentMessages)!;
    const rows = Array.from(sweepLayout.positions.acceptor, (acceptor, position) => {
      const machineId = sweepLayout.positions.machineId[position]!;
      return source.rowOffsets[machineId]!.map(
        (rowOffset) =>
          bitset.rowByOffset[machineId]![
            rowOffsets === null ? rowOffset : rowOffsets[acceptor]![rowOffset]!
          ] ?? -1,
      );
    });
    return {
      bitset,
      rows,
      terms: rows.every(preservesOrder) ? buildTargetTerms(source, bitset, rows) : null,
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

/** Returns whether the map preserves the order of rows, ignoring rows without a target. */
const preservesOrder = (rows: Int32Array): boolean =>
  rows
    .filter((row) => row >= 0)
    .every((row, index, mappedRows) => index === 0 || row > mappedRows[index - 1]!);
