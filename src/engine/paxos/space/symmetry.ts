/**
 * Symmetry reduction: maps each state to a canonical representative under permutations of acceptors
 * and of values. It is exact: two states have the same representative if and only if one is a
 * permutation of the other.
 *
 * Acceptors that share a machine are canonicalized by sorting their rows. For values, only the
 * permutations that minimize the mask of proposals are tried, and there is nearly always just one,
 * so a state usually costs one relabelling and one insertion sort. A symmetry is used only if both
 * the acceptors and the leader respect it. search.test.ts compares the result with the minimum over
 * all permutations.
 */

import { slotsOf, valuesInSlot } from '../../../../model/slots.js';
import type { Synod } from '../../../../model/synod.js';
import type { Value } from '../../../../model/types.js';
import type { MachineTable } from './acceptor-table.js';
import type { InputAlphabet } from './inputs.js';
import { hasValueSymmetricLeader } from './leader-value-symmetry.js';

export type Symmetry = 'none' | 'acceptors' | 'values' | 'full';

/** Returns all permutations of 0..size-1. */
export function permutations(size: number): number[][] {
  return size === 0
    ? [[]]
    : permutations(size - 1).flatMap((shorterPermutation) =>
        Array.from({ length: size }, (_, position) => [
          ...shorterPermutation.slice(0, position),
          size - 1,
          ...shorterPermutation.slice(position),
        ]),
      );
}

/**
 * Returns all permutations of the values. In a replicated log, values are permuted only within each
 * slot. Slots are not permuted, because that would rule out bitset enumeration, which saves more
 * time than slot symmetry would.
 */
export function valuePermutations(protocol: Synod): Value[][] {
  const valuesPerSlot = valuesInSlot(protocol);
  const slotPermutations = permutations(valuesPerSlot).sort();
  return slotsOf(protocol).reduce<Value[][]>(
    (allPermutations, slot) =>
      allPermutations.flatMap((prefix) =>
        slotPermutations.map((slotPermutation) => [
          ...prefix,
          ...slotPermutation.map((value) => slot * valuesPerSlot + value),
        ]),
      ),
    [[]],
  );
}

/**
 * The smallest bit mask that a set of proposals can have after permuting values, and the indices of
 * the permutations that produce that mask.
 */
interface MinimalImage {
  readonly image: number;
  readonly renamings: readonly number[];
}

export class Canonicalizer {
  /**
   * For each value permutation and acceptor, maps each local state to the state with its values
   * permuted. The first permutation is the identity.
   */
  private readonly rowMaps: Int32Array[][];
  private readonly activeValuePermutations: number[][];
  private readonly minimalImages = new Map<number, MinimalImage>();
  private lastProposals = -1;
  private lastMinimalImage: MinimalImage = { image: 0, renamings: [0] };
  private readonly symmetricAcceptorGroups: number[][];
  private readonly scratchAcceptorStates: Int32Array;
  private readonly candidateAcceptorStates: Int32Array;

  constructor(
    private readonly protocol: Synod,
    private readonly inputs: InputAlphabet,
    tables: readonly MachineTable[],
    symmetry: Symmetry,
  ) {
    const identity = Array.from({ length: protocol.values }, (_, value) => value);
    const mayPermuteValues =
      (symmetry === 'values' || symmetry === 'full') &&
      // The "any" value is special, and changing quorums may depend on the values chosen.
      inputs.anyProposalBits === 0 &&
      protocol.quorums.inForce === undefined &&
      hasValueSymmetricLeader(protocol, tables);
    const allPermutations = mayPermuteValues ? valuePermutations(protocol) : [identity];
    const maps = new Map(
      [...new Set(tables)].map((table) => [
        table,
        allPermutations.map((permutation, permutationIndex) =>
          permutationIndex === 0
            ? Int32Array.from(table.rows.keys())
            : table.permuteValues(permutation),
        ),
      ]),
    );
    const hasValueSymmetry = [...maps].every(([table, tableMaps]) =>
      tableMaps.every(
        (rowMap, permutationIndex) =>
          permutationIndex === 0 ||
          (!rowMap.includes(-1) &&
            commutes(table, rowMap, allPermutations[permutationIndex]!, inputs)),
      ),
    );
    this.activeValuePermutations = hasValueSymmetry ? allPermutations : [identity];
    this.rowMaps = this.activeValuePermutations.map((_, permutationIndex) =>
      tables.map((table) => maps.get(table)![permutationIndex]!),
    );
    const hasAcceptorSymmetry =
      (symmetry === 'acceptors' || symmetry === 'full') && protocol.quorums.symmetric;
    this.symmetricAcceptorGroups = hasAcceptorSymmetry ? groupByMachine(tables) : [];
    this.scratchAcceptorStates = new Int32Array(tables.length);
    this.candidateAcceptorStates = new Int32Array(tables.length);
  }

  /** Whether acceptor symmetry and value symmetry are actually used for reduction. */
  get appliedSymmetries(): { acceptors: boolean; values: boolean } {
    return {
      acceptors: this.symmetricAcceptorGroups.length > 0,
      values: this.activeValuePermutations.length > 1,
    };
  }

  /** Returns whether a canonical state can have these proposals. */
  isCanonical(proposals: number): boolean {
    return (
      this.activeValuePermutations.length === 1 ||
      this.minimalImageOf(proposals).image === proposals
    );
  }

  /**
   * Returns whether a canonical state with these proposals stays canonical after any acceptor step,
   * without permuting its values.
   */
  keepsValueNames(proposals: number): boolean {
    return (
      this.activeValuePermutations.length === 1 ||
      this.minimalImageOf(proposals).renamings.length === 1
    );
  }

  /**
   * If exactly one value permutation gives these proposals their smallest bit mask, returns that
   * mask and the permutation's effect on each acceptor's states. Otherwise returns null.
   */
  uniqueRenaming(
    proposals: number,
  ): { readonly image: number; readonly rowMaps: readonly Int32Array[] } | null {
    const { image, renamings } =
      this.activeValuePermutations.length === 1
        ? { image: proposals, renamings: [0] }
        : this.minimalImageOf(proposals);
    return renamings.length === 1 ? { image, rowMaps: this.rowMaps[renamings[0]!]! } : null;
  }

  /**
   * Returns the local states that an acceptor's state `row` becomes under each value permutation.
   */
  permutedStatesOf(acceptor: number, row: number): number[] {
    return this.rowMaps.map((maps) => maps[acceptor]![row]!);
  }

  /**
   * Returns each acceptor's previous and next interchangeable acceptor, or -1 where there is none.
   */
  linkSymmetricAcceptors(): { readonly previousPeer: Int32Array; readonly nextPeer: Int32Array } {
    const [previousPeer, nextPeer] = [
      new Int32Array(this.scratchAcceptorStates.length).fill(-1),
      new Int32Array(this.scratchAcceptorStates.length).fill(-1),
    ];
    for (const group of this.symmetricAcceptorGroups) {
      for (let i = 1; i < group.length; i++)
        [previousPeer[group[i]!], nextPeer[group[i - 1]!]] = [group[i - 1]!, group[i]!];
    }
    return { previousPeer, nextPeer };
  }

  /**
   * Replaces the acceptors' local states (`rows`) in place with their canonical form, and returns
   * the canonical mask of sent messages.
   */
  canonicalize(sentMessages: number, rows: Int32Array): number {
    if (this.activeValuePermutations.length === 1) {
      this.sort(rows);
      return sentMessages;
    }
    const { ballots } = this.protocol;
    const { image, renamings } = this.minimalImageOf(sentMessages >>> ballots);
    this.renameRows(rows, renamings[0]!, this.scratchAcceptorStates);
    for (let permutationIndex = 1; permutationIndex < renamings.length; permutationIndex++) {
      this.renameRows(rows, renamings[permutationIndex]!, this.candidateAcceptorStates);
      if (isLexicographicallyLess(this.candidateAcceptorStates, this.scratchAcceptorStates))
        this.scratchAcceptorStates.set(this.candidateAcceptorStates);
    }
    rows.set(this.scratchAcceptorStates);
    return (sentMessages & ((1 << ballots) - 1)) | (image << ballots);
  }

  private minimalImageOf(proposals: number): MinimalImage {
    if (proposals === this.lastProposals) return this.lastMinimalImage;
    let minimalImage = this.minimalImages.get(proposals);
    if (minimalImage === undefined)
      this.minimalImages.set(proposals, (minimalImage = this.computeMinimalImage(proposals)));
    this.lastProposals = proposals;
    this.lastMinimalImage = minimalImage;
    return minimalImage;
  }

  private renameRows(rows: Int32Array, permutationIndex: number, target: Int32Array): void {
    const maps = this.rowMaps[permutationIndex]!;
    for (let acceptor = 0; acceptor < rows.length; acceptor++)
      target[acceptor] = maps[acceptor]![rows[acceptor]!]!;
    this.sort(target);
  }

  /**
   * Sorts the acceptors' local states in place, within each group of interchangeable acceptors. The
   * states may be given as transition-table rows or in their packed encoding.
   */
  sort(rows: Int32Array): void {
    for (const group of this.symmetricAcceptorGroups) {
      for (let i = 1; i < group.length; i++) {
        for (let j = i; j > 0 && rows[group[j - 1]!]! > rows[group[j]!]!; j--)
          swap(rows, group[j - 1]!, group[j]!);
      }
    }
  }

  private renameProposals(proposals: number, permutationIndex: number): number {
    const { values } = this.inputs;
    return this.inputs.proposals.reduce(
      (mask, { ballot, value }, bit) =>
        (proposals >> bit) & 1
          ? mask |
            (1 << ((ballot - 1) * values + this.activeValuePermutations[permutationIndex]![value]!))
          : mask,
      0,
    );
  }

  /**
   * Finds the value permutations that give the proposals their smallest bit mask. If several
   * permutations agree on all proposed values, only one is kept, because acceptor states contain
   * only proposed values.
   */
  private computeMinimalImage(proposals: number): MinimalImage {
    const images = this.activeValuePermutations.map((_, permutationIndex) =>
      this.renameProposals(proposals, permutationIndex),
    );
    const smallestImage = Math.min(...images);
    const proposedValues = Array.from({ length: this.inputs.values }, (_, value) => value).filter(
      (value) =>
        this.inputs.proposals.some((vote, bit) => vote.value === value && (proposals >> bit) & 1),
    );
    const seenEffects = new Set<string>();
    const renamings = images.flatMap((image, permutationIndex) => {
      const effect = proposedValues
        .map((value) => this.activeValuePermutations[permutationIndex]![value])
        .join();
      if (image !== smallestImage || seenEffects.has(effect)) return [];
      seenEffects.add(effect);
      return [permutationIndex];
    });
    return { image: smallestImage, renamings };
  }
}

function swap(rows: Int32Array, firstIndex: number, secondIndex: number): void {
  const firstRow = rows[firstIndex]!;
  rows[firstIndex] = rows[secondIndex]!;
  rows[secondIndex] = firstRow;
}

const isLexicographicallyLess = (leftStates: Int32Array, rightStates: Int32Array): boolean => {
  for (let acceptor = 0; acceptor < leftStates.length; acceptor++)
    if (leftStates[acceptor] !== rightStates[acceptor])
      return leftStates[acceptor]! < rightStates[acceptor]!;
  return false;
};

/** Returns the groups of two or more acceptors that run the same implementation. */
const groupByMachine = (tables: readonly MachineTable[]): number[][] =>
  [...new Set(tables)]
    .map((table) =>
      tables.flatMap((otherTable, acceptor) => (otherTable === table ? [acceptor] : [])),
    )
    .filter((group) => group.length > 1);

/**
 * Returns whether the acceptor commutes with the value permutation: next(rename(state),
 * rename(input)) = rename(next(state, input)), and both steps violate the same step invariants.
 * Value symmetry reduction is sound only if it does.
 */
function commutes(
  table: MachineTable,
  rowMap: Int32Array,
  permutation: readonly Value[],
  { actions }: InputAlphabet,
): boolean {
  // Accept and learn inputs that differ only in their value are numbered consecutively.
  const renamedInputs = actions.map((action, input) =>
    'value' in action ? input - action.value + permutation[action.value]! : input,
  );
  const { transitionTargets, stepViolations } = table;
  const inputCount = actions.length;
  return rowMap.every((image, row) => {
    for (let input = 0; input < inputCount; input++) {
      const nextRow = transitionTargets[row * inputCount + input]!;
      const renamedStep = image * inputCount + renamedInputs[input]!;
      if (
        nextRow < rowMap.length &&
        (transitionTargets[renamedStep] !== rowMap[nextRow] ||
          stepViolations[renamedStep] !== stepViolations[row * inputCount + input])
      )
        return false;
    }
    return true;
  });
}

/** Numbers the items from 0 so that items with equal JSON get the same number. */
export function classifyByJson(items: readonly unknown[]): Int32Array {
  const ids = new Map<string, number>();
  return Int32Array.from(items, (item) => {
    const key = JSON.stringify(item);
    if (!ids.has(key)) ids.set(key, ids.size);
    return ids.get(key)!;
  });
}
