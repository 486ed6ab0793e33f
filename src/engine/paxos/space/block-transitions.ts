/**
 * Caches how a packed state changes when a leader proposes. A packed state stores each acceptor's
 * state as an index into a list that depends on the proposals made so far (see blocks.ts). A new
 * proposal therefore changes these indices, and may rename values. The cache is a shortcut for
 * `Canonicalizer` and `rowOffsetInBlock`; search.slow.test.ts compares the results with the
 * reference implementation.
 */

import { type Blocks, blockOf, rowOffsetInBlock, entryRange } from './blocks.js';
import type { Canonicalizer } from './symmetry.js';

/**
 * The effect of one proposal on a packed state: the new set of proposals in canonical form, and the
 * new encoding of each acceptor's local state.
 */
export interface BlockTransition {
  readonly canonicalProposals: number;
  /**
   * For each acceptor, maps the packed encoding of its local state before the proposal to the
   * encoding afterwards, or to -1 if no reachable state needs the mapping.
   */
  readonly rowOffsets: readonly Int32Array[];
}

export class BlockTransitions {
  private readonly cache = new Map<number, BlockTransition | null>();

  constructor(
    private readonly blocks: Blocks,
    private readonly canonicalizer: Canonicalizer,
  ) {}

  /**
   * Returns the effect of adding the proposal with index `bit` to the set `proposals`. Returns null
   * if the effect also depends on the acceptors' states.
   */
  get(proposals: number, bit: number): BlockTransition | null {
    const key = proposals * 32 + bit;
    const cachedTransition = this.cache.get(key);
    if (cachedTransition !== undefined) return cachedTransition;
    const transition = this.build(proposals, proposals | (1 << bit));
    this.cache.set(key, transition);
    return transition;
  }

  private build(oldProposals: number, newProposals: number): BlockTransition | null {
    const { blocks, canonicalizer } = this;
    const renaming = canonicalizer.uniqueRenaming(newProposals);
    if (renaming === null) return null;
    const [oldBlock, newBlock] = [blockOf(blocks, oldProposals), blockOf(blocks, renaming.image)];
    const offsetsByMachine = new Map<number, Int32Array>();
    const rowOffsets = Array.from(blocks.machineIdOf, (machineId, acceptor) => {
      if (!offsetsByMachine.has(machineId))
        offsetsByMachine.set(
          machineId,
          this.mapOffsets(acceptor, oldBlock, newBlock, renaming.rowMaps[acceptor]!),
        );
      return offsetsByMachine.get(machineId)!;
    });
    return { canonicalProposals: renaming.image, rowOffsets };
  }

  private mapOffsets(
    acceptor: number,
    oldBlock: number,
    newBlock: number,
    rowMap: Int32Array,
  ): Int32Array {
    const { first, end } = entryRange(this.blocks, acceptor, oldBlock);
    return this.blocks.originalStateIndices
      .slice(first, end)
      .map((row) => rowOffsetInBlock(this.blocks, acceptor, newBlock, rowMap[row]!));
  }
}
