/**
 * Tracks the slots below the header's `since` field. Those slots began before the trace did, so
 * they are not checked.
 */
import type { TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import { NO_BALLOTS } from '../slots/slot-ballots.js';
import { SlotPages } from '../slots/slot-pages.js';
import { onlySlotOf } from '../slots/projection.js';

export class ExcludedSlots {
  /** The first slot that is checked. */
  readonly firstCheckedSlot: number;
  /** The number of excluded slots that have events. */
  count = 0;
  private readonly seenSlots = new SlotPages();

  constructor({ since = 0 }: Pick<TraceHeader, 'since'>) {
    this.firstCheckedSlot = Number(since);
  }

  isExcluded(event: TraceEvent): boolean {
    const slot = Number(onlySlotOf(event) ?? Infinity);
    if (slot >= this.firstCheckedSlot) return false;
    if (this.seenSlots.stateOf(slot) === 0) this.count += 1;
    this.seenSlots.set(slot, 1, 0, NO_BALLOTS);
    return true;
  }
}
