/**
 * Selects the slots of a Multi-Paxos trace for which the checker searches for unlogged events that
 * would make the trace valid.
 *
 * A correct Multi-Paxos run contains a correct single-decree run for each slot. So each slot is
 * searched separately (diagnosis/explain/), and if no correct run could have produced one slot's
 * events, the whole trace is invalid. The converse is not checked: the runs found for different
 * slots may be incompatible. Slots that were trimmed or may be reconfigured are left out.
 *
 * The slots share one step budget, and traces beyond `SEARCH_LIMITS` are not searched at all.
 * hidden-slots.slow.test.ts compares the outcome with searching every slot's own trace.
 */

import type { TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import { type Limits, scaledByLimit } from '../../../evidence/limits.js';
import type { UnsearchedCause } from '../../../types/result.js';

/**
 * No slot is searched for unlogged events if the trace has more events or slots than these limits.
 * The `hidden` limits apply if whole event kinds are not logged. The `stopped` limits apply if the
 * only unlogged events can be votes lost in a crash.
 */
export const SEARCH_LIMITS = {
  hidden: { events: 200_000, slots: 20_000 },
  stopped: { events: 20_000, slots: 50 },
};

export class HiddenEventSlots {
  /** True if the trace omits events that checking line by line cannot fully infer. */
  omitsEvents: boolean;

  private hasCrashes = false;
  private readonly hidesPromises: boolean;
  /**
   * The lowest slot that can be searched for unlogged events. Lower slots were trimmed by some
   * node, so their promises are unknown.
   */
  private firstSearchableSlot = 0;
  private readonly since: number;

  /** `usedSlots` lists the slots that have events. */
  constructor(
    { complete, order, linearized, since = 0 }: TraceHeader,
    private readonly usedSlots: () => Iterable<number>,
    private readonly overrides?: Limits,
  ) {
    this.since = Number(since);
    this.hidesPromises = !complete.includes('promise');
    this.omitsEvents =
      !complete.includes('accepted') ||
      (this.hidesPromises && (order !== 'total' || linearized === true));
  }

  record(event: TraceEvent): void {
    switch (event.kind) {
      case 'accept':
        if (event.quorum !== undefined && this.hidesPromises) this.omitsEvents = true;
        break;
      case 'crash':
      case 'restart':
        this.hasCrashes = true;
        break;
      case 'trim':
        this.firstSearchableSlot = Math.max(this.firstSearchableSlot, Number(event.upto) + 1);
        break;
      case 'promise':
        this.firstSearchableSlot = Math.max(this.firstSearchableSlot, Number(event.floor ?? 0));
        break;
      case 'configure':
        // After a reconfiguration, a slot's quorums may become known only after the slot was used.
        // No slot is therefore searched for unlogged events.
        this.firstSearchableSlot = Infinity;
        break;
      default:
        break;
    }
  }

  private get mayHaveUnloggedEvents(): boolean {
    return this.omitsEvents || this.hasCrashes;
  }

  private get limits(): { readonly events: number; readonly slots: number } {
    const { events, slots } = this.omitsEvents ? SEARCH_LIMITS.hidden : SEARCH_LIMITS.stopped;
    // A trace with more slots has more events, so one option raises both bounds.
    return {
      events: scaledByLimit(this.overrides, 'unlogged-slots', events),
      slots: scaledByLimit(this.overrides, 'unlogged-slots', slots),
    };
  }

  /** Of the `slotCount` slots from `since` on, counts those that needed a search and had none. */
  countUnsearched(searchedSlots: ReadonlySet<number>, slotCount: number): number {
    const searchedCount = [...searchedSlots].filter((slot) => slot >= this.since).length;
    return this.mayHaveUnloggedEvents ? slotCount - searchedCount : 0;
  }

  /** Says why slots that need a search get none. */
  causesOfUnsearched(eventCount: number, slotCount: number): UnsearchedCause[] {
    if (this.firstSearchableSlot === Infinity) return ['reconfigured'];
    let searchableCount = 0;
    for (const slot of this.usedSlots())
      if (slot >= this.since && this.isSearchable(slot)) searchableCount++;
    const causes: UnsearchedCause[] = searchableCount < slotCount ? ['trimmed'] : [];
    if (searchableCount > 0 && this.selectSlots(eventCount).length === 0) causes.push('too-long');
    return causes;
  }

  /** Below `since`, a missing event of a complete kind already leads to a search for contradictions. */
  private isSearchable(slot: number): boolean {
    return slot >= this.firstSearchableSlot && (slot >= this.since || this.omitsEvents);
  }

  /**
   * Returns the slots to search for unlogged events, or an empty list if the trace exceeds
   * `SEARCH_LIMITS`.
   */
  selectSlots(eventCount: number): readonly number[] {
    if (!this.mayHaveUnloggedEvents || eventCount > this.limits.events) return [];
    const maxSlots = this.limits.slots;
    const selectedSlots: number[] = [];
    for (const slot of this.usedSlots())
      if (this.isSearchable(slot) && selectedSlots.push(slot) > maxSlots) return [];
    return selectedSlots;
  }
}
