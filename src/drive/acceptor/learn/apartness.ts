/**
 * Apartness (Vaandrager et al. 2022): two input sequences lead to different acceptor states if the
 * same suffix was observed after both and produced different answers. Such a suffix is called a
 * witness.
 */

import type { InputWord } from '../alphabet.js';
import { type ObservationCursor, type Observations, answerKey } from '../observations.js';

/**
 * Caches, for each pair of input sequences, a suffix that got different answers after the two. Such
 * a suffix stays valid when more observations are added.
 */
const witnessCache = new WeakMap<Observations, Map<string, Map<string, InputWord>>>();

/**
 * Caches the string key of each input sequence. The learner compares the same sequences many times,
 * and a lookup is faster than calling `join` again.
 */
const wordKeyCache = new WeakMap<InputWord, string>();

function wordKey(word: InputWord): string {
  const key = wordKeyCache.get(word) ?? word.join();
  wordKeyCache.set(word, key);
  return key;
}

function getOrCreateMap<K, T, V>(
  outerMap: { get: (key: K) => Map<T, V> | undefined; set: (key: K, value: Map<T, V>) => unknown },
  key: K,
): Map<T, V> {
  const innerMap = outerMap.get(key) ?? new Map<T, V>();
  outerMap.set(key, innerMap);
  return innerMap;
}

/**
 * Returns a suffix that proves that two input sequences lead to different acceptor states: it was
 * observed after both and got different answers. Returns null if there is none. The result is
 * cached, so later observations may contain a shorter suffix.
 */
export function findWitness(
  observations: Observations,
  firstWord: InputWord,
  secondWord: InputWord,
): InputWord | null {
  const cachedWitnesses = getOrCreateMap(
    getOrCreateMap(witnessCache, observations),
    wordKey(firstWord),
  );
  const word =
    cachedWitnesses.get(wordKey(secondWord)) ??
    searchForWitness(observations, firstWord, secondWord);
  if (word !== null) cachedWitnesses.set(wordKey(secondWord), word);
  return word;
}

/**
 * Searches breadth-first for a suffix that was observed after both input sequences and got
 * different answers.
 */
function searchForWitness(
  observations: Observations,
  firstWord: InputWord,
  secondWord: InputWord,
): InputWord | null {
  const [firstCursor, secondCursor] = [
    observations.cursorAt(firstWord),
    observations.cursorAt(secondWord),
  ];
  if (firstCursor === null || secondCursor === null) return null;
  let pairs: {
    readonly firstCursor: ObservationCursor;
    readonly secondCursor: ObservationCursor;
    readonly word: InputWord;
  }[] = [{ firstCursor, secondCursor, word: [] }];
  while (pairs.length > 0) {
    const nextPairs: typeof pairs = [];
    for (const pair of pairs) {
      for (const inputIndex of observations.alphabet.inputs.keys()) {
        const [firstStep, secondStep] = [
          observations.step(pair.firstCursor, inputIndex),
          observations.step(pair.secondCursor, inputIndex),
        ];
        if (firstStep === null || secondStep === null) continue;
        const word = [...pair.word, inputIndex];
        if (
          firstStep.answer !== secondStep.answer &&
          answerKey(firstStep.answer) !== answerKey(secondStep.answer)
        )
          return word;
        if (firstStep.cursor.node.edges.size > 0 && secondStep.cursor.node.edges.size > 0)
          nextPairs.push({ firstCursor: firstStep.cursor, secondCursor: secondStep.cursor, word });
      }
    }
    pairs = nextPairs;
  }
  return null;
}
