/** Mutants of the service in service.ts. Each violates one rule about commands or replies. */

import type { SERVICE_INVARIANTS } from './service-properties.js';
import type { ServiceParts } from './service.js';

export interface ServiceMutant {
  readonly id: string;
  readonly role: 'leader' | 'learner';
  readonly title: string;
  readonly rule: keyof typeof SERVICE_INVARIANTS;
  readonly parts: Partial<ServiceParts>;
}

export const SERVICE_MUTANTS: readonly ServiceMutant[] = [
  {
    id: 'M15',
    role: 'learner',
    title: 'the replica has no duplicate table, so it executes a retried request again',
    rule: 'executed-once',
    parts: { remember: (table) => table },
  },
  {
    id: 'M16',
    role: 'learner',
    title: 'a snapshot omits the duplicate table',
    rule: 'executed-once',
    parts: { snapshotOf: ({ history }) => ({ history, table: [] }) },
  },
  {
    id: 'M17',
    role: 'learner',
    title: 'the replica executes a batch in any order, as when it iterates over a hash map',
    rule: 'same-commands',
    parts: { commandOrders: (batch) => [batch, [...batch].reverse()] },
  },
  {
    id: 'M18',
    role: 'learner',
    title: 'the replica executes only the first command of a batch',
    rule: 'batch-is-whole',
    parts: { commandOrders: (batch) => [batch.slice(0, 1)] },
  },
  {
    id: 'M19',
    role: 'leader',
    title: 'the leader replies to the client before a quorum has voted',
    rule: 'reply-is-chosen',
    parts: { mayReply: () => true },
  },
  {
    id: 'M20',
    role: 'leader',
    title: 'the leader reports a timeout as a failure, although its proposal can still be chosen',
    rule: 'failed-has-no-effect',
    parts: { mayFail: (proposals) => proposals.every(({ isChosen }) => !isChosen) },
  },
  {
    id: 'M21',
    role: 'learner',
    title: 'a snapshot claims to cover a slot that is proposed but not yet chosen',
    rule: 'snapshot-is-chosen',
    parts: {
      snapshotOf: (machine, log) =>
        log[machine.history.length]?.isChosen === false
          ? { ...machine, history: [...machine.history, []] }
          : machine,
    },
  },
  {
    id: 'M22',
    role: 'leader',
    title: 'the leader fills a gap below an answered slot with a new request instead of a no-op',
    rule: 'write-follows-reply',
    parts: { mayProposeRequests: () => true },
  },
];
