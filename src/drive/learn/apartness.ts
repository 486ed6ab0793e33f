/** Apartness (Vaandrager et al. 2022): two sequences lead to different states if some continuation, observed after both, was answered differently. */
import type { Word } from '../acceptor/alphabet.js';
import type { Cursor, Observations } from '../acceptor/observations.js';
import { keyOf } from '../acceptor/observations.js';

/** What was found of two words stays true, whatever else is observed. */
const found = new WeakMap<Observations, Map<string, Map<string, Word>>>();

/** Words are compared with all states again and again: writing them takes longer than looking them up. */
const texts = new WeakMap<Word, string>();

function textOf(word: Word): string {
  const text = texts.get(word) ?? word.join();
  texts.set(word, text);
  return text;
}

function inner<K, T, V>(
  outer: { get: (key: K) => Map<T, V> | undefined; set: (key: K, value: Map<T, V>) => unknown },
  key: K,
): Map<T, V> {
  const known = outer.get(key) ?? new Map<T, V>();
  outer.set(key, known);
  return known;
}

/** A continuation that was answered differently after the two words, the shortest when they were first told apart; null if nothing observed does. */
export function witness(observations: Observations, one: Word, other: Word): Word | null {
  const known = inner(inner(found, observations), textOf(one));
  const word = known.get(textOf(other)) ?? search(observations, one, other);
  if (word !== null) known.set(textOf(other), word);
  return word;
}

function search(observations: Observations, one: Word, other: Word): Word | null {
  const [first, second] = [observations.at(one), observations.at(other)];
  if (first === null || second === null) return null;
  let pairs: { readonly first: Cursor; readonly second: Cursor; readonly word: Word }[] = [
    { first, second, word: [] },
  ];
  while (pairs.length > 0) {
    const next: typeof pairs = [];
    for (const pair of pairs) {
      for (const index of observations.alphabet.inputs.keys()) {
        const [a, b] = [
          observations.step(pair.first, index),
          observations.step(pair.second, index),
        ];
        if (a === null || b === null) continue;
        const word = [...pair.word, index];
        if (a.answer !== b.answer && keyOf(a.answer) !== keyOf(b.answer)) return word;
        if (a.cursor.node.edges.size > 0 && b.cursor.node.edges.size > 0)
          next.push({ first: a.cursor, second: b.cursor, word });
      }
    }
    pairs = next;
  }
  return null;
}
