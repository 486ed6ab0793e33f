import { expect, it } from 'vitest';
import { exploreProtocol } from '../../src/engine/general/protocol.js';
import { MEMBERSHIP_RULES } from '../rules/whole-log-rules.js';
import {
  type MembershipBounds,
  type MembershipState,
  leaderIn,
  membershipCluster,
} from './membership-cluster.js';
import { MEMBERSHIP_MUTANTS } from './membership-mutants.js';

const DESIGNS = [
  { activation: 'append', changes: 'single' },
  { activation: 'append', changes: 'joint' },
  { activation: 'commit', changes: 'single' },
  { activation: 'commit', changes: 'joint' },
  { activation: 'stop-sign', changes: 'any' },
] as const;

it.each<MembershipBounds>(
  DESIGNS.flatMap((design) => [
    { ...design, acceptors: 3, ballots: 2, length: 3 },
    { ...design, acceptors: 3, members: 2, ballots: 3, length: 2 },
  ]),
)('chosen logs agree in every state (%j)', (bounds) => {
  expect(exploreProtocol(membershipCluster(bounds))).toMatchObject({
    verdict: 'conforms',
    complete: true,
  });
});

it('has one mutant for each rule', () => {
  expect(MEMBERSHIP_MUTANTS.map(({ id }) => id)).toEqual(MEMBERSHIP_RULES.map(({ id }) => id));
});

it.each(MEMBERSHIP_MUTANTS)('the bounds of mutant $id are safe with its rule', ({ bounds }) => {
  const { verdict } = exploreProtocol(membershipCluster({ ...bounds, without: undefined }));
  expect(verdict).toBe('conforms');
});

it.each(DESIGNS)('the nodes are interchangeable in every state (A=3 B=2, %j)', (design) => {
  const protocol = membershipCluster({
    ...design,
    acceptors: 3,
    members: 2,
    ballots: 2,
    length: 2,
  });
  // The model checker verifies the symmetry of a copy that has another `next` function.
  const copy = { ...protocol, next: (state: MembershipState) => protocol.next(state) };
  expect(exploreProtocol(copy)).toMatchObject({ symmetry: 'verified', complete: true });
});

/** Returns what the leaders of the first two ballots can hold and commit. */
function outcomesOfTwoBallots(bounds: MembershipBounds): Set<string> {
  const { initial, next } = membershipCluster(bounds);
  const states = new Map([[JSON.stringify(initial), initial]]);
  // `states` grows during the iteration.
  for (const state of states.values())
    for (const step of next(state))
      if (step.next.ballot <= 2) states.set(JSON.stringify(step.next), step.next);
  return new Set(
    [...states.values()].map((state) =>
      JSON.stringify([leaderIn(state), state.activated, state.chosen, state.hasConflict]),
    ),
  );
}

it.each<Pick<MembershipBounds, 'activation' | 'changes' | 'without'>>([
  ...DESIGNS,
  { activation: 'append', changes: 'any', without: 'configurations-intersect' },
])('voting at once in the last ballot changes no outcome (A=2 B=2, %j)', (design) => {
  const bounds = { ...design, acceptors: 2, length: 2 };
  expect(outcomesOfTwoBallots({ ...bounds, ballots: 2 })).toEqual(
    outcomesOfTwoBallots({ ...bounds, ballots: 3 }),
  );
});
