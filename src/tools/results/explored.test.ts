import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { KNOWN_LENGTHS } from '../../../model/mutants/known-lengths.js';
import type { Recorded } from '../tla/comparison.js';
import type { RecordedSearch } from './explored.js';
import { askExplore, SEARCHES } from './explored.js';

const read = (name: string): unknown =>
  JSON.parse(readFileSync(new URL(`../../../spec/${name}`, import.meta.url), 'utf8'));
const { searches } = read('results.json') as { searches: RecordedSearch[] };
const { rows } = read('tla/results.json') as Recorded;

const SLOW = process.env.PAXCHECK_SLOW !== undefined;
/** Among the slow tests, but for the longest. */
const isSlow = ({ id }: RecordedSearch): boolean =>
  SLOW && (id !== 'chosen-has-votes' || process.env.PAXCHECK_SLOW === 'all');
/** Logs and what else is explored elsewhere have their lengths in the tests of the engine. */
const isQuick = ({ protocol, id, bounds, states }: RecordedSearch): boolean =>
  id !== undefined &&
  states === undefined &&
  ((protocol === 'synod' && bounds[1]! <= 3) || (protocol === 'register' && bounds[1] === 2));
const found = (protocol: string, id: string, bounds: string): RecordedSearch | undefined =>
  searches.find(
    (search) => search.protocol === protocol && search.id === id && search.bounds.join() === bounds,
  );

describe('what was recorded of "explore" (spec/results.json)', () => {
  it('is of every known bug, and every safe variant (if not: npm run results -- --record)', () => {
    expect(searches.map(({ protocol, id, bounds }) => ({ protocol, id, bounds }))).toEqual(
      SEARCHES.map((search) => ({ id: undefined, ...search })),
    );
  });

  // If a model was changed on purpose: take its lines out of the file, and let "npm run results -- --record" ask again.
  it.each(searches.filter((search) => isSlow(search) || isQuick(search)))(
    'is what it says today: $protocol $id $bounds',
    (search) => {
      const { protocol, id, bounds } = search;
      expect(askExplore({ protocol, ...(id !== undefined && { id }), bounds })).toEqual(search);
    },
  );

  it('has the lengths that three other programs found', () => {
    const known = KNOWN_LENGTHS.filter(({ acceptors }) => acceptors === 3);
    expect(known.length).toBeGreaterThan(50);
    for (const { id, acceptors, ballots, values, length, property = 'Agreement' } of known)
      expect([
        id,
        property,
        found('synod', id, [acceptors, ballots, values].join())?.breaks[property] ?? null,
      ]).toEqual([id, property, length]);
  });

  it('has the lengths that TLC found, of one decision, of registers and of logs', () => {
    const compared = rows.flatMap(({ name, tlc }) => {
      const [, family, id, bounds] = /^(Register |Log |)([A-Z]\d+) \((.*)\)$/.exec(name) ?? [];
      const search =
        id === undefined
          ? undefined
          : found({ 'Register ': 'register', 'Log ': 'multi' }[family!] ?? 'synod', id, bounds!);
      return search === undefined || tlc?.kind !== 'broken'
        ? []
        : [[name, search.breaks[tlc.invariant], tlc.length] as const];
    });
    expect(compared.length).toBeGreaterThan(50);
    expect(compared.filter(([, ours, theirs]) => ours !== theirs)).toEqual([]);
  });
});
