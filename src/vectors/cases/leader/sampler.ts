/** Makes the deterministic choices that keep the leader files within their size budget. */

import { type RandomNumbers, randomBelow, randomSequence } from '../../../base/random.js';

/** Returns the features that an item covers. */
type Criterion<T> = (item: T) => string | readonly string[];

export class Sampler {
  private readonly nextRandom: RandomNumbers;

  constructor(seed: number) {
    this.nextRandom = randomSequence(seed);
  }

  pick<T>(items: readonly T[]): T | undefined {
    return items[randomBelow(this.nextRandom, items.length)];
  }

  shuffle<T>(items: readonly T[]): T[] {
    const shuffled = [...items];
    for (let last = shuffled.length - 1; last > 0; last--) {
      const other = randomBelow(this.nextRandom, last + 1);
      [shuffled[last], shuffled[other]] = [shuffled[other]!, shuffled[last]!];
    }
    return shuffled;
  }

  /**
   * Selects at most `limit` items, each of which covers a new feature. A criterion is used only
   * once all features of the criteria before it are covered.
   */
  cover<T>(items: readonly T[], limit: number, ...criteria: Criterion<T>[]): T[] {
    const candidates = this.shuffle(items);
    const selected = new Set<T>();
    for (const criterion of criteria) {
      const covered = new Set([...selected].flatMap(criterion));
      for (const item of candidates) {
        if (selected.size >= limit) return [...selected];
        const result = criterion(item);
        const features = typeof result === 'string' ? [result] : result;
        if (features.every((feature) => covered.has(feature))) continue;
        selected.add(item);
        for (const feature of features) covered.add(feature);
      }
    }
    return [...selected];
  }
}
