/**
 * A stable external merge sort of JSON items by string keys. Requires Node. sorter.test.ts compares
 * it with `Array.prototype.sort`.
 */

import { Spool } from '../../trace/files/spool.js';
import { EventStore } from './event-store.js';

type Entry<Item> = readonly [key: string, item: Item];

/** A merge holds one block of each run in memory, so blocks are small. */
const BLOCK_LENGTH = 2 ** 14;

export class Sorter<Item> {
  /** The items that are not yet in a sorted run, as JSON. */
  private unsorted: Entry<string>[] = [];
  private unsortedLength = 0;
  private readonly runs = new EventStore<Entry<Item>>(Infinity, new Spool(), BLOCK_LENGTH);
  private runCount = 0;

  /** `bufferLength` is the number of characters that are sorted in memory at a time. */
  constructor(private readonly bufferLength: number) {}

  add(key: string, item: Item): void {
    const text = JSON.stringify([key, item]);
    this.unsorted.push([key, text]);
    this.unsortedLength += text.length;
    if (this.unsortedLength >= this.bufferLength) this.finishRun();
  }

  /** Yields the keys and items in ascending order, and then discards them. */
  *drain(): Generator<Entry<Item>> {
    try {
      if (this.runCount === 0)
        for (const [, text] of this.takeSorted()) yield JSON.parse(text) as Entry<Item>;
      else {
        this.finishRun();
        yield* this.mergeRuns(0, this.runCount);
      }
    } finally {
      this.runs.remove();
    }
  }

  private takeSorted(): readonly Entry<string>[] {
    const entries = this.unsorted.sort(([a], [b]) => (a < b ? -1 : Number(a > b)));
    this.unsorted = [];
    this.unsortedLength = 0;
    return entries;
  }

  private finishRun(): void {
    const run = String(this.runCount++);
    for (const [, text] of this.takeSorted()) this.runs.addLine(run, text);
  }

  private *mergeRuns(start: number, end: number): Generator<Entry<Item>> {
    if (end - start === 1) {
      yield* this.runs.itemsOf(String(start));
      return;
    }
    const middle = Math.floor((start + end) / 2);
    const laterEntries = this.mergeRuns(middle, end);
    let later = laterEntries.next();
    for (const earlier of this.mergeRuns(start, middle)) {
      for (; later.done !== true && later.value[0] < earlier[0]; later = laterEntries.next())
        yield later.value;
      yield earlier;
    }
    for (; later.done !== true; later = laterEntries.next()) yield later.value;
  }
}
