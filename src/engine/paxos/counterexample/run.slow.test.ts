import { describe, expect, it } from 'vitest';
import { smallestBounds } from '../../../../model/mutants/known-lengths.js';
import { synodWith } from '../../../../model/mutants/mutant.js';
import { MUTANTS, mutantNamed } from '../../../../model/mutants/mutants.js';
import { propertyNamed } from '../../../../model/properties/invariants.js';
import {
  type Cluster,
  type Synod,
  blockers,
  initialCluster,
  synod,
  take,
} from '../../../../model/synod.js';
import { explore } from '../engine.js';

/**
 * Replays the actions in the model, asserting that each is enabled, and returns the final state.
 */
function replayInModel(protocol: Synod, actions: Parameters<typeof take>[2][]): Cluster {
  let cluster = initialCluster(protocol);
  for (const action of actions) {
    expect(blockers(protocol, cluster, action)).toEqual([]);
    cluster = take(protocol, cluster, action).next;
  }
  return cluster;
}

describe('counterexamples are runs of the model', () => {
  const unsafeMutants = MUTANTS.filter(
    ({ breaks, id }) => breaks === 'agreement' && !['D6', 'L2', 'L4'].includes(id),
  );

  it.each(unsafeMutants.map(({ id }) => id))(
    '%s: every action is enabled, and only the last one violates agreement',
    (id) => {
      const { acceptors, ballots, values } = smallestBounds(id)!;
      const protocol = synodWith(mutantNamed(id)!, acceptors, ballots, values);
      const agreement = propertyNamed('Agreement')!;
      const { run } = explore(protocol, { properties: [agreement] }).properties.find(
        ({ name }) => name === 'Agreement',
      )!;
      const actions = run!.transitions.map(({ action }) => action);
      if (agreement.kind !== 'state') throw new Error('Agreement is a state invariant');
      expect(agreement.holds(protocol, replayInModel(protocol, actions))).toBe(false);
      expect(agreement.holds(protocol, replayInModel(protocol, actions.slice(0, -1)))).toBe(true);
    },
  );

  it("a step invariant's counterexample ends with the violating step (A7 A=3 B=2 V=2)", () => {
    const protocol = synodWith(mutantNamed('A7')!, 3, 2, 2);
    const propertyResult = explore(protocol).properties.find(
      ({ name }) => name === 'PromiseReportsHighestVote',
    )!;
    expect(propertyResult.run!.transitions.length).toBe(7);
    expect(propertyResult.run!.transitions.at(-1)!.action.kind).toBe('promise');
    expect(propertyResult.because).toContain('the promise reports no vote, but');
  });
});

describe('exploration from a given state', () => {
  it('the reference protocol is safe from a reachable start state', () => {
    const protocol = synod(3, 2, 2);
    const start = replayInModel(protocol, [
      { kind: 'prepare', ballot: 1 },
      { kind: 'promise', acceptor: 0, ballot: 1 },
      { kind: 'promise', acceptor: 1, ballot: 1 },
      { kind: 'accept', ballot: 1, value: 0 },
    ]);
    const result = explore(protocol, { start });
    expect(result.verdict).toBe('conforms');
    expect(result.distinct).toBeGreaterThan(100);
  });

  it('an acceptor that lost its vote leads to an agreement violation, even with correct nodes', () => {
    const protocol = synod(3, 2, 2);
    const stateWithChosenValue = replayInModel(protocol, [
      { kind: 'prepare', ballot: 1 },
      { kind: 'promise', acceptor: 0, ballot: 1 },
      { kind: 'promise', acceptor: 1, ballot: 1 },
      { kind: 'accept', ballot: 1, value: 0 },
      { kind: 'vote', acceptor: 0, ballot: 1, value: 0 },
      { kind: 'vote', acceptor: 1, ballot: 1, value: 0 },
    ]);
    const stateWithLostVote = {
      ...stateWithChosenValue,
      acceptors: stateWithChosenValue.acceptors.map((acceptor, index) =>
        index === 1 ? { ...acceptor, state: { promised: 0, vote: null } } : acceptor,
      ),
    };
    const result = explore(protocol, { start: stateWithLostVote });
    expect(result.verdict).toBe('unsafe');
    // The six actions of the counterexample are prepare(2), two promises, accept(2, y) and two
    // votes.
    expect(
      result.properties.find(({ name }) => name === 'Agreement')!.run!.transitions.length,
    ).toBe(6);
    expect(explore(protocol, { start: stateWithChosenValue }).verdict).toBe('conforms');
  });
});
