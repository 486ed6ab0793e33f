/**
 * The parts of the W-method (Chow 1978) that do not depend on the machine. A *word* is a sequence of
 * numbered inputs. A word *separates* two states if they answer it differently.
 */

export type Word = readonly number[];

/** Runs a machine from two states at once. */
export interface PairedMachine<Pair> {
  inputsOf(pair: Pair): Iterable<number>;
  /** Returns null if the input is impossible, or if nothing after it could separate the states. */
  step(pair: Pair, input: number): Pair | 'separated' | null;
  /** The search continues from only one of the pairs with the same key. */
  keyOf(pair: Pair): string;
}

/** Returns a shortest word that separates the pair, or null if there is none. */
export function findSeparatingWord<Pair>(
  machine: PairedMachine<Pair>,
  start: Pair,
  maxLength = Infinity,
): Word | null {
  const queue = [{ pair: start, word: [] as Word }];
  const visitedKeys = new Set([machine.keyOf(start)]);
  for (const { pair, word } of queue) {
    for (const input of machine.inputsOf(pair)) {
      const next = machine.step(pair, input);
      if (next === 'separated') return [...word, input];
      if (next === null || word.length + 1 === maxLength) continue;
      const key = machine.keyOf(next);
      if (visitedKeys.has(key)) continue;
      visitedKeys.add(key);
      queue.push({ pair: next, word: [...word, input] });
    }
  }
  return null;
}

/**
 * Removes duplicates and sequences that are a prefix of another, because running the longer
 * sequence also tests its prefixes.
 */
export function removePrefixes(words: readonly Word[]): Word[] {
  const sortedWords = [...new Map(words.map((word) => [`${word.join()},`, word]))].sort(
    ([a], [b]) => (a < b ? -1 : 1),
  );
  return sortedWords.flatMap(([text, word], position) =>
    word.length === 0 || sortedWords[position + 1]?.[0].startsWith(text) === true ? [] : [word],
  );
}
