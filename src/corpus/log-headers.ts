/** The nodes and trace headers shared by the handwritten and the simulated Multi-Paxos traces. */
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';

export const ACCEPTORS = ['a1', 'a2', 'a3'];
export const LEADERS = ['p1', 'p2'];
export const LEARNERS = ['l1', 'l2'];
const COMPLETE_KINDS = [
  'prepare',
  'promise',
  'accept',
  'accepted',
  'decided',
  'applied',
  'crash',
  'restart',
  'snapshot',
  'propose',
];

/** Returns the trace header for runs without reconfiguration. */
export const logHeader = (
  title: string,
  complete: readonly string[] = COMPLETE_KINDS,
): TraceHeader => ({
  format: 'paxos-trace',
  version: '1.0',
  title,
  profile: 'multi',
  nodes: [
    ...ACCEPTORS.map((id) => ({ id, roles: ['acceptor' as const] })),
    ...LEADERS.map((id) => ({ id, roles: ['leader' as const] })),
    ...LEARNERS.map((id) => ({ id, roles: ['learner' as const] })),
  ],
  quorums: { kind: 'majority' },
  ballots: { kind: 'integer' },
  order: 'total',
  complete: [...complete],
  durable: 'before-send',
  noop: 'noop',
  source: { implementation: 'paxcheck simulation' },
});

export const RECONFIGURABLE_ACCEPTORS = [...ACCEPTORS, 'a4', 'a5'];

/**
 * Returns the trace header for runs with reconfiguration: five acceptors, of which the first three
 * are the initial members.
 */
export const configuredHeader = (
  title: string,
  complete: readonly string[] = [...COMPLETE_KINDS, 'configure'],
): TraceHeader => {
  const header = logHeader(title, complete);
  return {
    ...header,
    nodes: [
      ...RECONFIGURABLE_ACCEPTORS.map((id) => ({ id, roles: ['acceptor' as const] })),
      ...header.nodes.filter(({ roles }) => !roles.includes('acceptor')),
    ],
    quorums: {
      kind: 'weighted',
      weights: Object.fromEntries(
        RECONFIGURABLE_ACCEPTORS.map((id) => [id, ACCEPTORS.includes(id) ? 1 : 0]),
      ),
      phase1: 2,
      phase2: 2,
    },
  };
};

/** Returns the lines of a handwritten trace: the header with its id and event count, then the events. */
export const handwrittenLines = (
  header: TraceHeader,
  id: string,
  events: readonly TraceEvent[],
): [TraceHeader, ...TraceEvent[]] => [
  { ...header, id, source: { implementation: 'written by hand' }, events: events.length },
  ...events,
];
