/**
 * Groups acceptor rows into blocks, to shrink packed states. The rows that an acceptor can reach
 * depend on the proposals made so far. A block lists, in ascending order, the rows for one set of
 * proposals, and a packed state stores only each acceptor's offset in its block. That takes about
 * two bits per ballot, however many values there are. If there would be too many blocks, a single
 * block holds all rows.
 */
import type { Canonicalizer } from './symmetry.js';
import type { InputAlphabet } from './inputs.js';
import { deliverableInputs, lowestBit, hasOneValuePerBallot } from './inputs.js';
import type { MachineTable } from './acceptor-table.js';

/**
 * Flat tables indexed by entry, which is a row of one machine within one block. Offset p of machine
 * k in block b is entry base[k * count + b] + p.
 */
export interface Blocks {
  readonly count: number;
  /**
   * Maps a set of proposals, after masking with `mask`, to its block, or to -1 if it never occurs.
   */
  readonly blockByProposals: Int32Array;
  readonly mask: number;
  /** The index of each acceptor's machine. */
  readonly machineIdOf: Int32Array;
  readonly base: Int32Array;
  readonly size: Int32Array;
  /** The row of each entry. If equivalent rows were merged, it is the smallest of them. */
  readonly row: Int32Array;
  /** Per entry and input, the offset of the next row in the same block. */
  readonly next: Uint16Array | Int32Array;
  /** Per entry, bit i is set if input i changes the row. */
  readonly changes: Uint32Array;
  /** Per entry, bit i is set if input i violates a step invariant. */
  readonly violatingInputs: Uint32Array;
  /**
   * Maps each row to its representative, for machine k and block b at index k * count + b. Null if
   * no rows were merged.
   */
  readonly representatives: readonly Int32Array[] | null;
  /** Per entry, the masks of the same name in `MachineTable`. */
  readonly votes: Uint32Array;
  readonly settled: Uint32Array;
}

/** Above this many possible proposals, or MAX_ENTRIES entries, a single block is used. */
const MAX_PROPOSAL_BITS = 16;
const MAX_ENTRIES = 1 << 19;

/** The rows of one machine in one block. */
interface MachineBlock {
  readonly machineId: number;
  readonly block: number;
  /** The block's set of proposals, or null for the single block that covers all sets. */
  readonly proposals: number | null;
  readonly rows: Int32Array;
  /** Maps each row to its representative. */
  readonly representatives: Int32Array | null;
}

export interface Reduction {
  /** Returns the mask of the inputs that can be skipped in this row, given the proposals. */
  redundantInputs(table: MachineTable, row: number, proposals: number): number;
  /**
   * Maps each row to the smallest row that is equivalent to it under these proposals, or to -1 if
   * it is not reachable from `rows`.
   */
  mergeRows(table: MachineTable, rows: Int32Array, proposals: number): Int32Array;
}

export interface BlockSources {
  readonly tables: readonly MachineTable[];
  readonly inputs: InputAlphabet;
  readonly canonical: Canonicalizer;
  /** The possible start rows of each acceptor. */
  readonly startRows: readonly (readonly number[])[];
  /** Whether leaders propose at most one value per ballot. */
  readonly oneValuePerBallot: boolean;
  /** The reduction to apply, if any. It is ignored when there is a single block. */
  readonly reduction?: Reduction;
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

/** Builds one block per set of proposals, or returns null if that would take too many entries. */
function buildBlocksByProposals(sources: BlockSources): Blocks | null {
  const { tables, inputs, canonical, startRows } = sources;
  const proposalSetCount = 1 << inputs.proposals.length;
  const blockByProposals = new Int32Array(proposalSetCount).fill(-1);
  const machines = distinctMachines(tables);
  const machineBlocks: MachineBlock[] = [];
  let [blockCount, entryCount] = [0, 0];
  for (let proposals = 0; proposals < proposalSetCount; proposals++) {
    if (
      (sources.oneValuePerBallot && !hasOneValuePerBallot(proposals, inputs)) ||
      !canonical.isCanonical(proposals)
    )
      continue;
    const block = blockCount++;
    blockByProposals[proposals] = block;
    for (const [machineId, table] of machines.entries()) {
      const roots = new Set(
        startRows.flatMap((rows, acceptor) => (tables[acceptor] === table ? rows : [])),
      );
      const rows = reachableRows(
        table,
        roots,
        deliverableInputs(inputs, inputs.prepares | (proposals << inputs.ballots)) |
          inputs.spontaneous,
        inputs.actions.length,
      );
      // Rows are not merged if a ballot can carry two values, because the proposals then do not
      // determine the canonical value names.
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

/** Returns the rows reachable from `roots` with the available inputs, in ascending order. */
function reachableRows(
  table: MachineTable,
  roots: ReadonlySet<number>,
  availableInputs: number,
  inputCount: number,
): Int32Array {
  const reachedRows = new Set(roots);
  for (const row of reachedRows) {
    for (
      let pendingInputs = table.changes[row]! & availableInputs;
      pendingInputs !== 0;
      pendingInputs &= pendingInputs - 1
    )
      reachedRows.add(table.next[row * inputCount + lowestBit(pendingInputs)]!);
  }
  return Int32Array.from(reachedRows).sort();
}

function assembleBlocks(
  { tables, inputs, reduction }: BlockSources,
  mask: number,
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
    mask,
    machineIdOf: Int32Array.from(tables, (table) => machines.indexOf(table)),
    base: new Int32Array(machines.length * count),
    size: new Int32Array(machines.length * count),
    row: new Int32Array(entryCount),
    // Use 16-bit offsets if they fit, so that more of the table stays in the cache.
    next: machineBlocks.some(({ rows }) => rows.length > 0xffff)
      ? new Int32Array(entryCount * inputCount)
      : new Uint16Array(entryCount * inputCount),
    representatives: machineBlocks.some(({ representatives }) => representatives !== null)
      ? representativesByBlock
      : null,
    changes: new Uint32Array(entryCount),
    violatingInputs: new Uint32Array(entryCount),
    votes: new Uint32Array(entryCount),
    settled: new Uint32Array(entryCount),
  };
  /**
   * Maps each row to its offset in the current block. The extra element is for impossible steps.
   */
  const rowOffsets = new Int32Array(Math.max(...machines.map(({ rows }) => rows.length)) + 1);
  let base = 0;
  for (const { machineId, block, proposals, rows, representatives } of machineBlocks) {
    const table = machines[machineId]!;
    blocks.base[machineId * count + block] = base;
    blocks.size[machineId * count + block] = rows.length;
    rows.forEach((row, rowOffset) => (rowOffsets[row] = rowOffset));
    if (representatives !== null)
      representativesByBlock[machineId * count + block] = representatives;
    rows.forEach((row, rowOffset) => {
      const entry = base + rowOffset;
      blocks.row[entry] = row;
      blocks.changes[entry] =
        table.changes[row]! &
        ~(proposals === null ? 0 : (reduction?.redundantInputs(table, row, proposals) ?? 0));
      blocks.violatingInputs[entry] = table.violatingInputs[row]!;
      blocks.votes[entry] = table.votes[row]!;
      blocks.settled[entry] = table.settled[row]!;
      // Inputs that need other proposals lead out of the block, but they are never taken.
      for (let input = 0; input < inputCount; input++) {
        const nextRow = table.next[row * inputCount + input]!;
        const nextOffset =
          rowOffsets[representatives === null ? nextRow : representatives[nextRow]!] ?? 0;
        blocks.next[entry * inputCount + input] = nextOffset;
        if (representatives !== null && nextOffset === rowOffset)
          blocks.changes[entry] &= ~(1 << input);
      }
    });
    rows.forEach((row) => (rowOffsets[row] = 0));
    base += rows.length;
  }
  return blocks;
}

/** Returns the block for a set of proposals. */
export const blockOf = ({ blockByProposals, mask }: Blocks, proposals: number): number =>
  blockByProposals[proposals & mask]!;

/** Returns the first entry of the acceptor's machine in the block. */
export const firstEntry = (
  { base, machineIdOf, count }: Blocks,
  acceptor: number,
  block: number,
): number => base[machineIdOf[acceptor]! * count + block]!;

/** Converts each acceptor's offset in the block to an entry, and writes the entries to `target`. */
export function offsetsToEntries(
  blocks: Blocks,
  block: number,
  rowOffsets: Int32Array,
  target: Int32Array,
): void {
  for (let acceptor = 0; acceptor < rowOffsets.length; acceptor++)
    target[acceptor] = firstEntry(blocks, acceptor, block) + rowOffsets[acceptor]!;
}

/** Returns the range of entries of the acceptor's machine in the block. */
export function entryRange(
  blocks: Blocks,
  acceptor: number,
  block: number,
): { readonly first: number; readonly end: number } {
  const first = firstEntry(blocks, acceptor, block);
  return { first, end: first + blocks.size[blocks.machineIdOf[acceptor]! * blocks.count + block]! };
}

/** Returns the representative of the acceptor's row in the block. */
export const representativeRow = (
  { representatives, machineIdOf, count }: Blocks,
  acceptor: number,
  block: number,
  row: number,
): number =>
  representatives === null ? row : representatives[machineIdOf[acceptor]! * count + block]![row]!;

/** Returns the offset of the acceptor's row in the block, or -1 if it is absent (binary search). */
export function rowOffsetInBlock(
  blocks: Blocks,
  acceptor: number,
  block: number,
  originalRow: number,
): number {
  const { row: rows } = blocks;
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

/** Returns each acceptor's largest block size, which a packed state must have room for. */
export const maxBlockSizes = ({ machineIdOf, size, count }: Blocks): number[] =>
  Array.from(machineIdOf, (machineId) =>
    size
      .subarray(machineId * count, (machineId + 1) * count)
      .reduce((largest, rows) => Math.max(largest, rows), 1),
  );
