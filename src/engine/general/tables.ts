/** Integer containers outside the JavaScript heap. */

function doubled(items: Int32Array): Int32Array<ArrayBuffer> {
  const larger = new Int32Array(2 * items.length);
  larger.set(items);
  return larger;
}

/** A list of 32-bit integers. `items` is replaced when the list grows. */
export class IntList {
  items = new Int32Array(256);
  length = 0;

  push(...values: number[]): void {
    const start = this.length;
    this.length += values.length;
    while (this.length > this.items.length) this.items = doubled(this.items);
    const { items } = this;
    for (let index = 0; index < values.length; index++) items[start + index] = values[index]!;
  }
}

export const ABSENT = -1;
const ENTRY_WORDS = 3;
const INITIAL_ENTRIES = 256;

/** A hash map from two non-negative integers to an integer other than `ABSENT`. */
export class PairMap {
  size = 0;
  private mask = INITIAL_ENTRIES - 1;
  private entries = new Int32Array(INITIAL_ENTRIES * ENTRY_WORDS).fill(ABSENT);

  get bytes(): number {
    return this.entries.byteLength;
  }

  get(first: number, second: number): number {
    return this.entries[this.offsetOf(first, second) + 2]!;
  }

  /** Adds a pair that is not in the map, and returns `value`. */
  add(first: number, second: number, value: number): number {
    if (2 * this.size > this.mask) this.grow();
    const offset = this.offsetOf(first, second);
    this.entries[offset] = first;
    this.entries[offset + 1] = second;
    this.entries[offset + 2] = value;
    this.size++;
    return value;
  }

  clear(): void {
    this.entries.fill(ABSENT);
    this.size = 0;
  }

  /** Returns the offset of the pair's entry, or of the free entry where the pair belongs. */
  private offsetOf(first: number, second: number): number {
    const { entries, mask } = this;
    const hash = Math.imul(Math.imul(first, 0x9e3779b1) ^ second, 0x85ebca6b);
    for (let index = hash ^ (hash >>> 15); ; index++) {
      const offset = (index & mask) * ENTRY_WORDS;
      const stored = entries[offset];
      if (stored === first ? entries[offset + 1] === second : stored === ABSENT) return offset;
    }
  }

  private grow(): void {
    const old = this.entries;
    this.entries = new Int32Array(2 * old.length).fill(ABSENT);
    this.mask = 2 * this.mask + 1;
    this.size = 0;
    for (let offset = 0; offset < old.length; offset += ENTRY_WORDS)
      if (old[offset] !== ABSENT) this.add(old[offset]!, old[offset + 1]!, old[offset + 2]!);
  }
}

/**
 * A `PairMap` for pairs that begin with a row number. A search uses rows in about the order of their
 * creation, so keeping each row's first few entries in that order avoids most cache misses.
 * tables.test.ts compares it with a `Map`.
 */
export class RowMap {
  /** A slot holds the complement of a key, so that 0 marks a free slot, and then the value. */
  private slots = new Int32Array(256);
  private readonly rowWords: number;
  private readonly overflow = new PairMap();

  constructor(slotsPerRow: 2 | 4 | 8) {
    this.rowWords = 2 * slotsPerRow;
  }

  get bytes(): number {
    return this.slots.byteLength + this.overflow.bytes;
  }

  get(row: number, key: number): number {
    const offset = this.offsetOf(row, key);
    if (offset === ABSENT) return this.overflow.get(row, key);
    return this.slots[offset] === 0 ? ABSENT : this.slots[offset + 1]!;
  }

  /** Adds a pair that is not in the map, and returns `value`. */
  add(row: number, key: number, value: number): number {
    const offset = this.offsetOf(row, key);
    if (offset === ABSENT) return this.overflow.add(row, key, value);
    this.slots[offset] = ~key;
    return (this.slots[offset + 1] = value);
  }

  /** Returns the offset of the key's slot or of a free one, or `ABSENT` if other keys fill the row. */
  private offsetOf(row: number, key: number): number {
    const { rowWords } = this;
    const start = row * rowWords;
    while (start >= this.slots.length) this.slots = doubled(this.slots);
    for (let probe = 0; probe < rowWords; probe += 2) {
      const offset = start + (((key << 1) + probe) & (rowWords - 1));
      const stored = this.slots[offset];
      if (stored === ~key || stored === 0) return offset;
    }
    return ABSENT;
  }
}

/** Keeps copies of one row in numbered places. */
export class RowStore {
  private readonly copies: Int32Array[] = [];

  constructor(private readonly row: Int32Array) {}

  save(place: number): void {
    copyRow(this.row, (this.copies[place] ??= new Int32Array(this.row.length)));
  }

  restore(place: number): void {
    copyRow(this.copies[place]!, this.row);
  }
}

/** Faster than `set` for short rows. */
function copyRow(from: Int32Array, to: Int32Array): void {
  for (let column = from.length - 1; column >= 0; column--) to[column] = from[column]!;
}

const CHUNK_WORDS = 1 << 15;
/** The number of columns that one word of a stored row marks as changed. */
const MASK_BITS = 30;

/**
 * A first-in, first-out queue of rows of equal width. Neighbours differ in few columns, so it stores
 * a mask of the changed columns, followed by their values. It reuses the chunks that it has read.
 */
export class RowQueue {
  bytes = 0;
  private readonly unread: Int32Array[] = [];
  private readonly spare: Int32Array[] = [];
  private head: Int32Array = new Int32Array(0);
  private tail: Int32Array = this.head;
  private headOffset = CHUNK_WORDS;
  private tailOffset = CHUNK_WORDS;
  private readonly lastPushed: Int32Array;
  private readonly lastShifted: Int32Array;

  constructor(private readonly width: number) {
    this.lastPushed = new Int32Array(width);
    this.lastShifted = new Int32Array(width);
  }

  push(row: Int32Array): void {
    if (this.tailOffset >= CHUNK_WORDS) this.addChunk();
    const { tail, lastPushed, width } = this;
    let offset = this.tailOffset;
    for (let start = 0; start < width; start += MASK_BITS) {
      const maskOffset = offset++;
      let mask = 0;
      for (let column = Math.min(width, start + MASK_BITS) - 1; column >= start; column--) {
        const value = row[column]!;
        // Arithmetic is faster here than a branch, which the processor could not predict.
        const changed = 1 - (Math.clz32(value ^ lastPushed[column]!) >> 5);
        tail[offset] = lastPushed[column] = value;
        offset += changed;
        mask = (mask << 1) | changed;
      }
      tail[maskOffset] = mask;
    }
    this.tailOffset = offset;
  }

  /** Moves the oldest row into `row`. The queue must not be empty. */
  shiftInto(row: Int32Array): void {
    if (this.headOffset >= CHUNK_WORDS) {
      if (this.head.length > 0) this.spare.push(this.head);
      this.head = this.unread.shift()!;
      this.headOffset = 0;
    }
    const { head, lastShifted, width } = this;
    let offset = this.headOffset;
    for (let start = 0; start < width; start += MASK_BITS)
      for (let mask = head[offset++]!; mask !== 0;) {
        const bit = 31 - Math.clz32(mask);
        lastShifted[start + bit] = head[offset++]!;
        mask ^= 1 << bit;
      }
    this.headOffset = offset;
    copyRow(lastShifted, row);
  }

  private addChunk(): void {
    if (this.spare.length === 0) {
      // The last row may end beyond `CHUNK_WORDS`.
      this.spare.push(new Int32Array(CHUNK_WORDS + 2 * this.width));
      this.bytes += this.spare[0]!.byteLength;
    }
    this.tail = this.spare.pop()!;
    this.tailOffset = 0;
    this.unread.push(this.tail);
  }
}

/** Adds the pair to the set, and returns true if it is new. */
export function addPair(pairs: PairMap, first: number, second: number): boolean {
  const isNew = pairs.get(first, second) === ABSENT;
  if (isNew) pairs.add(first, second, 1);
  return isNew;
}
