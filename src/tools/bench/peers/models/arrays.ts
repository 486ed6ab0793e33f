/** Array helpers for the benchmark's models. */

/** Two ES2023 methods that every supported Node has, but that the project's `lib` setting omits. */
interface CopyingMethods<T> {
  with(index: number, item: T): T[];
  toSpliced(start: number, deleteCount: number, item: T): T[];
}

export const indices = (length: number): number[] => Array.from({ length }, (_, index) => index);

export const withReplaced = <T>(items: readonly T[], index: number, item: T): T[] =>
  (items as unknown as CopyingMethods<T>).with(index, item);

export const withInserted = <T>(items: readonly T[], index: number, item: T): T[] =>
  (items as unknown as CopyingMethods<T>).toSpliced(index, 0, item);
