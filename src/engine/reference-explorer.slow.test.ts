import { describe, expect, it } from 'vitest';
import { synodWith } from '../../model/mutants/mutant.js';
import { mutantNamed } from '../../model/mutants/mutants.js';
import { propertyNamed } from '../../model/properties/invariants.js';
import { synod } from '../../model/synod.js';
import { explore } from './reference-explorer.js';

/** Counts the subsets of n acceptors that contain more than half of them. */
const countMajoritySets = (acceptorCount: number): number =>
  Array.from(
    { length: 2 ** acceptorCount },
    (_, set) => set.toString(2).replaceAll('0', '').length,
  ).filter((size) => 2 * size > acceptorCount).length;

const expectedDepth = (acceptorCount: number, ballots: number): number =>
  1 + ballots * (2 * acceptorCount + 2);

const exploredSize = (acceptorCount: number, ballots: number, values: number) => {
  const { distinct, depth } = explore(synod(acceptorCount, ballots, values), []);
  return { distinct, depth };
};

describe('closed-form state counts, with M majority sets', () => {
  it.each([
    [1, 1],
    [1, 3],
    [2, 2],
    [3, 1],
    [3, 2],
    [3, 3],
    [4, 2],
    [5, 1],
  ])('one ballot: 1 + 2^N + V M 2^N (A=%i B=1 V=%i)', (acceptorCount, values) => {
    expect(exploredSize(acceptorCount, 1, values)).toEqual({
      distinct:
        1 + 2 ** acceptorCount + values * countMajoritySets(acceptorCount) * 2 ** acceptorCount,
      depth: expectedDepth(acceptorCount, 1),
    });
  });

  const oneValueBounds: readonly (readonly [acceptorCount: number, ballots: number])[] = [
    [1, 2],
    [1, 3],
    [1, 4],
    [2, 2],
    [2, 3],
    [3, 2],
  ];
  it.each(oneValueBounds)(
    'one value: ballots are independent, giving (1 + 2^N (1 + M))^B (A=%i B=%i V=1)',
    (acceptorCount, ballots) => {
      expect(exploredSize(acceptorCount, ballots, 1)).toEqual({
        distinct: (1 + 2 ** acceptorCount * (1 + countMajoritySets(acceptorCount))) ** ballots,
        depth: expectedDepth(acceptorCount, ballots),
      });
    },
  );

  it('there are 1, 1, 4, 5, 16 majorities of 1 to 5 acceptors', () => {
    expect([1, 2, 3, 4, 5].map(countMajoritySets)).toEqual([1, 1, 4, 5, 16]);
  });
});

describe('state counts and depths', () => {
  const tlcResults: readonly (readonly [
    acceptorCount: number,
    ballots: number,
    values: number,
    distinct: number,
    depth: number,
  ])[] = [
    [1, 2, 1, 25, 9],
    [3, 1, 2, 73, 9],
    [2, 2, 2, 145, 13],
    [2, 3, 2, 1501, 19],
    [3, 2, 1, 1681, 17],
    [3, 2, 2, 3921, 17],
  ];
  it.each(tlcResults)(
    'match TLC (A=%i B=%i V=%i: %i states, depth %i)',
    (acceptorCount, ballots, values, distinct, depth) => {
      expect(exploredSize(acceptorCount, ballots, values)).toEqual({ distinct, depth });
    },
  );
});

describe('shortest agreement violations in the reference implementation [agreement]', () => {
  const agreement = propertyNamed('Agreement')!;
  const shortestViolation = (
    id: string,
    acceptorCount: number,
    ballots: number,
  ): number | undefined =>
    explore(synodWith(mutantNamed(id)!, acceptorCount, ballots, 2), [
      agreement,
    ]).shortestLengths.get('Agreement');

  it.each([
    ['P10', 1, 6],
    ['P9', 2, 4],
    ['L7', 2, 6],
    ['P8', 2, 7],
    ['A2', 2, 8],
    ['A7', 2, 8],
    ['P1', 2, 8],
    ['D2', 2, 9],
    ['A21', 2, 10],
    ['A12', 3, 10],
  ])('%s violates agreement (A=1 B=%i V=2) after %i actions', (id, ballots, length) => {
    expect(shortestViolation(id, 1, ballots)).toBe(length);
  });

  it('disjoint quorums violate agreement after 8 actions (A=2 B=2 V=2) [quorums-intersect]', () => {
    expect(shortestViolation('Q3', 2, 2)).toBe(8);
  });
});

describe('the reference protocol', () => {
  it('satisfies every invariant and can choose a value in four actions (A=1 B=2 V=2)', () => {
    expect([...explore(synod(1, 2, 2)).shortestLengths]).toEqual([['CanChoose', 4]]);
  });

  it('has fewer states when the caller supplies a symmetry key (A=2 B=2 V=2)', () => {
    const symmetricResult = explore(synod(2, 2, 2), [], ({ prepares, accepts, acceptors }) =>
      JSON.stringify([
        prepares,
        accepts,
        acceptors.map((acceptor) => JSON.stringify(acceptor)).sort(),
      ]),
    );
    expect(symmetricResult.distinct).toBeLessThan(145);
    expect(symmetricResult.depth).toBe(13);
  });
});
