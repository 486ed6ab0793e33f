/**
 * A cache that recognizes the repeated halves of Multi-Paxos trace lines without parsing them.
 *
 * Most lines of a long trace consist of a prefix (node, kind and ballot), which recurs in other
 * slots, and a suffix (slot and value), which recurs at other nodes. Each half is looked up in a
 * fixed-size hash table. A hit is confirmed by comparing every byte, so a hash collision can only
 * cause a miss. A line costs a few passes over its bytes, four at a time, and a hit allocates
 * nothing. line-cache.slow.test.ts compares the results with those of the full parser.
 */
import { NEWLINE, FAST_PATH_BAILOUT, FastPathCursor, CARRIAGE_RETURN } from './fast-path-cursor.js';
import { PrefixCache } from './prefix-cache.js';
import type { CachedPrefix } from './prefix-cache.js';
import type { TraceEvent } from './wire/wire.js';

/** Matches a line's prefix, which ends before the `slot` or `value` key. */
const PREFIX_PATTERN = /^\{.*?(?="(?:slot|value)")/;
const PREFIX_FIELDS: ReadonlySet<string> = new Set(['at', 'kind', 'ballot', 'loc']);

interface CachedLinePrefix<PrefixData> extends CachedPrefix {
  readonly data: PrefixData;
  readonly hasIndex: boolean;
  /** True as long as every line seen with this prefix has ended with only a slot and a value. */
  hasSimpleSuffix: boolean;
}

/**
 * The number of hash buckets for caching line suffixes (slot and value). Both sizes are powers of
 * two. A trace with one file per node needs the larger cache: its files are read in turn, so the
 * same suffix recurs much later.
 */
const [TOTAL_ORDER_BUCKETS, PER_NODE_BUCKETS] = [1024, 8192];
const MAX_CACHED_BYTES = 256;
const HASH_MULTIPLIER = 0x9e3779b1;

/** After this many consecutive failures to cache a line prefix, no further prefixes are added. */
const MAX_LEARNING_FAILURES = 1000;

export class LineCache<PrefixData> extends FastPathCursor {
  /**
   * The slot number in the last line read. `value` holds that line's value, and `nextLineStart` the
   * byte offset of the following line.
   */
  slot = 0;
  value: unknown;
  nextLineStart = 0;
  /** True if the suffix (slot and value) of the last line read was found in the cache. */
  isCacheHit = false;
  private readonly prefixes = new PrefixCache<CachedLinePrefix<PrefixData>>();
  /**
   * The bytes of the cached line suffixes. A suffix runs from the slot or value field up to and
   * including the newline.
   */
  private readonly suffixBytes: DataView;
  private readonly suffixLengths: Int32Array;
  private readonly slots: Int32Array;
  private readonly values: unknown[];
  private readonly hasIndexByBucket: Uint8Array;
  private view = new DataView(this.bytes.buffer);
  /** The byte offset at which the current line's suffix (its slot and value) starts. */
  suffixStart = 0;
  /** The hash bucket for the current line's suffix (its slot and value). */
  private bucket = 0;
  /** True if the current line's suffix contains the event index `i`. */
  private hasIndex = false;
  private prefixCachingFailures = 0;

  /**
   * With `isIndexed`, every line must have an event index `i`, whose value is ignored (see
   * indexed-line-cache.ts).
   */
  constructor(private readonly isIndexed = false) {
    super();
    const bucketCount = isIndexed ? PER_NODE_BUCKETS : TOTAL_ORDER_BUCKETS;
    this.suffixBytes = new DataView(new ArrayBuffer(bucketCount * MAX_CACHED_BYTES));
    this.suffixLengths = new Int32Array(bucketCount);
    this.slots = new Int32Array(bucketCount);
    this.values = new Array<unknown>(bucketCount).fill(undefined);
    this.hasIndexByBucket = new Uint8Array(bucketCount);
  }

  /**
   * Looks up the line at `start` by its prefix (node, kind and ballot), and returns the data cached
   * for that prefix. Returns undefined if the prefix is not cached, or if the rest of the line is
   * not just a slot and a value.
   */
  read(bytes: Uint8Array, start: number): PrefixData | undefined {
    const prefix = this.prefixes.find(bytes, start);
    if (prefix?.hasSimpleSuffix !== true) return undefined;
    if (bytes !== this.bytes) {
      this.bytes = bytes;
      this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    }
    this.suffixStart = start + prefix.length;
    this.isCacheHit = this.findSuffix();
    if (!this.isCacheHit) prefix.hasSimpleSuffix = this.parseSuffix();
    const indexCount = Number(prefix.hasIndex) + Number(this.hasIndex);
    return prefix.hasSimpleSuffix && indexCount === Number(this.isIndexed)
      ? prefix.data
      : undefined;
  }

  /** Looks up the current line's suffix in the cache. On a hit, loads the cached slot and value. */
  private findSuffix(): boolean {
    const { view, suffixBytes, suffixStart } = this;
    const length = remainingLineLength(view, suffixStart);
    // Hash four bytes at a time. The last word may overlap the one before it.
    const lastWordOffset = length - 4;
    if (lastWordOffset < 0 || length > MAX_CACHED_BYTES) return false;
    let hash = view.getInt32(suffixStart + lastWordOffset);
    for (let offset = 0; offset < lastWordOffset; offset += 4) {
      hash = Math.imul(hash ^ view.getInt32(suffixStart + offset), HASH_MULTIPLIER);
      hash ^= hash >>> 15;
    }
    const bucket = (this.bucket = (hash ^ (hash >>> 15)) & (this.suffixLengths.length - 1));
    if (this.suffixLengths[bucket] !== length) return false;
    const start = bucket * MAX_CACHED_BYTES;
    for (let offset = 0; offset < lastWordOffset; offset += 4)
      if (view.getInt32(suffixStart + offset) !== suffixBytes.getInt32(start + offset))
        return false;
    if (
      view.getInt32(suffixStart + lastWordOffset) !== suffixBytes.getInt32(start + lastWordOffset)
    )
      return false;
    this.slot = this.slots[bucket]!;
    this.value = this.values[bucket];
    this.hasIndex = this.hasIndexByBucket[bucket] === 1;
    this.nextLineStart = suffixStart + length;
    return true;
  }

  /**
   * Parses the end of the current line, after the cached prefix. Returns false unless it holds just
   * a slot, a value and optionally an event index.
   */
  private parseSuffix(): boolean {
    // Parse the suffix as if the byte before it were an opening brace.
    this.offset = this.suffixStart - 1;
    try {
      const { slot, value, i, ...otherFields } = this.readObject(0) as {
        slot?: unknown;
        value?: unknown;
        i?: unknown;
      };
      if (typeof slot !== 'number' || value === undefined || Object.keys(otherFields).length > 0)
        return false;
      [this.slot, this.value, this.hasIndex] = [slot, value, i !== undefined];
    } catch (error) {
      if (error === FAST_PATH_BAILOUT) return false;
      throw error;
    }
    if (this.bytes[this.offset] === CARRIAGE_RETURN) this.offset += 1;
    this.nextLineStart = this.offset + 1;
    return this.bytes[this.offset] === NEWLINE;
  }

  /**
   * Caches the suffix of the last line read, because other nodes will log the same slot and value.
   */
  cacheSuffix(): void {
    const { bucket, suffixStart, nextLineStart, view } = this;
    const length = nextLineStart - suffixStart;
    if (length > MAX_CACHED_BYTES) return;
    this.suffixLengths[bucket] = length;
    this.slots[bucket] = this.slot;
    this.values[bucket] = this.value;
    this.hasIndexByBucket[bucket] = Number(this.hasIndex);
    copyBytes(view, suffixStart, this.suffixBytes, bucket * MAX_CACHED_BYTES, length);
  }

  /**
   * Caches the prefix (node, kind and ballot) of a line that another parser has read, provided that
   * the rest of the line is only a slot and a value. `createData` returns the data to store with
   * the prefix.
   */
  cachePrefix(
    bytes: Uint8Array,
    start: number,
    event: TraceEvent,
    createData: () => PrefixData,
  ): void {
    if (
      this.prefixCachingFailures > MAX_LEARNING_FAILURES ||
      !('slot' in event && 'value' in event) ||
      this.prefixes.find(bytes, start) !== undefined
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
          field === 'slot' || PREFIX_FIELDS.has(field) || (this.isIndexed && field === 'i'),
      ) &&
      Object.keys(event).length === fields.length + 1 + Number(this.isIndexed && !hasIndex);
    const cachedPrefix = isCacheable
      ? this.prefixes.add(bytes, start, start + prefix!.length, {
          data: createData(),
          hasIndex,
          hasSimpleSuffix: true,
        })
      : undefined;
    this.prefixCachingFailures = cachedPrefix === undefined ? this.prefixCachingFailures + 1 : 0;
  }
}

const [NEWLINE_IN_EACH_BYTE, ONE_IN_EACH_BYTE, HIGH_BIT_IN_EACH_BYTE] = [
  0x0a0a0a0a, 0x01010101, 0x80808080,
];

/**
 * Returns the length of the rest of the line, including its newline. Tests four bytes at a time.
 */
export function remainingLineLength(view: DataView, start: number): number {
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
