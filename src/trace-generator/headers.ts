/** The nodes and trace headers shared by the handwritten and the simulated traces. */

import type { TraceHeader } from '../trace/wire/wire.js';

type Nodes = TraceHeader['nodes'];

export const ACCEPTORS = ['a1', 'a2', 'a3'];
export const LEADERS = ['p1', 'p2'];
export const LEARNERS = ['l1', 'l2'];
export const RECONFIGURABLE_ACCEPTORS = [...ACCEPTORS, 'a4', 'a5'];
const LOG_KINDS = [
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

export const nodesWith = (roles: Nodes[number]['roles'], ids: readonly string[]): Nodes =>
  ids.map((id) => ({ id, roles }));

/** Returns these acceptors, two leaders, two learners and these clients, each with one role. */
export const clusterOf = (acceptors: readonly string[], clients: readonly string[] = []): Nodes => [
  ...nodesWith(['acceptor'], acceptors),
  ...nodesWith(['leader'], LEADERS),
  ...nodesWith(['learner'], LEARNERS),
  ...nodesWith(['client'], clients),
];

/** The header of a handwritten single-decree trace. The other headers are variations of it. */
export const SYNOD_HEADER: TraceHeader = {
  format: 'paxos-trace',
  version: '1.0',
  profile: 'synod',
  nodes: clusterOf(ACCEPTORS, ['c1']),
  quorums: { kind: 'majority' },
  ballots: { kind: 'integer' },
  order: 'total',
  complete: ['prepare', 'promise', 'accept', 'accepted', 'nack', 'decided', 'crash', 'restart'],
  durable: 'before-send',
  source: { implementation: 'scripted example' },
};

/** Returns the header for Multi-Paxos runs without reconfiguration. */
export const logHeader = (title: string, complete: readonly string[] = LOG_KINDS): TraceHeader => ({
  ...SYNOD_HEADER,
  title,
  profile: 'multi',
  nodes: clusterOf(ACCEPTORS),
  complete: [...complete],
  noop: 'noop',
  source: { implementation: 'paxcheck simulation' },
});

/**
 * Returns the header for runs with reconfiguration: five acceptors, of which the first three are
 * the initial members.
 */
export const configuredHeader = (
  title: string,
  complete: readonly string[] = [...LOG_KINDS, 'configure'],
): TraceHeader => ({
  ...logHeader(title, complete),
  nodes: clusterOf(RECONFIGURABLE_ACCEPTORS),
  quorums: {
    kind: 'weighted',
    weights: { a1: 1, a2: 1, a3: 1, a4: 0, a5: 0 },
    phase1: 2,
    phase2: 2,
  },
});
