/** Minimizes a register trace whose client operations are not linearizable. */

import { minimizeList } from '../../../base/minimize.js';
import { checkTrace } from '../../../check/pipeline.js';
import type { Finding } from '../../../check/rules/finding.js';
import type { MinimizedTrace } from '../../../check/shrink.js';
import { type Trace, type TracedEvent, positionInTrace } from '../../../trace/trace.js';

const findNonLinearizable = (trace: Trace): Finding | undefined =>
  checkTrace(trace, 'log', { explorations: { left: 0 } }).findings.find(
    ({ rule, unresolved }) => rule === 'linearizable' && unresolved !== true,
  );

/**
 * Removes the events after the violation, and the reads that it does not need. Writes stay, because
 * removing a write could make a correct read look wrong. Returns null if there is no such violation.
 */
export function shrinkHistory(trace: Trace): MinimizedTrace | null {
  const finding = findNonLinearizable(trace);
  if (finding === undefined) return null;
  const prefix = trace.events.filter(({ line }) => line <= finding.line);
  const reads = groupReads(prefix);
  const readEvents = new Set(reads.flat());
  const eventsWith = (keptReads: readonly TracedEvent[][]): TracedEvent[] => {
    const keptEvents = new Set(keptReads.flat());
    return prefix.filter((event) => !readEvents.has(event) || keptEvents.has(event));
  };
  const reproduces = (keptReads: readonly TracedEvent[][]): boolean =>
    findNonLinearizable({ ...trace, events: eventsWith(keptReads) })?.line === finding.line;
  const events = reproduces(reads)
    ? eventsWith(minimizeList(reads, (subset) => (reproduces(subset) ? subset : null)))
    : trace.events;
  return {
    header: { ...trace.header, ...('events' in trace.header && { events: events.length }) },
    events: events.map(({ event }) => event),
    finding,
    place: positionInTrace(trace, finding.line),
    whole: trace.events.length,
  };
}

const COMPLETION_KINDS: ReadonlySet<string> = new Set(['returned', 'unknown', 'failed']);

/** Returns the events of each read: its start, and its completion if there is one. */
function groupReads(events: readonly TracedEvent[]): TracedEvent[][] {
  const reads: TracedEvent[][] = [];
  const pendingReads = new Map<string, TracedEvent[]>();
  for (const tracedEvent of events) {
    const { event } = tracedEvent;
    const key = JSON.stringify([event.at, 'op' in event ? event.op : null]);
    if (event.kind === 'propose' && event.does === 'read') {
      reads.push([tracedEvent]);
      pendingReads.set(key, reads.at(-1)!);
    } else if (event.kind === 'propose') pendingReads.delete(key);
    else if (COMPLETION_KINDS.has(event.kind)) {
      pendingReads.get(key)?.push(tracedEvent);
      pendingReads.delete(key);
    }
  }
  return reads;
}
