/**
 * A model of replicas that execute a replicated log. They learn decisions in any order, execute
 * them in slot order, take snapshots, and catch up from other replicas' snapshots. Agreement within
 * a slot is checked by log.ts, so here a slot number stands for its chosen command.
 */
import { allows } from '../guard.js';
import type { Protocol, ProtocolStep } from '../protocol.js';
import { appliedInOrder } from '../rules/log-rules.js';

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

const insertSorted = (slots: readonly number[], slot: number): number[] =>
  [...slots, slot].sort((a, b) => a - b);

const storeSnapshot = (replica: Replica, snapshot: StateMachine): Replica => ({
  ...replica,
  snapshot,
  known: replica.known.filter((slot) => slot >= snapshot.next),
});

function stepsOf(
  parts: ReplicaParts,
  { chosen, nodes }: Replicas,
  node: number,
): [ReplicaAction, Replica][] {
  const replica = nodes[node]!;
  const { known, machine, snapshot } = replica;
  const steps: [ReplicaAction, Replica][] = [];
  for (const slot of chosen)
    if (!known.includes(slot) && slot >= snapshot.next)
      steps.push([
        { kind: 'learn', node, slot },
        { ...replica, known: insertSorted(known, slot) },
      ]);
  for (const slot of known)
    if (parts.mayExecute(replica, slot))
      steps.push([
        { kind: 'execute', node, slot },
        { ...replica, machine: { effects: [...machine.effects, slot], next: slot + 1 } },
      ]);
  for (const [from, peer] of nodes.entries())
    if (from !== node && peer.snapshot.next > machine.next)
      steps.push([
        { kind: 'install', node, from },
        { ...storeSnapshot(replica, peer.snapshot), machine: peer.snapshot },
      ]);
  return [
    ...steps,
    [{ kind: 'snapshot', node }, storeSnapshot(replica, parts.snapshotOf(replica))],
    [
      { kind: 'restart', node },
      { ...replica, machine: parts.restored(replica) },
    ],
  ];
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
  const allSlots = Array.from({ length: slots }, (_, index) => index + 1);
  const nextSteps = (state: Replicas): ProtocolStep<Replicas, ReplicaAction>[] => [
    ...allSlots
      .filter((slot) => !state.chosen.includes(slot))
      .map((slot) => ({
        action: { kind: 'choose' as const, slot },
        next: { ...state, chosen: insertSorted(state.chosen, slot) },
      })),
    ...state.nodes.flatMap((_, node) =>
      stepsOf(parts, state, node).map(([action, replicaAfter]) => ({
        action,
        next: {
          ...state,
          nodes: state.nodes.map((peer, index) => (index === node ? replicaAfter : peer)),
        },
      })),
    ),
  ];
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
