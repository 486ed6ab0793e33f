/** List minimization by delta debugging. */

/**
 * Removes ever smaller chunks, working from the end, as long as the remainder still passes
 * `reproduces`, and finishes when no single item can be removed.
 *
 * `reproduces` returns the candidate (or a smaller list that also works), or null to reject it.
 * `budget` limits the total number of items passed to it; once that is exhausted, the result still
 * reproduces but may not be minimal.
 */
export function minimizeList<T>(
  items: readonly T[],
  reproduces: (reduced: readonly T[]) => readonly T[] | null,
  budget = Infinity,
): readonly T[] {
  let remaining = items;
  let itemsTested = 0;
  for (
    let chunkSize = Math.max(1, remaining.length >> 1);
    ;
    chunkSize = Math.max(1, chunkSize >> 1)
  ) {
    let hasRemoved = false;
    for (
      let start = remaining.length - chunkSize;
      start > -chunkSize && itemsTested < budget;
      start = Math.min(start, remaining.length) - chunkSize
    ) {
      const candidate = [
        ...remaining.slice(0, Math.max(0, start)),
        ...remaining.slice(start + chunkSize),
      ];
      itemsTested += candidate.length;
      const reduced = reproduces(candidate);
      if (reduced === null) continue;
      remaining = reduced;
      hasRemoved = true;
    }
    if (itemsTested >= budget || (chunkSize === 1 && !hasRemoved)) return remaining;
  }
}
