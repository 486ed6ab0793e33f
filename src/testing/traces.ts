/** Builds the headers and traces of tests. */

import { nodesWith, SYNOD_HEADER } from '../trace-generator/headers.js';
import { type Script, eventsOf } from '../trace-generator/notation.js';
import type { Trace } from '../trace/trace.js';
import type { TraceHeader } from '../trace/wire/wire.js';

/** The kinds from which the checker reconstructs replicated logs and quorums. */
export const RECONSTRUCTED_KINDS = [
  'promise',
  'accept',
  'accepted',
  'restart',
  'snapshot',
  'configure',
];

export const colocated = (ids: readonly string[]): TraceHeader['nodes'] =>
  nodesWith(['acceptor', 'leader', 'learner'], ids);

/** The default is single-decree Paxos in total order, with majorities and integer ballots. */
export const buildHeader = (fields: Partial<TraceHeader>): TraceHeader => ({
  ...SYNOD_HEADER,
  version: '1.5',
  nodes: colocated(['n1', 'n2', 'n3']),
  complete: RECONSTRUCTED_KINDS,
  ...fields,
});

/** Reads the script in the notation of the header's profile. Its first event is on line 2. */
export const buildTrace = (header: TraceHeader, script: Script, file = 'run'): Trace => ({
  file,
  headerLine: 1,
  warnings: [],
  header,
  events: eventsOf(header.profile, script).map((event, index) => ({ event, line: index + 2 })),
});

/** Returns a per-node trace for each node, in a file of the node's name. */
export function buildNodeTraces(header: TraceHeader, script: Script): Trace[] {
  const events = eventsOf(header.profile, script);
  return header.nodes.map(({ id }) => {
    const ownEvents = events.filter(({ at }) => at === id).map((event, i) => ({ ...event, i }));
    return buildTrace({ ...header, order: 'per-node' }, ownEvents, id);
  });
}
