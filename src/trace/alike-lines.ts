/**
 * A cache that recognizes the repeated halves of Multi-Paxos trace lines without parsing them.
 *
 * Most lines of a long trace consist of a prefix (node, kind and ballot), which recurs in other
 * slots, and a suffix (slot and value), which recurs at other nodes. Each half is looked up in a
 * fixed-size hash table. A hit is confirmed by comparing every byte, so a hash collision can only
 * cause a miss. A line costs a few passes over its bytes, four at a time, and a hit allocates
 * nothing. line-cache.test.ts compares the results with those of the full parser.
 */
import { NEWLINE, NOT_MINE, QuickCursor, RETURN } from './quick-cursor.js';
import { QuickHeads } from './quick-heads.js';
import type { Head } from './quick-heads.js';
import type { TraceEvent } from './wire/wire.js';

/** Matches a line's prefix, which ends before the `slot` or `value` key. */
const PREFIX_PATTERN = /^\{.*?(?="(?:slot|value)")/;
const PREFIX_FIELDS: ReadonlySet<string> = new Set(['at', 'kind', 'ballot', 'loc']);

interface CachedLinePrefix<PrefixData> extends Head {
  readonly about: PrefixData;
  readonly hasIndex: boolean;
  /**
   * Becomes false once a line with this prefix has a suffix that is not just a slot and a value.
   */
  isUsual: boolean;
}

/**
 * The sizes of the suffix cache, both powers of two. Per-node traces need the larger one: they are
 * read in turn, so a suffix recurs much later.
 */
const [TOTAL_ORDER_BUCKETS, PER_NODE_BUCKETS] = [1024, 8192];
const MAX_CACHED_BYTES = 256;
const HASH_MULTIPLIER = 0x9e3779b1;

/** The cache stops learning prefixes after this many consecutive failed attempts. */
const MAX_LEARNING_FAILURES = 1000;

export class AlikeLines<PrefixData> extends QuickCursor {
  /**
   * The slot of the last line read. `value` is its value, and `nextLineStart` the offset after it.
   */
  slot = 0;
  said: unknown;
  next = 0;
  /** True if the last line's suffix was found in the cache. */
  isKnown = false;
  private readonly firsts = new QuickHeads<CachedLinePrefix<PrefixData>>();
  /** The bytes of the cached suffixes, including their newlines. */
  private readonly kept: DataView;
  private readonly lengths: Int32Array;
  private readonly slots: Int32Array;
  private readonly values: unknown[];
  private readonly indexed: Uint8Array;
  private view = new DataView(this.bytes.buffer);
  /** The offset at which the current line's suffix starts. */
  second = 0;
  /** The cache bucket of the current line's suffix. */
  private place = 0;
  /** True if the current line's suffix contains the event index `i`. */
  private hasIndex = false;
  private failures = 0;

  /**
   * With `isIndexed`, every line must have an event index `i`, whose value is ignored (see
   * indexed-line-cache.ts).
   */
  constructor(private readonly isCounted = false) {
    super();
    const bucketCount = isCounted ? PER_NODE_BUCKETS : TOTAL_ORDER_BUCKETS;
    this.kept = new DataView(new ArrayBuffer(bucketCount * MAX_CACHED_BYTES));
    this.lengths = new Int32Array(bucketCount);
    this.slots = new Int32Array(bucketCount);
    this.values = new Array<unknown>(bucketCount).fill(undefined);
    this.indexed = new Uint8Array(bucketCount);
  }

  /**
   * Returns the data stored for the prefix of the line at `start`, or undefined if the prefix is
   * not cached or the suffix is not a slot and a value.
   */
  read(bytes: Uint8Array, start: number): PrefixData | undefined {
    const prefix = this.firsts.find(bytes, start);
    if (prefix?.isUsual !== true) return undefined;
    if (bytes !== this.bytes) {
      this.bytes = bytes;
      this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    }
    this.second = start + prefix.length;
    this.isKnown = this.find();
    if (!this.isKnown) prefix.isUsual = this.parse();
    const indexCount = Number(prefix.hasIndex) + Number(this.hasIndex);
    return prefix.isUsual && indexCount === Number(this.isCounted) ? prefix.about : undefined;
  }

  /** Looks up the current suffix in the cache and loads its fields on a hit. */
  private find(): boolean {
    const { view, kept, second } = this;
    const length = lengthAt(view, second);
    // Hash four bytes at a time. The last word may overlap the one before it.
    const lastWordOffset = length - 4;
    if (lastWordOffset < 0 || length > MAX_CACHED_BYTES) return false;
    let hash = view.getInt32(second + lastWordOffset);
    for (let offset = 0; offset < lastWordOffset; offset += 4) {
      hash = Math.imul(hash ^ view.getInt32(second + offset), HASH_MULTIPLIER);
      hash ^= hash >>> 15;
    }
    const bucket = (this.place = (hash ^ (hash >>> 15)) & (this.lengths.length - 1));
    if (this.lengths[bucket] !== length) return false;
    const start = bucket * MAX_CACHED_BYTES;
    for (let offset = 0; offset < lastWordOffset; offset += 4)
      if (view.getInt32(second + offset) !== kept.getInt32(start + offset)) return false;
    if (view.getInt32(second + lastWordOffset) !== kept.getInt32(start + lastWordOffset))
      return false;
    this.slot = this.slots[bucket]!;
    this.said = this.values[bucket];
    this.hasIndex = this.indexed[bucket] === 1;
    this.next = second + length;
    return true;
  }

  /**
   * Parses the current suffix. Returns false unless it holds just a slot, a value and perhaps an
   * index.
   */
  private parse(): boolean {
    // Parse the suffix as if the byte before it were an opening brace.
    this.at = this.second - 1;
    try {
      const { slot, value, i, ...otherFields } = this.object(0) as {
        slot?: unknown;
        value?: unknown;
        i?: unknown;
      };
      if (typeof slot !== 'number' || value === undefined || Object.keys(otherFields).length > 0)
        return false;
      [this.slot, this.said, this.hasIndex] = [slot, value, i !== undefined];
    } catch (error) {
      if (error === NOT_MINE) return false;
      throw error;
    }
    if (this.bytes[this.at] === RETURN) this.at += 1;
    this.next = this.at + 1;
    return this.bytes[this.at] === NEWLINE;
  }

  /**
   * Caches the suffix of the last line read, because other nodes will log the same slot and value.
   */
  keep(): void {
    const { place, second, next, view } = this;
    const length = next - second;
    if (length > MAX_CACHED_BYTES) return;
    this.lengths[place] = length;
    this.slots[place] = this.slot;
    this.values[place] = this.said;
    this.indexed[place] = Number(this.hasIndex);
    copyBytes(view, second, this.kept, place * MAX_CACHED_BYTES, length);
  }

  /**
   * Caches the prefix of a line that another parser has read, if the rest is only a slot and a
   * value. `createData` returns the data to store with the prefix.
   */
  learn(bytes: Uint8Array, start: number, event: TraceEvent, createData: () => PrefixData): void {
    if (
      this.failures > MAX_LEARNING_FAILURES ||
      !('slot' in event && 'value' in event) ||
      this.firsts.find(bytes, start) !== undefined
    )
      return;
    const [prefix] =
      PREFIX_PATTERN.exec(
        String.fromCharCode(...bytes.subarray(start, start + MAX_CACHED_BYTES)),
      ) ?? [];
    const fields = prefix === undefined ? [] : jsonKeysOf(`${prefix}"slot":0}`);
    const hasIndex = fields.includes('i');
    const isCacheable =
      fields.length > 0 &&
      fields.every(
        (field) =>
          field === 'slot' || PREFIX_FIELDS.has(field) || (this.isCounted && field === 'i'),
      ) &&
      Object.keys(event).length === fields.length + 1 + Number(this.isCounted && !hasIndex);
    const cachedPrefix = isCacheable
      ? this.firsts.keep(bytes, start, start + prefix!.length, {
          about: createData(),
          hasIndex,
          isUsual: true,
        })
      : undefined;
    this.failures = cachedPrefix === undefined ? this.failures + 1 : 0;
  }
}

const [NEWLINE_IN_EACH_BYTE, ONE_IN_EACH_BYTE, HIGH_BIT_IN_EACH_BYTE] = [
  0x0a0a0a0a, 0x01010101, 0x80808080,
];

/**
 * Returns the length of the rest of the line, including its newline. Tests four bytes at a time.
 */
export function lengthAt(view: DataView, start: number): number {
  let offset = start;
  for (; offset + 4 <= view.byteLength; offset += 4) {
    const newlinesAsZeros = view.getInt32(offset) ^ NEWLINE_IN_EACH_BYTE;
    if (((newlinesAsZeros - ONE_IN_EACH_BYTE) & ~newlinesAsZeros & HIGH_BIT_IN_EACH_BYTE) !== 0)
      break;
  }
  while (view.getUint8(offset) !== NEWLINE) offset++;
  return offset + 1 - start;
}

/** Copies a short byte range, faster than the built-in methods of typed arrays do. */
export function copyBytes(
  source: DataView,
  start: number,
  target: DataView,
  targetStart: number,
  length: number,
): void {
  let offset = 0;
  for (; offset + 4 <= length; offset += 4)
    target.setInt32(targetStart + offset, source.getInt32(start + offset));
  for (; offset < length; offset++)
    target.setUint8(targetStart + offset, source.getUint8(start + offset));
}

/** Returns the keys of the JSON object in `text`, or an empty array if it cannot be parsed. */
function jsonKeysOf(text: string): string[] {
  try {
    return Object.keys(JSON.parse(text) as object);
  } catch {
    return [];
  }
}
