/** Converts a run of the model of clients and commands to the lines of a Multi-Paxos trace. */

import type { ProtocolStep } from '../../model/protocol.js';
import type { Batch, Service, ServiceAction } from '../../model/replica/service-state.js';

type ServiceStep = ProtocolStep<Service, ServiceAction>;

const LEADER = 'p1';
const ACCEPTORS = ['a1', 'a2', 'a3'];

export const replicaName = (node: number): string => `n${node + 1}`;
export const requestName = (request: string | number): string => `r${request}`;

const batchFields = (batch: Batch): object => ({
  value: batch.map(requestName).join('+') || 'noop',
  ops: batch.map(requestName),
});

const headerOf = ({ nodes, replies }: Service, events: number): object => ({
  format: 'paxos-trace',
  version: '1.4',
  profile: 'multi',
  nodes: [
    ...ACCEPTORS.map((id) => ({ id, roles: ['acceptor'] })),
    { id: LEADER, roles: ['leader'] },
    ...nodes.map((_, node) => ({ id: replicaName(node), roles: ['learner'] })),
    ...replies.map((_, index) => ({ id: `c${index + 1}`, roles: ['client'] })),
  ],
  quorums: { kind: 'majority' },
  ballots: { kind: 'integer' },
  order: 'total',
  complete: [
    ...['propose', 'prepare', 'promise', 'accept', 'accepted'],
    ...['executed', 'skipped', 'applied', 'snapshot', 'restart'],
  ],
  durable: 'before-send',
  noop: 'noop',
  since: 0,
  source: { implementation: 'paxcheck explore --protocol commands' },
  events,
});

/**
 * The model has no ballots, so each proposal gets a new ballot for its slot alone. a3 votes at once,
 * and a1 completes the quorum if the proposal is chosen. Only a1 and a2 promise, so a later ballot
 * never hears of an abandoned proposal.
 */
export function serviceTrace(initial: Service, steps: readonly ServiceStep[]): object[] {
  const events: object[] = [];
  const ballotBySlot = new Map<number, number>();
  const sentRequests = new Set<number>();
  const log = (at: string, kind: string, fields: object = {}): void => {
    events.push({ at, kind, ...fields });
  };
  const send = (request: number): void => {
    sentRequests.add(request);
    log(`c${request}`, 'propose', { op: requestName(request), value: requestName(request) });
  };

  function logStep({ action, next }: ServiceStep): void {
    const batchIn = (slot: number): object => batchFields(next.log[slot - 1]!.batch);
    const logSnapshot = (node: number): void => {
      const upto = next.nodes[node]!.snapshot.history.length;
      if (upto > 0) log(replicaName(node), 'snapshot', { upto });
    };
    switch (action.kind) {
      case 'propose': {
        const { slot, batch } = action;
        const ballot = (ballotBySlot.get(slot) ?? 0) + 1;
        ballotBySlot.set(slot, ballot);
        // A request that was already answered is a delayed copy, not a retry.
        for (const request of batch) if (next.replies[request - 1] === 'none') send(request);
        log(LEADER, 'prepare', { slot, ballot });
        for (const acceptor of ['a1', 'a2']) log(acceptor, 'promise', { slot, ballot, votes: [] });
        log(LEADER, 'accept', { slot, ballot, ...batchIn(slot) });
        log('a3', 'accepted', { slot, ballot, ...batchIn(slot) });
        break;
      }
      case 'choose': {
        const { slot } = action;
        log('a1', 'accepted', { slot, ballot: ballotBySlot.get(slot), ...batchIn(slot) });
        break;
      }
      case 'abandon':
        break;
      case 'reply':
        log(`c${action.request}`, 'returned', {
          op: requestName(action.request),
          slot: action.slot,
        });
        break;
      case 'fail':
        if (!sentRequests.has(action.request)) send(action.request);
        log(`c${action.request}`, 'failed', { op: requestName(action.request) });
        break;
      case 'apply': {
        const { node, slot } = action;
        for (const { request, isExecuted } of next.nodes[node]!.machine.history.at(-1)!)
          log(replicaName(node), isExecuted ? 'executed' : 'skipped', {
            slot,
            op: requestName(request),
          });
        log(replicaName(node), 'applied', { slot, ...batchIn(slot) });
        break;
      }
      case 'restart':
        log(replicaName(action.node), 'restart');
        logSnapshot(action.node);
        break;
      case 'snapshot':
      case 'install':
        logSnapshot(action.node);
    }
  }

  steps.forEach(logStep);
  return [headerOf(initial, events.length), ...events];
}
