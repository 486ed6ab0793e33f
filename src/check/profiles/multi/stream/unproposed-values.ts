/** Finds the slots whose proposals may violate validity. */

import type { ProposedValues } from '../../../service/slotless-values.js';
import type { SlotPages } from '../slots/slot-pages.js';
import type { SlotStateCache } from '../slots/state-cache.js';
import { decodeStateId, holdsState } from '../slots/state-code.js';

/**
 * Yields the slots in which a leader proposed a value that no client proposed. Chosen and decided
 * values are skipped, because they were already checked when they were chosen or decided.
 */
export function* slotsWithUnproposedValues(
  pages: SlotPages,
  stateCache: SlotStateCache,
  { wasProposed }: ProposedValues,
): Generator<number> {
  for (const slot of pages.slots()) {
    const stateCode = pages.stateOf(slot);
    if (!holdsState(stateCode)) continue;
    const { state } = stateCache.stateById(decodeStateId(stateCode));
    const { accepts, chosenOrDecided, requestedValues } = state;
    if (
      !accepts.every(
        ({ value }) =>
          chosenOrDecided.includes(value) ||
          requestedValues.includes(value) ||
          wasProposed(pages.valuesOf(slot)[value]!),
      )
    )
      yield slot;
  }
}
