/** The set of visited fingerprints, which several threads may extend at once. */

const SLOT_BITS = 15;
const SEGMENT_SLOTS = 1 << SLOT_BITS;
const SEGMENT_WORDS = 2 * SEGMENT_SLOTS;
const WORD_MASK = SEGMENT_WORDS - 1;
const SEGMENT_BYTES = 4 * SEGMENT_WORDS;
/** Keeps the number of states below 2^31. */
const MAX_SEGMENTS = 2 ** (31 - SLOT_BITS);
const GROWTH_LOAD = 0.7;
const MAX_LOAD = 0.75;

/** Multiplies, because bits that are exclusive ors of a few numbers can be equal in all states. */
const segmentHash = (low: number): number => Math.imul(low, 0x9e3779b1) >>> SLOT_BITS;

/**
 * The set doubles by splitting each segment in two, so it never holds an old and a new copy. To
 * grow it, `allocate` a buffer, `attach` it in every thread, and `split`, while no thread adds.
 */
export class VisitedStates {
  /** Atomic operations are slower, so they are used only if other threads add states too. */
  isConcurrent = false;
  /** Open-addressing hash tables with two non-zero words for each fingerprint. */
  private readonly segments: Int32Array[] = [];
  private attachedCount = 0;

  get bytes(): number {
    return this.segments.length * SEGMENT_BYTES;
  }

  /** The caller must not add more states than this. */
  get capacity(): number {
    return this.segments.length * SEGMENT_SLOTS * MAX_LOAD;
  }

  /** The memory that `allocate` takes; Infinity if the set cannot grow. */
  get growthBytes(): number {
    return this.segments.length < MAX_SEGMENTS ? Math.max(SEGMENT_BYTES, this.bytes) : Infinity;
  }

  shouldGrow(size: number): boolean {
    return size >= this.segments.length * SEGMENT_SLOTS * GROWTH_LOAD;
  }

  allocate(isShared: boolean): ArrayBufferLike {
    return isShared ? new SharedArrayBuffer(this.growthBytes) : new ArrayBuffer(this.growthBytes);
  }

  /** Takes all buffers allocated so far, in order. */
  attach(buffers: readonly ArrayBufferLike[]): void {
    while (this.attachedCount < buffers.length) {
      const buffer = buffers[this.attachedCount++]!;
      for (let offset = 0; offset < buffer.byteLength; offset += SEGMENT_BYTES)
        this.segments.push(new Int32Array(buffer, offset, SEGMENT_WORDS));
    }
  }

  /** Splits one thread's part of the old segments. */
  split(thread: number, threadCount: number): void {
    this.isConcurrent = false;
    const words = new Int32Array(SEGMENT_WORDS);
    const oldCount = this.segments.length / 2;
    for (let index = thread; index < oldCount; index += threadCount) {
      words.set(this.segments[index]!);
      this.segments[index]!.fill(0);
      // Reading a new page before writing it would cost two page faults.
      this.segments[oldCount + index]!.fill(0);
      this.addAll(words);
    }
  }

  /** Returns true if the fingerprint is new. Exactly one thread gets that answer. */
  add(lowWord: number, highWord: number): boolean {
    const low = lowWord === 0 ? 1 : lowWord;
    // The second substitute keeps apart the fingerprints of exact mode, whose high words are all 1.
    const high = highWord === 0 ? 1 : lowWord === 0 ? -highWord | 0 : highWord;
    const { segments } = this;
    const table = segments[segmentHash(low) & (segments.length - 1)]!;
    for (let index = (low << 1) & WORD_MASK; ; index = (index + 2) & WORD_MASK) {
      let storedLow = table[index]!;
      if (storedLow === 0) {
        if (this.isConcurrent) storedLow = Atomics.compareExchange(table, index, 0, low);
        else table[index] = low;
        if (storedLow === 0) {
          table[index + 1] = high;
          return true;
        }
      }
      if (storedLow !== low) continue;
      let storedHigh = table[index + 1]!;
      // Another thread has claimed the slot and is about to write its second word.
      while (storedHigh === 0) storedHigh = Atomics.load(table, index + 1);
      if (storedHigh === high) return false;
    }
  }

  /** Reads the slot of a fingerprint, which brings it into the processor's cache. */
  touch(low: number): number {
    const { segments } = this;
    return segments[segmentHash(low) & (segments.length - 1)]![(low << 1) & WORD_MASK]!;
  }

  private addAll(words: Int32Array): void {
    for (let index = 0; index < SEGMENT_WORDS; index += 2)
      if (words[index] !== 0) this.add(words[index]!, words[index + 1]!);
  }
}
