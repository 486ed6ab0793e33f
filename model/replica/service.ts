/**
 * A model of the service on top of a replicated log: clients retry requests, leaders batch them,
 * and replicas skip duplicates and exchange snapshots. Agreement within a slot is checked by log.ts,
 * so here a slot has at most one proposal, which is either chosen or abandoned.
 *
 * A retry or a delayed copy can reach a leader at any time, so a leader may propose a request in
 * any number of slots. Sending a request is no step of its own: it begins as late as it can, just
 * before it is proposed. Requests and slots count from 1.
 */

import { allows } from '../guard.js';
import { withProvenSymmetry } from '../properties/proven-symmetry.js';
import type { Protocol, ProtocolStep } from '../protocol.js';
import { executedOnce } from '../rules/command-rules.js';
import { replaceAt, swapWithNext } from '../util/lists.js';
import { serviceProperties } from './service-properties.js';
import type {
  Batch,
  Proposal,
  Service,
  ServiceAction,
  ServiceMachine,
  ServiceNode,
} from './service-state.js';

export interface ServiceBounds {
  readonly nodes: number;
  readonly slots: number;
  readonly requests: number;
}

/** The decisions of a server. Each buggy variant replaces one of them. */
export interface ServiceParts {
  /** Returns the command lists that a replica may go through for a chosen batch. */
  readonly commandOrders: (batch: Batch) => readonly Batch[];
  /** Returns the duplicate table after a request was executed. */
  readonly remember: (table: Batch, request: number) => Batch;
  readonly snapshotOf: (machine: ServiceMachine, log: Service['log']) => ServiceMachine;
  /** Whether a free slot may get requests instead of the no-op, given the slots above it. */
  readonly mayProposeRequests: (higherSlots: Service['log']) => boolean;
  /** Whether a request in this proposal may be answered. */
  readonly mayReply: (proposal: Proposal) => boolean;
  /** Whether a request may be reported as failed, given the proposals that hold it. */
  readonly mayFail: (proposals: readonly Proposal[]) => boolean;
}

const referenceParts: ServiceParts = {
  commandOrders: (batch) => [batch],
  remember: (table, request) => [...table, request].sort((left, right) => left - right),
  snapshotOf: (machine) => machine,
  mayProposeRequests: (higherSlots) => higherSlots.every((higher) => higher?.isChosen !== true),
  mayReply: ({ isChosen }) => isChosen,
  mayFail: (proposals) => proposals.length === 0,
};

type ServiceStep = ProtocolStep<Service, ServiceAction>;

/** Returns the no-op and every batch of one or two different requests. */
const batchesOf = (requests: readonly number[]): Batch[] => [
  [],
  ...requests.map((request) => [request]),
  ...requests.flatMap((first) =>
    requests.flatMap((second) => (first === second ? [] : [[first, second]])),
  ),
];

/**
 * Returns the highest slot that a reply has acknowledged, or 0. A request that is chosen in several
 * slots counts in the lowest, where it takes effect.
 */
function highestAcknowledgedSlot({ log, replies }: Service): number {
  const slotOf = (request: number): number =>
    log.findIndex((proposal) => proposal?.isChosen === true && proposal.batch.includes(request)) +
    1;
  return Math.max(
    0,
    ...replies.map((reply, index) => (reply === 'returned' ? slotOf(index + 1) : 0)),
  );
}

/** Returns `follows` after a proposal. A request that no slot holds yet begins with it. */
function followsAfter(state: Service, slot: number, batch: Batch): Service['follows'] {
  const acknowledgedSlot = highestAcknowledgedSlot(state);
  if (acknowledgedSlot < slot) return state.follows;
  const isNew = (request: number): boolean =>
    batch.includes(request) &&
    state.replies[request - 1] === 'none' &&
    state.log.every((proposal) => proposal?.batch.includes(request) !== true);
  return state.follows.map((earlier, index) => (isNew(index + 1) ? acknowledgedSlot : earlier));
}

function* logSteps(parts: ServiceParts, state: Service): Generator<ServiceStep> {
  // A server that reports a failure also makes sure that the request is never proposed again.
  const requests = state.replies.flatMap((reply, index) => (reply === 'failed' ? [] : [index + 1]));
  for (const [index, proposal] of state.log.entries()) {
    const slot = index + 1;
    const step = (
      action: ServiceAction,
      after: Proposal | null,
      follows = state.follows,
    ): ServiceStep => ({
      action,
      next: { ...state, log: replaceAt(state.log, index, after), follows },
    });
    if (proposal === null) {
      const candidates = parts.mayProposeRequests(state.log.slice(slot)) ? requests : [];
      for (const batch of batchesOf(candidates))
        yield step(
          { kind: 'propose', slot, batch },
          { batch, isChosen: false },
          followsAfter(state, slot, batch),
        );
    } else if (!proposal.isChosen) {
      yield step({ kind: 'choose', slot }, { ...proposal, isChosen: true });
      yield step({ kind: 'abandon', slot }, null);
    }
  }
}

function* replySteps(parts: ServiceParts, state: Service): Generator<ServiceStep> {
  for (const [index, reply] of state.replies.entries()) {
    if (reply !== 'none') continue;
    const request = index + 1;
    const withReply = (sent: 'returned' | 'failed'): Service => ({
      ...state,
      replies: replaceAt(state.replies, index, sent),
    });
    const proposals: Proposal[] = [];
    for (const [slotIndex, proposal] of state.log.entries()) {
      if (proposal?.batch.includes(request) !== true) continue;
      proposals.push(proposal);
      if (parts.mayReply(proposal))
        yield {
          action: { kind: 'reply', request, slot: slotIndex + 1 },
          next: withReply('returned'),
        };
    }
    if (parts.mayFail(proposals))
      yield { action: { kind: 'fail', request }, next: withReply('failed') };
  }
}

function applyCommands(
  parts: ServiceParts,
  machine: ServiceMachine,
  commands: Batch,
): ServiceMachine {
  let { table } = machine;
  const steps = commands.map((request) => {
    // The table does not record slots, and the guard needs one only for its message.
    const executedIn = table.includes(request) ? machine.history.length : undefined;
    const isExecuted = allows(executedOnce, { request, executedIn });
    if (isExecuted) table = parts.remember(table, request);
    return { request, isExecuted };
  });
  return { history: [...machine.history, steps], table };
}

function* replicaSteps(parts: ServiceParts, state: Service, node: number): Generator<ServiceStep> {
  const { machine, snapshot } = state.nodes[node]!;
  const step = (action: ServiceAction, after: ServiceNode): ServiceStep => ({
    action,
    next: { ...state, nodes: replaceAt(state.nodes, node, after) },
  });
  const lastSlot = machine.history.length;
  const proposal = state.log[lastSlot];
  if (proposal?.isChosen === true)
    for (const commands of parts.commandOrders(proposal.batch))
      yield step(
        { kind: 'apply', node, slot: lastSlot + 1 },
        { machine: applyCommands(parts, machine, commands), snapshot },
      );
  const taken = parts.snapshotOf(machine, state.log);
  if (taken.history.length > snapshot.history.length)
    yield step({ kind: 'snapshot', node }, { machine, snapshot: taken });
  yield step({ kind: 'restart', node }, { machine: snapshot, snapshot });
  for (const [from, { snapshot: received }] of state.nodes.entries())
    if (from !== node && received.history.length > lastSlot)
      yield step({ kind: 'install', node, from }, { machine: received, snapshot: received });
}

/**
 * Returns the model. Its nodes are interchangeable in every variant, because `ServiceParts` never
 * see a node's index. service.test.ts verifies that.
 */
export function service(
  { nodes, slots, requests }: ServiceBounds,
  overrides: Partial<ServiceParts> = {},
): Protocol<Service, ServiceAction> {
  const parts = { ...referenceParts, ...overrides };
  const empty: ServiceMachine = { history: [], table: [] };
  return withProvenSymmetry<Service, ServiceAction>({
    initial: {
      log: Array.from({ length: slots }, () => null),
      replies: Array.from({ length: requests }, () => 'none'),
      follows: Array.from({ length: requests }, () => 0),
      nodes: Array.from({ length: nodes }, () => ({ machine: empty, snapshot: empty })),
    },
    next: (state) => [
      ...logSteps(parts, state),
      ...replySteps(parts, state),
      ...state.nodes.flatMap((_, node) => [...replicaSteps(parts, state, node)]),
    ],
    properties: serviceProperties(slots),
    exchanges: Array.from({ length: nodes - 1 }, (_, index) => (state: Service) => ({
      ...state,
      nodes: swapWithNext(state.nodes, index),
    })),
  });
}
