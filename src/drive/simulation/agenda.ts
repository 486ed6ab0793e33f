/** A queue of items ordered by due time. Items that are due at the same time keep their order. */
export class Agenda<T> {
  /** Sorted with the earliest entry last. A run has few entries, so insertion is cheap. */
  private readonly entries: { readonly time: number; readonly item: T }[] = [];

  /** The due time of the earliest item, or Infinity if there is none. */
  get nextTime(): number {
    return this.entries.at(-1)?.time ?? Infinity;
  }

  add(time: number, item: T): void {
    const { entries } = this;
    let index = entries.length;
    for (; index > 0 && entries[index - 1]!.time <= time; index--)
      entries[index] = entries[index - 1]!;
    entries[index] = { time, item };
  }

  takeNext(): T | undefined {
    return this.entries.pop()?.item;
  }

  /** Removes and returns the matching items, earliest first. */
  takeAll(matches: (item: T) => boolean): T[] {
    const takenItems: T[] = [];
    let keptCount = 0;
    for (const entry of this.entries) {
      if (matches(entry.item)) takenItems.push(entry.item);
      else this.entries[keptCount++] = entry;
    }
    this.entries.length = keptCount;
    return takenItems.reverse();
  }
}
