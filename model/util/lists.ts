/** Changes to the lists in a state, which a step must copy instead of modify. */

export const replaceAt = <T>(list: readonly T[], index: number, item: T): T[] =>
  list.map((old, position) => (position === index ? item : old));

/** Returns a copy of the list in which the items at `index` and `index + 1` have changed places. */
export const swapWithNext = <T>(list: readonly T[], index: number): T[] =>
  list.map((item, position) =>
    position === index ? list[index + 1]! : position === index + 1 ? list[index]! : item,
  );
