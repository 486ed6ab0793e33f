/** Mutants of a replica that executes a replicated log. */

import type { ReplicaParts } from './replica.js';

export interface ReplicaMutant {
  readonly id: string;
  readonly title: string;
  readonly parts: Partial<ReplicaParts>;
}

export const REPLICA_MUTANTS: readonly ReplicaMutant[] = [
  {
    id: 'M10',
    title: 'the replica executes a slot before an earlier, missing slot',
    parts: { mayExecute: ({ machine }, slot) => slot >= machine.next },
  },
  {
    id: 'M11',
    title:
      'the replica executes a slot twice, because a restart keeps ' +
      'the effects but loses the position',
    parts: {
      restored: ({ machine, snapshot }) => ({ effects: machine.effects, next: snapshot.next }),
    },
  },
  {
    id: 'M14',
    title: 'a snapshot claims to cover slots that are decided but not yet executed',
    parts: {
      snapshotOf: ({ machine, known }) => ({
        ...machine,
        next: Math.max(machine.next, ...known.map((slot) => slot + 1)),
      }),
    },
  },
];
