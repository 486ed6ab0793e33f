import { describe, expect, it } from 'vitest';
import { KNOWN_LENGTHS } from '../../../../model/mutants/known-lengths.js';
import { synodWith } from '../../../../model/mutants/mutant.js';
import { LEGITIMATE_VARIANTS, MUTANTS, mutantNamed } from '../../../../model/mutants/mutants.js';
import { PROPERTIES, propertyNamed } from '../../../../model/properties/invariants.js';
import { grid, flexible } from '../../../../model/quorum.js';
import { type Cluster, type Synod, synod } from '../../../../model/synod.js';
import { explore as exploreReference } from '../../reference-explorer.js';
import { explore } from '../engine.js';
import { renameAcceptor } from '../space/rename.js';
import { permutations } from '../space/symmetry.js';

const NO_SYMMETRY = { properties: [], symmetry: 'none', exhaust: true } as const;
const FULL_SYMMETRY = { properties: [], symmetry: 'full', exhaust: true } as const;

/**
 * Counts the subsets of the acceptors that are majorities. The closed-form state counts call this
 * number M.
 */
const countMajoritySets = (acceptorCount: number): number =>
  Array.from(
    { length: 1 << acceptorCount },
    (_, set) => set.toString(2).replaceAll('0', '').length,
  ).filter((size) => size * 2 > acceptorCount).length;

describe('packed search: distinct states and depth', () => {
  it.each([
    [1, 2, 1, 25, 9],
    [2, 2, 2, 145, 13],
    [2, 3, 2, 1501, 19],
    [2, 4, 2, 14881, 25],
    [3, 1, 2, 73, 9],
    [3, 2, 1, 1681, 17],
    [3, 2, 2, 3921, 17],
    [3, 2, 3, 6801, 17],
    [3, 3, 1, 68921, 25],
    [3, 3, 2, 185369, 25],
    [3, 3, 3, 362361, 25],
    [4, 2, 1, 9409, 21],
    [4, 2, 2, 20609, 21],
    [5, 2, 1, 297025, 25],
  ])(
    'match TLC (A=%i B=%i V=%i): %i states, depth %i',
    (acceptors, ballots, values, distinct, depth) => {
      const result = explore(synod(acceptors, ballots, values), NO_SYMMETRY);
      expect({ distinct: result.distinct, depth: result.depth, complete: result.complete }).toEqual(
        { distinct, depth, complete: true },
      );
    },
  );

  it('follow the closed form 1 + 2^N + V M 2^N for one ballot (N <= 5, V <= 4)', () => {
    for (const acceptorCount of [1, 2, 3, 4, 5]) {
      for (const valueCount of [1, 2, 3, 4])
        expect(explore(synod(acceptorCount, 1, valueCount), NO_SYMMETRY).distinct).toBe(
          1 +
            2 ** acceptorCount +
            valueCount * countMajoritySets(acceptorCount) * 2 ** acceptorCount,
        );
    }
  });

  it('follow the closed form (1 + 2^N (1 + M))^B and depth 1 + B (2N + 2) for one value', () => {
    for (const [acceptorCount, ballotCount] of [
      [1, 1],
      [1, 3],
      [1, 4],
      [2, 2],
      [2, 3],
      [3, 2],
      [4, 2],
    ] as const) {
      const result = explore(synod(acceptorCount, ballotCount, 1), NO_SYMMETRY);
      expect(result.distinct).toBe(
        (1 + 2 ** acceptorCount * (1 + countMajoritySets(acceptorCount))) ** ballotCount,
      );
      expect(result.depth).toBe(1 + ballotCount * (2 * acceptorCount + 2));
    }
  });

  it.each([
    [3, 2, 2, 443],
    [3, 3, 2, 17153],
    [3, 3, 3, 17559],
    [3, 4, 2, 710709],
    [4, 3, 2, 57436],
    [5, 2, 2, 5811],
  ])(
    'are reduced by symmetry (A=%i B=%i V=%i) to %i states',
    (acceptors, ballots, values, distinct) => {
      expect(explore(synod(acceptors, ballots, values), FULL_SYMMETRY).distinct).toBe(distinct);
    },
  );

  it('with flexible quorums (2 acceptors, 1 and 2, B=3 V=3): 36,953 states, depth 19', () => {
    const { distinct, depth } = explore(
      synod(2, 3, 3, { quorums: flexible(2, 1, 2) }),
      NO_SYMMETRY,
    );
    expect({ distinct, depth }).toEqual({ distinct: 36953, depth: 19 });
  });

  it('with a 2x2 grid (A=4 B=2 V=2): 39,937 states', () => {
    expect(explore(synod(4, 2, 2, { quorums: grid(2, 2) }), NO_SYMMETRY).distinct).toBe(39937);
  });

  it.each([
    ['H1', 3, 3, 495161],
    ['H6', 3, 3, 372969],
  ])('variant %s (A=%i B=%i V=2) has %i states', (id, acceptors, ballots, distinct) => {
    expect(explore(synodWith(mutantNamed(id)!, acceptors, ballots, 2), NO_SYMMETRY).distinct).toBe(
      distinct,
    );
  });
});

/** Returns a brute-force symmetry key: the smallest image of a state under all permutations. */
function bruteForceSymmetryKey(protocol: Synod): (cluster: Cluster) => string {
  const acceptorOrders = permutations(protocol.machines.length);
  const valueOrders = permutations(protocol.values);
  return (cluster) => {
    const images = valueOrders.flatMap((permutation) => {
      const accepts = cluster.accepts
        .map((vote) => ({ ballot: vote.ballot, value: permutation[vote.value]! }))
        .sort((a, b) => a.ballot - b.ballot || a.value - b.value);
      const renamedAcceptors = cluster.acceptors.map((acceptor) =>
        renameAcceptor(acceptor, permutation),
      );
      return acceptorOrders.map((order) =>
        JSON.stringify({
          prepares: cluster.prepares,
          accepts,
          acceptors: order.map((acceptor) => renamedAcceptors[acceptor]),
        }),
      );
    });
    return images.reduce((smallestImage, image) => (image < smallestImage ? image : smallestImage));
  };
}

describe('the packed search agrees with the reference implementation', () => {
  // The listed mutants are checked with one acceptor. With two, the reference implementation takes
  // minutes for A5, A13 and D4, and a second for each remaining mutant.
  const largeMutantIds = new Set(['A5', 'A13', 'D4']);
  const smallCases = MUTANTS.map((mutant) => ({
    id: mutant.id,
    acceptors: largeMutantIds.has(mutant.id) ? 1 : 2,
  })).map((row) => ({ ...row, protocol: synodWith(mutantNamed(row.id)!, row.acceptors, 2, 2) }));

  function expectMatchesReference(protocol: Synod): void {
    const referenceResult = exploreReference(protocol);
    const engineResult = explore(protocol, { symmetry: 'none', exhaust: true });
    expect({
      distinct: engineResult.distinct,
      depth: engineResult.depth,
      transitions: engineResult.transitions,
    }).toEqual({
      distinct: referenceResult.distinct,
      depth: referenceResult.depth,
      transitions: referenceResult.transitions,
    });
    for (const { name, kind, holds, run } of engineResult.properties) {
      if (kind === 'possibility')
        expect({ name, holds }).toEqual({ name, holds: referenceResult.shortestLengths.has(name) });
      else
        expect({ name, length: run?.transitions.length }).toEqual({
          name,
          length: referenceResult.shortestLengths.get(name),
        });
    }
  }

  it.each(smallCases)(
    '$id (A=$acceptors B=2 V=2): same states, depth, transitions and counterexample lengths',
    ({ protocol }) => {
      expectMatchesReference(protocol);
    },
  );

  // The bounds with a single value test a special case: some mutants then vote for a value outside
  // the model's bounds.
  it.each(MUTANTS.map(({ id }) => id))(
    '%s gives the same results with one value (A=1 B=2 V=1)',
    (id) => {
      expectMatchesReference(synodWith(mutantNamed(id)!, 1, 2, 1));
    },
  );

  it.each(['A1', 'A7', 'A25', 'D2', 'P4', 'P10', 'P11', 'L6', 'Q1', 'H3'])(
    '%s has as many symmetry classes as brute force finds (A=2 B=2 V=2)',
    (id) => {
      const protocol = synodWith(mutantNamed(id)!, 2, 2, 2);
      const referenceResult = exploreReference(
        protocol,
        PROPERTIES,
        bruteForceSymmetryKey(protocol),
      );
      const engineResult = explore(protocol, { symmetry: 'full', exhaust: true });
      expect(engineResult.merged).toEqual({ acceptors: true, values: true });
      expect({ distinct: engineResult.distinct, depth: engineResult.depth }).toEqual({
        distinct: referenceResult.distinct,
        depth: referenceResult.depth,
      });
    },
  );

  it('the reference protocol has 443 symmetry classes by brute force (A=3 B=2 V=2)', () => {
    const protocol = synod(3, 2, 2);
    expect(exploreReference(protocol, [], bruteForceSymmetryKey(protocol)).distinct).toBe(443);
  });

  it('mutant A19 has no acceptor symmetry, because its acceptors run different machines', () => {
    const protocol = synodWith(mutantNamed('A19')!, 2, 2, 2);
    const engineResult = explore(protocol, { symmetry: 'full', exhaust: true });
    expect(engineResult.merged).toEqual({ acceptors: false, values: true });
    expect(engineResult.distinct).toBe(
      explore(protocol, { symmetry: 'values', exhaust: true }).distinct,
    );
  });
});

describe('mutants violate the properties that the catalogue lists', () => {
  // One search checks all recorded counterexample lengths of a mutant at the same bounds.
  const feasibleRows = KNOWN_LENGTHS.filter(
    ({ id, ballots }) => !(id === 'D6' && ballots === 4) && id !== 'H3',
  );
  const searches = [
    ...new Map(
      feasibleRows.map((row) => [`${row.id} ${row.acceptors} ${row.ballots} ${row.values}`, row]),
    ).values(),
  ];

  it.each(searches)(
    '$id (A=$acceptors B=$ballots V=$values) has the known counterexample lengths',
    ({ id, acceptors, ballots, values }) => {
      const rows = feasibleRows.filter(
        (row) =>
          row.id === id &&
          row.acceptors === acceptors &&
          row.ballots === ballots &&
          row.values === values,
      );
      const names = rows.map(({ property = 'Agreement' }) => property);
      const exhaust = rows.some(({ length }) => length === null);
      const result = explore(synodWith(mutantNamed(id)!, acceptors, ballots, values), {
        properties: names.map((name) => propertyNamed(name)!),
        exhaust,
      });
      for (const { property = 'Agreement', length } of rows) {
        const propertyResult = result.properties.find(({ name }) => name === property);
        expect([property, propertyResult?.run?.transitions.length ?? null]).toEqual([
          property,
          length,
        ]);
        if (length === null) expect(propertyResult?.holds).toBe(true);
      }
    },
  );

  it('D6 violates SafeAt after 20 actions and Agreement after 23 (A=3 B=4 V=2, 12 million states)', () => {
    const { properties } = explore(synodWith(mutantNamed('D6')!, 3, 4, 2), {
      properties: [propertyNamed('SafeAt')!],
    });
    expect(properties.map(({ name, run }) => [name, run?.transitions.length])).toContainEqual([
      'SafeAt',
      20,
    ]);
    expect(properties.map(({ name, run }) => [name, run?.transitions.length])).toContainEqual([
      'Agreement',
      23,
    ]);
  });

  it.each([
    ['H3', 3, 3, 3753729],
    ['H8', 3, 4, 2413745],
  ])('variant %s (A=%i B=%i V=2) has %i states', (id, acceptors, ballots, distinct) => {
    expect(explore(synodWith(mutantNamed(id)!, acceptors, ballots, 2), NO_SYMMETRY).distinct).toBe(
      distinct,
    );
  });

  it.each([
    [4, 3, 2, 2135473, 31],
    [3, 4, 1, 2825761, 33],
    [3, 4, 2, 8220065, 33],
    [5, 2, 2, 701505, 25],
    [4, 3, 1, 912673, 31],
  ])(
    'large bounds match TLC and the closed forms (A=%i B=%i V=%i): %i states, depth %i',
    (acceptors, ballots, values, distinct, depth) => {
      const result = explore(synod(acceptors, ballots, values), NO_SYMMETRY);
      expect({ distinct: result.distinct, depth: result.depth }).toEqual({ distinct, depth });
    },
  );

  it('a 2x2 grid (A=4 B=3 V=3) has 11,279,393 states; A=5 B=3 V=2 has 2,088,565 up to symmetry', () => {
    expect(explore(synod(4, 3, 3, { quorums: grid(2, 2) }), NO_SYMMETRY).distinct).toBe(11279393);
    expect(explore(synod(5, 3, 2), FULL_SYMMETRY).distinct).toBe(2088565);
  });

  // The expected state counts come from the hand-written C checker in src/tools/bench, which shares
  // no code with the engine.
  it.each([
    [4, 4, 4856671],
    [3, 5, 29730227],
  ])(
    'A=%i B=%i V=2 up to symmetry has %i states, depth 41, and takes at most 16 bytes per state',
    (acceptors, ballots, distinct) => {
      const result = explore(synod(acceptors, ballots, 2), {
        ...FULL_SYMMETRY,
        properties: [propertyNamed('Agreement')!],
      });
      expect({ distinct: result.distinct, depth: result.depth }).toEqual({ distinct, depth: 41 });
      expect(result.bytes / distinct).toBeLessThanOrEqual(16);
    },
  );

  it('every mutant listed as violating agreement has a known counterexample length', () => {
    const lengths = new Set(
      KNOWN_LENGTHS.filter(({ length, property }) => length !== null && property === undefined).map(
        ({ id }) => id,
      ),
    );
    expect(
      MUTANTS.filter(({ id, breaks }) => breaks === 'agreement' && !lengths.has(id)).map(
        ({ id }) => id,
      ),
    ).toEqual([]);
  });

  it('the acceptor of the blog post (A1) is safe with two ballots (A=3 B=2 V=2) and unsafe with three', () => {
    expect(explore(synodWith(mutantNamed('A1')!, 3, 2, 2)).verdict).toBe('conforms');
    expect(explore(synodWith(mutantNamed('A1')!, 3, 3, 2)).verdict).toBe('unsafe');
  });

  it.each(
    LEGITIMATE_VARIANTS.map(({ id }) => ({ id, ballots: id === 'H3' || id === 'H4' ? 2 : 3 })),
  )('$id conforms (A=3 B=$ballots V=2)', ({ id, ballots }) => {
    expect(explore(synodWith(mutantNamed(id)!, 3, ballots, 2)).verdict).toBe('conforms');
  });

  it('mutant A25 deviates: one ballot carries two values, but agreement holds (A=3 B=3 V=2)', () => {
    const { verdict, properties } = explore(synodWith(mutantNamed('A25')!, 3, 3, 2));
    expect(verdict).toBe('deviates');
    expect(properties.find(({ name }) => name === 'Agreement')?.holds).toBe(true);
  });
});

describe('search limits', () => {
  it('a state limit gives an inconclusive verdict, and no invariant is reported as holding', () => {
    const result = explore(synod(3, 3, 2), { maxStates: 1000 });
    expect(result.verdict).toBe('inconclusive');
    expect(result.complete).toBe(false);
    expect(
      result.properties.filter(({ holds, kind }) => holds === true && kind !== 'possibility'),
    ).toEqual([]);
    expect(result.exploredLength).toBeGreaterThan(0);
  });

  it('bounds that are too large throw a LimitError with code BOUNDS_TOO_LARGE', () => {
    expect(() => explore(synod(3, 9, 4))).toThrow(
      expect.objectContaining({ name: 'LimitError', code: 'BOUNDS_TOO_LARGE' }),
    );
  });

  it('an agreement violation stays unsafe when a limit ends the search', () => {
    const result = explore(synodWith(mutantNamed('P9')!, 3, 2, 2), {
      maxStates: 5000,
      exhaust: true,
    });
    expect(result.verdict).toBe('unsafe');
  });
});
