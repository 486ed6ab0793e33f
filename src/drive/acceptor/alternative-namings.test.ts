import { expect, test } from 'vitest';
import { type NamingOptions, alternativeNamings, unequalNaming } from './alternative-namings.js';

const OPTIONS: NamingOptions = {
  kind: 'integer',
  ballots: 3,
  values: 2,
  maxBallot: 1000n,
  valueKind: 'word',
};

test.each<[Partial<NamingOptions>, string]>([
  [{}, '9 10 99'],
  [{ kind: 'pair' }, '9,p2 10,p1 99,p2'],
  [{ maxBallot: 50n }, '1 2 3'],
])('unequal ballots gain a digit if they may (%#)', (changes, expected) => {
  expect(unequalNaming({ ...OPTIONS, ...changes }).ballots.join(' ')).toBe(expected);
});

test.each(['integer', 'pair'] as const)(
  'a process is killed after unequal %s ballots and words',
  (kind) => {
    const killed = alternativeNamings({ ...OPTIONS, kind }).filter(
      (naming) => naming.shouldTestRestarts,
    );
    expect(killed.map((naming) => naming[naming.variedTokens].join())).toEqual([
      expect.stringMatching(/^9,.*10,/),
      'banana,fig',
    ]);
  },
);

test('an adapter can read each word in base 36, into a signed 32-bit integer', () => {
  for (const word of unequalNaming({ ...OPTIONS, values: 3 }).values)
    expect(parseInt(word as string, 36)).toBeLessThan(2 ** 31);
});
