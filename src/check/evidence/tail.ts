/**
 * Per-node files are rarely copied at one instant, so the last events of one file may depend on
 * events that follow the end of another. The slots that this affects are the trace's tail. See
 * "The end of a trace" in spec/evidence.md.
 */

import type { BlindSpots } from './blind-spots.js';
import type { Survey } from './survey.js';

/** A leader that commits alone after its followers died also leaves a tail, but one that grows. */
const MAX_TAIL_SLOTS = 64;
const MIN_CHECKED_SLOTS_PER_TAIL_SLOT = 5;

export interface Tail {
  /** The last slot that is checked in full. */
  readonly upto: number;
  /** The number of later slots. */
  readonly slots: number;
}

const highestSlotOf = ({ nodes }: Survey): number =>
  [...nodes.values()].reduce((highest, { highestSlot }) => Math.max(highest, highestSlot), -1);

/**
 * Returns the last slot before the tail, if events after the ends of the nodes' files suffice to
 * explain a finding in `slot`. The tail begins where the files that are needed end, so a node that
 * stopped long ago, or whose file ends with a crash, cannot lend its vote to the last slots.
 */
export function lastCoveredSlot(
  slot: number,
  endedNodes: readonly string[],
  suffices: (nodes: readonly string[]) => boolean,
  { survey }: BlindSpots,
): number | undefined {
  // The tail's length would not count a slot that no node reached, such as one that is only trimmed.
  if (slot > highestSlotOf(survey)) return undefined;
  const endOf = (node: string): number => survey.nodes.get(node)?.highestSlot ?? -1;
  const running = endedNodes.filter(
    (node) => survey.nodes.get(node)?.crashedAfterSlot !== endOf(node),
  );
  const latestEnd = running
    .map(endOf)
    .sort((a, b) => b - a)
    .find((end) => suffices(running.filter((node) => endOf(node) >= end)));
  return latestEnd === undefined ? undefined : Math.min(latestEnd, slot - 1);
}

/**
 * Returns the tail that holds all unresolved findings, if it is short enough for a pass.
 * `coveredSlots` has the `lastCoveredSlot` of each, and `slotCount` counts from the start's boundary.
 */
export function findExcusedTail(
  coveredSlots: readonly (number | undefined)[],
  slotCount: number,
  { survey, latestSlot }: BlindSpots,
): Tail | undefined {
  if (coveredSlots.length === 0 || !coveredSlots.every((slot) => slot !== undefined))
    return undefined;
  const upto = coveredSlots.reduce((a, b) => Math.min(a, b));
  const slots = highestSlotOf(survey) - upto;
  const checkedCount = Math.min(slotCount - slots, upto - latestSlot);
  const isShort =
    slots <= MAX_TAIL_SLOTS && checkedCount >= slots * MIN_CHECKED_SLOTS_PER_TAIL_SLOT;
  return isShort ? { upto, slots } : undefined;
}
