import { describe, expect, test } from 'vitest';
import { describePlan, planSuite } from './plan.js';

type InputTuple = readonly [kind: 'prepare' | 'accept' | 'restart', ballot: number, value: number];

const range = (count: number): number[] => [...Array(count).keys()];
const allSequences = <T>(inputs: readonly T[], length: number): T[][] =>
  range(length).reduce<T[][]>(
    (sequences) => sequences.flatMap((word) => inputs.map((input) => [...word, input])),
    [[]],
  );
const permutations = (items: readonly number[]): number[][] =>
  items.length === 0
    ? [[]]
    : items.flatMap((item) =>
        permutations(items.filter((otherItem) => otherItem !== item)).map((remainingItems) => [
          item,
          ...remainingItems,
        ]),
      );

/**
 * Counts by brute force the sequences with at most one value per ballot, up to renaming of values.
 */
function countByOrbits(ballots: number, values: number, length: number, restarts: boolean): number {
  const inputs: InputTuple[] = range(ballots).flatMap((ballot): InputTuple[] => [
    ['prepare', ballot, 0],
    ...range(values).map((value): InputTuple => ['accept', ballot, value]),
  ]);
  const sequences = allSequences(
    restarts ? [...inputs, ['restart', 0, 0] as const] : inputs,
    length,
  );
  const isPossible = (word: readonly InputTuple[]): boolean =>
    word.every(
      ([kind, ballot, value]) =>
        kind !== 'accept' ||
        word.every(
          (otherInput) =>
            otherInput[0] !== 'accept' || otherInput[1] !== ballot || otherInput[2] === value,
        ),
    );
  const canonicalKey = (word: readonly InputTuple[]): string =>
    permutations(range(values))
      .map((permutation) =>
        JSON.stringify(
          word.map(([kind, ballot, value]) => [
            kind,
            ballot,
            kind === 'accept' ? permutation[value] : 0,
          ]),
        ),
      )
      .sort()[0]!;
  return new Set(sequences.filter(isPossible).map(canonicalKey)).size;
}

/**
 * Counts by formula the input sequences that propose at most one value per ballot. Sequences that
 * differ only by a permutation of the values count once. If the accepts use m distinct ballots,
 * each assignment of values corresponds to a partition of those m ballots into at most `values`
 * groups.
 */
function countByFormula(
  ballots: number,
  values: number,
  length: number,
  restarts: boolean,
): number {
  const countPartitions = (m: number, maxClasses: number): number =>
    range(maxClasses + 1).reduce((sum, j) => sum + stirlingNumber(m, j), 0);
  const stirlingNumber = (m: number, j: number): number =>
    m === 0 || j === 0
      ? Number(m === j)
      : j * stirlingNumber(m - 1, j) + stirlingNumber(m - 1, j - 1);
  const nonAcceptInputs = ballots + Number(restarts);
  const choose = (n: number, k: number): number =>
    k === 0 ? 1 : (choose(n, k - 1) * (n - k + 1)) / k;
  const countAcceptSequences = (k: number): number =>
    allSequences(range(ballots), k).reduce(
      (sum, word) => sum + countPartitions(new Set(word).size, values),
      0,
    );
  return range(length + 1).reduce(
    (sum, k) => sum + choose(length, k) * nonAcceptInputs ** (length - k) * countAcceptSequences(k),
    0,
  );
}

describe('the acceptor suite plan', () => {
  const plan = planSuite({ ballots: 3, values: 2, length: 3, extraStates: 1, restarts: true });

  test('covers every state and transition of the reference, and exercises each safety rule (B=3 V=2, k=1)', () => {
    const { reference, complete, all } = plan;
    expect([complete.states, complete.transitions, complete.cover]).toEqual([
      reference.states,
      reference.transitions,
      reference.states,
    ]);
    expect(complete.byLength.reduce((sum, count) => sum + count, 0)).toBe(complete.sequences);
    // Each test sequence takes one transition of the reference acceptor, then `extraStates` more
    // inputs, then inputs that identify the resulting state.
    expect(complete.byLength.slice(0, 2)).toEqual([0, 0]);
    expect(complete.sequences).toBeGreaterThan(reference.transitions);
    expect(all.byLength).toEqual([0, 0, countByOrbits(3, 2, 3, true)]);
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
      `${reference.states} of ${reference.states} states, ` +
        `${reference.transitions} of ${reference.transitions} transitions`,
    );
  });

  test.each([
    [2, 2, 3, false],
    [3, 1, 3, true],
    [3, 2, 2, true],
    [3, 3, 3, false],
    [4, 2, 3, true],
  ])(
    'counts the sequences with one value per ballot, up to renaming (B=%i V=%i, %i inputs, restarts: %s)',
    { tags: 'long' },
    (ballots, values, length, restarts) => {
      const { all } = planSuite({ ballots, values, length, extraStates: 0, restarts });
      expect(all.sequences).toBe(countByOrbits(ballots, values, length, restarts));
      expect(all.sequences).toBe(countByFormula(ballots, values, length, restarts));
    },
  );

  test('reports that sequences of two inputs do not cover every transition', () => {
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
