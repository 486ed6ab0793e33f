/** Enumerates the input sequences that a correct cluster could send, up to a renaming of values. */

import { type Alphabet, type ProposalCode, type InputWord, NO_PROPOSALS } from './alphabet.js';
import { type ValueRenaming, canonicalizeInput, initialRenaming } from './value-symmetry.js';

export interface SequenceOptions {
  readonly length: number;
  readonly useValueSymmetry: boolean;
  /**
   * If true, input sequences that contain a restart are omitted. `restartSequences` generates those
   * separately.
   */
  readonly withoutRestarts?: boolean;
}

/**
 * Yields every valid input sequence of exactly this length, in lexicographic order. Shorter
 * sequences are covered as prefixes of these.
 */
export function* enumerateSequences(
  alphabet: Alphabet,
  { length, useValueSymmetry, withoutRestarts = false }: SequenceOptions,
): Generator<InputWord> {
  const usableInputs = [...alphabet.inputs.keys()].filter(
    (index) => !(withoutRestarts && alphabet.isRestart(index)),
  );
  function* extend(
    word: number[],
    proposals: ProposalCode,
    renaming: ValueRenaming,
  ): Generator<InputWord> {
    if (word.length === length) {
      yield [...word];
      return;
    }
    for (const index of usableInputs) {
      const nextProposals = alphabet.addProposal(proposals, index);
      const canonicalInput = canonicalizeInput(alphabet, renaming, index);
      if (nextProposals === null || canonicalInput.index !== index) continue;
      word.push(index);
      yield* extend(word, nextProposals, canonicalInput.renaming);
      word.pop();
    }
  }
  yield* extend([], NO_PROPOSALS, initialRenaming(alphabet, useValueSymmetry));
}

/**
 * Yields every sequence of this length with exactly one restart, neither first nor last. Used for
 * acceptors whose restarts need a new process.
 */
export function* restartSequences(
  alphabet: Alphabet,
  options: SequenceOptions,
): Generator<InputWord> {
  const restartInputIndex = alphabet.indexOfKind('restart');
  if (restartInputIndex < 0) return;
  for (const word of enumerateSequences(alphabet, {
    ...options,
    length: options.length - 1,
    withoutRestarts: true,
  })) {
    for (let position = 1; position < word.length; position++)
      yield [...word.slice(0, position), restartInputIndex, ...word.slice(position)];
  }
}
