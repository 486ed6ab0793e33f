/**
 * Supports Burnside's lemma: the number of states up to acceptor symmetry is the mean, over all
 * permutations of the acceptors, of the number of states that the permutation fixes.
 */

/**
 * The set of acceptor permutations with given cycle lengths. In a cluster state that such a
 * permutation leaves unchanged, all acceptors of a cycle have the same local state.
 */
export interface CycleType {
  readonly cycleLengths: readonly number[];
  readonly permutationCount: bigint;
}

const factorial = (size: number): bigint => (size < 2 ? 1n : BigInt(size) * factorial(size - 1));

const integerPartitions = (size: number, maxPart = size): number[][] =>
  size === 0
    ? [[]]
    : Array.from({ length: Math.min(size, maxPart) }, (_, index) => index + 1).flatMap(
        (firstPart) =>
          integerPartitions(size - firstPart, firstPart).map((otherParts) => [
            firstPart,
            ...otherParts,
          ]),
      );

/** Returns all cycle types of permutations of the acceptors. The first is the identity. */
export function cycleTypes(acceptorCount: number): CycleType[] {
  return integerPartitions(acceptorCount).map((cycleLengths): CycleType => {
    const centralizerSize = [...new Set(cycleLengths)].reduce((product, length) => {
      const count = cycleLengths.filter((otherLength) => otherLength === length).length;
      return product * BigInt(length) ** BigInt(count) * factorial(count);
    }, 1n);
    return { cycleLengths, permutationCount: factorial(acceptorCount) / centralizerSize };
  });
}
