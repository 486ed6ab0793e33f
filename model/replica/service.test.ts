import { expect, it } from 'vitest';
import { exploreProtocol } from '../../src/engine/general/protocol.js';
import { SERVICE_MUTANTS } from './service-mutants.js';
import { SERVICE_INVARIANTS } from './service-properties.js';
import type { Service } from './service-state.js';
import { service } from './service.js';

const BOUNDS = { nodes: 2, slots: 2, requests: 2 };

it(
  'requests take effect once and replies are true (2 nodes, 2 slots, 2 requests)',
  { tags: 'long' },
  () => {
    expect(exploreProtocol(service(BOUNDS))).toMatchObject({ verdict: 'conforms', complete: true });
  },
);

it('one node, slot and request have 17 states', () => {
  // The slot is empty, or holds the no-op or the request in one of four stages: proposed, chosen,
  // applied and snapshotted. The request can have failed unless the slot holds it, and can be
  // answered in the last three stages.
  const [empty, noop, request] = [2, 4 * 2, 4 + 3];
  expect(exploreProtocol(service({ nodes: 1, slots: 1, requests: 1 })).distinct).toBe(
    empty + noop + request,
  );
});

const SHORTEST_STEPS: Readonly<Record<string, string>> = {
  M15: 'propose choose apply propose choose apply',
  M16: 'propose choose apply snapshot restart propose choose apply',
  M17: 'propose choose apply apply',
  M18: 'propose choose apply',
  M19: 'propose reply',
  M20: 'propose fail choose apply',
  M21: 'propose snapshot',
  M22: 'propose choose reply propose choose apply',
};

it.each(SERVICE_MUTANTS)(
  '$id has the expected shortest counterexample [$rule]',
  { tags: 'long' },
  (mutant) => {
    const violated = exploreProtocol(service(BOUNDS, mutant.parts)).properties.filter(
      ({ holds }) => holds === false,
    );
    expect(violated.map(({ name }) => name)).toEqual([SERVICE_INVARIANTS[mutant.rule].name]);
    // A replica can get a snapshot by restarting or from another replica.
    const kinds = violated[0]!.run!.transitions.map(({ action }) =>
      action.kind === 'install' ? 'restart' : action.kind,
    );
    expect(kinds.sort()).toEqual(SHORTEST_STEPS[mutant.id]!.split(' ').sort());
  },
);

it('M22 violates no other property in any state (1 node, 2 slots, 2 requests)', () => {
  const { parts } = SERVICE_MUTANTS.find(({ id }) => id === 'M22')!;
  const { properties, complete } = exploreProtocol(service({ ...BOUNDS, nodes: 1 }, parts), {
    exhaust: true,
  });
  expect(complete).toBe(true);
  expect(properties.filter(({ holds }) => holds !== true).map(({ name }) => name)).toEqual([
    'WriteFollowsReply',
  ]);
});

it('a copy of an answered request may fill a gap (1 node, 2 slots, 1 request) [write-follows-reply]', () => {
  const protocol = service({ nodes: 1, slots: 2, requests: 1 }, { mayProposeRequests: () => true });
  expect(exploreProtocol(protocol)).toMatchObject({ verdict: 'conforms', complete: true });
});

it('every rule has a mutant', () => {
  expect(new Set(SERVICE_MUTANTS.map(({ rule }) => rule))).toEqual(
    new Set(Object.keys(SERVICE_INVARIANTS)),
  );
});

it.each([{ id: 'the reference', parts: {} }, ...SERVICE_MUTANTS])(
  'the nodes of $id are interchangeable in every state (2 nodes, 1 slot, 2 requests)',
  { tags: 'long' },
  ({ parts }) => {
    const protocol = service({ ...BOUNDS, slots: 1 }, parts);
    // The model checker verifies the symmetry of a copy that has another `next` function.
    const copy = { ...protocol, next: (state: Service) => protocol.next(state) };
    const { symmetry, complete } = exploreProtocol(copy, { exhaust: true });
    expect([symmetry, complete]).toEqual(['verified', true]);
  },
);
