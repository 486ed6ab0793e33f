/**
 * Compact paged storage for per-slot data: the id of each slot's state, its values and its ballots.
 */

import type { OwnBallots } from './own-ballots.js';
import { NO_BALLOTS } from './own-ballots.js';

/** Pages are small because slot numbers may be sparse. */
export const SIZE = 32;

interface Page {
  /** Each slot's state id plus one. 0 means that no event has named the slot. */
  readonly states: Int32Array;
  /** The number of multi-slot events applied to each slot. */
  readonly seen: Int32Array;
  readonly first: (string | undefined)[];
  readonly ballots: OwnBallots[];
}

const NO_VALUE_KEYS: readonly string[] = [];

export class SlotPages {
  private readonly pages = new Map<number, Page>();
  /** The values after the first, for slots that have several. */
  private readonly others = new Map<number, readonly string[]>();
  private highest = -1;
  private last = -1;
  private page: Page | undefined;

  /** Returns the page of a slot. The slot's offset in it is `slot % SLOTS_PER_PAGE`. */
  pageOf(slot: number): Page | undefined {
    const pageNumber = Math.floor(slot / SIZE);
    if (pageNumber !== this.last) {
      this.page = this.pages.get(pageNumber);
      this.last = pageNumber;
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

  set(slot: number, state: number, appliedCount: number, ballots: OwnBallots): void {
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
    page.seen[slot % SIZE] = appliedCount;
    page.ballots[slot % SIZE] = ballots;
  }

  /** Returns the index of a value among the slot's values, adding it if it is new. */
  placeOf(slot: number, key: string): number {
    const page = this.pageOf(slot)!;
    const firstValue = page.first[slot % SIZE];
    if (firstValue === key) return 0;
    if (firstValue === undefined) {
      page.first[slot % SIZE] = key;
      return 0;
    }
    const extraValues = this.others.get(slot) ?? NO_VALUE_KEYS;
    const index = extraValues.indexOf(key);
    if (index >= 0) return index + 1;
    this.others.set(slot, [...extraValues, key]);
    return extraValues.length + 1;
  }

  valuesOf(slot: number): string[] {
    const firstValue = this.pageOf(slot)?.first[slot % SIZE];
    return firstValue === undefined
      ? []
      : [firstValue, ...(this.others.get(slot) ?? NO_VALUE_KEYS)];
  }

  /** Yields all used slots up to `upto`, page by page. */
  *slots(upto = Infinity): Generator<number> {
    for (const [pageNumber, page] of this.pages) {
      const firstSlot = pageNumber * SIZE;
      for (let index = 0; index < SIZE && firstSlot + index <= upto; index++)
        if (page.states[index] !== 0) yield firstSlot + index;
    }
  }

  /** Yields the used slots in [from, end) in ascending order, without visiting the others. */
  *between(from: number, end: number): Generator<number> {
    for (const pageNumber of this.numbers(
      Math.floor(from / SIZE),
      Math.min(this.highest, Math.floor((end - 1) / SIZE)),
    )) {
      const firstSlot = pageNumber * SIZE;
      const states = this.pages.get(pageNumber)?.states;
      for (
        let index = Math.max(0, from - firstSlot);
        index < SIZE && firstSlot + index < end;
        index++
      )
        if ((states?.[index] ?? 0) !== 0) yield firstSlot + index;
    }
  }

  /**
   * Returns the page numbers in the range that may exist. For a sparse range, it scans the existing
   * pages instead.
   */
  private numbers(first: number, last: number): Iterable<number> {
    if (last - first > 2 * this.pages.size)
      return [...this.pages.keys()]
        .filter((pageNumber) => pageNumber >= first && pageNumber <= last)
        .sort((a, b) => a - b);
    return Array.from({ length: Math.max(0, last - first + 1) }, (_, index) => first + index);
  }

  /** Drops the slots up to `upto`, and returns how many of them were used. */
  forget(upto: number): number {
    let droppedCount = 0;
    for (const [pageNumber, page] of this.pages) {
      const firstSlot = pageNumber * SIZE;
      if (firstSlot > upto) continue;
      const size = Math.min(SIZE, upto + 1 - firstSlot);
      for (let index = 0; index < size; index++) {
        if (page.states[index] !== 0) droppedCount += 1;
        page.states[index] = 0;
        page.first[index] = undefined;
        page.ballots[index] = NO_BALLOTS;
        this.others.delete(firstSlot + index);
      }
      if (size === SIZE) this.pages.delete(pageNumber);
    }
    this.last = -1;
    this.page = undefined;
    return droppedCount;
  }
}
