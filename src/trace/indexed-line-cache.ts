/**
 * Adapts `LineCache` to traces in which each node numbers its events in the field `i`. That index
 * makes otherwise identical lines differ. It is therefore parsed separately, and the cache is given
 * a copy of the line with index 0. line-cache.slow.test.ts compares the results with those of the
 * full parser.
 */
import { LineCache, copyBytes, remainingLineLength } from './line-cache.js';
import { COMMA, CLOSE_BRACE, NEWLINE } from './fast-path-cursor.js';
import type { TraceEvent } from './wire/wire.js';

/** The bytes of `"i":` as one big-endian word. */
const INDEX_KEY = 0x22_69_22_3a;
const ZERO = 0x30;
/** Lines longer than this limit bypass the cache and are parsed normally. */
const MAX_LINE_BYTES = 512;
/**
 * If the event index `i` is not the last field of a line, it is searched for only within this many
 * leading bytes.
 */
const INDEX_SEARCH_BYTES = 64;
const MAX_INDEX_DIGITS = 9;

const isDigit = (byte: number): boolean => byte >= ZERO && byte <= ZERO + 9;

export class IndexedLineCache<PrefixData> {
  /** The event index of the last line read. */
  index = 0;
  /** The offset at which the next line starts. */
  nextLineStart = 0;
  private readonly cache = new LineCache<PrefixData>(true);
  private readonly lineCopy = new Uint8Array(MAX_LINE_BYTES + 4);
  private readonly lineCopyView = new DataView(this.lineCopy.buffer);
  private bytes: Uint8Array = new Uint8Array(0);
  private view = new DataView(this.bytes.buffer);
  /**
   * The offset of the event index's digits within the line, or 0 if `i` is the line's last field.
   */
  private leadingIndexOffset = 0;

  get slot(): number {
    return this.cache.slot;
  }

  get value(): unknown {
    return this.cache.value;
  }

  get isCacheHit(): boolean {
    return this.cache.isCacheHit;
  }

  /** Works like `LineCache.read`, and also sets `index`. */
  read(bytes: Uint8Array, start: number): PrefixData | undefined {
    if (!this.copyWithZeroIndex(bytes, start)) return undefined;
    const prefixData = this.cache.read(this.lineCopy, 0);
    // If `"i":` occurs in the part of the line that holds the slot and value, it may be a key
    // inside the value rather than the event's index. Such a line bypasses the cache.
    return this.leadingIndexOffset >= this.cache.suffixStart ? undefined : prefixData;
  }

  cacheSuffix(): void {
    this.cache.cacheSuffix();
  }

  cachePrefix(
    bytes: Uint8Array,
    start: number,
    event: TraceEvent,
    createData: () => PrefixData,
  ): void {
    if (this.copyWithZeroIndex(bytes, start))
      this.cache.cachePrefix(this.lineCopy, 0, event, createData);
  }

  /**
   * Copies the line with its event index `i` replaced by 0. Returns false if the line has no valid
   * index or is too long.
   */
  private copyWithZeroIndex(bytes: Uint8Array, start: number): boolean {
    if (start >= bytes.length) return false;
    if (bytes !== this.bytes) {
      this.bytes = bytes;
      this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    }
    const length = remainingLineLength(this.view, start);
    if (length > MAX_LINE_BYTES) return false;
    const digitsOffset = this.findIndexDigits(start, length);
    if (digitsOffset === 0) return false;
    let offset = start + digitsOffset;
    let index = 0;
    for (; isDigit(bytes[offset]!); offset++) index = 10 * index + bytes[offset]! - ZERO;
    const digitCount = offset - start - digitsOffset;
    if (
      digitCount === 0 ||
      digitCount > MAX_INDEX_DIGITS ||
      (digitCount > 1 && bytes[start + digitsOffset] === ZERO) ||
      (bytes[offset] !== COMMA && bytes[offset] !== CLOSE_BRACE)
    )
      return false;
    this.index = index;
    this.nextLineStart = start + length;
    copyBytes(this.view, start, this.lineCopyView, 0, digitsOffset);
    this.lineCopy[digitsOffset] = ZERO;
    copyBytes(this.view, offset, this.lineCopyView, digitsOffset + 1, start + length - offset);
    return true;
  }

  /**
   * Returns the offset, from the start of the line, of the digits of the event index `i`. Returns 0
   * if they are not found.
   */
  private findIndexDigits(start: number, length: number): number {
    const { bytes, view } = this;
    let offset = start + length - 2;
    if (bytes[offset] === CLOSE_BRACE && bytes[offset + 1] === NEWLINE) {
      while (isDigit(bytes[offset - 1]!)) offset--;
      this.leadingIndexOffset = 0;
      if (offset - 4 > start && view.getInt32(offset - 4) === INDEX_KEY) return offset - start;
    }
    const end = start + Math.min(INDEX_SEARCH_BYTES, length - 4);
    for (offset = start + 1; offset < end; offset++)
      if (view.getInt32(offset) === INDEX_KEY)
        return (this.leadingIndexOffset = offset + 4 - start);
    return 0;
  }
}
