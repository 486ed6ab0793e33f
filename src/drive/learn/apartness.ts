/**
 * Apartness (Vaandrager et al. 2022): two input sequences lead to different acceptor states if the
 * same suffix was observed after both and produced different answers. Such a suffix is called a
 * witness.
 */
import type { InputWord } from '../acceptor/alphabet.js';
import type { ObservationCursor, Observations } from '../acceptor/observations.js';
import { answerKey } from '../acceptor/observations.js';

/**
 * Caches witnesses by pair of input sequences. A witness stays valid when more observations are
 * added.
 */
const witnessCache = new WeakMap<Observations, Map<string, Map<string, InputWord>>>();

/**
 * Caches the string key of each sequence. Sequences are compared with every state repeatedly, and a
 * lookup is faster than `join`.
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
 * Returns an observed suffix that separates the two input sequences, or null if there is none. The
 * suffix was the shortest one when it was first found; later observations may contain a shorter
 * one.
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

/** Searches both observation subtrees breadth-first for a common suffix with different answers. */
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
        const [a, b] = [
          observations.step(pair.firstCursor, inputIndex),
          observations.step(pair.secondCursor, inputIndex),
        ];
        if (a === null || b === null) continue;
        const word = [...pair.word, inputIndex];
        if (a.answer !== b.answer && answerKey(a.answer) !== answerKey(b.answer)) return word;
        if (a.cursor.node.edges.size > 0 && b.cursor.node.edges.size > 0)
          nextPairs.push({ firstCursor: a.cursor, secondCursor: b.cursor, word });
      }
    }
    pairs = nextPairs;
  }
  return null;
}
