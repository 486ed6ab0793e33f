/**
 * What nodes make of a log: they learn decisions in any order, execute them in the order of the slots, take snapshots, and catch up by
 * those of others. That each slot decides one value is shown of log.ts, so here a slot is just chosen, and stands for its command.
 */
import { allows } from '../guard.js';
import type { Protocol, ProtocolStep } from '../protocol.js';
import { appliedInOrder } from '../rules/log-rules.js';

/** The slots whose commands have had their effect, in that order, and the slot that comes next. Slots count from 1. */
export interface StateMachine {
  readonly effects: readonly number[];
  readonly next: number;
}

export interface Replica {
  /** Decisions that it has learned, and not trimmed. */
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

/** Each mutant replaces one of these decisions. */
export interface ReplicaParts {
  readonly mayExecute: (replica: Replica, slot: number) => boolean;
  /** What it writes down; decisions below the next slot of that are trimmed. */
  readonly snapshotOf: (replica: Replica) => StateMachine;
  /** What it comes back with after a crash. */
  readonly restored: (replica: Replica) => StateMachine;
}

export const referenceReplica: ReplicaParts = {
  mayExecute: ({ machine: { next } }, slot) =>
    allows(appliedInOrder, { applied: { next, mayRepeat: false }, slot, mayPass: false }),
  snapshotOf: ({ machine }) => machine,
  restored: ({ snapshot }) => snapshot,
};

const EMPTY: StateMachine = { effects: [], next: 1 };

const including = (slots: readonly number[], slot: number): number[] =>
  [...slots, slot].sort((one, other) => one - other);

const withSnapshot = (replica: Replica, snapshot: StateMachine): Replica => ({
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
        { ...replica, known: including(known, slot) },
      ]);
  for (const slot of known)
    if (parts.mayExecute(replica, slot))
      steps.push([
        { kind: 'execute', node, slot },
        { ...replica, machine: { effects: [...machine.effects, slot], next: slot + 1 } },
      ]);
  for (const [from, other] of nodes.entries())
    if (from !== node && other.snapshot.next > machine.next)
      steps.push([
        { kind: 'install', node, from },
        { ...withSnapshot(replica, other.snapshot), machine: other.snapshot },
      ]);
  return [
    ...steps,
    [{ kind: 'snapshot', node }, withSnapshot(replica, parts.snapshotOf(replica))],
    [
      { kind: 'restart', node },
      { ...replica, machine: parts.restored(replica) },
    ],
  ];
}

/** So of any two nodes one has done all that the other has, in the same order. */
const isInOrder = ({ nodes }: Replicas): boolean =>
  nodes.every(({ machine }) => machine.effects.every((slot, at) => slot === at + 1));

export function replicas(
  nodes: number,
  slots: number,
  changed: Partial<ReplicaParts> = {},
): Protocol<Replicas, ReplicaAction> {
  const parts = { ...referenceReplica, ...changed };
  const all = Array.from({ length: slots }, (_, index) => index + 1);
  const next = (state: Replicas): ProtocolStep<Replicas, ReplicaAction>[] => [
    ...all
      .filter((slot) => !state.chosen.includes(slot))
      .map((slot) => ({
        action: { kind: 'choose' as const, slot },
        next: { ...state, chosen: including(state.chosen, slot) },
      })),
    ...state.nodes.flatMap((_, node) =>
      stepsOf(parts, state, node).map(([action, after]) => ({
        action,
        next: { ...state, nodes: state.nodes.map((other, at) => (at === node ? after : other)) },
      })),
    ),
  ];
  return {
    initial: {
      chosen: [],
      nodes: Array.from({ length: nodes }, () => ({ known: [], machine: EMPTY, snapshot: EMPTY })),
    },
    // Whoever executes twice could do so for ever.
    next: (state) => (isInOrder(state) ? next(state) : []),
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
