import { describe, expect, it } from 'vitest';
import { synodWith } from '../../../model/mutants/mutant.js';
import { mutantNamed } from '../../../model/mutants/mutants.js';
import { flexible } from '../../../model/quorum.js';
import { type Synod, blockers, initialCluster, synod, take } from '../../../model/synod.js';
import { LimitError } from '../../base/base.js';
import { sampleOf } from '../../testing/sample.js';
import { explore } from './engine.js';
import { buildStateSpace } from './space/space.js';
import type { Symmetry } from './space/symmetry.js';
import { type StateGraph, buildStateGraph } from './state-graph.js';

const graphFor = (protocol: Synod, symmetry: Symmetry): StateGraph =>
  buildStateGraph(buildStateSpace(protocol, symmetry, []));
const sizeOf = ({ states, edges }: StateGraph): object => ({
  distinct: states.length,
  transitions: edges.length,
});
const exploredSize = (protocol: Synod, symmetry: Symmetry): object => {
  const { distinct, transitions } = explore(protocol, { symmetry, exhaust: true, properties: [] });
  return { distinct, transitions };
};
const buildMutant = (id: string, acceptors: number, ballots: number, values: number): Synod =>
  synodWith(mutantNamed(id)!, acceptors, ballots, values);

describe('the state graph matches the exploration', () => {
  it.each([
    [1, 2, 1],
    [2, 2, 2],
    [2, 3, 2],
    [3, 2, 2],
    [4, 1, 2],
  ])(
    'has the same state and transition counts under every symmetry (A=%i B=%i V=%i)',
    { tags: 'long' },
    (acceptors, ballots, values) => {
      const protocol = synod(acceptors, ballots, values);
      for (const symmetry of ['none', 'full', 'acceptors', 'values'] as const)
        expect(sizeOf(graphFor(protocol, symmetry))).toEqual(exploredSize(protocol, symmetry));
    },
  );

  it.each(sampleOf(3, ['A1', 'A7', 'A19', 'A25', 'D2', 'L6', 'P10', 'Q1', 'H1', 'H6']))(
    'has the same counts for mutant %s (A=2 B=2 V=2)',
    (id) => {
      const protocol = buildMutant(id, 2, 2, 2);
      for (const symmetry of ['none', 'full'] as const)
        expect(sizeOf(graphFor(protocol, symmetry))).toEqual(exploredSize(protocol, symmetry));
    },
  );

  it('has the same counts with flexible quorums of sizes one and two (A=2 B=2 V=2)', () => {
    const protocol = synod(2, 2, 2, { quorums: flexible(2, 1, 2) });
    expect(sizeOf(graphFor(protocol, 'none'))).toEqual(exploredSize(protocol, 'none'));
  });

  it("has TLC's 3,921 states (A=3 B=2 V=2)", () =>
    expect(graphFor(synod(3, 2, 2), 'none').states).toHaveLength(3921));

  it('every edge is a step of the model between its states (A=2 B=2 V=2, A7)', () => {
    const protocol = buildMutant('A7', 2, 2, 2);
    const { states, edges } = graphFor(protocol, 'none');
    expect(states[0]!.state).toEqual(initialCluster(protocol));
    for (const { from, to, action } of edges) {
      expect(blockers(protocol, states[from]!.state, action)).toEqual([]);
      expect(take(protocol, states[from]!.state, action).next).toEqual(states[to]!.state);
    }
  });

  it.each(['none', 'full'] as const)(
    'numbers states in breadth-first order, and its last level matches the depth (A=2 B=2 V=2, symmetry %s)',
    (symmetry) => {
      const { states, edges } = graphFor(synod(2, 2, 2), symmetry);
      expect(states.map(({ id }) => id)).toEqual(states.map((_, index) => index));
      expect(states.every(({ level }, id) => id === 0 || level >= states[id - 1]!.level)).toBe(
        true,
      );
      expect(states.at(-1)!.level + 1).toBe(explore(synod(2, 2, 2), { symmetry }).depth);
      for (const { from, to } of edges)
        expect(states[to]!.level).toBeLessThanOrEqual(states[from]!.level + 1);
    },
  );

  it('lists violated invariants: none for the reference protocol, Agreement for A7 (A=1 B=2 V=2)', () => {
    expect(graphFor(synod(1, 2, 2), 'none').states.flatMap(({ broken }) => broken)).toEqual([]);
    expect(
      graphFor(buildMutant('A7', 1, 2, 2), 'none').states.flatMap(({ broken }) => broken),
    ).toContain('Agreement');
  });

  it('throws LimitError above the state limit but not at it (A=3 B=2 V=2: 443 states up to symmetry)', () => {
    const space = buildStateSpace(synod(3, 2, 2), 'full', []);
    expect(() => buildStateGraph(space, { maxStates: 442 })).toThrow(LimitError);
    expect(buildStateGraph(space, { maxStates: 443 }).states).toHaveLength(443);
  });
});
