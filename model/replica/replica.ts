/**
 * A model of replicas that execute a replicated log. They learn decisions in any order, execute
 * them in slot order, take snapshots, and catch up from other replicas' snapshots. Agreement within
 * a slot is checked by log.ts, so here a slot number stands for its chosen command.
 */

import { allows } from '../guard.js';
import { withProvenSymmetry } from '../properties/proven-symmetry.js';
import type { Protocol, ProtocolStep } from '../protocol.js';
import { appliedInOrder } from '../rules/log-rules.js';
import { swapWithNext } from '../util/lists.js';

/**
 * The slots executed so far, in execution order, and the next slot to execute. Slots count from 1.
 */
export interface StateMachine {
  readonly effects: readonly number[];
  readonly next: number;
}

export interface Replica {
  /** The decided slots that the replica has learned and not trimmed. */
  readonly known: readonly number[];
  readonly machine: StateMachine;
  readonly snapshot: StateMachine;
}

export interface Replicas {
  readonly chosen: readonly number[];
  readonly nodes: readonly Replica[];
}

export type ReplicaAction =
  | { readonly kind: 'choose'; readonly slot: number }
  | { readonly kind: 'learn' | 'execute'; readonly node: number; readonly slot: number }
  | { readonly kind: 'snapshot' | 'restart'; readonly node: number }
  | { readonly kind: 'install'; readonly node: number; readonly from: number };

/** The functions that define a replica's behaviour. Each buggy variant replaces one of them. */
export interface ReplicaParts {
  readonly mayExecute: (replica: Replica, slot: number) => boolean;
  /** Returns the snapshot to store. Decisions below the snapshot's `next` slot are then trimmed. */
  readonly snapshotOf: (replica: Replica) => StateMachine;
  /** Returns the state machine after a crash and restart. */
  readonly restored: (replica: Replica) => StateMachine;
}

export const referenceReplica: ReplicaParts = {
  mayExecute: ({ machine: { next } }, slot) =>
    allows(appliedInOrder, { progress: { next, mayRepeat: false }, slot, maySkipSlots: false }),
  snapshotOf: ({ machine }) => machine,
  restored: ({ snapshot }) => snapshot,
};

const EMPTY_MACHINE: StateMachine = { effects: [], next: 1 };

function insertSorted(slots: readonly number[], slot: number): number[] {
  const result = [...slots, slot];
  let index = slots.length;
  for (; index > 0 && slots[index - 1]! > slot; index--) result[index] = slots[index - 1]!;
  result[index] = slot;
  return result;
}

/** Returns the decisions that remain after storing a snapshot. */
function trimmed(known: readonly number[], { next }: StateMachine): readonly number[] {
  let coveredCount = 0;
  while (coveredCount < known.length && known[coveredCount]! < next) coveredCount++;
  return coveredCount === 0 ? known : known.slice(coveredCount);
}

function withReplica({ chosen, nodes }: Replicas, node: number, replica: Replica): Replicas {
  const nodesAfter = nodes.slice();
  nodesAfter[node] = replica;
  return { chosen, nodes: nodesAfter };
}

type ReplicaStep = ProtocolStep<Replicas, ReplicaAction>;

/**
 * Adds the steps of one replica to `steps`. A step reuses every part of the state that it does not
 * change, because the model checker skips those parts.
 */
function addStepsOfNode(
  steps: ReplicaStep[],
  parts: ReplicaParts,
  state: Replicas,
  node: number,
): void {
  const { chosen, nodes } = state;
  const replica = nodes[node]!;
  const { known, machine, snapshot } = replica;
  const add = (action: ReplicaAction, after: Replica): void => {
    const changesNothing =
      after.known === known && after.machine === machine && after.snapshot === snapshot;
    steps.push({ action, next: changesNothing ? state : withReplica(state, node, after) });
  };
  for (const slot of chosen)
    if (slot >= snapshot.next && !known.includes(slot))
      add({ kind: 'learn', node, slot }, { known: insertSorted(known, slot), machine, snapshot });
  for (const slot of known)
    if (parts.mayExecute(replica, slot))
      add(
        { kind: 'execute', node, slot },
        { known, machine: { effects: [...machine.effects, slot], next: slot + 1 }, snapshot },
      );
  for (let from = 0; from < nodes.length; from++) {
    const received = nodes[from]!.snapshot;
    if (from !== node && received.next > machine.next)
      add(
        { kind: 'install', node, from },
        { known: trimmed(known, received), machine: received, snapshot: received },
      );
  }
  const taken = parts.snapshotOf(replica);
  add({ kind: 'snapshot', node }, { known: trimmed(known, taken), machine, snapshot: taken });
  add({ kind: 'restart', node }, { known, machine: parts.restored(replica), snapshot });
}

/**
 * Returns true if every replica has executed exactly slots 1, 2, ... in order. Any two replicas'
 * executions then agree on their common prefix.
 */
const isInOrder = ({ nodes }: Replicas): boolean =>
  nodes.every(({ machine }) => machine.effects.every((slot, index) => slot === index + 1));

export function replicas(
  nodes: number,
  slots: number,
  overrides: Partial<ReplicaParts> = {},
): Protocol<Replicas, ReplicaAction> {
  const parts = { ...referenceReplica, ...overrides };
  const nextSteps = (state: Replicas): ReplicaStep[] => {
    const steps: ReplicaStep[] = [];
    for (let slot = 1; slot <= slots; slot++)
      if (!state.chosen.includes(slot))
        steps.push({
          action: { kind: 'choose', slot },
          next: { chosen: insertSorted(state.chosen, slot), nodes: state.nodes },
        });
    for (let node = 0; node < nodes; node++) addStepsOfNode(steps, parts, state, node);
    return steps;
  };
  return {
    initial: {
      chosen: [],
      nodes: Array.from({ length: nodes }, () => ({
        known: [],
        machine: EMPTY_MACHINE,
        snapshot: EMPTY_MACHINE,
      })),
    },
    // Stop at a violation, because a replica that re-executes slots would make the state space
    // infinite.
    next: (state) => (isInOrder(state) ? nextSteps(state) : []),
    properties: [
      { name: 'ExecutedInOrder', kind: 'state', holds: isInOrder },
      {
        name: 'CanExecuteAll',
        kind: 'possibility',
        holds: (state) => state.nodes.every(({ machine }) => machine.effects.length === slots),
      },
    ],
  };
}

/**
 * Adds symmetry reduction over the nodes to a model from `replicas`. The symmetry holds for every
 * variant, because `ReplicaParts` never see a node's index. replica.test.ts verifies it.
 */
export const withInterchangeableNodes = (
  protocol: Protocol<Replicas, ReplicaAction>,
): Protocol<Replicas, ReplicaAction> =>
  withProvenSymmetry({
    ...protocol,
    exchanges: protocol.initial.nodes.slice(1).map((_, index) => ({ chosen, nodes }: Replicas) => ({
      chosen,
      nodes: swapWithNext(nodes, index),
    })),
  });
