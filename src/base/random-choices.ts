/** The random choices of one simulated run. */

import { type RandomNumbers, randomBelow, randomNumbers, shuffled } from './random.js';

export class RandomChoices {
  private readonly nextRandom: RandomNumbers;

  constructor(seed: number, runNumber: number) {
    this.nextRandom = randomNumbers(seed, runNumber);
  }

  /** Returns a number that is at least 0 and less than 1. */
  fraction(): number {
    return this.nextRandom() / 2 ** 32;
  }

  chance(probability: number): boolean {
    return probability > 0 && this.fraction() < probability;
  }

  below(count: number): number {
    return randomBelow(this.nextRandom, count);
  }

  pick<T>(choices: readonly T[]): T {
    return choices[this.below(choices.length)]!;
  }

  /** Picks one value for each name, in the order of the names. */
  pickEach<Name extends string, T>(choices: Readonly<Record<Name, readonly T[]>>): Record<Name, T> {
    const entries = Object.entries<readonly T[]>(choices);
    return Object.fromEntries(entries.map(([name, values]) => [name, this.pick(values)])) as Record<
      Name,
      T
    >;
  }

  shuffled<T>(items: readonly T[]): T[] {
    return shuffled(this.nextRandom, items);
  }

  exponential(mean: number): number {
    return -mean * Math.log(1 - this.fraction());
  }
}
