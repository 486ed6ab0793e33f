/**
 * Symmetry reduction over values. Values are opaque to an acceptor, so sequences that differ only
 * by a renaming of values are equivalent. Only the representative whose values first appear in the
 * order x, y, ... is run, and its answers are translated back. sequences.test.ts compares this with
 * full enumeration.
 */

import type { Reply, Value, Vote } from '../../../model/types.js';
import type { AcceptorAnswer } from './acceptor.js';
import type { Alphabet, InputWord } from './alphabet.js';

/**
 * The original values in order of first use: entry i is the value that is called i in the canonical
 * sequence.
 */
export type ValueRenaming = readonly Value[];

/**
 * Returns the value renaming to use at the start of an input sequence. It is empty, or maps every
 * value to itself if symmetry reduction over values is disabled.
 */
export const initialRenaming = (alphabet: Alphabet, useValueSymmetry: boolean): ValueRenaming =>
  useValueSymmetry ? [] : Array.from({ length: alphabet.values }, (_, value) => value);

/**
 * Renames an input's value to its canonical name, where values are named in order of first use.
 * Returns the renamed input's index and the updated renaming.
 */
export function canonicalizeInput(
  alphabet: Alphabet,
  renaming: ValueRenaming,
  index: number,
): { readonly index: number; readonly renaming: ValueRenaming } {
  const input = alphabet.inputAt(index);
  if (input.kind !== 'accept') return { index, renaming };
  const canonicalValue = renaming.indexOf(input.value);
  return {
    index: alphabet.acceptIndex(
      input.ballot,
      canonicalValue < 0 ? renaming.length : canonicalValue,
    ),
    renaming: canonicalValue < 0 ? [...renaming, input.value] : renaming,
  };
}

/**
 * Renames the values of an input sequence so that they first appear in the order x, y, and so on.
 */
export function canonicalizeWord(
  alphabet: Alphabet,
  word: InputWord,
  useValueSymmetry: boolean,
): InputWord {
  let renaming = initialRenaming(alphabet, useValueSymmetry);
  return word.map((index) => {
    const canonicalInput = canonicalizeInput(alphabet, renaming, index);
    renaming = canonicalInput.renaming;
    return canonicalInput.index;
  });
}

/**
 * Renames values in ballot order (x for the lowest ballot, then y, and so on), to make reported
 * examples easier to read.
 */
export function renameValuesByBallot(alphabet: Alphabet, word: InputWord): InputWord {
  const accepts = word.flatMap((index) => {
    const input = alphabet.inputAt(index);
    return input.kind === 'accept' ? [input] : [];
  });
  const valuesByBallot = [
    ...new Set([...accepts].sort((a, b) => a.ballot - b.ballot).map((accept) => accept.value)),
  ];
  return word.map((index) => {
    const input = alphabet.inputAt(index);
    return input.kind === 'accept'
      ? alphabet.acceptIndex(input.ballot, valuesByBallot.indexOf(input.value))
      : index;
  });
}

const isIdentity = (renaming: ValueRenaming): boolean =>
  renaming.every((value, index) => value === index);

/** Translates an answer from canonical values back to the caller's values. */
export function translateAnswer(
  answer: AcceptorAnswer,
  renaming: ValueRenaming,
  values: number,
): AcceptorAnswer {
  if (isIdentity(renaming)) return answer;
  const unusedValues = Array.from({ length: values }, (_, value) => value).filter(
    (value) => !renaming.includes(value),
  );
  const originalValues = [...renaming, ...unusedValues];
  const translateVote = <V extends Vote | null>(vote: V): V =>
    vote === null ? vote : { ...vote, value: originalValues[vote.value] ?? vote.value };
  const translateReply = <R extends Reply>(reply: R): R =>
    reply.kind === 'promise'
      ? { ...reply, vote: translateVote(reply.vote) }
      : reply.kind === 'accepted'
        ? translateVote(reply as R & Vote)
        : reply;
  const { recoveredState: canonicalState } = answer;
  return {
    ...answer,
    replies: answer.replies.map(translateReply),
    ballotMentions: answer.ballotMentions.map(translateReply),
    ...(canonicalState?.vote !== undefined && {
      recoveredState: { ...canonicalState, vote: translateVote(canonicalState.vote) },
    }),
  };
}
