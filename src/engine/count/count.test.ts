import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { referenceAcceptor } from '../../../model/acceptor.js';
import { lenientLeader, referenceLeader } from '../../../model/leader.js';
import { synodWith } from '../../../model/mutants/mutant.js';
import { MUTANTS, mutantNamed } from '../../../model/mutants/mutants.js';
import { propertyNamed } from '../../../model/properties/invariants.js';
import { flexible, grid, majorities } from '../../../model/quorum.js';
import { register } from '../../../model/register.js';
import type { Synod } from '../../../model/synod.js';
import { synod } from '../../../model/synod.js';
import type { Exploration, ExploreOptions } from '../engine.js';
import { explorationOf, explore, planOf } from '../engine.js';
import { toItsEnd } from '../bfs/search.js';
import { sheetsOf } from '../sweep/sheets.js';
import { Sweep } from '../sweep/sweep.js';
import { counting } from './count.js';
import { cycleTypes } from './cycles.js';

/** Null where states cannot be counted. */
function count(protocol: Synod, options: ExploreOptions = {}): Exploration | null {
  const plan = planOf(protocol, options);
  const found = toItsEnd(counting(plan.space, plan.goal, Infinity));
  return found && explorationOf(plan, found);
}

function sweep(protocol: Synod, options: ExploreOptions = {}): Exploration {
  const plan = planOf(protocol, options);
  const whole = new Sweep(plan.space, plan.goal, sheetsOf(plan.space, Infinity)!);
  return explorationOf(plan, whole.sum([toItsEnd(whole.run())]));
}

/** All but the memory. */
const facts = ({ bytes: _, ...exploration }: Exploration): unknown => exploration;
const SYMMETRIES = ['none', 'acceptors', 'values', 'full'] as const;
const SLOW = process.env.PAXCHECK_SLOW !== undefined;

describe('a count finds what a search finds', () => {
  it.each([
    [1, 1, 1],
    [1, 3, 2],
    [2, 3, 2],
    [3, 2, 3],
    [3, 3, 2],
    [4, 2, 2],
    [5, 2, 1],
  ])('the reference, every symmetry (A=%i B=%i V=%i)', (acceptors, ballots, values) => {
    for (const symmetry of SYMMETRIES) {
      const protocol = synod(acceptors, ballots, values);
      expect(facts(count(protocol, { symmetry })!)).toEqual(
        facts(explore(protocol, { symmetry, sweep: false })),
      );
    }
  });

  const bounds = [
    [2, 2, 2],
    [3, 2, 2],
    [2, 3, 2],
  ] as const;
  it.each(MUTANTS.filter((_, at) => SLOW || at % 3 === 0).map(({ id }) => id))(
    '%s, or it is not counted',
    (id) => {
      for (const [acceptors, ballots, values] of bounds) {
        const protocol = synodWith(mutantNamed(id)!, acceptors, ballots, values);
        const found = count(protocol);
        if (found !== null)
          expect(facts(found)).toEqual(facts(explore(protocol, { sweep: false })));
      }
    },
  );

  it('with flexible quorums, and with any leader and acceptor of the catalogue (A=3 B=2 V=2)', () => {
    const machines = [
      referenceAcceptor,
      ...MUTANTS.flatMap(({ machine }) => machine?.(0, 3) ?? []),
    ];
    const leaders = [
      referenceLeader,
      lenientLeader,
      ...MUTANTS.flatMap(({ leader }) => leader ?? []),
    ];
    const quorums = [
      majorities(3),
      flexible(3, 2, 2),
      flexible(3, 3, 1),
      flexible(3, 1, 3),
      flexible(3, 1, 2),
    ];
    let found = 0;
    const clusters = fc.record({
      machine: fc.constantFrom(...machines),
      leader: fc.constantFrom(...leaders),
      quorums: fc.constantFrom(...quorums),
      symmetry: fc.constantFrom(...SYMMETRIES),
    });
    fc.assert(
      fc.property(clusters, ({ machine, symmetry, ...parts }) => {
        const protocol = synod(3, 2, 2, { machines: [machine, machine, machine], ...parts });
        const exploration = count(protocol, { symmetry });
        if (exploration === null) return;
        found++;
        expect(facts(exploration)).toEqual(facts(explore(protocol, { symmetry, sweep: false })));
      }),
      {
        numRuns: SLOW ? 1000 : 100,
        examples: [
          [
            {
              machine: referenceAcceptor,
              leader: referenceLeader,
              quorums: flexible(3, 3, 1),
              symmetry: 'full',
            },
          ],
        ],
      },
    );
    expect(found).toBeGreaterThan(0);
  });
});

describe('large spaces', () => {
  it.each([
    [3, 4, 2, 710_709],
    [5, 3, 2, 2_088_565],
    [3, 5, 2, 29_730_227],
    [7, 3, 2, 191_892_439],
  ])(
    'are those that were swept, or that TLC counted (A=%i B=%i V=%i: %i states up to renaming)',
    (acceptors, ballots, values, states) => {
      expect(count(synod(acceptors, ballots, values))).toMatchObject({
        verdict: 'conforms',
        complete: true,
        distinct: states,
        depth: 2 * ballots * (acceptors + 1) + 1,
      });
    },
  );

  /** Counted apart from the tables, by who voted last in which ballot. */
  it.each([
    [5, 4, 2, 226_489_358_465, 1_001_028_437],
    ...(SLOW ? [[5, 5, 2, 124_241_900_268_705, 526_133_751_351] as const] : []),
  ] as const)(
    'that nobody can visit are those of a count by hand (A=%i B=%i V=%i)',
    (acceptors, ballots, values, named, renamed) => {
      expect(count(synod(acceptors, ballots, values), { symmetry: 'none' })!.distinct).toBe(named);
      expect(count(synod(acceptors, ballots, values))!.distinct).toBe(renamed);
    },
  );

  it.runIf(SLOW).each([
    [4, 4, 2],
    [3, 4, 3],
    [5, 3, 2],
  ])('equal a sweep, number by number (A=%i B=%i V=%i)', (acceptors, ballots, values) => {
    expect(facts(count(synod(acceptors, ballots, values))!)).toEqual(
      facts(sweep(synod(acceptors, ballots, values))),
    );
  });
});

describe('nothing is counted', () => {
  const own = {
    name: 'Mine',
    kind: 'state',
    holds: () => true,
    formula: '',
    sentence: '',
    source: '',
    because: () => '',
  } as const;
  it.each([
    ['that breaks: leaders who take any promises (P8)', synodWith(mutantNamed('P8')!, 3, 2, 2), {}],
    ['where quorums do not meet', synod(3, 2, 2, { quorums: flexible(3, 1, 1) }), {}],
    ['where acceptors are told apart', synod(4, 2, 2, { quorums: grid(2, 2) }), {}],
    ['of a register', register(3, 2), {}],
    ['of which something else is asked', synod(3, 2, 2), { properties: [own] }],
    ['where only a part is to be explored', synod(3, 2, 2), { reduce: true }],
  ] as const)('%s', (_, protocol, options) => {
    expect(count(protocol, options)).toBeNull();
  });

  it('with too little memory', () => {
    const { space, goal } = planOf(synod(3, 3, 2), {});
    expect(toItsEnd(counting(space, goal, 1000))).toBeNull();
  });

  it('that starts in the middle', () => {
    const start = explore(synodWith(mutantNamed('A4')!, 3, 2, 2)).properties.find(
      ({ run }) => run !== undefined,
    )!.run!.transitions[2]!.next;
    expect(count(synod(3, 2, 2), { start })).toBeNull();
  });

  it('as fresh ballots may stay without a decision: then a search says by which run (A23, A=2 B=2 V=2)', () => {
    const properties = [propertyNamed('FreshBallotDecides')!];
    const protocol = synodWith(mutantNamed('A23')!, 2, 2, 2);
    expect(explore(protocol, { properties }).properties[0]!.holds).toBe(false);
    expect(count(protocol, { properties })).toBeNull();
  });
});

describe('ways to exchange acceptors', () => {
  it('are all permutations, by their cycles', () => {
    expect(cycleTypes(3)).toEqual([
      { lengths: [1, 1, 1], ways: 1n },
      { lengths: [2, 1], ways: 3n },
      { lengths: [3], ways: 2n },
    ]);
    expect(cycleTypes(7).reduce((sum, { ways }) => sum + ways, 0n)).toBe(5040n);
  });
});
