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
    title: 'executes over a gap',
    parts: { mayExecute: ({ machine }, slot) => slot >= machine.next },
  },
  {
    id: 'M11',
    title: 'executes twice: its effects survive a restart, and how far it was does not',
    parts: {
      restored: ({ machine, snapshot }) => ({ effects: machine.effects, next: snapshot.next }),
    },
  },
  {
    id: 'M14',
    title: 'a snapshot claims slots that are decided, and not executed yet',
    parts: {
      snapshotOf: ({ machine, known }) => ({
        ...machine,
        next: Math.max(machine.next, ...known.map((slot) => slot + 1)),
      }),
    },
  },
];
