/**
 * Tracks the slots that have had no event of their own, only events that cover many slots, such as
 * prepares and promises. These slots form ranges. All slots of a range have seen the same events,
 * so they share one state.
 */

import { NO_BALLOTS, type SlotBallots } from './slot-ballots.js';
import type { CanonicalState, SlotState, TransitionOutcome } from './state-cache.js';

/**
 * A range of slots that no event has named yet, and that therefore share one state. It runs from
 * `from` to the start of the next range.
 */
export interface SlotRange extends SlotState {
  readonly from: number;
  /**
   * The state of each slot in this range, after the first `appliedCount` of the events that cover
   * many slots.
   */
  canonical: CanonicalState;
  slotBallots: SlotBallots;
  appliedCount: number;
}

export class UnnamedSlots {
  private readonly ranges: SlotRange[];

  constructor(initialState: CanonicalState) {
    this.ranges = [{ from: 0, canonical: initialState, slotBallots: NO_BALLOTS, appliedCount: 0 }];
  }

  /** The highest range of slots that no event has named yet. It has no upper end. */
  get lastRange(): SlotRange {
    return this.ranges.at(-1)!;
  }

  private rangeOf(slot: number): SlotRange {
    return this.ranges[this.indexOfRange(slot)]!;
  }

  /**
   * Applies up to `eventCount` multi-slot events to the range that contains `slot`, and returns
   * that range. It stops before an event that may violate a rule, so that each slot applies and
   * reports that event separately. `applyEvent` returns undefined for an event that does not affect
   * the range.
   */
  advance(
    slot: number,
    eventCount: number,
    applyEvent: (range: SlotRange, eventIndex: number) => TransitionOutcome | undefined,
  ): SlotRange {
    const range = this.rangeOf(slot);
    for (; range.appliedCount < eventCount; range.appliedCount++) {
      const outcome = applyEvent(range, range.appliedCount);
      if (outcome === undefined) continue;
      if (outcome.transition.suspectedRules.length > 0) break;
      range.canonical = outcome.transition.nextState;
      range.slotBallots = outcome.slotBallots;
    }
    return range;
  }

  /**
   * Starts a new range at `slot`, because the next multi-slot event affects the slots below it
   * differently.
   */
  splitAt(slot: number): void {
    const index = this.indexOfRange(slot);
    const { from, canonical, slotBallots, appliedCount } = this.ranges[index]!;
    if (from !== slot)
      this.ranges.splice(index + 1, 0, { from: slot, canonical, slotBallots, appliedCount });
  }

  *states(): Generator<CanonicalState> {
    for (const { canonical } of this.ranges) yield canonical;
  }

  private indexOfRange(slot: number): number {
    let [low, high] = [0, this.ranges.length - 1];
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (this.ranges[middle]!.from <= slot) low = middle;
      else high = middle - 1;
    }
    return low;
  }
}
