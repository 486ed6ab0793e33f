/**
 * The sequences in which an acceptor replaces a stored record and reads it back. The conformance
 * suite restarts each state only after the shortest way to it, on which no vote replaces another.
 */

import type { Ballot, Value } from '../../../../model/types.js';
import type { Alphabet, InputWord } from '../alphabet.js';

/** Completes each write at once, so that it is on the disk before the next one replaces it. */
function persisted(alphabet: Alphabet, word: InputWord): InputWord {
  const persist = alphabet.indexOfKind('persist');
  return word.flatMap((index) =>
    persist < 0 || alphabet.isRestart(index) ? [index] : [index, persist],
  );
}

export function overwriteTests(alphabet: Alphabet): InputWord[] {
  const restart = alphabet.indexOfKind('restart');
  const prepare = (ballot: Ballot): number =>
    alphabet.prepareIndex(Math.min(ballot, alphabet.ballots));
  // Some acceptors vote only in a ballot that they have promised.
  const vote = (ballot: Ballot, value: Value): InputWord => [
    prepare(ballot),
    alphabet.acceptIndex(ballot, value),
  ];
  const other = Math.min(1, alphabet.values - 1);
  return [
    [...vote(1, 0), ...vote(2, other), restart, prepare(3)],
    [...vote(1, other), ...vote(2, 0), restart, prepare(3)],
    [...vote(1, 0), restart, ...vote(2, other), restart, prepare(3)],
    [...vote(1, 0), prepare(2), restart, prepare(3)],
    [prepare(1), prepare(2), restart, alphabet.acceptIndex(1, 0)],
    [prepare(1), restart, prepare(2), restart, alphabet.acceptIndex(1, 0)],
    [alphabet.acceptIndex(1, 0), restart, prepare(2)],
  ].map((word) => persisted(alphabet, word));
}

export const withoutRestarts = (alphabet: Alphabet, word: InputWord): InputWord =>
  word.filter((index) => !alphabet.isRestart(index));

/** Returns the sequences that store each ballot and value of `word` alone, and read it back. */
export const singleWrites = (alphabet: Alphabet, word: InputWord): InputWord[] =>
  [...new Set(word)].flatMap((index) => {
    const input = alphabet.inputAt(index);
    if (!('ballot' in input)) return [];
    const write = new Set([alphabet.prepareIndex(input.ballot), index]);
    const readBack = [alphabet.indexOfKind('restart'), alphabet.prepareIndex(alphabet.ballots)];
    return [persisted(alphabet, [...write, ...readBack])];
  });
