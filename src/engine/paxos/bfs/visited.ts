/**
 * The exact set of visited states, stored in typed arrays without an object per state.
 *
 * It is a linear-probing hash table, divided into segments by hash prefix as in extendible hashing.
 * A key's slot is proportional to its hash, so a segment grows in one sequential copy. A large
 * segment splits in two, so the whole table is never copied at once. Each state carries a tag,
 * which is its breadth-first level plus one. States are inserted in batches whose slots are
 * prefetched, so that the cache misses overlap.
 *
 * If every step adds exactly one message, a state can recur only within its own level. The table
 * can then treat slots of other levels as free, so it stays as small as the largest level and
 * mostly fits into the CPU caches. visited.test.ts compares the table with a Map.
 */

import { LEVEL_SHIFT, STATE_MASK } from '../space/layout.js';
import {
  type Segment,
  HASH_RANGE,
  hashOf,
  hashPair,
  rehashTwoWordStates,
  rehashWideStates,
} from './visited-segment.js';

/**
 * The initial number of slots in a hash-table segment. A segment that would exceed
 * MAX_SEGMENT_SLOTS is split.
 */
const INITIAL_SEGMENT_SLOTS = 1 << 10;
const MAX_SEGMENT_SLOTS = 1 << 21;
/**
 * The number of extra slots at the end of each hash-table segment. They are needed because linear
 * probing does not wrap around.
 */
const OVERFLOW_SLOTS = 64;
const MAX_LOAD_FACTOR = 0.75;
/**
 * While the table is smaller than this size, a full segment doubles, because memory is cheaper than
 * repeated copying.
 */
const SMALL_TABLE_BYTES = 2 ** 27;
const GROWTH_FACTOR = 1.4;

export type Allocate = (bytes: number) => ArrayBufferLike;

/** The data needed to read the table on another thread. */
export interface StateTableSnapshot {
  readonly words: number;
  readonly segments: readonly Readonly<Segment>[];
}

export class StateTable {
  size = 0;
  bytes = 0;
  private segments: Segment[] = [];
  /**
   * The storage of each hash-table segment. Within its segment, an unsigned hash h maps to slot h *
   * slotsPerHashValue - firstSlot.
   */
  private segmentArrays: Uint32Array[] = [];
  private slotsPerHashValue = new Float64Array(64);
  private firstSlot = new Float64Array(64);
  /**
   * Maps each hash prefix of `directoryBits` bits to the hash-table segment that stores those
   * hashes.
   */
  private directory = Int32Array.of(0);
  private directoryBits = 0;
  /** Incremented whenever a segment grows, which invalidates slot positions computed earlier. */
  private resizeCount = 0;
  private currentLevelTag = 0;
  private batchSegmentIds = new Int32Array(0);
  private batchSlotIndices = new Int32Array(0);
  /** The sum of the words prefetched last, stored so that the compiler cannot remove the reads. */
  prefetchSum = 0;

  /**
   * A state has `words` 32-bit words (at least two), and the top eight bits of the last word must
   * be zero. If `forgetsOldLevels` is set, duplicates are detected only within one breadth-first
   * level.
   */
  constructor(
    readonly wordsPerState: number,
    private readonly forgetsOldLevels: boolean,
    private readonly allocate: Allocate = (bytes) => new ArrayBuffer(bytes),
  ) {
    this.setSegment(0, this.createSegment(INITIAL_SEGMENT_SLOTS, 0, 0));
  }

  /** Wraps a snapshot as a table for lookups. */
  static fromSnapshot({ words, segments }: StateTableSnapshot): StateTable {
    const table = new StateTable(words, false);
    segments.forEach((segment, segmentId) => table.setSegment(segmentId, { ...segment }));
    table.size = segments.reduce((sum, { count }) => sum + count, 0);
    table.directoryBits = Math.max(...segments.map(({ depth }) => depth));
    table.rebuildDirectory();
    return table;
  }

  get snapshot(): StateTableSnapshot {
    return { words: this.wordsPerState, segments: this.segments };
  }

  /**
   * Reserves space for `states` states. States copied from another table arrive in hash order, and
   * would cluster at one end of a table that is still growing.
   */
  reserve(states: number): void {
    for (let segmentId = 0; segmentId < this.segments.length; segmentId++) {
      while (
        this.segments[segmentId]!.slots * MAX_LOAD_FACTOR * 2 ** this.segments[segmentId]!.depth <
        states
      )
        this.grow(segmentId);
    }
  }

  /**
   * Inserts the first `count` states of `keys` with the level tag `tag` (1 to 255), skipping states
   * that are already present. Writes the indices of the new states to `newIndices` and returns how
   * many there are.
   */
  addAll(keys: Uint32Array, count: number, tag: number, newIndices: Int32Array): number {
    if (this.wordsPerState !== 2) return this.addAnyWidth(keys, count, tag, newIndices);
    this.prepareBatch(keys, count, tag);
    return this.addTwoWordStates(keys, count, newIndices);
  }

  /**
   * The general version of `addAll`, for states of any number of words. Tests compare the fast path
   * for two-word states with this version.
   */
  addAnyWidth(keys: Uint32Array, count: number, tag: number, newIndices: Int32Array): number {
    this.prepareBatch(keys, count, tag);
    return this.addWideStates(keys, count, newIndices);
  }

  private prepareBatch(keys: Uint32Array, count: number, tag: number): void {
    if (this.forgetsOldLevels && tag !== this.currentLevelTag)
      for (const segment of this.segments) segment.count = 0;
    this.currentLevelTag = tag;
    if (this.batchSlotIndices.length < count)
      [this.batchSlotIndices, this.batchSegmentIds] = [
        new Int32Array(count),
        new Int32Array(count),
      ];
    this.prefetch(keys, count);
  }

  /**
   * Returns the state's tag (its breadth-first level plus one), or 0 if the state is not in the
   * table.
   */
  tagOf(key: Uint32Array, offset = 0): number {
    const hash = hashOf(key, offset, this.wordsPerState);
    const segmentId = this.segmentAt(hash);
    const slotOffset = this.find(
      segmentId,
      this.slotAt(segmentId, hash) * this.wordsPerState,
      key,
      offset,
    );
    return slotOffset < 0
      ? 0
      : this.segmentArrays[segmentId]![slotOffset + this.wordsPerState - 1]! >>> LEVEL_SHIFT;
  }

  /** Calls `visit` with every stored state. The last word of each state includes its level tag. */
  forEach(visit: (data: Uint32Array, offset: number) => void): void {
    const { wordsPerState } = this;
    for (const data of this.segmentArrays) {
      for (let offset = 0; offset < data.length; offset += wordsPerState)
        if (!this.isSlotFree(data[offset + wordsPerState - 1]!)) visit(data, offset);
    }
  }

  /**
   * Returns whether a hash-table slot, given its last word, can be overwritten: the slot is empty
   * or holds a state of an old level that is no longer needed.
   */
  private isSlotFree(lastWord: number): boolean {
    return this.forgetsOldLevels
      ? lastWord >>> LEVEL_SHIFT !== this.currentLevelTag
      : lastWord >>> LEVEL_SHIFT === 0;
  }

  private segmentAt(hash: number): number {
    return this.directory[(hash >>> 1) >>> (31 - this.directoryBits)]!;
  }

  private slotAt(segmentId: number, hash: number): number {
    return ((hash >>> 0) * this.slotsPerHashValue[segmentId]! - this.firstSlot[segmentId]!) | 0;
  }

  private prefetch(keys: Uint32Array, count: number): void {
    const {
      segmentArrays,
      batchSegmentIds,
      batchSlotIndices,
      wordsPerState,
      directory,
      slotsPerHashValue,
      firstSlot,
    } = this;
    const shift = 31 - this.directoryBits;
    let sum = 0;
    for (let i = 0; i < count; i++) {
      const hash =
        wordsPerState === 2
          ? hashPair(keys[i * 2]!, keys[i * 2 + 1]!)
          : hashOf(keys, i * wordsPerState, wordsPerState);
      const segmentId = directory[(hash >>> 1) >>> shift]!;
      const slot = ((hash >>> 0) * slotsPerHashValue[segmentId]! - firstSlot[segmentId]!) | 0;
      batchSegmentIds[i] = segmentId;
      batchSlotIndices[i] = slot * wordsPerState;
    }
    // The prefetching reads have their own loop, because a shorter loop lets more cache misses
    // overlap.
    for (let i = 0; i < count; i++)
      sum = (sum + segmentArrays[batchSegmentIds[i]!]![batchSlotIndices[i]!]!) | 0;
    this.prefetchSum = sum;
  }

  /**
   * The fast path for inserting two-word states. visited.test.ts compares it with `addWideStates`.
   */
  private addTwoWordStates(keys: Uint32Array, count: number, newIndices: Int32Array): number {
    const {
      batchSegmentIds,
      batchSlotIndices,
      resizeCount,
      segmentArrays,
      forgetsOldLevels,
      currentLevelTag,
    } = this;
    const tagBits = currentLevelTag << LEVEL_SHIFT;
    let addedCount = 0;
    for (let i = 0; i < count; i++) {
      const firstWord = keys[i * 2]!;
      const secondWord = keys[i * 2 + 1]!;
      if (resizeCount !== this.resizeCount) this.locate(i, hashPair(firstWord, secondWord));
      let slots = segmentArrays[batchSegmentIds[i]!]!;
      let offset = batchSlotIndices[i]!;
      for (;;) {
        if (offset >= slots.length) {
          this.grow(batchSegmentIds[i]!);
          this.locate(i, hashPair(firstWord, secondWord));
          slots = segmentArrays[batchSegmentIds[i]!]!;
          offset = batchSlotIndices[i]!;
        }
        const lastWord = slots[offset + 1]!;
        const storedTag = lastWord >>> LEVEL_SHIFT;
        if (storedTag === 0 || (forgetsOldLevels && storedTag !== currentLevelTag)) {
          slots[offset] = firstWord;
          slots[offset + 1] = secondWord | tagBits;
          newIndices[addedCount++] = i;
          this.recordInsertion(batchSegmentIds[i]!);
          break;
        }
        if (slots[offset] === firstWord && (lastWord & STATE_MASK) === secondWord) break;
        offset += 2;
      }
    }
    this.size += addedCount;
    return addedCount;
  }

  private recordInsertion(segmentId: number): void {
    const segment = this.segments[segmentId]!;
    if (++segment.count > segment.slots * MAX_LOAD_FACTOR) this.grow(segmentId);
  }

  private addWideStates(keys: Uint32Array, count: number, newIndices: Int32Array): number {
    const { wordsPerState, resizeCount, segmentArrays, batchSegmentIds, batchSlotIndices } = this;
    let addedCount = 0;
    for (let i = 0; i < count; i++) {
      if (resizeCount !== this.resizeCount)
        this.locate(i, hashOf(keys, i * wordsPerState, wordsPerState));
      let offset = this.find(batchSegmentIds[i]!, batchSlotIndices[i]!, keys, i * wordsPerState);
      while (offset < 0) {
        this.grow(batchSegmentIds[i]!);
        this.locate(i, hashOf(keys, i * wordsPerState, wordsPerState));
        offset = this.find(batchSegmentIds[i]!, batchSlotIndices[i]!, keys, i * wordsPerState);
      }
      const slots = segmentArrays[batchSegmentIds[i]!]!;
      if (!this.isSlotFree(slots[offset + wordsPerState - 1]!)) continue;
      for (let word = 0; word < wordsPerState; word++)
        slots[offset + word] = keys[i * wordsPerState + word]!;
      slots[offset + wordsPerState - 1]! |= this.currentLevelTag << LEVEL_SHIFT;
      newIndices[addedCount++] = i;
      this.recordInsertion(batchSegmentIds[i]!);
    }
    this.size += addedCount;
    return addedCount;
  }

  private locate(i: number, hash: number): void {
    this.batchSegmentIds[i] = this.segmentAt(hash);
    this.batchSlotIndices[i] = this.slotAt(this.batchSegmentIds[i], hash) * this.wordsPerState;
  }

  /**
   * Returns the offset of the state, or of the free slot where the state belongs. Returns -1 if
   * linear probing runs past the end of the segment.
   */
  private find(segmentId: number, start: number, keys: Uint32Array, keyOffset: number): number {
    const { wordsPerState } = this;
    const data = this.segmentArrays[segmentId]!;
    for (let offset = start; offset < data.length; offset += wordsPerState) {
      if (this.isSlotFree(data[offset + wordsPerState - 1]!)) return offset;
      let word = 0;
      while (word < wordsPerState - 1 && data[offset + word] === keys[keyOffset + word]) word++;
      if (
        word === wordsPerState - 1 &&
        ((data[offset + word]! ^ keys[keyOffset + word]!) & STATE_MASK) === 0
      )
        return offset;
    }
    return -1;
  }

  private createSegment(slots: number, depth: number, prefix: number): Segment {
    const data = new Uint32Array(this.allocate((slots + OVERFLOW_SLOTS) * this.wordsPerState * 4));
    this.bytes += data.byteLength;
    return { data, slots, depth, prefix, count: 0 };
  }

  private setSegment(segmentId: number, segment: Segment): void {
    this.segments[segmentId] = segment;
    this.segmentArrays[segmentId] = segment.data;
    if (segmentId >= this.slotsPerHashValue.length)
      [this.slotsPerHashValue, this.firstSlot] = [
        withDoubledCapacity(this.slotsPerHashValue),
        withDoubledCapacity(this.firstSlot),
      ];
    this.slotsPerHashValue[segmentId] = (segment.slots * 2 ** segment.depth) / HASH_RANGE;
    this.firstSlot[segmentId] = segment.prefix * segment.slots;
  }

  /** Enlarges a segment of the hash table, or splits it in two. */
  private grow(segmentId: number): void {
    this.resizeCount++;
    const oldSegment = this.segments[segmentId]!;
    const slots = Math.ceil(
      oldSegment.slots * (this.bytes < SMALL_TABLE_BYTES ? 2 : GROWTH_FACTOR),
    );
    if (slots > MAX_SEGMENT_SLOTS) this.split(segmentId, slots);
    else
      this.setSegment(
        segmentId,
        this.copySegment(oldSegment, slots, oldSegment.depth, oldSegment.prefix),
      );
    this.bytes -= oldSegment.data.byteLength;
  }

  private split(segmentId: number, slots: number): void {
    const oldSegment = this.segments[segmentId]!;
    const depth = oldSegment.depth + 1;
    const halfSlots = slots >>> 1;
    this.setSegment(
      segmentId,
      this.copySegment(oldSegment, halfSlots, depth, oldSegment.prefix * 2),
    );
    this.setSegment(
      this.segments.length,
      this.copySegment(oldSegment, halfSlots, depth, oldSegment.prefix * 2 + 1),
    );
    this.directoryBits = Math.max(this.directoryBits, depth);
    this.rebuildDirectory();
  }

  /** Returns a new segment with the states of `oldSegment` whose hashes start with `prefix`. */
  private copySegment(oldSegment: Segment, slots: number, depth: number, prefix: number): Segment {
    for (;;) {
      const segment = this.createSegment(slots, depth, prefix);
      segment.count =
        this.wordsPerState === 2
          ? rehashTwoWordStates(
              oldSegment.data,
              segment,
              this.forgetsOldLevels ? this.currentLevelTag : 0,
            )
          : rehashWideStates(
              oldSegment.data,
              segment,
              this.forgetsOldLevels ? this.currentLevelTag : 0,
              this.wordsPerState,
            );
      if (segment.count >= 0) return segment;
      this.bytes -= segment.data.byteLength;
      slots = Math.ceil(slots * GROWTH_FACTOR);
    }
  }

  private rebuildDirectory(): void {
    this.directory = new Int32Array(2 ** this.directoryBits);
    for (const [segmentId, { depth, prefix }] of this.segments.entries()) {
      const copies = 2 ** (this.directoryBits - depth);
      this.directory.fill(segmentId, prefix * copies, (prefix + 1) * copies);
    }
  }
}

function withDoubledCapacity(numbers: Float64Array): Float64Array<ArrayBuffer> {
  const enlargedArray = new Float64Array(numbers.length * 2);
  enlargedArray.set(numbers);
  return enlargedArray;
}
