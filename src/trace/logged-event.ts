/**
 * Links the events that the checker derives, by relabelling, completing or replacing an event, to
 * the events of the input. Reports quote only the latter.
 */

import type { TraceEvent } from './wire/wire.js';

const loggedEvents = new WeakMap<TraceEvent, TraceEvent>();

/** Returns the event as it was logged. */
export const loggedEventOf = (event: TraceEvent): TraceEvent => loggedEvents.get(event) ?? event;

/** Records that `event` stands for `source`, and returns `event`. */
export function derivedFrom(source: TraceEvent, event: TraceEvent): TraceEvent {
  if (event !== source) loggedEvents.set(event, loggedEventOf(source));
  return event;
}
