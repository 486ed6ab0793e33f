import { expect, it } from 'vitest';
import { exploreProtocol } from '../../src/engine/protocol.js';
import { REPLICA_MUTANTS } from './mutants.js';
import { replicas } from './replica.js';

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
