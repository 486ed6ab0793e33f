/** A seeded random number generator (mulberry32), so that one integer reproduces a whole run. */
export class Random {
  constructor(private state: number) {}

  /** Returns an integer from 0 to `limit` - 1. */
  intBelow(limit: number): number {
    this.state = (this.state + 0x6d2b79f5) | 0;
    let bits = Math.imul(this.state ^ (this.state >>> 15), this.state | 1);
    bits ^= bits + Math.imul(bits ^ (bits >>> 7), bits | 61);
    return Math.floor((((bits ^ (bits >>> 14)) >>> 0) / 2 ** 32) * limit);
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
