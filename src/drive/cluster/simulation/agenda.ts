/** A queue of items ordered by due time. Items that are due at the same time keep their order. */
export class Agenda<T> {
  /** Both are sorted with the earliest item last. A run has few items, so insertion is cheap. */
  private readonly times: number[] = [];
  private readonly items: T[] = [];

  /** The due time of the earliest item, or Infinity if there is none. */
  get nextTime(): number {
    const { times } = this;
    return times.length === 0 ? Infinity : times[times.length - 1]!;
  }

  add(time: number, item: T): void {
    const { times, items } = this;
    let index = times.length;
    times.push(time);
    items.push(item);
    for (; index > 0 && times[index - 1]! <= time; index--) {
      times[index] = times[index - 1]!;
      items[index] = items[index - 1]!;
    }
    times[index] = time;
    items[index] = item;
  }

  takeNext(): T | undefined {
    this.times.pop();
    return this.items.pop();
  }

  /** Removes and returns the matching items, earliest first. */
  takeAll(matches: (item: T) => boolean): T[] {
    const { times, items } = this;
    const takenItems: T[] = [];
    let keptCount = 0;
    items.forEach((item, index) => {
      if (matches(item)) takenItems.push(item);
      else {
        times[keptCount] = times[index]!;
        items[keptCount++] = item;
      }
    });
    times.length = items.length = keptCount;
    return takenItems.reverse();
  }
}
