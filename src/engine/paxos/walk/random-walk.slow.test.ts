import { describe, expect, it } from 'vitest';
import { synodWith } from '../../../../model/mutants/mutant.js';
import { mutantNamed } from '../../../../model/mutants/mutants.js';
import { PROPERTIES, propertyNamed } from '../../../../model/properties/invariants.js';
import {
  type Action,
  type Synod,
  blockers,
  initialCluster,
  synod,
  take,
} from '../../../../model/synod.js';
import { walk } from '../../testing/walk.js';
import type { Run } from '../counterexample/run.js';
import { shortenCounterexample } from '../counterexample/shorten.js';
import { explore } from '../engine.js';
import { buildProtocol } from '../model-config.js';
import type { WalkPropertyResult, WalkResult } from './random-walk.js';

const buildMutant = (id: string, acceptors: number, ballots: number, values: number): Synod =>
  synodWith(mutantNamed(id)!, acceptors, ballots, values);
const propertyResult = ({ properties }: WalkResult, name: string): WalkPropertyResult =>
  properties.find((property) => property.name === name)!;

/**
 * Replays the run and returns, for each action, whether the property is violated after it. Also
 * asserts that every action is enabled.
 */
function violationsPerStep(protocol: Synod, run: Run, name: string): boolean[] {
  const property = propertyNamed(name)!;
  let cluster = initialCluster(protocol);
  return run.transitions.map(({ action }) => {
    expect(blockers(protocol, cluster, action)).toEqual([]);
    const [stateBefore, transition] = [cluster, take(protocol, cluster, action)];
    cluster = transition.next;
    return property.kind === 'step'
      ? !property.holds(stateBefore, transition)
      : !property.holds(protocol, cluster);
  });
}

const isViolatedOnlyAtEnd = (violations: boolean[]): boolean =>
  violations.indexOf(true) === violations.length - 1;

describe('random walks find violations', () => {
  it('mutant A1 is unsafe, and its shortened run replays to an Agreement violation (A=3 B=3 V=2, seed 1)', () => {
    const protocol = buildMutant('A1', 3, 3, 2);
    const result = walk(protocol, { runs: 20_000, depth: 40, seed: 1 });
    const { run, foundLength, walk: walkNumber, because } = propertyResult(result, 'Agreement');
    expect(result.verdict).toBe('unsafe');
    expect(isViolatedOnlyAtEnd(violationsPerStep(protocol, run!, 'Agreement'))).toBe(true);
    expect(run!.transitions.length).toBeGreaterThanOrEqual(17);
    expect(run!.transitions.length).toBeLessThanOrEqual(foundLength!);
    expect(because).toContain('both decided');
    expect(walkNumber).toBe(result.walks);
  });

  it.each([
    ['A7', 3, 2],
    ['A26', 3, 1],
    ['P10', 3, 1],
    ['D2', 3, 2],
    ['L6', 3, 2],
    ['Q1', 3, 2],
  ])(
    '%s is unsafe; each counterexample replays and is no shorter than the optimum (A=%i B=%i V=2)',
    (id, acceptors, ballots) => {
      const protocol = buildMutant(id, acceptors, ballots, 2);
      const result = walk(protocol, { runs: 20_000, depth: 60, seed: 1 });
      expect(result.verdict).toBe('unsafe');
      const exhaustiveResults = explore(protocol, { exhaust: true }).properties;
      for (const { name, run } of result.properties.filter(({ holds }) => holds === false)) {
        expect(isViolatedOnlyAtEnd(violationsPerStep(protocol, run!, name))).toBe(true);
        expect(run!.transitions.length).toBeGreaterThanOrEqual(
          exhaustiveResults.find((property) => property.name === name)!.run!.transitions.length,
        );
      }
    },
  );

  it('mutant A25, which votes for its own old value, violates only auxiliary invariants (A=3 B=2 V=2)', () => {
    const result = walk(buildMutant('A25', 3, 2, 2), { runs: 1000, depth: 40, seed: 1 });
    expect(result.verdict).toBe('inconclusive');
    expect(propertyResult(result, 'OneValuePerBallot').holds).toBe(false);
    expect(propertyResult(result, 'Agreement').holds).toBeNull();
  });

  it('continues after an Agreement violation if exhaust is set (A7 A=3 B=2 V=2)', () => {
    const options = { runs: 300, depth: 40, seed: 1 };
    expect(walk(buildMutant('A7', 3, 2, 2), options).walks).toBeLessThan(300);
    expect(walk(buildMutant('A7', 3, 2, 2), { ...options, exhaust: true })).toMatchObject({
      walks: 300,
      verdict: 'unsafe',
    });
  });

  it.each([1, 2, 3])(
    'the reference protocol has no violation and is inconclusive (A=3 B=3 V=2, seed %i)',
    (seed) => {
      const result = walk(synod(3, 3, 2), { runs: 2000, depth: 40, seed });
      expect(result.verdict).toBe('inconclusive');
      expect(result.properties.filter(({ holds }) => holds === false)).toEqual([]);
      expect(propertyResult(result, 'CanChoose').holds).toBe(true);
      expect(result.never).toEqual([]);
    },
  );

  it('handles bounds that are too large for exhaustive search (A=5 B=5 V=2)', () => {
    const result = walk(synod(5, 5, 2), { runs: 100, depth: 100, seed: 1 });
    expect(result).toMatchObject({ verdict: 'inconclusive', walks: 100, kinds: 90 });
  });
});

describe('random walk options', () => {
  const protocol = buildMutant('A7', 3, 2, 2);

  it('the same seed gives the same result, and different seeds differ (A7 A=3 B=2 V=2)', () => {
    const walkWithSeed = (seed: number): WalkResult =>
      walk(protocol, { runs: 50, depth: 30, seed, exhaust: true });
    expect(walkWithSeed(7)).toEqual(walkWithSeed(7));
    expect(walkWithSeed(7)).not.toEqual(walkWithSeed(8));
    expect(walkWithSeed(0)).toEqual(walkWithSeed(0));
    expect(walkWithSeed(2 ** 32 - 1)).not.toEqual(walkWithSeed(0));
  });

  it('walk k does not depend on the number of walks requested', () => {
    const firstResult = walk(protocol, { runs: 1000, depth: 30, seed: 5 });
    expect(walk(protocol, { runs: firstResult.walks, depth: 30, seed: 5 })).toEqual(firstResult);
  });

  it.each([0, 1, 5, 12])('no walk or counterexample exceeds the depth (depth %i)', (depth) => {
    const result = walk(protocol, { runs: 500, depth, seed: 1, exhaust: true });
    expect(result.longest).toBe(depth);
    expect(result.steps).toBeLessThanOrEqual(500 * depth);
    for (const { foundLength } of result.properties)
      expect(foundLength ?? 0).toBeLessThanOrEqual(depth);
  });

  it('visits exactly the reachable states of a small model (A=1 B=2 V=1: 25 states, longest run 8)', () => {
    const result = walk(synod(1, 2, 1), { runs: 5000, depth: 100, seed: 1 });
    expect(result.distinct).toEqual({ count: 25, exact: true });
    expect(result.longest).toBe(8);
    expect(Object.values(result.actions).reduce((sum, times) => sum + times, 0)).toBe(result.steps);
  });

  it('stops counting states at maxDistinct and marks the count as inexact', () => {
    expect(
      walk(synod(3, 3, 2), { runs: 500, depth: 40, seed: 1, maxDistinct: 100 }).distinct,
    ).toEqual({ count: 100, exact: false });
  });

  it('lists the actions that no walk took (A=3 B=3 V=2, depth 1: only prepares)', () => {
    const { never, kinds, actions } = walk(synod(3, 3, 2), { runs: 100, depth: 1, seed: 1 });
    expect(actions).toEqual({ prepare: 100, promise: 0, accept: 0, vote: 0, crash: 0, act: 0 });
    expect(never.length).toBe(kinds - 3);
    expect(never).toContainEqual({ kind: 'vote', acceptor: 2, ballot: 3, value: 1 });
  });

  it('stops when interrupted, even in the middle of a walk', () => {
    let pollCount = 0;
    const result = walk(synod(3, 3, 2), {
      runs: 1_000_000,
      depth: 40,
      seed: 1,
      interrupted: () => (++pollCount > 20 ? 'time' : null),
    });
    expect(result.limit).toBe('time');
    expect(result.walks).toBeLessThan(30);
    // If acceptors can crash, a random walk can go on forever, so the interruption must also be
    // checked within a walk.
    pollCount = 0;
    expect(
      walk(buildMutant('D2', 1, 1, 1), {
        runs: 1,
        depth: 1_000_000_000,
        seed: 1,
        exhaust: true,
        interrupted: () => (++pollCount > 20 ? 'time' : null),
      }).steps,
    ).toBeLessThan(30_000);
  });

  it('checks only the requested properties plus Agreement and Validity', () => {
    expect(
      walk(protocol, { runs: 1, depth: 5, seed: 1, properties: [] }).properties.map(
        ({ name }) => name,
      ),
    ).toEqual(['Validity', 'Agreement']);
    expect(walk(protocol, { runs: 1, depth: 5, seed: 1 }).properties).toHaveLength(
      PROPERTIES.length,
    );
  });
});

describe('counterexample shortening', () => {
  it('removes the inserted crashes and keeps every needed action (A7 A=1 B=2 V=2: 8 actions)', () => {
    const protocol = buildMutant('A7', 1, 2, 2);
    const agreement = propertyNamed('Agreement')!;
    if (agreement.kind === 'possibility') throw new Error('Agreement is an invariant');
    const { run } = explore(protocol, { properties: [agreement] }).properties.find(
      ({ name }) => name === 'Agreement',
    )!;
    const actions = run!.transitions.map(({ action }) => action);
    const paddedActions: Action[] = actions.flatMap((action) => [
      action,
      { kind: 'crash', acceptor: 0 },
    ]);
    expect(
      shortenCounterexample(protocol, initialCluster(protocol), paddedActions, agreement),
    ).toEqual(actions);
  });
});

describe('random walks of replicated logs too large to tabulate (A=3 B=3, 4 slots, V=2)', () => {
  const config = { protocol: 'multi', acceptors: 3, ballots: 3, slots: 4, values: 2 } as const;

  it('find no violation in the reference protocol, and choose a value in every slot', () => {
    const { properties } = walk(buildProtocol(config), { runs: 10, depth: 100, seed: 1 });
    expect(
      properties.filter(({ holds }) => holds !== null).map(({ name, holds }) => [name, holds]),
    ).toEqual([['CanChoose', true]]);
  });

  it('find the agreement violation of mutant M3 and shorten it to 12 actions', () => {
    const { verdict, properties } = walk(buildProtocol({ ...config, mutant: 'M3' }), {
      runs: 2000,
      depth: 100,
      seed: 1,
      properties: [],
    });
    expect([
      verdict,
      properties.find(({ name }) => name === 'Agreement')!.run!.transitions.length,
    ]).toEqual(['unsafe', 12]);
  });
});
