/**
 * Symmetry reduction over values. Values are opaque to an acceptor, so sequences that differ only
 * by a renaming of values are equivalent. Only the representative whose values first appear in the
 * order x, y, ... is run, and its answers are translated back. sequences.test.ts compares this with
 * full enumeration.
 */
import type { Reply, Value, Vote } from '../../../model/types.js';
import type { Alphabet, InputWord } from './alphabet.js';
import type { AcceptorAnswer } from './acceptor.js';

/**
 * The original values in order of first use: entry i is the value that is called i in the canonical
 * sequence.
 */
export type ValueRenaming = readonly Value[];

/** Returns the empty renaming, or the identity if value symmetry is disabled. */
export const initialRenaming = (alphabet: Alphabet, useValueSymmetry: boolean): ValueRenaming =>
  useValueSymmetry ? [] : Array.from({ length: alphabet.values }, (_, value) => value);

/** Returns the input's index in the canonical sequence, and the renaming extended by its value. */
export function canonicalizeInput(
  alphabet: Alphabet,
  renaming: ValueRenaming,
  index: number,
): { readonly index: number; readonly renaming: ValueRenaming } {
  const input = alphabet.input(index);
  if (input.kind !== 'accept') return { index, renaming };
  const canonicalValue = renaming.indexOf(input.value);
  return {
    index: alphabet.accept(input.ballot, canonicalValue < 0 ? renaming.length : canonicalValue),
    renaming: canonicalValue < 0 ? [...renaming, input.value] : renaming,
  };
}

/** Returns the canonical representative of the sequence's symmetry class. */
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
 * Renames values in ballot order (x for the lowest ballot, then y, ...), as examples are written.
 */
export function renameValuesByBallot(alphabet: Alphabet, word: InputWord): InputWord {
  const accepts = word.flatMap((index) => {
    const input = alphabet.input(index);
    return input.kind === 'accept' ? [input] : [];
  });
  const valuesByBallot = [
    ...new Set([...accepts].sort((a, b) => a.ballot - b.ballot).map((accept) => accept.value)),
  ];
  return word.map((index) => {
    const input = alphabet.input(index);
    return input.kind === 'accept'
      ? alphabet.accept(input.ballot, valuesByBallot.indexOf(input.value))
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
    mentions: answer.mentions.map(translateReply),
    ...(canonicalState?.vote !== undefined && {
      recoveredState: { ...canonicalState, vote: translateVote(canonicalState.vote) },
    }),
  };
}
