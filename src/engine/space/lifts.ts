/**
 * Caches how row offsets change when a leader proposes: the state moves to another block, and its
 * values may be renamed. It is a shortcut for `Canonicalizer` and `rowOffsetInBlock`;
 * search.test.ts compares the results with the reference implementation.
 */
import type { Blocks } from './blocks.js';
import { blockOf, placeOf, rowEntries } from './blocks.js';
import type { Inputs } from './inputs.js';
import type { Canonical } from './symmetry.js';

/**
 * The effect of one proposal: the new set of proposals in canonical form, and the new row offsets.
 */
export interface Lift {
  readonly image: number;
  /**
   * For each acceptor, maps the old offset to the new one, or to -1 if no reachable state needs it.
   */
  readonly places: readonly Int32Array[];
}

export class Lifts {
  private readonly known = new Map<number, Lift | null>();

  constructor(
    private readonly blocks: Blocks,
    private readonly inputs: Inputs,
    private readonly canonical: Canonical,
  ) {}

  /** Returns the transition that adds proposal `bit`, or null if it depends on the whole state. */
  of(proposals: number, bit: number): Lift | null {
    const key = proposals * 32 + bit;
    const cached = this.known.get(key);
    if (cached !== undefined) return cached;
    const transition = this.make(proposals, proposals | (1 << bit));
    this.known.set(key, transition);
    return transition;
  }

  private make(oldProposals: number, newProposals: number): Lift | null {
    const { blocks, canonical } = this;
    const renaming = canonical.onlyRenaming(newProposals);
    if (renaming === null) return null;
    const [oldBlock, newBlock] = [blockOf(blocks, oldProposals), blockOf(blocks, renaming.image)];
    const offsetsByMachine = new Map<number, Int32Array>();
    const rowOffsets = Array.from(blocks.kindOf, (machineId, acceptor) => {
      if (!offsetsByMachine.has(machineId))
        offsetsByMachine.set(
          machineId,
          this.placesFor(acceptor, oldBlock, newBlock, renaming.rowMaps[acceptor]!),
        );
      return offsetsByMachine.get(machineId)!;
    });
    return { image: renaming.image, places: rowOffsets };
  }

  private placesFor(
    acceptor: number,
    oldBlock: number,
    newBlock: number,
    rowMap: Int32Array,
  ): Int32Array {
    const { first, end } = rowEntries(this.blocks, acceptor, oldBlock);
    return this.blocks.row
      .slice(first, end)
      .map((row) => placeOf(this.blocks, acceptor, newBlock, rowMap[row]!));
  }
}
