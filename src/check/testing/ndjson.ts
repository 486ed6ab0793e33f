/** Writes generated logs as trace files. */

import { buildHeader, colocated } from '../../testing/traces.js';
import type { TraceHeader } from '../../trace/wire/wire.js';
import { type GeneratedLog, type LogEvent, NODES } from './log.js';

export function headerOf(log: GeneratedLog): TraceHeader {
  return buildHeader({
    version: '1.3',
    ...(log.id !== undefined && { id: log.id }),
    profile: log.profile,
    ...(log.profile === 'whole-log' && { stamp: 'entry' }),
    nodes: colocated(NODES),
    ...(log.profile === 'fast' && { fastQuorums: { kind: 'flexible', phase1: 2, phase2: 3 } }),
    order: log.order,
    complete: [...log.complete],
    source: { implementation: 'simulator' },
    ...(log.isLossy && { 'x-log': lossyProvenance(log) }),
  });
}

const lossyProvenance = ({ complete, events }: GeneratedLog): Record<string, unknown> => ({
  map: 'simulator',
  files: ['simulator.log'],
  hasInferredMembers: false,
  isLossy: true,
  limits: [],
  neverLogged: complete.filter((kind) => !events.some((event) => event.kind === kind)),
  unreadable: [],
});

/**
 * Returns one list of events for each node that has events. Each event gets its per-node index `i`.
 */
export const eventsByNode = ({ events }: GeneratedLog): LogEvent[][] =>
  NODES.map((node) =>
    events.filter(({ at }) => at === node).map((event, i) => ({ ...event, i })),
  ).filter((nodeEvents) => nodeEvents.length > 0);

/** Returns a trace file with the log's header and these events. */
export function traceFile(log: GeneratedLog, events: readonly LogEvent[]): string {
  const header = {
    ...headerOf(log),
    ...(log.hasEventCount && { version: '1.6', since: 0, events: events.length }),
  };
  return [header, ...events].map((line) => `${JSON.stringify(line)}\n`).join('');
}

/**
 * Returns the log as one trace file. Per-node events are grouped by node, which hides their real
 * order.
 */
export const singleFile = (log: GeneratedLog): string =>
  traceFile(log, log.order === 'total' ? log.events : eventsByNode(log).flat());

/** Returns one trace file per node for a per-node log, and otherwise a single file. */
export const separateFiles = (log: GeneratedLog): string[] =>
  log.order === 'total' || log.events.length === 0
    ? [singleFile(log)]
    : eventsByNode(log).map((events) => traceFile(log, events));
