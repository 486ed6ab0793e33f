/** Enumerates the input sequences that a correct cluster could send, up to a renaming of values. */
import type { Alphabet, Carried, Word } from './alphabet.js';
import { NOTHING_CARRIED } from './alphabet.js';
import type { Renaming } from './exchange.js';
import { rename, startRenaming } from './exchange.js';

export interface SequenceOptions {
  readonly length: number;
  readonly exchange: boolean;
  /** Omits sequences with restarts; see `restartSequences`. */
  readonly withoutRestarts?: boolean;
}

/**
 * Yields every sequence of exactly this length in lexicographic order. Shorter ones are their
 * prefixes.
 */
export function* sequences(
  alphabet: Alphabet,
  { length, exchange, withoutRestarts = false }: SequenceOptions,
): Generator<Word> {
  const usableInputs = [...alphabet.inputs.keys()].filter(
    (index) => !(withoutRestarts && alphabet.isRestart(index)),
  );
  function* extend(word: number[], proposals: Carried, renaming: Renaming): Generator<Word> {
    if (word.length === length) {
      yield [...word];
      return;
    }
    for (const index of usableInputs) {
      const nextProposals = alphabet.carry(proposals, index);
      const canonicalInput = rename(alphabet, renaming, index);
      if (nextProposals === null || canonicalInput.index !== index) continue;
      word.push(index);
      yield* extend(word, nextProposals, canonicalInput.renaming);
      word.pop();
    }
  }
  yield* extend([], NOTHING_CARRIED, startRenaming(alphabet, exchange));
}

/**
 * Yields every sequence of this length with exactly one restart, neither first nor last. Used for
 * acceptors whose restarts need a new process.
 */
export function* restartSequences(alphabet: Alphabet, options: SequenceOptions): Generator<Word> {
  const restart = alphabet.own('restart');
  if (restart < 0) return;
  for (const word of sequences(alphabet, {
    ...options,
    length: options.length - 1,
    withoutRestarts: true,
  })) {
    for (let position = 1; position < word.length; position++)
      yield [...word.slice(0, position), restart, ...word.slice(position)];
  }
}
