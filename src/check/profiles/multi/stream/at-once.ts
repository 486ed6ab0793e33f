/**
 * Selects the slots in which a multi-slot event can cause a violation, so that eager checking need
 * not apply each election to every slot. A skipped slot catches up before its next own event, or at
 * the end. eager-slots.test.ts compares this with applying every event to every slot.
 */
import type { Ballot } from '../../../../../model/words.js';
import type { TraceEvent } from '../../../../trace/wire/wire.js';
import type { LiveTerms } from '../slots/live-terms.js';
import type { SlotPages } from '../slots/slot-pages.js';
import type { Shapes } from '../slots/slot-states.js';
import type { Broad } from '../slots/slots.js';

export class AtOnce {
  /** The highest ballot of all events so far. */
  private highest: Ballot = 0;
  /** Every used slot below this one has a chosen value. */
  private settled = 0;

  constructor(
    private readonly terms: LiveTerms,
    private readonly pages: SlotPages,
    private readonly shapes: Shapes,
  ) {}

  /** Records the event's ballots. Call it after the event has been checked. */
  see(event: TraceEvent): void {
    for (const ballot of this.terms.ballotsOf(event))
      if (ballot > this.highest) this.highest = ballot;
  }

  /** Records the first event of a slot. */
  begin(slot: number): void {
    this.settled = Math.min(this.settled, slot);
  }

  /** Yields the slots in which this event may cause a violation. */
  *slots(multiSlotEvent: Broad): Generator<number> {
    const from = this.lowest(multiSlotEvent);
    if (multiSlotEvent.event.kind === 'promise' && from > multiSlotEvent.from)
      yield* this.open(multiSlotEvent.from, from);
    yield* this.pages.between(from, Infinity);
  }

  /** Returns the slot from which on the event may cause a violation in any slot, or Infinity. */
  private lowest({ event, from, floor, opening }: Broad): number {
    const ballots = this.terms.ballotsOf(event);
    switch (event.kind) {
      case 'crash':
        return Infinity;
      case 'prepare':
        return ballots[0]! > this.highest && opening !== 'open' ? Infinity : from;
      case 'promise':
        return ballots[0]! >= this.highest ? Math.max(from, floor) : from;
      case 'restart':
      case 'state':
        // No acceptor can have promised more than the highest ballot so far.
        return event.votes === undefined &&
          !(event.kind === 'restart' && this.terms.header.durable === 'none') &&
          (event.promised === undefined || (ballots.length > 0 && ballots[0]! >= this.highest))
          ? Infinity
          : from;
      default:
        return from;
    }
  }

  /**
   * Yields the used slots in [from, end) that have no chosen value, and so must not have been
   * trimmed.
   */
  private *open(from: number, end: number): Generator<number> {
    let areAllDecided = from <= this.settled;
    for (const slot of this.pages.between(Math.max(from, this.settled), end)) {
      const stateId = this.pages.stateOf(slot);
      if (stateId <= 0 || this.shapes.of(stateId - 1).state.chosen.length > 0) continue;
      if (areAllDecided) this.settled = slot;
      areAllDecided = false;
      yield slot;
    }
    if (areAllDecided) this.settled = Math.max(this.settled, end);
  }
}
