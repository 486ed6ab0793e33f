import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { AcceptorMachine } from '../../../model/acceptor.js';
import { referenceAcceptor } from '../../../model/acceptor.js';
import { propertyNamed } from '../../../model/properties/invariants.js';
import { KNOWN_LENGTHS } from '../../../model/mutants/known-lengths.js';
import { referenceLeader } from '../../../model/leader.js';
import { synodWith } from '../../../model/mutants/mutant.js';
import { MUTANTS, mutantNamed } from '../../../model/mutants/mutants.js';
import { REGISTER_MUTANTS, registerWith } from '../../../model/mutants/register-mutants.js';
import type { StateInvariant } from '../../../model/properties/properties.js';
import { flexible, grid, majorities } from '../../../model/quorum.js';
import type { Synod } from '../../../model/synod.js';
import { synod } from '../../../model/synod.js';
import type { Exploration, ExploreOptions } from '../engine.js';
import { explorationOf, explore, planOf } from '../engine.js';
import type { SearchLimits } from '../bfs/search.js';
import { toItsEnd } from '../bfs/search.js';
import { exploreRecipe } from '../threads/threads-node.js';
import { arenaFor, join } from '../threads/shared-sweep.js';
import { sheetsOf } from './sheets.js';
import type { SweepPart } from './sweep.js';
import { Sweep } from './sweep.js';

/** Null where the space cannot be laid out. */
function sweep(protocol: Synod, options: ExploreOptions): Exploration | null {
  const plan = planOf(protocol, options);
  const sheets = sheetsOf(plan.space, Infinity);
  if (sheets === null) return null;
  const whole = new Sweep(plan.space, plan.goal, sheets);
  return explorationOf(plan, whole.sum([toItsEnd(whole.run())]));
}

/** All but the memory. */
const facts = ({
  bytes: _,
  threads: __,
  ...exploration
}: Exploration & { threads?: number }): unknown => exploration;
const SYMMETRIES = ['none', 'acceptors', 'values', 'full'] as const;
const SLOW = process.env.PAXCHECK_SLOW !== undefined;

/** What is looked at for each mutant: every symmetry, to the end and only until consensus breaks; `npm test` pairs the simplest of both and the hardest. */
const WAYS = SYMMETRIES.flatMap((symmetry) =>
  [true, false].map((exhaust) => ({ symmetry, exhaust })),
).filter(({ symmetry, exhaust }) => SLOW || symmetry === (exhaust ? 'none' : 'full'));

const canBeSwept = (id: string): boolean =>
  sheetsOf(planOf(synodWith(mutantNamed(id)!, 2, 2, 2), {}).space, Infinity) !== null;
const SWEPT = MUTANTS.map(({ id }) => id).filter(canBeSwept);
/** Those of which a shortest run that breaks agreement is known. */
const BROKEN = KNOWN_LENGTHS.filter(
  ({ id, property, length, acceptors, ballots }) =>
    property === undefined && length !== null && acceptors * ballots <= 9 && SWEPT.includes(id),
).map(({ id, acceptors, ballots, values }) => [id, acceptors, ballots, values] as const);

describe('a sweep finds what a search finds', () => {
  it('not where a step may say nothing or a crash loses something', () => {
    expect(['A1', 'P10', 'D1'].map(canBeSwept)).toEqual([false, false, false]);
    expect(SWEPT.length).toBeGreaterThan(35);
    expect(BROKEN.length).toBeGreaterThan(30);
  });

  it.each([
    ['A4', 3, 2],
    ['C1', 3, 2],
    ['C4', 2, 3],
  ] as const)(
    'of a register, whose invariants are asked once for a line: %s (A=%i B=%i)',
    (id, acceptors, ballots) => {
      const protocol = registerWith(
        REGISTER_MUTANTS.find((mutant) => mutant.id === id)!,
        acceptors,
        ballots,
      );
      for (const way of WAYS) {
        const swept = sweep(protocol, way)!;
        expect(
          swept.properties.some(({ kind, holds }) => kind === 'state' && holds === false),
        ).toBe(true);
        expect(facts(swept)).toEqual(facts(explore(protocol, { ...way, sweep: false })));
      }
    },
  );

  /** `npm test` takes some of them. */
  const SOME = SWEPT.filter((_, at) => SLOW || at % 8 === 0);

  it.each(SOME)(
    '%s (A=2 B=2 V=2): states, levels, steps, findings and their runs; whole, and ended where consensus breaks',
    (id) => {
      const protocol = synodWith(mutantNamed(id)!, 2, 2, 2);
      for (const way of WAYS)
        expect(facts(sweep(protocol, way)!)).toEqual(
          facts(explore(protocol, { ...way, sweep: false })),
        );
    },
  );

  it.each(SOME)('%s (A=3 B=2 V=2, A=2 B=2 V=1)', (id) => {
    for (const protocol of [
      synodWith(mutantNamed(id)!, 3, 2, 2),
      synodWith(mutantNamed(id)!, 2, 2, 1),
    ]) {
      const swept = sweep(protocol, {});
      if (swept !== null) expect(facts(swept)).toEqual(facts(explore(protocol, { sweep: false })));
    }
  });

  it.each([
    [1, 3, 2],
    [4, 2, 2],
    [3, 3, 2],
    [3, 2, 3],
    [2, 3, 2],
    [3, 1, 4],
  ])('the reference (A=%i B=%i V=%i), every symmetry', (acceptors, ballots, values) => {
    for (const symmetry of SYMMETRIES) {
      const protocol = synod(acceptors, ballots, values);
      expect(facts(sweep(protocol, { symmetry })!)).toEqual(
        facts(explore(protocol, { symmetry, sweep: false })),
      );
    }
  });

  it('with flexible and grid quorums, whole and not', () => {
    const protocols = [
      synod(3, 2, 2, { quorums: flexible(3, 2, 2) }),
      synod(4, 2, 2, { quorums: grid(2, 2) }),
      synod(2, 2, 2, { quorums: flexible(2, 1, 1) }),
    ];
    for (const protocol of protocols) {
      for (const exhaust of [true, false])
        expect(facts(sweep(protocol, { exhaust })!)).toEqual(
          facts(explore(protocol, { exhaust, sweep: false })),
        );
    }
  });

  it.each(BROKEN.filter((_, at) => SLOW || at % 4 === 0))(
    '%s breaks agreement after as many actions, by the same run (A=%i B=%i V=%i)',
    (id, acceptors, ballots, values) => {
      const protocol = synodWith(mutantNamed(id)!, acceptors, ballots, values);
      const [swept, searched] = [sweep(protocol, {})!, explore(protocol, { sweep: false })];
      expect(swept.verdict).toBe('unsafe');
      expect(facts(swept)).toEqual(facts(searched));
    },
  );
});

describe('whatever the cluster is made of', () => {
  const machines: readonly AcceptorMachine[] = [
    referenceAcceptor,
    ...MUTANTS.flatMap(({ id, machine }) =>
      machine !== undefined && SWEPT.includes(id) ? [machine(0, 3)] : [],
    ),
  ];
  const leaders = [referenceLeader, ...MUTANTS.flatMap(({ leader }) => leader ?? [])];
  const quorums = [
    majorities(3),
    flexible(3, 2, 2),
    flexible(3, 3, 1),
    flexible(3, 1, 2),
    flexible(3, 1, 1),
  ];
  const clusters = fc.record({
    each: fc.array(fc.constantFrom(...machines), { minLength: 3, maxLength: 3 }),
    leader: fc.constantFrom(...leaders),
    quorums: fc.constantFrom(...quorums),
  });

  it('acceptors of several kinds, any leader of the catalogue, any quorums (A=3 B=2 V=2)', () => {
    let swept = 0;
    fc.assert(
      fc.property(
        clusters,
        fc.constantFrom(...WAYS),
        fc.boolean(),
        ({ each, ...parts }, way, together) => {
          const protocol = synod(3, 2, 2, { machines: each, ...parts });
          const found = together
            ? sweepInStripes(protocol, way)?.exploration
            : sweep(protocol, way);
          if (found === null || found === undefined) return;
          swept++;
          expect(facts(found)).toEqual(facts(explore(protocol, { ...way, sweep: false })));
        },
      ),
      { numRuns: SLOW ? 300 : 10 },
    );
    expect(swept).toBeGreaterThan(SLOW ? 100 : 3);
  });
});

describe('when to sweep', () => {
  const protocol = synod(3, 3, 2);
  const told = (
    limits: SearchLimits & { sweep?: boolean },
  ): { swept: boolean; exploration: Exploration } => {
    let swept = false;
    const exploration = explore(protocol, {
      symmetry: 'none',
      properties: [],
      ...limits,
      progress: ({ done }) => (swept ||= done !== undefined),
    });
    return { swept, exploration };
  };

  it('larger spaces are swept, unless there is a limit of states, too little memory, or a wish', () => {
    expect(told({})).toMatchObject({
      swept: true,
      exploration: { distinct: 185369, complete: true },
    });
    expect(told({ sweep: false })).toMatchObject({
      swept: false,
      exploration: { distinct: 185369 },
    });
    expect(told({ maxStates: 1_000_000 })).toMatchObject({
      swept: false,
      exploration: { distinct: 185369 },
    });
    expect(told({ maxBytes: 300_000 })).toMatchObject({
      swept: false,
      exploration: { limit: 'memory' },
    });
  });

  it('an interrupted sweep says what the search before it had covered', () => {
    let swept = false;
    const exploration = explore(protocol, {
      symmetry: 'none',
      progress: ({ done }) => (swept ||= done !== undefined),
      interrupted: () => (swept ? 'interrupt' : null),
    });
    expect(exploration).toMatchObject({
      verdict: 'inconclusive',
      limit: 'interrupt',
      complete: false,
    });
    expect(exploration.exploredLength).toBeGreaterThan(5);
    expect(exploration.frontier).toBeGreaterThan(0);
  });

  it.each([1, 2])(
    'what an interrupted sweep has found is told, with a run that shows it (P1, A=3 B=3 V=2, %i threads)',
    async (threads) => {
      let done = 0;
      const late = {
        progress: (now: { readonly done?: number }) => void (done = now.done ?? 0),
        interrupted: () => (done > 0.5 ? ('interrupt' as const) : null),
      };
      const { verdict, limit, properties } = await exploreRecipe(
        { acceptors: 3, ballots: 3, values: 2, symmetry: 'none', exhaust: true, mutant: 'P1' },
        { threads, alone: 0, ...late },
      );
      expect({ verdict, limit }).toEqual({ verdict: 'unsafe', limit: 'interrupt' });
      const { run } = properties.find(({ name }) => name === 'Agreement')!;
      expect(
        (propertyNamed('Agreement') as StateInvariant).holds(
          synodWith(mutantNamed('P1')!, 3, 3, 2),
          run!.transitions.at(-1)!.next,
        ),
      ).toBe(false);
    },
  );

  it('sheets that cannot be numbered are left to a search (A=13)', () => {
    expect(sheetsOf(planOf(synod(13, 3, 2), {}).space, Infinity)).toBeNull();
  });
});

/** Two that sweep together, in turn: no sheet is too small for stripes. */
function sweepInStripes(
  protocol: Synod,
  options: ExploreOptions,
): { exploration: Exploration; striped: number } | null {
  const plan = planOf(protocol, options);
  const sheets = sheetsOf(plan.space, Infinity);
  if (sheets === null) return null;
  const arena = arenaFor(2, sheets, 1);
  const sweeps = [0, 1].map((id) => {
    const whole = new Sweep(plan.space, plan.goal, sheets);
    return { whole, rounds: whole.run(join(arena, sheets, id, 0)) };
  });
  const parts = new Map<number, SweepPart>();
  for (let round = 0; parts.size < 2; round++) {
    // Now one is faster, now the other: who comes to a part too soon has to wait.
    const turns = round % 30 < 15 ? [0, 1, 1, 1, 1] : [1, 0, 0, 0, 0];
    for (const id of turns) {
      if (parts.has(id)) continue;
      const next = sweeps[id]!.rounds.next();
      if (next.done) parts.set(id, next.value);
    }
  }
  return {
    exploration: explorationOf(plan, sweeps[0]!.whole.sum([...parts.values()])),
    striped: arena.fronts.filter((front) => front !== null && new Int32Array(front)[0]! > 0).length,
  };
}

describe('sheets are gone over in stripes', () => {
  it.each([...SWEPT.filter((_, at) => SLOW || at % 8 === 0), 'reference'])(
    '%s (A=3 B=2 V=2): as a search, whole, and ended where consensus breaks',
    (id) => {
      const protocol = id === 'reference' ? synod(3, 2, 2) : synodWith(mutantNamed(id)!, 3, 2, 2);
      for (const way of WAYS) {
        const { exploration, striped } = sweepInStripes(protocol, way)!;
        expect(striped).toBeGreaterThan(0);
        expect(facts(exploration)).toEqual(facts(explore(protocol, { ...way, sweep: false })));
      }
    },
  );

  it('of four acceptors, of which some may be exchanged (A=4 B=2 V=2)', () => {
    for (const protocol of [synod(4, 2, 2), synod(4, 2, 2, { quorums: grid(2, 2) })]) {
      expect(facts(sweepInStripes(protocol, {})!.exploration)).toEqual(
        facts(explore(protocol, { sweep: false })),
      );
    }
  });
});

describe('threads sweep together', () => {
  // Its states cannot be counted: see count.ts.
  const recipe = {
    acceptors: 3,
    ballots: 3,
    values: 2,
    symmetry: 'none',
    exhaust: true,
    mutant: 'H6',
  } as const;
  it.each(SLOW ? [1, 2, 3] : [2])(
    'with the same result (A=3 B=3 V=2, %i threads)',
    async (threads) => {
      let swept = false;
      const together = await exploreRecipe(recipe, {
        threads,
        alone: 0,
        progress: ({ done }) => (swept ||= done !== undefined),
      });
      expect(swept).toBe(true);
      expect(facts(together)).toEqual(
        facts(
          explore(synodWith(mutantNamed('H6')!, 3, 3, 2), {
            symmetry: 'none',
            exhaust: true,
            sweep: false,
          }),
        ),
      );
    },
  );

  it.runIf(SLOW)(
    'that of a mutant too: what breaks, where, and by which run (P11, A=3 B=3 V=2, 2 threads)',
    async () => {
      const together = await exploreRecipe(
        { ...recipe, symmetry: 'full', exhaust: false, mutant: 'P11' },
        { threads: 2, alone: 0 },
      );
      expect(facts(together)).toEqual(
        facts(explore(synodWith(mutantNamed('P11')!, 3, 3, 2), { symmetry: 'full', sweep: false })),
      );
    },
  );

  it('an interruption ends them', async () => {
    let swept = false;
    const { limit } = await exploreRecipe(recipe, {
      threads: 2,
      alone: 0,
      progress: ({ done }) => (swept ||= done !== undefined),
      interrupted: () => (swept ? 'interrupt' : null),
    });
    expect(limit).toBe('interrupt');
  });
});
