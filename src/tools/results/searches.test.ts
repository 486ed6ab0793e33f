import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { REFERENCE_LENGTHS } from '../../../model/mutants/known-lengths.js';
import type { RecordedComparisons } from '../tla/comparison.js';
import { type RecordedSearch, runSearch, SEARCHES } from './searches.js';

const readSpecJson = (name: string): unknown =>
  JSON.parse(readFileSync(new URL(`../../../spec/${name}`, import.meta.url), 'utf8'));
const { searches } = readSpecJson('results.json') as { searches: RecordedSearch[] };
const { rows } = readSpecJson('tla/results.json') as RecordedComparisons;

const RUN_SLOW_TESTS = process.env.PAXCHECK_SLOW !== undefined;
/**
 * Returns true if the slow tests repeat this search. They repeat every search, except that the
 * longest one needs PAXCHECK_SLOW=all.
 */
const isInSlowSuite = ({ id }: RecordedSearch): boolean =>
  RUN_SLOW_TESTS && (id !== 'chosen-has-votes' || process.env.PAXCHECK_SLOW === 'all');
/**
 * Returns true if `npm test` repeats this search. It repeats only small single-decree and register
 * searches; the engine's own tests cover the other protocol families.
 */
const isInFastSuite = ({ protocol, id, bounds, states }: RecordedSearch): boolean =>
  id !== undefined &&
  states === undefined &&
  ((protocol === 'synod' && bounds[1]! <= 3) || (protocol === 'register' && bounds[1] === 2));
const findSearch = (protocol: string, id: string, bounds: string): RecordedSearch | undefined =>
  searches.find(
    (search) => search.protocol === protocol && search.id === id && search.bounds.join() === bounds,
  );

describe('the recorded searches (spec/results.json)', () => {
  it('cover every mutant and safe variant (if not: npm run generate)', () => {
    expect(searches.map(({ protocol, id, bounds }) => ({ protocol, id, bounds }))).toEqual(
      SEARCHES.map((search) => ({ id: undefined, ...search })),
    );
  });

  // After an intended change to a model, delete that model's lines from spec/results.json and run
  // "npm run results -- --record".
  it.each(searches.filter((search) => isInSlowSuite(search) || isInFastSuite(search)))(
    'match the current engine: $protocol $id $bounds',
    { tags: 'long' },
    (search) => {
      const { protocol, id, bounds } = search;
      expect(runSearch({ protocol, ...(id !== undefined && { id }), bounds })).toEqual(search);
    },
  );

  it('match the lengths that three other programs found', () => {
    const knownLengths = REFERENCE_LENGTHS.filter(({ acceptors }) => acceptors === 3);
    expect(knownLengths.length).toBeGreaterThan(50);
    for (const { id, acceptors, ballots, values, length, property = 'Agreement' } of knownLengths)
      expect([
        id,
        property,
        findSearch('synod', id, [acceptors, ballots, values].join())?.breaks[property] ?? null,
      ]).toEqual([id, property, length]);
  });

  it("match TLC's lengths for single-decree Paxos, registers and replicated logs", () => {
    const lengthPairs = rows.flatMap(({ name, tlc }) => {
      const [, family, id, bounds] = /^(Register |Log |)([A-Z]\d+) \((.*)\)$/.exec(name) ?? [];
      const search =
        id === undefined
          ? undefined
          : findSearch(
              { 'Register ': 'register', 'Log ': 'multi' }[family!] ?? 'synod',
              id,
              bounds!,
            );
      return search === undefined || tlc?.kind !== 'broken'
        ? []
        : [[name, search.breaks[tlc.invariant], tlc.length] as const];
    });
    expect(lengthPairs.length).toBeGreaterThan(50);
    expect(lengthPairs.filter(([, engineLength, tlcLength]) => engineLength !== tlcLength)).toEqual(
      [],
    );
  });
});
