/**
 * A small direct-mapped cache of recent successors, with 2^12 slots. More than half of all
 * successors were just generated from a neighbouring state. Finding them here costs an L1 cache
 * access instead of a miss in the visited set. It has false negatives but no false positives.
 */

const INDEX_BITS = 12;

export class RecentStateCache {
  private readonly states: Uint32Array;

  constructor(private readonly wordsPerState: number) {
    this.states = new Uint32Array(wordsPerState << INDEX_BITS);
  }

  /**
   * Returns whether the state at `offset` was cached, and caches it. Word 0 of a state is never
   * zero, so an empty slot never matches.
   */
  testAndSet(keys: Uint32Array, offset: number): boolean {
    const { states, wordsPerState } = this;
    const firstWord = keys[offset]!;
    const secondWord = keys[offset + 1]!;
    const slot =
      (Math.imul(firstWord ^ Math.imul(secondWord, 0x9e3779b1), 0x85ebca6b) >>> (32 - INDEX_BITS)) *
      wordsPerState;
    if (wordsPerState === 2) {
      if (states[slot] === firstWord && states[slot + 1] === secondWord) return true;
      states[slot] = firstWord;
      states[slot + 1] = secondWord;
      return false;
    }
    let isMatch = true;
    for (let word = 0; word < wordsPerState; word++) {
      isMatch &&= states[slot + word] === keys[offset + word];
      states[slot + word] = keys[offset + word]!;
    }
    return isMatch;
  }
}
