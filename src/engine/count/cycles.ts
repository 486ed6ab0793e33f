/** Burnside's lemma: states up to the exchange of acceptors are the mean, over all ways to exchange them, of the states that do not change. */

/** Ways to exchange the acceptors that have cycles of these lengths: acceptors of one cycle are alike in a state that does not change. */
export interface CycleType {
  readonly lengths: readonly number[];
  readonly ways: bigint;
}

const factorial = (n: number): bigint => (n < 2 ? 1n : BigInt(n) * factorial(n - 1));

const partitions = (n: number, most = n): number[][] =>
  n === 0
    ? [[]]
    : Array.from({ length: Math.min(n, most) }, (_, index) => index + 1).flatMap((first) =>
        partitions(n - first, first).map((rest) => [first, ...rest]),
      );

/** By their lengths. The first is the one that changes nothing. */
export function cycleTypes(acceptors: number): CycleType[] {
  return partitions(acceptors).map((lengths) => {
    const alike = [...new Set(lengths)].reduce((product, length) => {
      const count = lengths.filter((other) => other === length).length;
      return product * BigInt(length) ** BigInt(count) * factorial(count);
    }, 1n);
    return { lengths, ways: factorial(acceptors) / alike };
  });
}
