import { describe, expect, test } from 'vitest';
import { type Input, type InputWord, Alphabet } from './alphabet.js';
import { restartSequences, enumerateSequences } from './sequences.js';
import { renameValuesByBallot, canonicalizeWord } from './value-symmetry.js';

const alphabet = new Alphabet({
  ballots: 3,
  values: 2,
  includesRestart: true,
  includesPersist: false,
});

/** Enumerates every input sequence of this length by brute force. */
const allWords = (length: number): InputWord[] =>
  length === 0
    ? [[]]
    : allWords(length - 1).flatMap((word) =>
        [...alphabet.inputs.keys()].map((index) => [...word, index]),
      );

const inputs = (word: InputWord): Input[] => word.map((index) => alphabet.inputAt(index));

function sendsTwoValuesInABallot(word: InputWord): boolean {
  const values = new Map<number, number>();
  return inputs(word).some((input) => {
    if (input.kind !== 'accept') return false;
    const earlierValue = values.get(input.ballot);
    values.set(input.ballot, input.value);
    return earlierValue !== undefined && earlierValue !== input.value;
  });
}

const swapValues = (word: InputWord): InputWord =>
  word.map((index) => {
    const input = alphabet.inputAt(index);
    return input.kind === 'accept' ? alphabet.acceptIndex(input.ballot, 1 - input.value) : index;
  });

describe('input sequence enumeration', () => {
  test.each([1, 2, 3, 4])(
    'yields one sequence of length %i per value-symmetry class, never two values in a ballot (B=3 V=2, restarts)',
    (length) => {
      const generatedWords = [
        ...enumerateSequences(alphabet, { length, useValueSymmetry: true }),
      ].map((word) => word.join());
      const validWords = allWords(length).filter((word) => !sendsTwoValuesInABallot(word));
      const classes = new Set(
        validWords.map((word) => [word.join(), swapValues(word).join()].sort().join(' ')),
      );
      expect(new Set(generatedWords).size).toBe(generatedWords.length);
      expect(generatedWords.length).toBe(classes.size);
      expect(
        new Set(
          generatedWords.map((word) =>
            [word, swapValues(word.split(',').map(Number)).join()].sort().join(' '),
          ),
        ),
      ).toEqual(classes);
    },
  );

  test('without value symmetry, yields every sequence with one value per ballot (B=3 V=2, length 3)', () => {
    const generatedWords = [
      ...enumerateSequences(alphabet, { length: 3, useValueSymmetry: false }),
    ];
    expect(generatedWords.length).toBe(
      allWords(3).filter((word) => !sendsTwoValuesInABallot(word)).length,
    );
  });

  test('never places the restart first or last', () => {
    const generatedWords = [...restartSequences(alphabet, { length: 3, useValueSymmetry: true })];
    const restart = alphabet.indexOfKind('restart');
    expect(generatedWords.length).toBe(42);
    for (const word of generatedWords)
      expect(word.map((index) => index === restart)).toEqual([false, true, false]);
  });

  test('swapping values keeps the canonical form, and examples name values in ballot order', () => {
    for (const word of allWords(3).filter((candidate) => !sendsTwoValuesInABallot(candidate))) {
      expect(canonicalizeWord(alphabet, swapValues(word), true)).toEqual(
        canonicalizeWord(alphabet, word, true),
      );
      expect(canonicalizeWord(alphabet, renameValuesByBallot(alphabet, word), true)).toEqual(
        canonicalizeWord(alphabet, word, true),
      );
    }
    const reversedWord = alphabet.word(
      { kind: 'accept', ballot: 2, value: 0 },
      { kind: 'accept', ballot: 1, value: 1 },
    );
    expect(inputs(renameValuesByBallot(alphabet, reversedWord))).toEqual([
      { kind: 'accept', ballot: 2, value: 1 },
      { kind: 'accept', ballot: 1, value: 0 },
    ]);
  });
});
