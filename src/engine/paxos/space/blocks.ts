/**
 * Groups an acceptor's local states (the rows of its transition table) into blocks, to shrink
 * packed states. The rows that an acceptor can reach depend on the proposals made so far. A block
 * lists, in ascending order, the rows for one set of proposals, and a packed state stores only each
 * acceptor's offset in its block. That takes about two bits per ballot, however many values there
 * are. If there would be too many blocks, a single block holds all rows.
 */

import { type TaskListener, ITEMS_PER_REPORT } from '../../search-limits.js';
import type { MachineTable } from './acceptor-table.js';
import {
  type InputAlphabet,
  deliverableInputs,
  lowestBit,
  hasOneValuePerBallot,
} from './inputs.js';
import type { Canonicalizer } from './symmetry.js';

/**
 * The acceptors' transition tables, split into blocks. A block lists the local states that an
 * acceptor can reach under one set of proposals. All blocks are concatenated into flat arrays, and
 * an index into these arrays is called an entry. For acceptor implementation k, state p of block b
 * is entry blockStartIndices[k * count + b] + p.
 */
export interface Blocks {
  readonly count: number;
  /**
   * Maps a set of proposals to its block, which is the list of acceptor states reachable under
   * those proposals. Indexed by the proposals' bit mask ANDed with `proposalMask`. Holds -1 for a
   * set of proposals that never occurs.
   */
  readonly blockByProposals: Int32Array;
  readonly proposalMask: number;
  /** For each acceptor, the index of the state machine that it runs. */
  readonly machineIdOf: Int32Array;
  readonly blockStartIndices: Int32Array;
  readonly size: Int32Array;
  /**
   * For each acceptor state listed here, its row in the original transition table. If equivalent
   * states were merged, the smallest of their rows is stored.
   */
  readonly originalStateIndices: Int32Array;
  /**
   * For each acceptor state and input, the next state. It is given as an index among the states
   * that are reachable under the same proposals.
   */
  readonly transitionTargets: Uint16Array | Int32Array;
  /** One bit mask per acceptor state. Bit i is set if input i changes the state. */
  readonly stateChangingInputs: Uint32Array;
  /**
   * One bit mask per acceptor state. Bit i is set if receiving input i violates a step invariant.
   */
  readonly violatingInputs: Uint32Array;
  /**
   * Maps each acceptor state to the representative of its equivalence class. The map for acceptor
   * implementation k and proposal set b is at index k * count + b. Null if no states were merged.
   */
  readonly representatives: readonly Int32Array[] | null;
  /**
   * For each acceptor state, the bit mask of the proposals that the acceptor voted for.
   * `settledProposals` adds the proposals that it can no longer vote for.
   */
  readonly votes: Uint32Array;
  readonly settledProposals: Uint32Array;
}

/**
 * Acceptor states are not grouped by proposals if there are more than MAX_PROPOSAL_BITS possible
 * proposals, or if grouping would take more than MAX_ENTRIES entries.
 */
export const MAX_PROPOSAL_BITS = 16;
const MAX_ENTRIES = 1 << 19;

/** The local states that one acceptor implementation can reach under one set of proposals. */
interface MachineBlock {
  readonly machineId: number;
  readonly block: number;
  /**
   * The bit mask of the proposals under which these acceptor states are reachable, or null if
   * states are not grouped by proposals.
   */
  readonly proposals: number | null;
  readonly rows: Int32Array;
  /**
   * Maps each acceptor state to the representative of its equivalence class, or is null if no
   * states were merged.
   */
  readonly representatives: Int32Array | null;
}

export interface Reduction {
  /**
   * Returns the bit mask of the inputs that the search can skip for an acceptor in state `row`,
   * given the proposals made so far.
   */
  redundantInputs(table: MachineTable, row: number, proposals: number): number;
  /**
   * Maps each acceptor state to the smallest state that is equivalent to it under these proposals,
   * or to -1 if the state is not reachable from `rows`.
   */
  mergeRows(table: MachineTable, rows: Int32Array, proposals: number): Int32Array;
}

export interface BlockSources {
  readonly tables: readonly MachineTable[];
  readonly inputs: InputAlphabet;
  readonly canonicalizer: Canonicalizer;
  /** The local states (transition-table rows) in which each acceptor may start. */
  readonly startRows: readonly (readonly number[])[];
  /** Whether leaders propose at most one value per ballot. */
  readonly oneValuePerBallot: boolean;
  /**
   * The state-space reduction to apply, if any. It is ignored if acceptor states are not grouped by
   * proposals.
   */
  readonly reduction?: Reduction;
  readonly onProgress?: TaskListener | undefined;
}

export function buildBlocks(sources: BlockSources): Blocks {
  return (
    (sources.inputs.proposals.length <= MAX_PROPOSAL_BITS
      ? buildBlocksByProposals(sources)
      : null) ?? assembleBlocks(sources, 0, Int32Array.of(0), allRowsInOneBlock(sources.tables))
  );
}

const distinctMachines = (tables: readonly MachineTable[]): MachineTable[] => [...new Set(tables)];

const allRowsInOneBlock = (tables: readonly MachineTable[]): MachineBlock[] =>
  distinctMachines(tables).map((table, machineId): MachineBlock => ({
    machineId,
    block: 0,
    proposals: null,
    rows: Int32Array.from(table.rows, (_, row) => row),
    representatives: null,
  }));

/**
 * Lists, for each set of proposals, the acceptor states that are reachable under it. Returns null
 * if the lists would hold more than MAX_ENTRIES states in total.
 */
function buildBlocksByProposals(sources: BlockSources): Blocks | null {
  const { tables, inputs, canonicalizer, startRows } = sources;
  const proposalSetCount = 1 << inputs.proposals.length;
  const blockByProposals = new Int32Array(proposalSetCount).fill(-1);
  const machines = distinctMachines(tables);
  const machineBlocks: MachineBlock[] = [];
  let [blockCount, entryCount] = [0, 0];
  for (let proposals = 0; proposals < proposalSetCount; proposals++) {
    if (
      (sources.oneValuePerBallot && !hasOneValuePerBallot(proposals, inputs)) ||
      !canonicalizer.isCanonical(proposals)
    )
      continue;
    sources.onProgress?.({ task: 'grouping acceptor states', doneCount: entryCount });
    const block = blockCount++;
    blockByProposals[proposals] = block;
    for (const [machineId, table] of machines.entries()) {
      const roots = new Set(
        startRows.flatMap((rows, acceptor) => (tables[acceptor] === table ? rows : [])),
      );
      const rows = reachableRows(
        table,
        roots,
        deliverableInputs(inputs, inputs.prepareMask | (proposals << inputs.ballots)) |
          inputs.spontaneousInputMask,
        inputs.actions.length,
      );
      // Equivalent acceptor states are not merged if a ballot can carry two values, because the
      // proposals then do not determine the canonical value names.
      const representatives = sources.oneValuePerBallot
        ? (sources.reduction?.mergeRows(table, rows, proposals) ?? null)
        : null;
      const keptRows = rows.filter(
        (row) => representatives === null || representatives[row] === row,
      );
      entryCount += keptRows.length;
      if (entryCount > MAX_ENTRIES) return null;
      machineBlocks.push({
        machineId,
        block,
        proposals,
        rows: keptRows,
        representatives,
      });
    }
  }
  return assembleBlocks(sources, proposalSetCount - 1, blockByProposals, machineBlocks, blockCount);
}

/**
 * Returns the acceptor states that are reachable from `roots` with the available inputs, in
 * ascending order.
 */
function reachableRows(
  table: MachineTable,
  roots: ReadonlySet<number>,
  availableInputs: number,
  inputCount: number,
): Int32Array {
  const reachedRows = new Set(roots);
  for (const row of reachedRows) {
    for (
      let pendingInputs = table.stateChangingInputs[row]! & availableInputs;
      pendingInputs !== 0;
      pendingInputs &= pendingInputs - 1
    )
      reachedRows.add(table.transitionTargets[row * inputCount + lowestBit(pendingInputs)]!);
  }
  return Int32Array.from(reachedRows).sort();
}

function assembleBlocks(
  { tables, inputs, reduction, onProgress }: BlockSources,
  proposalMask: number,
  blockByProposals: Int32Array,
  machineBlocks: readonly MachineBlock[],
  count = 1,
): Blocks {
  const machines = distinctMachines(tables);
  const inputCount = inputs.actions.length;
  const entryCount = machineBlocks.reduce((sum, { rows }) => sum + rows.length, 0);
  const representativesByBlock: Int32Array[] = [];
  const blocks: Blocks = {
    count,
    blockByProposals,
    proposalMask,
    machineIdOf: Int32Array.from(tables, (table) => machines.indexOf(table)),
    blockStartIndices: new Int32Array(machines.length * count),
    size: new Int32Array(machines.length * count),
    originalStateIndices: new Int32Array(entryCount),
    // Use 16-bit offsets if they fit, so that more of the table stays in the CPU cache.
    transitionTargets: machineBlocks.some(({ rows }) => rows.length > 0xffff)
      ? new Int32Array(entryCount * inputCount)
      : new Uint16Array(entryCount * inputCount),
    representatives: machineBlocks.some(({ representatives }) => representatives !== null)
      ? representativesByBlock
      : null,
    stateChangingInputs: new Uint32Array(entryCount),
    violatingInputs: new Uint32Array(entryCount),
    votes: new Uint32Array(entryCount),
    settledProposals: new Uint32Array(entryCount),
  };
  /**
   * Maps each acceptor state to its index in the current `rows` list. The extra last element is for
   * the out-of-range state with which the transition table marks impossible steps.
   */
  const rowOffsets = new Int32Array(Math.max(...machines.map(({ rows }) => rows.length)) + 1);
  let base = 0;
  for (const { machineId, block, proposals, rows, representatives } of machineBlocks) {
    const table = machines[machineId]!;
    blocks.blockStartIndices[machineId * count + block] = base;
    blocks.size[machineId * count + block] = rows.length;
    rows.forEach((row, rowOffset) => (rowOffsets[row] = rowOffset));
    if (representatives !== null)
      representativesByBlock[machineId * count + block] = representatives;
    rows.forEach((row, rowOffset) => {
      const entry = base + rowOffset;
      if (entry % ITEMS_PER_REPORT === 0)
        onProgress?.({
          task: 'indexing acceptor states',
          doneCount: entry,
          totalCount: entryCount,
        });
      blocks.originalStateIndices[entry] = row;
      blocks.stateChangingInputs[entry] =
        table.stateChangingInputs[row]! &
        ~(proposals === null ? 0 : (reduction?.redundantInputs(table, row, proposals) ?? 0));
      blocks.violatingInputs[entry] = table.violatingInputs[row]!;
      blocks.votes[entry] = table.votes[row]!;
      blocks.settledProposals[entry] = table.settled[row]!;
      // Delivering a proposal that was never made would lead to an acceptor state that is missing
      // from this list of reachable states. That is harmless, because the search never delivers
      // such a proposal.
      for (let input = 0; input < inputCount; input++) {
        const nextRow = table.transitionTargets[row * inputCount + input]!;
        const nextOffset =
          rowOffsets[representatives === null ? nextRow : representatives[nextRow]!] ?? 0;
        blocks.transitionTargets[entry * inputCount + input] = nextOffset;
        if (representatives !== null && nextOffset === rowOffset)
          blocks.stateChangingInputs[entry] &= ~(1 << input);
      }
    });
    rows.forEach((row) => (rowOffsets[row] = 0));
    base += rows.length;
  }
  return blocks;
}

/**
 * Returns the index of the block for these proposals. A block is the list of acceptor states that
 * are reachable under one set of proposals.
 */
export const blockOf = ({ blockByProposals, proposalMask }: Blocks, proposals: number): number =>
  blockByProposals[proposals & proposalMask]!;

/**
 * Returns the index at which this acceptor's states for one set of proposals (`block`) begin in the
 * arrays of `Blocks`.
 */
export const firstEntry = (
  { blockStartIndices, machineIdOf, count }: Blocks,
  acceptor: number,
  block: number,
): number => blockStartIndices[machineIdOf[acceptor]! * count + block]!;

/**
 * Converts each acceptor's local state from its packed encoding (`rowOffsets`) to an index into the
 * arrays of `Blocks`, and writes the indices to `target`.
 */
export function offsetsToEntries(
  blocks: Blocks,
  block: number,
  rowOffsets: Int32Array,
  target: Int32Array,
): void {
  for (let acceptor = 0; acceptor < rowOffsets.length; acceptor++)
    target[acceptor] = firstEntry(blocks, acceptor, block) + rowOffsets[acceptor]!;
}

/**
 * Returns the index range that holds this acceptor's states for one set of proposals (`block`) in
 * the arrays of `Blocks`.
 */
export function entryRange(
  blocks: Blocks,
  acceptor: number,
  block: number,
): { readonly first: number; readonly end: number } {
  const first = firstEntry(blocks, acceptor, block);
  return { first, end: first + blocks.size[blocks.machineIdOf[acceptor]! * blocks.count + block]! };
}

/**
 * Returns the representative of the acceptor states that are equivalent to `row` under one set of
 * proposals (`block`).
 */
export const representativeRow = (
  { representatives, machineIdOf, count }: Blocks,
  acceptor: number,
  block: number,
  row: number,
): number =>
  representatives === null ? row : representatives[machineIdOf[acceptor]! * count + block]![row]!;

/**
 * Returns the index of an acceptor's local state among the states that are reachable under one set
 * of proposals (`block`), or -1 if it is not among them. Uses binary search.
 */
export function rowOffsetInBlock(
  blocks: Blocks,
  acceptor: number,
  block: number,
  originalRow: number,
): number {
  const { originalStateIndices: rows } = blocks;
  const row = representativeRow(blocks, acceptor, block, originalRow);
  const { first, end } = entryRange(blocks, acceptor, block);
  let low = first;
  let high = end - 1;
  while (low <= high) {
    const middle = (low + high) >>> 1;
    const middleRow = rows[middle]!;
    if (middleRow === row) return middle - first;
    if (middleRow < row) low = middle + 1;
    else high = middle - 1;
  }
  return -1;
}

/**
 * Returns, for each acceptor, the largest number of local states that it can reach under any one
 * set of proposals. This determines how many bits the acceptor needs in a packed state.
 */
export const maxBlockSizes = ({ machineIdOf, size, count }: Blocks): number[] =>
  Array.from(machineIdOf, (machineId) =>
    size
      .subarray(machineId * count, (machineId + 1) * count)
      .reduce((largestSize, rows) => Math.max(largestSize, rows), 1),
  );
