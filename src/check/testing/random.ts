/** A seeded random number generator, so that one integer reproduces a whole run. */

import { type RandomNumbers, randomBelow, randomSequence } from '../../base/random.js';

export class Random {
  private readonly nextRandom: RandomNumbers;

  constructor(seed: number) {
    this.nextRandom = randomSequence(seed);
  }

  /** Returns an integer from 0 to `limit` - 1. */
  intBelow(limit: number): number {
    return randomBelow(this.nextRandom, limit);
  }

  percentChance(chance: number): boolean {
    return this.intBelow(100) < chance;
  }

  shuffled<T>(items: readonly T[]): T[] {
    const remainingItems = [...items];
    return items.flatMap(() => remainingItems.splice(this.intBelow(remainingItems.length), 1));
  }

  pick<T>(items: readonly T[]): T {
    return items[this.intBelow(items.length)]!;
  }
}
