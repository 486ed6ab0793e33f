/**
 * Looks up the trace events around a finding. For a replicated log, the checker retains only the
 * events of slots that have findings.
 */

import { findFirstIndex } from '../../../model/util/lists.js';
import type { CheckResult } from '../../check/pipeline.js';
import type { Finding } from '../../check/rules/finding.js';
import { loggedEventOf } from '../../trace/logged-event.js';
import type { Trace, TracedEvent } from '../../trace/trace.js';

/**
 * Returns the trace that holds the events to which a finding refers. This is the trace of the
 * finding's slot if there is one, and otherwise the full trace.
 */
export const traceOfFinding = (
  { trace, slots }: Pick<CheckResult, 'trace' | 'slots'>,
  { slot }: Pick<Finding, 'slot'>,
): Trace => (slot === undefined ? trace : (slots?.get(slot) ?? trace));

/**
 * Returns the index of the first event at or after `line`, or the number of events if there is
 * none.
 */
export function indexOfLine({ events }: Pick<Trace, 'events'>, line: number): number {
  return findFirstIndex(events, (event) => event.line >= line);
}

/** Undoes the checker's relabelling and inference, so that a report quotes only what was logged. */
export const asQuoted = ({ event, line }: TracedEvent): TracedEvent => ({
  event: loggedEventOf(event),
  line,
});

/**
 * Returns the logged event on a line, or undefined if the line is a header or its event was not retained.
 */
export function eventAt(
  trace: Pick<Trace, 'events'>,
  line: number,
): TracedEvent['event'] | undefined {
  return tracedEventAt(trace, line)?.event;
}

/** Returns the event on a line together with its line number, or undefined if there is none. */
export function tracedEventAt(trace: Pick<Trace, 'events'>, line: number): TracedEvent | undefined {
  const entry = trace.events[indexOfLine(trace, line)];
  return entry?.line === line ? asQuoted(entry) : undefined;
}

/** The maximum number of events to scan when searching backwards for a node's latest events. */
const MAX_SCANNED_EVENTS = 20_000;

/** Returns up to `limit` of the node's latest events before `line`, in trace order. */
export function latestEventsOfNode(
  trace: Pick<Trace, 'events'>,
  node: string,
  line: number,
  limit: number,
): TracedEvent[] {
  const nodeEvents: TracedEvent[] = [];
  const end = indexOfLine(trace, line);
  for (
    let index = end - 1;
    index >= 0 && index > end - MAX_SCANNED_EVENTS && nodeEvents.length < limit;
    index--
  ) {
    if (trace.events[index]!.event.at === node) nodeEvents.unshift(asQuoted(trace.events[index]!));
  }
  return nodeEvents;
}

/**
 * Returns the latest events that the violating node logged before the violation. It omits the
 * events that the finding already lists as related lines in its `because` field.
 */
export const contextEvents = (
  trace: Pick<Trace, 'events'>,
  { at, line, because }: Finding,
  limit: number,
): TracedEvent[] =>
  at === undefined
    ? []
    : latestEventsOfNode(trace, at, line, limit).filter((event) => !because.includes(event.line));
