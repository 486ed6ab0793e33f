/**
 * Runs random variants of Paxos through every strategy of the packed engine, and compares the
 * results with a naive search. PAXCHECK_SEED=random tries new variants.
 */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { referenceLeader } from '../../../model/leader.js';
import { propertiesOf, safetyPropertyNames } from '../../../model/properties/invariants.js';
import type { Property } from '../../../model/properties/properties.js';
import { flexible, majorities } from '../../../model/quorum.js';
import type { Synod } from '../../../model/synod.js';
import { explore } from '../../library/explore.js';
import { sampleSize } from '../../testing/sample.js';
import {
  type CustomProperty,
  buildProperty,
  customPropertiesWithin,
} from '../testing/custom-properties.js';
import { type Question, findMismatches } from '../testing/mismatches.js';
import { type NaiveResult, searchNaively } from '../testing/naive-search.js';
import { STRATEGY_NAMES, exploreWithEachStrategy } from '../testing/strategies.js';
import {
  type Bounds,
  type Variant,
  buildVariant,
  quorumsOf,
  variantsWithin,
} from '../testing/variants.js';
import { exploreConfig } from '../threads/threads.nodejs.js';
import type { Exploration, ExploreOptions } from './engine.js';
import { type ModelConfig, buildProtocol, mutantsOf } from './model-config.js';
import type { Symmetry } from './space/symmetry.js';

const IS_SLOW = process.env.PAXCHECK_SLOW !== undefined;
const RUNS = {
  variants: sampleSize(4, 35),
  properties: sampleSize(10, 100),
  mutants: sampleSize(2, 15),
  workers: 2,
};
/** Larger variants are skipped, because the naive search dominates the running time. */
const MAX_STATES = sampleSize(600, 4000);

const boundsFrom = (...sizes: (readonly [number, number, number])[]): fc.Arbitrary<Bounds> =>
  fc.constantFrom(...sizes).map(([acceptors, ballots, values]) => ({ acceptors, ballots, values }));
const SMALL_SIZES = [
  [2, 1, 2],
  [1, 2, 2],
  [3, 1, 2],
  [2, 2, 1],
  [2, 2, 2],
] as const;
const smallBounds = boundsFrom(...SMALL_SIZES);
const anyBounds = boundsFrom(
  ...SMALL_SIZES,
  [2, 2, 2],
  [2, 2, 2],
  [1, 3, 2],
  [2, 2, 3],
  [3, 2, 1],
  [3, 2, 2],
  [2, 3, 1],
);

const SYMMETRIES = ['none', 'acceptors', 'values', 'full'] as const;
const symmetries = fc.constantFrom(...SYMMETRIES);

function naiveResultOf(protocol: Synod, properties: readonly Property[]): NaiveResult {
  const naive = searchNaively(protocol, properties, MAX_STATES);
  fc.pre(naive !== null);
  return naive;
}

const safetyPropertiesOf = (protocol: Synod): Property[] =>
  propertiesOf(protocol).filter(({ name }) => safetyPropertyNames(protocol).includes(name));

/** Describes what an exploration exercised, so that a test can fail if it compared too little. */
function featuresOf({ merged, reduced, verdict, complete }: Exploration): string[] {
  return [
    SYMMETRIES[Number(merged.acceptors) + 2 * Number(merged.values)]!,
    verdict,
    ...(complete ? [] : ['stops early']),
    ...(reduced?.prepares === true ? ['prepares first'] : []),
    ...(reduced?.steps === true ? ['skips steps'] : []),
  ];
}

class Comparisons {
  readonly exercised = new Set<string>();

  /** Compares each strategy that accepts the model, and `explore` with its default symmetry. */
  compareAll(question: Question): void {
    const { protocol, options } = question;
    if (options.symmetry === 'full') this.compare('explore', question, explore(protocol, options));
    for (const [index, exploration] of exploreWithEachStrategy(protocol, options).entries())
      if (exploration !== null) this.compare(STRATEGY_NAMES[index]!, question, exploration);
  }

  compare(strategy: string, question: Question, exploration: Exploration): void {
    const { properties: _, ...options } = question.options;
    const mismatches = findMismatches(question, exploration);
    if (mismatches.length > 0)
      throw new Error(`${strategy} with ${JSON.stringify(options)}: ${mismatches.join('; ')}`);
    for (const feature of featuresOf(exploration)) this.exercised.add(`${strategy}: ${feature}`);
  }

  /** Returns the combinations of a strategy and a feature that no comparison exercised. */
  missing(strategies: readonly string[], features: readonly string[]): string[] {
    return strategies
      .flatMap((strategy) => features.map((feature) => `${strategy}: ${feature}`))
      .filter((combination) => !this.exercised.has(combination));
  }
}

const VISITING_STRATEGIES = STRATEGY_NAMES.filter((name) => !name.endsWith('count'));

type LeaderEdit = Variant['leader'][number];

const REFERENCE: Variant = {
  bounds: { acceptors: 2, ballots: 2, values: 2 },
  quorums: majorities(2),
  acceptor: null,
  leader: [],
  hearing: null,
};
const TARGET = { acceptor: 0, ballot: 1, value: 0 };
const ONE_BALLOT: Variant = { ...REFERENCE, bounds: { ...REFERENCE.bounds, ballots: 1 } };
const ONE_ACCEPTOR: Variant = {
  ...REFERENCE,
  bounds: { acceptors: 1, ballots: 1, values: 2 },
  quorums: majorities(1),
};
const withLeaderEdit = (
  variant: Variant,
  edit: LeaderEdit['edit'],
  conjunct: string,
  when: LeaderEdit['when'],
): Variant => ({
  ...variant,
  leader: [...variant.leader, { edit, conjunct, when, target: TARGET, keepsName: true }],
});
/**
 * Variants that run whatever the seed: one of each verdict, and one for each precondition of an
 * optimisation that a small random sample would seldom violate.
 */
const FIXED_VARIANTS: Variant[] = [
  REFERENCE,
  withLeaderEdit(REFERENCE, 'relax', 'accept-takes-highest-vote', 'all promised'),
  withLeaderEdit(
    { ...ONE_BALLOT, quorums: flexible(2, 1, 2) },
    'tighten',
    'accept-has-quorum',
    'all promised',
  ),
  Object.keys(referenceLeader.mayAccept).reduce(
    (variant, conjunct) => withLeaderEdit(variant, 'relax', conjunct, 'before the prepare'),
    ONE_ACCEPTOR,
  ),
  withLeaderEdit(ONE_BALLOT, 'relax', 'one-value-per-ballot', 'one value'),
  withLeaderEdit(ONE_BALLOT, 'relax', 'accept-has-quorum', 'one acceptor promised'),
  { ...ONE_BALLOT, quorums: { ...majorities(2), phase1: [0b01] } },
  ...(['vote guard for one value', 'announces another value'] as const).map((change): Variant => ({
    ...ONE_ACCEPTOR,
    acceptor: { change, edit: 'tighten', target: TARGET, onlyTarget: false, keepsName: true },
  })),
];
/** Invariants that hold and that fail, both with a built-in name and a declared symmetry. */
const FIXED_PROPERTIES = (['no state', 'one acceptor voted'] as const).map(
  (finds): CustomProperty => ({
    name: 'NoLostUpdate',
    copyOf: null,
    symmetric: true,
    target: TARGET,
    test: { kind: 'state', finds },
  }),
);

describe('every strategy agrees with a naive search on verdicts, counts and counterexamples', () => {
  it('for variants of acceptors, leaders and quorums', { tags: 'long' }, async () => {
    const comparisons = new Comparisons();
    await fc.assert(
      fc.property(anyBounds.chain(variantsWithin), symmetries, (variant, anySymmetry) => {
        const protocol = buildVariant(variant);
        const naive = naiveResultOf(protocol, propertiesOf(protocol));
        const compareWith = (options: ExploreOptions): void =>
          comparisons.compareAll({ protocol, naive, options });
        // The count declines a model in which any requested property fails.
        const safety = safetyPropertiesOf(protocol);
        for (const symmetry of SYMMETRIES)
          compareWith({
            symmetry,
            exhaust: true,
            ...(symmetry !== anySymmetry && { properties: safety }),
          });
        compareWith({ symmetry: 'full' });
        compareWith({ symmetry: anySymmetry, exhaust: true, reduce: true });
      }),
      {
        numRuns: FIXED_VARIANTS.length + RUNS.variants,
        examples: FIXED_VARIANTS.map((variant): [Variant, Symmetry] => [variant, 'full']),
      },
    );
    expect([
      ...comparisons.missing(STRATEGY_NAMES, [...SYMMETRIES, 'conforms']),
      ...comparisons.missing(VISITING_STRATEGIES, ['unsafe', 'deviates', 'stops early']),
      ...comparisons.missing(['search', 'threaded search'], ['prepares first', 'skips steps']),
    ]).toEqual([]);
  });

  it('for custom properties', { tags: 'long' }, async () => {
    const comparisons = new Comparisons();
    const cases = smallBounds.chain((bounds) =>
      fc.record({ variant: variantsWithin(bounds), custom: customPropertiesWithin(bounds) }),
    );
    await fc.assert(
      fc.property(cases, ({ variant, custom }) => {
        const protocol = buildVariant(variant);
        const properties = [...safetyPropertiesOf(protocol), buildProperty(custom)];
        if (propertiesOf(protocol).some(({ name }) => name === custom.name)) {
          expect(() => explore(protocol, { properties })).toThrow(custom.name);
          return;
        }
        const naive = naiveResultOf(protocol, properties);
        comparisons.compareAll({
          protocol,
          naive,
          options: { properties, symmetry: 'full', exhaust: true },
        });
      }),
      {
        numRuns: FIXED_PROPERTIES.length + RUNS.properties,
        examples: FIXED_PROPERTIES.map((custom) => [{ variant: REFERENCE, custom }]),
      },
    );
    expect(comparisons.missing(VISITING_STRATEGIES, ['conforms', 'deviates'])).toEqual([]);
  });

  const mutantConfigs = (
    bounds: fc.Arbitrary<Bounds>,
    ...families: ModelConfig['protocol'][]
  ): fc.Arbitrary<ModelConfig> =>
    fc.tuple(bounds, fc.constantFrom(...families)).chain(([size, protocol]) =>
      fc
        .record({
          mutant: fc.constantFrom(...mutantsOf(protocol).map(({ id }) => id)),
          quorums: quorumsOf(size.acceptors),
        })
        .map(({ mutant, quorums }) => ({
          ...size,
          mutant,
          ...(protocol !== undefined && { protocol }),
          ...(protocol === 'multi' && { slots: 2 }),
          ...(protocol !== 'fast' && { quorums }),
        })),
    );

  it('for the mutants of each protocol family', { tags: 'long' }, async () => {
    const comparisons = new Comparisons();
    const configs = mutantConfigs(smallBounds, undefined, 'register', 'multi', 'fast');
    await fc.assert(
      fc.property(configs, symmetries, fc.boolean(), (config, symmetry, exhaust) => {
        const protocol = buildProtocol(config);
        const naive = naiveResultOf(protocol, propertiesOf(protocol));
        for (const reduce of [false, true])
          comparisons.compareAll({ protocol, naive, options: { symmetry, exhaust, reduce } });
      }),
      { numRuns: RUNS.mutants },
    );
  });

  // Starting a worker takes longer than the whole sample of the other tests.
  it.runIf(IS_SLOW)('on worker threads', async () => {
    const comparisons = new Comparisons();
    const configs = mutantConfigs(boundsFrom([2, 2, 2], [3, 2, 1]), undefined);
    await fc.assert(
      fc.property(configs, symmetries, async (config, symmetry) => {
        const protocol = buildProtocol(config);
        const naive = naiveResultOf(protocol, propertiesOf(protocol));
        const exploration = await exploreConfig(
          { ...config, symmetry, exhaust: true },
          { threads: 2, soloStates: 0, sweep: false },
        );
        expect(exploration.threads).toBe(2);
        const options = { symmetry, exhaust: true };
        comparisons.compare('workers', { protocol, naive, options }, exploration);
      }),
      { numRuns: RUNS.workers },
    );
  });
});
