/**
 * Recognizes a promise that may be one page of a longer promise, logged without `upto`. This guess
 * affects only a report's advice, never the verdict.
 */
import type { TraceEvent } from '../../../../trace/wire/wire.js';

/** A symbol survives copies of an event, and stays out of written traces. */
const MAY_END_EARLIER = Symbol('mayEndEarlier');

interface SpanningEvent {
  readonly event: TraceEvent;
  readonly from: number;
  readonly upto: number;
  readonly namedSlots: readonly number[];
}

/**
 * Returns true if the reports of an unbounded promise stop before the slot. A promise without any
 * report looks like a page only if its acceptor continues it in the same election.
 */
export function mayEndBefore(
  slot: number,
  { event, from, upto, namedSlots }: SpanningEvent,
  election: readonly SpanningEvent[],
): boolean {
  if (event.kind !== 'promise' || upto < Infinity) return false;
  if (namedSlots.length > 0) return namedSlots.every((namedSlot) => namedSlot < slot);
  return election.some(
    (other) =>
      other.event.kind === 'promise' &&
      other.event.at === event.at &&
      from < other.from &&
      other.from <= slot,
  );
}

export const asPossiblePage = <T extends TraceEvent>(event: T): T => ({
  ...event,
  [MAY_END_EARLIER]: true,
});

/** Returns true if a promise in a slot's trace may not have been meant for that slot. */
export const isPossiblePage = (event: TraceEvent | undefined): boolean =>
  event !== undefined && MAY_END_EARLIER in event;
