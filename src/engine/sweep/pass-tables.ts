/**
 * The lookup tables for one pass over a state bitset: the steps of each acceptor row, and the
 * targets of leader messages.
 */
import { firstEntry } from '../space/blocks.js';
import { lowestBit } from '../space/inputs.js';
import type { Lifts } from '../space/lifts.js';
import type { Sheet } from './sheet.js';
import type { Sheets } from './sheets.js';
import { leapsFrom } from './sheets.js';
import type { Space } from '../space/space.js';
import type { Watch } from '../invariants/watch.js';

/** The data that all passes of a sweep share. */
export interface PassSources {
  readonly space: Space;
  readonly sheets: Sheets;
  readonly lifts: Lifts;
  /** For each machine, the number of messages sent in each table row. */
  readonly said: readonly Int32Array[];
  /** For each machine, the storage for `RowTable.visitCounts`. */
  readonly met: readonly Float64Array[];
}

/** The state counts, step counts and out-degree histograms, each indexed by run length. */
export interface LevelTally {
  readonly states: Float64Array;
  /** Per run length, the step counts by input, then of prepares and accepts. */
  readonly counts: Float64Array;
  readonly degrees: Float64Array;
}

/** Everything that a pass needs from its sweep. */
export interface PassMeans extends PassSources {
  readonly watch: Watch;
  readonly tally: LevelTally;
  /**
   * Marks states as reached, by ORing the first `words` words of `states` into the bitset at
   * `firstState`.
   */
  readonly reach: (bitset: Sheet, firstState: number, states: Uint32Array, words: number) => void;
}

/** The effect of one leader message: the target bitset, and how rows map into it. */
export interface Leap {
  readonly sheet: Sheet;
  /** For each position, maps a source row to its row in the target bitset. */
  readonly rows: readonly Int32Array[];
  /**
   * The target's rank term for each position and source row, or -1 if the row has no target. Null
   * if the mapping can change the order of rows.
   */
  readonly terms: Int32Array | null;
}

export interface Proposals {
  readonly ballot: number;
  /** The move for each value, or null if the value cannot be proposed. */
  readonly ways: readonly (Leap | null)[];
}

/** The properties of one machine's rows in one bitset, as arrays indexed by row. */
export interface RowFacts {
  readonly entry: Int32Array;
  readonly said: Int32Array;
  /** The masks of the same name in `Blocks`. */
  readonly votes: Int32Array;
  readonly settled: Int32Array;
  /** The mask of the available inputs that violate a step invariant. */
  readonly broken: Int32Array;
  /** The index of the row's first step. Its steps end where those of the next row begin. */
  readonly from: Int32Array;
  /** The target row of each step. */
  readonly to: Int32Array;
  /** The input of each step. */
  readonly input: Int32Array;
  /**
   * How often an acceptor was seen in each row, by run length. Passes reuse this memory, so it is
   * zero before and after each pass.
   */
  readonly met: Float64Array;
}

/** Builds the row table of each machine. `lengthCount` is the number of possible run lengths. */
export const factsOf = (sources: PassSources, bitset: Sheet, lengthCount: number): RowFacts[] =>
  bitset.places.map((_, machineId) => buildRowTable(sources, bitset, machineId, lengthCount));

function buildRowTable(
  { space, said, met }: PassSources,
  { places: rowOffsets, numbers, sent: sentMessages, block }: Sheet,
  machineId: number,
  lengthCount: number,
): RowFacts {
  const { blocks, inputs } = space;
  const availableInputs = sentMessages | inputs.spontaneous;
  const inputCount = inputs.actions.length;
  const baseEntry = firstEntry(blocks, blocks.kindOf.indexOf(machineId), block);
  const entry = rowOffsets[machineId]!.map((rowOffset) => baseEntry + rowOffset);
  const [from, stepTargets, input] = [
    new Int32Array(entry.length + 1),
    [] as number[],
    [] as number[],
  ];
  for (const [row, blockEntry] of entry.entries()) {
    from[row] = input.length;
    for (
      let pendingInputs = blocks.changes[blockEntry]! & availableInputs;
      pendingInputs !== 0;
      pendingInputs &= pendingInputs - 1
    ) {
      input.push(lowestBit(pendingInputs));
      stepTargets.push(
        numbers[machineId]![blocks.next[blockEntry * inputCount + lowestBit(pendingInputs)]!]!,
      );
    }
  }
  from[entry.length] = input.length;
  return {
    entry,
    said: entry.map((blockEntry) => said[machineId]![blocks.row[blockEntry]!]!),
    votes: entry.map((blockEntry) => blocks.votes[blockEntry]!),
    settled: entry.map((blockEntry) => blocks.settled[blockEntry]!),
    broken: entry.map((blockEntry) => blocks.broken[blockEntry]! & availableInputs),
    from,
    to: Int32Array.from(stepTargets),
    input: Int32Array.from(input),
    met: met[machineId]!.subarray(0, lengthCount * entry.length),
  };
}

/** Builds the moves for all leader messages that can be sent from this bitset. */
export function waysFrom(
  { space, lifts: blockTransitions, sheets: sweepLayout }: PassSources,
  source: Sheet,
): { readonly prepares: Leap[]; readonly proposals: Proposals[] } {
  const { ballots, values } = space.inputs;
  const messages = leapsFrom(space, blockTransitions, source.sent)!;
  const moves = messages.map(({ sent: sentMessages, places: rowOffsets }): Leap => {
    const bitset = sweepLayout.bySent.get(sentMessages)!;
    const rows = Array.from(sweepLayout.seats.acceptor, (acceptor, position) => {
      const machineId = sweepLayout.seats.kind[position]!;
      return source.places[machineId]!.map(
        (rowOffset) =>
          bitset.numbers[machineId]![
            rowOffsets === null ? rowOffset : rowOffsets[acceptor]![rowOffset]!
          ] ?? -1,
      );
    });
    return {
      sheet: bitset,
      rows,
      terms: rows.every(preservesOrder) ? buildTargetTerms(source, bitset, rows) : null,
    };
  });
  const moveFor = (proposal: number): Leap | null =>
    moves[messages.findIndex(({ bit }) => bit === ballots + proposal)] ?? null;
  const proposals = Array.from({ length: ballots }, (_, index): Proposals => ({
    ballot: index + 1,
    ways: Array.from({ length: values }, (_, value) => moveFor(index * values + value)),
  }));
  return {
    prepares: moves.filter((_, moveIndex) => messages[moveIndex]!.bit < ballots),
    proposals: proposals.filter((ballotMoves) => ballotMoves.ways.some((move) => move !== null)),
  };
}

function buildTargetTerms(
  { widest: sourceMaxRows }: Sheet,
  { terms, widest }: Sheet,
  rows: readonly Int32Array[],
): Int32Array {
  const result = new Int32Array(rows.length * sourceMaxRows);
  for (const [position, rowMap] of rows.entries())
    rowMap.forEach(
      (targetRow, row) =>
        (result[position * sourceMaxRows + row] =
          targetRow < 0 ? -1 : terms[position * widest + targetRow]!),
    );
  return result;
}

/** Returns whether the map preserves the order of rows, ignoring rows without a target. */
const preservesOrder = (rows: Int32Array): boolean =>
  rows
    .filter((row) => row >= 0)
    .every((row, index, mappedRows) => index === 0 || row > mappedRows[index - 1]!);
