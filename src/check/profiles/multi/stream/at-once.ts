/**
 * Who wants to know at once what is wrong need not have all slots told of each election: in most of them nothing can be wrong by it. What is passed over
 * here a slot hears before anything else is said of it, or at the end. at-once.test.ts compares that with telling all slots.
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
  /** In all slots below something is chosen, or nothing was said of them. */
  private settled = 0;

  constructor(
    private readonly terms: LiveTerms,
    private readonly pages: SlotPages,
    private readonly shapes: Shapes,
  ) {}

  /** Comes after everything else that is done with the event. */
  see(event: TraceEvent): void {
    for (const ballot of this.terms.ballotsOf(event))
      if (ballot > this.highest) this.highest = ballot;
  }

  /** Something is said of this slot for the first time. */
  begin(slot: number): void {
    this.settled = Math.min(this.settled, slot);
  }

  /** The slots in which something may be wrong by this event. */
  *slots(broad: Broad): Generator<number> {
    const from = this.lowest(broad);
    if (broad.event.kind === 'promise' && from > broad.from) yield* this.open(broad.from, from);
    yield* this.pages.between(from, Infinity);
  }

  /** From here on it may be wrong in any slot. */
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
        // Nobody can have promised more than that.
        return event.votes === undefined &&
          !(event.kind === 'restart' && this.terms.header.durable === 'none') &&
          (event.promised === undefined || (ballots.length > 0 && ballots[0]! >= this.highest))
          ? Infinity
          : from;
      default:
        return from;
    }
  }

  /** Slots in which nothing is chosen: nobody may have trimmed them. */
  private *open(from: number, end: number): Generator<number> {
    let areSettled = from <= this.settled;
    for (const slot of this.pages.between(Math.max(from, this.settled), end)) {
      const id = this.pages.stateOf(slot);
      if (id <= 0 || this.shapes.of(id - 1).state.chosen.length > 0) continue;
      if (areSettled) this.settled = slot;
      areSettled = false;
      yield slot;
    }
    if (areSettled) this.settled = Math.max(this.settled, end);
  }
}
