import { expect, it } from 'vitest';
import { exploreProtocol } from '../../src/engine/general/protocol.js';
import { REPLICA_MUTANTS } from './mutants.js';
import { type Replicas, replicas, withInterchangeableNodes } from './replica.js';

it('nodes execute in order, through snapshots and restarts (2 nodes, 3 slots) [applied-in-order]', () => {
  expect(exploreProtocol(replicas(2, 3))).toMatchObject({ verdict: 'conforms', complete: true });
});

it('one node and one slot have five states: undecided, chosen, learned, executed and snapshotted', () => {
  expect(exploreProtocol(replicas(1, 1)).distinct).toBe(5);
});

it.each([
  ['M10', 'choose learn execute'],
  ['M11', 'choose learn execute restart execute'],
  ['M14', 'choose learn snapshot restart choose learn execute'],
])('the shortest counterexample for %s has these steps, in some order: %s', (id, steps) => {
  const {
    properties: [order],
  } = exploreProtocol(replicas(1, 2, REPLICA_MUTANTS.find((mutant) => mutant.id === id)!.parts));
  expect(order!.run!.transitions.map(({ action }) => action.kind).sort()).toEqual(
    steps.split(' ').sort(),
  );
});

it.each([{ id: 'the reference', parts: {} }, ...REPLICA_MUTANTS])(
  'the nodes of $id are interchangeable in every state (3 nodes, 1 slot; 2 nodes, 2 slots)',
  { tags: 'long' },
  ({ parts }) => {
    for (const [nodes, slots] of [
      [3, 1],
      [2, 2],
    ] as const) {
      const protocol = withInterchangeableNodes(replicas(nodes, slots, parts));
      // The model checker verifies the symmetry of a copy that has another `next` function.
      const copy = { ...protocol, next: (state: Replicas) => protocol.next(state) };
      const { symmetry, complete, distinct } = exploreProtocol(copy, { exhaust: true });
      expect([symmetry, complete]).toEqual(['verified', true]);
      expect(exploreProtocol(protocol, { exhaust: true }).distinct).toBe(distinct);
    }
  },
);
