import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { referenceAcceptor } from '../../../model/acceptor.js';
import { mutantNamed } from '../../../model/mutants/mutants.js';
import type { Carried, Word } from '../acceptor/alphabet.js';
import { Alphabet, NOTHING_CARRIED } from '../acceptor/alphabet.js';
import { completeSuite } from './complete-suite.js';
import type { Hypothesis, MachineState, Move } from './hypothesis.js';
import { follow } from './hypothesis.js';
import { tabulate } from './tabulate.js';
import { keyOf } from '../acceptor/observations.js';

const alphabet = new Alphabet({ ballots: 3, values: 2, restart: true, persist: false });
const reference = tabulate(referenceAcceptor, alphabet);

/** The shortest sequence that a correct cluster can give and the two answer differently; on their product, slow and obvious. */
function difference(one: Hypothesis, other: Hypothesis, usable: readonly number[]): Word | null {
  const places: { a: number; b: number; carried: Carried; word: Word }[] = [
    { a: 0, b: 0, carried: NOTHING_CARRIED, word: [] },
  ];
  const seen = new Set<string>();
  for (const { a, b, carried, word } of places) {
    for (const index of usable) {
      const after = alphabet.carry(carried, index);
      if (after === null) continue;
      const [left, right] = [one[a]!.moves.get(index)!, other[b]!.moves.get(index)!];
      if (keyOf(left.answer) !== keyOf(right.answer)) return [...word, index];
      const key = [left.to, right.to, after].join();
      if (seen.has(key)) continue;
      seen.add(key);
      places.push({ a: left.to, b: right.to, carried: after, word: [...word, index] });
    }
  }
  return null;
}

const answers = (machine: Hypothesis, word: Word): string =>
  follow(machine, word)!.answers.map(keyOf).join();
const passes = (subject: Hypothesis, machine: Hypothesis, words: readonly Word[]): boolean =>
  words.every((word) => answers(subject, word) === answers(machine, word));

interface Change {
  readonly state: number;
  readonly input: number;
  readonly to: number;
  readonly answer: number;
}

/** The machine with some states doubled, then some moves lead elsewhere or answer otherwise. */
function changed(
  machine: Hypothesis,
  copied: readonly number[],
  changes: readonly Change[],
): Hypothesis {
  const states: MachineState[] = [
    ...machine,
    ...copied.map((state) => machine[state % machine.length]!),
  ].map(({ access, moves }) => ({ access, moves: new Map(moves) }));
  for (const { state, input, to, answer } of changes) {
    const own = states[state % states.length]!;
    const move: Move = own.moves.get(input)!;
    const other = machine[answer % machine.length]!.moves.get(input)!;
    own.moves.set(input, {
      to: to % states.length,
      answer: answer % 3 === 0 ? other.answer : move.answer,
    });
  }
  return states;
}

const all = [...alphabet.inputs.keys()];
const changes = (most: number) =>
  fc.array(
    fc.record({
      state: fc.nat(29),
      input: fc.nat(all.length - 1),
      to: fc.nat(29),
      answer: fc.nat(29),
    }),
    { minLength: 1, maxLength: most },
  );

/** Of random acceptors with k states more than the machine: how many differ from it, and how many of those the suite lets pass. */
function tried(
  machine: Hypothesis,
  extra: number,
  k: number,
  withoutRestarts: boolean,
  numRuns: number,
): { different: number; missed: number } {
  const suite = completeSuite(alphabet, machine, { extraStates: k, withoutRestarts });
  expect(suite.complete).toBe(true);
  const usable = all.filter((index) => !(withoutRestarts && alphabet.isRestart(index)));
  const count = { different: 0, missed: 0 };
  fc.assert(
    fc.property(
      fc.array(fc.nat(29), { minLength: extra, maxLength: extra }),
      changes(extra + 2),
      (copied, made) => {
        const subject = changed(machine, copied, made);
        const word = difference(subject, machine, usable);
        if (word === null) return;
        count.different++;
        if (passes(subject, machine, suite.words)) count.missed++;
      },
    ),
    { numRuns, seed: 11 },
  );
  return count;
}

/** The reference with a chain of copies behind one state: only the same input again and again leads to its end, where the answer differs. */
function deep(depth: number): Hypothesis {
  const start = 0;
  const refused = alphabet.accept(1, 0);
  const promised = follow(reference, [alphabet.prepare(3)])!.states.at(-1)!;
  const chain = Array.from({ length: depth }, () => promised);
  const states = changed(reference, chain, []).map(({ access, moves }) => ({
    access,
    moves: new Map(moves),
  }));
  // After prepare(3): accept(1, x) is refused so many times, each in a state of its own; the last one votes.
  const numbers = [promised, ...chain.map((_, at) => reference.length + at)];
  for (const [at, state] of numbers.entries()) {
    const move = states[state]!.moves.get(refused)!;
    const last = at === numbers.length - 1;
    states[state]!.moves.set(
      refused,
      last
        ? { to: state, answer: reference[start]!.moves.get(refused)!.answer }
        : { ...move, to: numbers[at + 1]! },
    );
  }
  return states;
}

describe('the suite that is complete for n + k states', () => {
  test('of the reference: its sizes (B=3 V=2, restarts)', () => {
    expect(reference.length).toBe(10);
    const sizes = [0, 1, 2].map((extraStates) =>
      completeSuite(alphabet, reference, { extraStates, withoutRestarts: false }),
    );
    expect(sizes.map(({ states, cover, complete }) => [states, cover.length, complete])).toEqual([
      [10, 10, true],
      [10, 10, true],
      [10, 10, true],
    ]);
    expect(sizes.map(({ words }) => words.length)).toEqual([243, 2225, 19103]);
  });

  test('asks only what a correct cluster can give, and nothing that the beginning of another word asks', () => {
    const { words } = completeSuite(alphabet, reference, {
      extraStates: 1,
      withoutRestarts: false,
    });
    expect(words.filter((word) => alphabet.carriedBy(word) === null)).toEqual([]);
    const texts = words.map((word) => `${word.join()},`).sort();
    expect(texts.filter((text, at) => texts[at + 1]?.startsWith(text))).toEqual([]);
  });

  test.each([
    [0, 0, 2000],
    [1, 1, 2000],
    [2, 2, 60],
  ])(
    'finds every acceptor of n + %i states that differs (suite for k = %i), as their product does',
    (extra, k, numRuns) => {
      const { different, missed } = tried(reference, extra, k, false, numRuns);
      expect(missed).toBe(0);
      expect(different).toBeGreaterThan(numRuns / 2);
    },
  );

  test('k = -1: with fewer sequences, it still finds every state that is taken for another one', () => {
    const { words, cover } = completeSuite(alphabet, reference, {
      extraStates: -1,
      withoutRestarts: false,
    });
    expect(words.length).toBeLessThan(243 / 4);
    const confused = cover
      .filter((word) => word.length > 0)
      .flatMap((word) => {
        const [from, right] = follow(reference, word)!.states.slice(-2);
        return [...reference.keys()]
          .filter((to) => to !== right)
          .map((to) => {
            const subject = changed(reference, [], []);
            const move = subject[from!]!.moves.get(word.at(-1)!)!;
            subject[from!]!.moves.set(word.at(-1)!, { ...move, to });
            return passes(subject, reference, words);
          });
      });
    expect(confused).toEqual(Array.from({ length: 9 * 9 }, () => false));
  });

  test('of a machine that reaches some states with different ballots used up, the cover has both (A15)', () => {
    const machine = tabulate(mutantNamed('A15')!.machine!(0, 3), alphabet);
    const { cover, states } = completeSuite(alphabet, machine, {
      extraStates: 1,
      withoutRestarts: false,
    });
    expect([states, cover.length]).toEqual([10, 12]);
    const { different, missed } = tried(machine, 1, 1, false, 1000);
    expect(missed).toBe(0);
    expect(different).toBeGreaterThan(500);
  });

  test('without restarts: the same for what shows without them', () => {
    const { different, missed } = tried(reference, 1, 1, true, 500);
    expect(missed).toBe(0);
    expect(different).toBeGreaterThan(250);
  });

  test.each([1, 2])(
    'what hides behind %i states more is found with k = that many, and not with one less',
    (depth) => {
      const subject = deep(depth);
      expect(difference(subject, reference, all)).toHaveLength(depth + 2);
      expect(
        passes(
          subject,
          reference,
          completeSuite(alphabet, reference, { extraStates: depth, withoutRestarts: false }).words,
        ),
      ).toBe(false);
      expect(
        passes(
          subject,
          reference,
          completeSuite(alphabet, reference, { extraStates: depth - 1, withoutRestarts: false })
            .words,
        ),
      ).toBe(true);
    },
  );
});
