/**
 * A line prefix in a `PrefixCache`. Prefixes recur because a node logs the same kind and ballot in
 * slot after slot.
 */

export interface CachedPrefix {
  /** The prefix's bytes as 32-bit words. The last word may overlap the one before it. */
  readonly words: readonly number[];
  readonly length: number;
}

/** The number of cache buckets, a power of two. */
const BUCKET_COUNT = 1024;
/**
 * The byte range of a line that is hashed. It typically covers the node and the kind but not the
 * slot number.
 */
const [HASH_START, HASH_END] = [6, 34];
const HASH_MULTIPLIER = 0x9e3779b1;

export class PrefixCache<Entry extends CachedPrefix> {
  private readonly entries = new Array<Entry | undefined>(BUCKET_COUNT).fill(undefined);
  /**
   * For each hash bucket, the hash of the latest line prefix that has been seen only once. A prefix
   * is cached only when it occurs a second time.
   */
  private readonly candidateHashes = new Int32Array(BUCKET_COUNT);
  private hash = 0;
  private bytes: Uint8Array = new Uint8Array(0);
  private view = new DataView(this.bytes.buffer);

  /** Returns the cached prefix with which the line at `start` begins, if any. */
  find(bytes: Uint8Array, start: number): Entry | undefined {
    const bucket = this.bucketOf(bytes, start);
    if (bucket < 0) return undefined;
    const entry = this.entries[bucket];
    if (entry !== undefined && this.matchesAt(entry, start)) return entry;
    // Also try the neighbouring bucket, so that two colliding prefixes do not keep evicting each
    // other.
    const neighbourEntry = this.entries[bucket ^ 1];
    return neighbourEntry !== undefined && this.matchesAt(neighbourEntry, start)
      ? neighbourEntry
      : undefined;
  }

  private matchesAt({ words, length }: CachedPrefix, start: number): boolean {
    const { view } = this;
    if (start + length > view.byteLength) return false;
    const lastWord = words.length - 1;
    for (let index = 0; index < lastWord; index++)
      if (view.getInt32(start + 4 * index) !== words[index]) return false;
    return view.getInt32(start + length - 4) === words[lastWord];
  }

  /**
   * Caches `data` for the prefix from `start` to `end`, but only on its second occurrence, because
   * many prefixes occur only once.
   */
  add(
    bytes: Uint8Array,
    start: number,
    end: number,
    data: Omit<Entry, keyof CachedPrefix>,
  ): Entry | undefined {
    const bucket = this.bucketOf(bytes, start);
    if (bucket < 0) return undefined;
    if (this.candidateHashes[bucket] !== this.hash) {
      this.candidateHashes[bucket] = this.hash;
      return undefined;
    }
    const length = end - start;
    const words: number[] = [];
    for (let offset = 0; offset < length; offset += 4)
      words.push(this.view.getInt32(start + Math.min(offset, length - 4)));
    this.entries[bucket ^ 1] = this.entries[bucket];
    return (this.entries[bucket] = { ...data, words, length } as unknown as Entry);
  }

  /** Returns the bucket of the line at `start`, or -1 if too few bytes remain to hash. */
  private bucketOf(bytes: Uint8Array, start: number): number {
    if (start + HASH_END > bytes.length) return -1;
    if (bytes !== this.bytes) {
      this.bytes = bytes;
      this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    }
    let hash = 0;
    for (let offset = start + HASH_START; offset < start + HASH_END; offset += 4)
      hash = Math.imul(hash ^ this.view.getInt32(offset), HASH_MULTIPLIER) ^ (hash >>> 15);
    this.hash = hash;
    return (hash ^ (hash >>> 16)) & (BUCKET_COUNT - 1);
  }
}
