/** List minimization by delta debugging. */

/**
 * Yields the list without each of its chunks in turn, starting with the last. It reads the list anew
 * for every candidate, so the caller can adopt one and continue from there.
 */
export function* withoutEachChunk<T>(
  currentItems: () => readonly T[],
  chunkSize: number,
): Generator<T[]> {
  let end = currentItems().length;
  while (end > 0) {
    const items = currentItems();
    const start = Math.max(0, end - chunkSize);
    yield [...items.slice(0, start), ...items.slice(end)];
    end = Math.min(start, currentItems().length);
  }
}

/**
 * Minimizes a list by removing ever smaller chunks, working from the end, as long as the remaining
 * items still pass `reproduces`. Finishes when no single item can be removed.
 *
 * `reproduces` accepts a candidate list by returning it (or a smaller list that also passes), and
 * rejects it by returning null. `maxItemsTested` limits the total length of all candidates tried.
 * If that limit is reached, the result still passes but may not be minimal.
 */
export function minimizeList<T>(
  items: readonly T[],
  reproduces: (reducedItems: readonly T[]) => readonly T[] | null,
  maxItemsTested = Infinity,
): readonly T[] {
  let remainingItems = items;
  let itemsTested = 0;
  for (
    let chunkSize = Math.max(1, remainingItems.length >> 1);
    ;
    chunkSize = Math.max(1, chunkSize >> 1)
  ) {
    let hasRemoved = false;
    for (const candidate of withoutEachChunk(() => remainingItems, chunkSize)) {
      if (itemsTested >= maxItemsTested) break;
      itemsTested += candidate.length;
      const reducedItems = reproduces(candidate);
      if (reducedItems === null) continue;
      remainingItems = reducedItems;
      hasRemoved = true;
    }
    if (itemsTested >= maxItemsTested || (chunkSize === 1 && !hasRemoved)) return remainingItems;
  }
}
