/**
 * Tracks the slots that no event has named. All such slots between two boundaries have seen the
 * same events, so they share one state.
 */
import { NO_BALLOTS } from './own-ballots.js';
import type { OwnBallots } from './own-ballots.js';
import type { Shape, Standing, TransitionOutcome } from './slot-states.js';

/** The unnamed slots from `from` up to the start of the next range. */
export interface Stretch extends Standing {
  readonly from: number;
  /** The state of a slot after the first `appliedCount` multi-slot events. */
  shape: Shape;
  own: OwnBallots;
  seen: number;
}

export class UnnamedSlots {
  private readonly all: Stretch[];

  constructor(initialState: Shape) {
    this.all = [{ from: 0, shape: initialState, own: NO_BALLOTS, seen: 0 }];
  }

  /** The last range, which has no end. */
  get last(): Stretch {
    return this.all.at(-1)!;
  }

  private of(slot: number): Stretch {
    return this.all[this.placeOf(slot)]!;
  }

  /**
   * Returns the slot's range after applying up to `eventCount` multi-slot events. It stops before a
   * candidate violation, which each slot must find for itself. `applyEvent` returns undefined for
   * an event that does not affect the range.
   */
  upToDate(
    slot: number,
    eventCount: number,
    applyEvent: (range: Stretch, eventIndex: number) => TransitionOutcome | undefined,
  ): Stretch {
    const range = this.of(slot);
    for (; range.seen < eventCount; range.seen++) {
      const outcome = applyEvent(range, range.seen);
      if (outcome === undefined) continue;
      if (outcome.step.suspects.length > 0) break;
      range.shape = outcome.step.to;
      range.own = outcome.own;
    }
    return range;
  }

  /** Starts a new range at this slot, because the next event affects the two sides differently. */
  cut(slot: number): void {
    const index = this.placeOf(slot);
    const { from, shape, own, seen } = this.all[index]!;
    if (from !== slot) this.all.splice(index + 1, 0, { from: slot, shape, own, seen });
  }

  *shapes(): Generator<Shape> {
    for (const { shape } of this.all) yield shape;
  }

  private placeOf(slot: number): number {
    let [low, high] = [0, this.all.length - 1];
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (this.all[middle]!.from <= slot) low = middle;
      else high = middle - 1;
    }
    return low;
  }
}
