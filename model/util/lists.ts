/** List helpers. None modifies its argument, because a step must copy the lists in a state. */

export const replaceAt = <T>(list: readonly T[], index: number, item: T): T[] =>
  list.map((old, position) => (position === index ? item : old));

/** Returns a copy of the list in which the items at `index` and `index + 1` have changed places. */
export const swapWithNext = <T>(list: readonly T[], index: number): T[] =>
  list.map((item, position) =>
    position === index ? list[index + 1]! : position === index + 1 ? list[index]! : item,
  );

/** Returns the integers from `first` to `last`, including both. */
export const range = (first: number, last: number): number[] =>
  Array.from({ length: Math.max(0, last - first + 1) }, (_, index) => first + index);

/** Returns every list that takes one item from each of `choices`. */
export const combinationsOf = <T>(choices: readonly (readonly T[])[]): T[][] =>
  choices.reduce<T[][]>(
    (prefixes, items) => prefixes.flatMap((prefix) => items.map((item) => [...prefix, item])),
    [[]],
  );

/**
 * Returns the index of the first item that satisfies the predicate, or `items.length`. It searches
 * by bisection, so all later items must satisfy the predicate too.
 */
export function findFirstIndex<Item>(
  items: readonly Item[],
  predicate: (item: Item) => boolean,
): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (predicate(items[middle]!)) high = middle;
    else low = middle + 1;
  }
  return low;
}

export const permutationsOf = (items: readonly number[]): number[][] =>
  items.length === 0
    ? [[]]
    : items.flatMap((first) =>
        permutationsOf(items.filter((item) => item !== first)).map((rest) => [first, ...rest]),
      );
