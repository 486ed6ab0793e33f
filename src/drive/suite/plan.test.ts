import { describe, expect, test } from 'vitest';
import { describePlan, planSuite } from './plan.js';

type Letter = readonly [kind: 'prepare' | 'accept' | 'restart', ballot: number, value: number];

const range = (count: number): number[] => [...Array(count).keys()];
const power = <T>(letters: readonly T[], length: number): T[][] =>
  range(length).reduce<T[][]>(
    (words) => words.flatMap((word) => letters.map((letter) => [...word, letter])),
    [[]],
  );
const permutations = (items: readonly number[]): number[][] =>
  items.length === 0
    ? [[]]
    : items.flatMap((item) =>
        permutations(items.filter((other) => other !== item)).map((rest) => [item, ...rest]),
      );

/** By brute force: all words, without those with two values in a ballot, as many as differ in more than the names of values. */
function countedByOrbits(
  ballots: number,
  values: number,
  length: number,
  restarts: boolean,
): number {
  const letters: Letter[] = range(ballots).flatMap((ballot): Letter[] => [
    ['prepare', ballot, 0],
    ...range(values).map((value): Letter => ['accept', ballot, value]),
  ]);
  const words = power(restarts ? [...letters, ['restart', 0, 0] as const] : letters, length);
  const isPossible = (word: readonly Letter[]): boolean =>
    word.every(
      ([kind, ballot, value]) =>
        kind !== 'accept' ||
        word.every((other) => other[0] !== 'accept' || other[1] !== ballot || other[2] === value),
    );
  const least = (word: readonly Letter[]): string =>
    permutations(range(values))
      .map((name) =>
        JSON.stringify(
          word.map(([kind, ballot, value]) => [kind, ballot, kind === 'accept' ? name[value] : 0]),
        ),
      )
      .sort()[0]!;
  return new Set(words.filter(isPossible).map(least)).size;
}

/** By a sum: the accepts are of m different ballots, which are partitioned by their values into at most V classes. */
function countedByFormula(
  ballots: number,
  values: number,
  length: number,
  restarts: boolean,
): number {
  const classes = (m: number, most: number): number =>
    range(most + 1).reduce((sum, j) => sum + stirling(m, j), 0);
  const stirling = (m: number, j: number): number =>
    m === 0 || j === 0 ? Number(m === j) : j * stirling(m - 1, j) + stirling(m - 1, j - 1);
  const plain = ballots + Number(restarts);
  const choose = (n: number, k: number): number =>
    k === 0 ? 1 : (choose(n, k - 1) * (n - k + 1)) / k;
  const accepts = (k: number): number =>
    power(range(ballots), k).reduce((sum, word) => sum + classes(new Set(word).size, values), 0);
  return range(length + 1).reduce(
    (sum, k) => sum + choose(length, k) * plain ** (length - k) * accepts(k),
    0,
  );
}

describe('what the suite would ask', () => {
  const plan = planSuite({ ballots: 3, values: 2, length: 3, extraStates: 1, restarts: true });

  test('covers every state and transition of the reference, and tempts each rule of safety (B=3 V=2, k=1)', () => {
    const { reference, complete, all } = plan;
    expect([complete.states, complete.transitions, complete.cover]).toEqual([
      reference.states,
      reference.transitions,
      reference.states,
    ]);
    expect(complete.byLength.reduce((sum, count) => sum + count, 0)).toBe(complete.sequences);
    // Each move of the reference is followed by k more inputs, and then by what tells states apart.
    expect(complete.byLength.slice(0, 2)).toEqual([0, 0]);
    expect(complete.sequences).toBeGreaterThan(reference.transitions);
    expect(all.byLength).toEqual([0, 0, countedByOrbits(3, 2, 3, true)]);
    for (const { tempted } of [all, complete])
      expect(Object.keys(tempted)).toEqual(
        expect.arrayContaining([
          'promise-kept',
          'promise-reports-highest-vote',
          'one-vote-per-ballot',
          'vote-has-proposal',
        ]),
      );
    expect(describePlan(plan).join('\n')).toContain(
      `${reference.states} of ${reference.states} states, ${reference.transitions} of ${reference.transitions} transitions`,
    );
  });

  test.each([
    [2, 2, 3, false],
    [3, 1, 3, true],
    [3, 2, 2, true],
    [3, 3, 3, false],
    [4, 2, 3, true],
  ])(
    'all sequences (B=%i V=%i, %i inputs, restarts: %s) are those with one value in a ballot, up to the names of the values',
    (ballots, values, length, restarts) => {
      const { all } = planSuite({ ballots, values, length, extraStates: 0, restarts });
      expect(all.sequences).toBe(countedByOrbits(ballots, values, length, restarts));
      expect(all.sequences).toBe(countedByFormula(ballots, values, length, restarts));
    },
  );

  test('two inputs do not reach every transition, and say so', () => {
    const { all, reference } = planSuite({
      ballots: 3,
      values: 2,
      length: 2,
      extraStates: 0,
      restarts: false,
    });
    expect(all.withRestart).toBe(0);
    expect(all.transitions).toBeLessThan(reference.transitions);
  });
});
