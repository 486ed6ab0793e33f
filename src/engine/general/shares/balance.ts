/** Decides which threads hand over states before a level. */

/** Handing over a state costs about as much as expanding it, so a small excess stays. */
const MAX_EXCESS = 0.03;

export interface Handover {
  readonly from: number;
  readonly to: number;
  readonly count: number;
}

/** `widths` holds each thread's number of states. A narrow level goes back to the main thread. */
export function planHandovers(widths: readonly number[], minLevelWidth: number): Handover[] {
  const total = widths.reduce((sum, width) => sum + width);
  // The gap between the two thresholds keeps states from moving back and forth.
  if (total <= minLevelWidth / 4)
    return widths.flatMap((count, from) => (from > 0 && count > 0 ? { from, to: 0, count } : []));
  const fairWidth = Math.ceil(total / widths.length);
  if (total < minLevelWidth || Math.max(...widths) <= fairWidth * (1 + MAX_EXCESS)) return [];
  const excess = widths.map((width) => width - fairWidth);
  const handovers: Handover[] = [];
  for (const from of excess.keys())
    for (const to of excess.keys()) {
      const count = Math.min(excess[from]!, -excess[to]!);
      if (count <= 0) continue;
      handovers.push({ from, to, count });
      excess[from]! -= count;
      excess[to]! += count;
    }
  return handovers;
}

/** Neighbours in the queue share most of their paths, so they are cheaper to hand over together. */
const MAX_BLOCK_STATES = 32;

/**
 * Returns disjoint groups of the `width` numbers from `start`, with these sizes. Each group is
 * spread evenly over the level, so that all threads' shares grow alike in later levels.
 */
export function spreadGroups(
  start: number,
  width: number,
  counts: readonly number[],
): Int32Array[] {
  const groups = counts.map((count) => new Int32Array(count));
  const keptCount = counts.reduce((rest, count) => rest - count, width);
  const blockCount = Math.ceil(Math.max(...counts) / MAX_BLOCK_STATES);
  const countBefore = (block: number, count: number): number =>
    Math.floor((count * block) / blockCount);
  let state = start;
  for (let block = 0; block < blockCount; block++) {
    state += countBefore(block + 1, keptCount) - countBefore(block, keptCount);
    for (const group of groups) {
      const end = countBefore(block + 1, group.length);
      for (let index = countBefore(block, group.length); index < end; index++)
        group[index] = state++;
    }
  }
  return groups;
}
