/** Numbers rows of integers exactly, and keeps a few integer fields beside each row. */

import { ABSENT } from '../../tables.js';

const INITIAL_SLOTS = 256;

export class RowTable {
  size = 0;
  /** Each entry is its fields, which start as 0, and then its row. Its id is its offset. */
  items: Int32Array;
  private slots = new Int32Array(INITIAL_SLOTS).fill(ABSENT);
  private readonly entryWidth: number;

  constructor(
    private readonly fieldCount: number,
    private readonly rowWidth: number,
  ) {
    this.entryWidth = fieldCount + rowWidth;
    this.items = new Int32Array((INITIAL_SLOTS / 2) * this.entryWidth);
  }

  get bytes(): number {
    return this.items.byteLength + this.slots.byteLength;
  }

  /** Adds the row if it is new, which may replace `items`. */
  idOf(row: Int32Array): number {
    if (2 * this.size === this.slots.length) this.grow();
    const { items, slots, fieldCount, rowWidth } = this;
    const slot = this.slotOf(row, 0);
    if (slots[slot] !== ABSENT) return slots[slot]!;
    const id = this.size++ * this.entryWidth;
    for (let column = 0; column < rowWidth; column++)
      items[id + fieldCount + column] = row[column]!;
    return (slots[slot] = id);
  }

  copyInto(row: Int32Array, id: number): void {
    const { items, fieldCount, rowWidth } = this;
    for (let column = 0; column < rowWidth; column++)
      row[column] = items[id + fieldCount + column]!;
  }

  clear(): void {
    this.size = 0;
    this.items.fill(0);
    this.slots.fill(ABSENT);
  }

  /** Returns the slot of the row at `start` in `words`, or the free slot where it belongs. */
  private slotOf(words: Int32Array, start: number): number {
    const { items, slots, fieldCount, rowWidth } = this;
    let hash = 0;
    for (let column = 0; column < rowWidth; column++) {
      hash = Math.imul(hash ^ words[start + column]!, 0x9e3779b1);
      hash ^= hash >>> 15;
    }
    const mask = slots.length - 1;
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      const id = slots[slot]!;
      if (id === ABSENT) return slot;
      let column = 0;
      while (column < rowWidth && items[id + fieldCount + column] === words[start + column])
        column++;
      if (column === rowWidth) return slot;
    }
  }

  private grow(): void {
    const old = this.items;
    this.items = new Int32Array(2 * old.length);
    this.items.set(old);
    this.slots = new Int32Array(2 * this.slots.length).fill(ABSENT);
    for (let id = 0; id < old.length; id += this.entryWidth)
      this.slots[this.slotOf(old, id + this.fieldCount)] = id;
  }
}
