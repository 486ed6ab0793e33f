/** Integer containers outside the JavaScript heap, for the memoised search of node models. */

/** A list of 32-bit integers. `items` is replaced when the list grows. */
export class IntList {
  items = new Int32Array(256);
  length = 0;

  push(...values: number[]): void {
    for (const value of values) {
      if (this.length === this.items.length) {
        const larger = new Int32Array(2 * this.length);
        larger.set(this.items);
        this.items = larger;
      }
      this.items[this.length++] = value;
    }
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

const CHUNK_ROWS = 1 << 12;

/** A first-in, first-out queue of rows of equal width. It reuses the chunks that it has read. */
export class RowQueue {
  bytes = 0;
  private readonly unread: Int32Array[] = [];
  private readonly spare: Int32Array[] = [];
  private head: Int32Array = new Int32Array(0);
  private tail: Int32Array = this.head;
  private headOffset = 0;
  private tailOffset = 0;

  constructor(private readonly width: number) {}

  push(row: Int32Array): void {
    if (this.tailOffset === this.tail.length) this.addChunk();
    const { tail, tailOffset, width } = this;
    for (let column = 0; column < width; column++) tail[tailOffset + column] = row[column]!;
    this.tailOffset += width;
  }

  /** Moves the oldest row into `row`. The queue must not be empty. */
  shiftInto(row: Int32Array): void {
    if (this.headOffset === this.head.length) {
      if (this.head.length > 0) this.spare.push(this.head);
      this.head = this.unread.shift()!;
      this.headOffset = 0;
    }
    const { head, headOffset, width } = this;
    for (let column = 0; column < width; column++) row[column] = head[headOffset + column]!;
    this.headOffset += width;
  }

  private addChunk(): void {
    if (this.spare.length === 0) {
      this.spare.push(new Int32Array(CHUNK_ROWS * this.width));
      this.bytes += this.spare[0]!.byteLength;
    }
    this.tail = this.spare.pop()!;
    this.tailOffset = 0;
    this.unread.push(this.tail);
  }
}
