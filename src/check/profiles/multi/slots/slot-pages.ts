/** What is kept of each slot of a log, in little space: a number that stands for its state, and the values that it is about. */

import type { OwnBallots } from './own-ballots.js';
import { NO_BALLOTS } from './own-ballots.js';

/** Slots of a page: few, for slots may be far apart. */
export const SIZE = 32;

interface Page {
  /** The number of the slot's state; 0: nothing is known of it. */
  readonly states: Int32Array;
  /** How many of the events that are of many slots it has seen. */
  readonly seen: Int32Array;
  readonly first: (string | undefined)[];
  readonly ballots: OwnBallots[];
}

const NONE: readonly string[] = [];

export class SlotPages {
  private readonly pages = new Map<number, Page>();
  /** Of slots with more than one value: the others. */
  private readonly others = new Map<number, readonly string[]>();
  private highest = -1;
  private last = -1;
  private page: Page | undefined;

  /** That of this slot, whose place in it is the rest of a division by SIZE. */
  pageOf(slot: number): Page | undefined {
    const number = Math.floor(slot / SIZE);
    if (number !== this.last) {
      this.page = this.pages.get(number);
      this.last = number;
    }
    return this.page;
  }

  stateOf(slot: number): number {
    return this.pageOf(slot)?.states[slot % SIZE] ?? 0;
  }

  seenBy(slot: number): number {
    return this.pageOf(slot)?.seen[slot % SIZE] ?? 0;
  }

  ballotsOf(slot: number): OwnBallots {
    return this.pageOf(slot)?.ballots[slot % SIZE] ?? NO_BALLOTS;
  }

  set(slot: number, state: number, seen: number, ballots: OwnBallots): void {
    let page = this.pageOf(slot);
    if (page === undefined) {
      page = this.page = {
        states: new Int32Array(SIZE),
        seen: new Int32Array(SIZE),
        first: new Array<string | undefined>(SIZE).fill(undefined),
        ballots: new Array<OwnBallots>(SIZE).fill(NO_BALLOTS),
      };
      this.pages.set(this.last, page);
      this.highest = Math.max(this.highest, this.last);
    }
    page.states[slot % SIZE] = state;
    page.seen[slot % SIZE] = seen;
    page.ballots[slot % SIZE] = ballots;
  }

  /** The place of this value among those of the slot, which is one more than there are if it is new: then it is kept. */
  placeOf(slot: number, key: string): number {
    const page = this.pageOf(slot)!;
    const first = page.first[slot % SIZE];
    if (first === key) return 0;
    if (first === undefined) {
      page.first[slot % SIZE] = key;
      return 0;
    }
    const others = this.others.get(slot) ?? NONE;
    const place = others.indexOf(key);
    if (place >= 0) return place + 1;
    this.others.set(slot, [...others, key]);
    return others.length + 1;
  }

  valuesOf(slot: number): string[] {
    const first = this.pageOf(slot)?.first[slot % SIZE];
    return first === undefined ? [] : [first, ...(this.others.get(slot) ?? NONE)];
  }

  /** All slots up to this one of which something is known, page by page. */
  *slots(upto = Infinity): Generator<number> {
    for (const [number, page] of this.pages) {
      const first = number * SIZE;
      for (let index = 0; index < SIZE && first + index <= upto; index++)
        if (page.states[index] !== 0) yield first + index;
    }
  }

  /** Those from the first to the one before the second, ascending; it takes no time for the others. */
  *between(from: number, end: number): Generator<number> {
    for (const number of this.numbers(
      Math.floor(from / SIZE),
      Math.min(this.highest, Math.floor((end - 1) / SIZE)),
    )) {
      const first = number * SIZE;
      const states = this.pages.get(number)?.states;
      for (let index = Math.max(0, from - first); index < SIZE && first + index < end; index++)
        if ((states?.[index] ?? 0) !== 0) yield first + index;
    }
  }

  /** Pages that there may be: slots may be far apart. */
  private numbers(first: number, last: number): Iterable<number> {
    if (last - first > 2 * this.pages.size)
      return [...this.pages.keys()]
        .filter((number) => number >= first && number <= last)
        .sort((one, other) => one - other);
    return Array.from({ length: Math.max(0, last - first + 1) }, (_, index) => first + index);
  }

  /** Forgets the slots up to this one; how many that were. */
  forget(upto: number): number {
    let forgotten = 0;
    for (const [number, page] of this.pages) {
      const first = number * SIZE;
      if (first > upto) continue;
      const size = Math.min(SIZE, upto + 1 - first);
      for (let index = 0; index < size; index++) {
        if (page.states[index] !== 0) forgotten += 1;
        page.states[index] = 0;
        page.first[index] = undefined;
        page.ballots[index] = NO_BALLOTS;
        this.others.delete(first + index);
      }
      if (size === SIZE) this.pages.delete(number);
    }
    this.last = -1;
    this.page = undefined;
    return forgotten;
  }
}
