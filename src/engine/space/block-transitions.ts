/**
 * Caches how row offsets change when a leader proposes: the state moves to another block, and its
 * values may be renamed. It is a shortcut for `Canonicalizer` and `rowOffsetInBlock`;
 * search.test.ts compares the results with the reference implementation.
 */
import type { Blocks } from './blocks.js';
import { blockOf, rowOffsetInBlock, entryRange } from './blocks.js';
import type { InputAlphabet } from './inputs.js';
import type { Canonicalizer } from './symmetry.js';

/**
 * The effect of one proposal: the new set of proposals in canonical form, and the new row offsets.
 */
export interface BlockTransition {
  readonly canonicalProposals: number;
  /**
   * For each acceptor, maps the old offset to the new one, or to -1 if no reachable state needs it.
   */
  readonly rowOffsets: readonly Int32Array[];
}

export class BlockTransitions {
  private readonly cache = new Map<number, BlockTransition | null>();

  constructor(
    private readonly blocks: Blocks,
    private readonly inputs: InputAlphabet,
    private readonly canonical: Canonicalizer,
  ) {}

  /** Returns the transition that adds proposal `bit`, or null if it depends on the whole state. */
  get(proposals: number, bit: number): BlockTransition | null {
    const key = proposals * 32 + bit;
    const cached = this.cache.get(key);
    if (cached !== undefined) return cached;
    const transition = this.build(proposals, proposals | (1 << bit));
    this.cache.set(key, transition);
    return transition;
  }

  private build(oldProposals: number, newProposals: number): BlockTransition | null {
    const { blocks, canonical } = this;
    const renaming = canonical.uniqueRenaming(newProposals);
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
    return this.blocks.row
      .slice(first, end)
      .map((row) => rowOffsetInBlock(this.blocks, acceptor, newBlock, rowMap[row]!));
  }
}
