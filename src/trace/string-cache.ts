/** Decodes ASCII strings through a cache, because a trace repeats the same few strings. */

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const SPACE = 0x20;
const MAX_ASCII = 0x7f;

/** The number of cache buckets, a power of two. */
const BUCKET_COUNT = 4096;
const MAX_CACHED_LENGTH = 64;

export class StringCache {
  /** The offset after the closing quote of the last string read. */
  endOffset = 0;
  // `fill` is used instead of the slower `Array.from`, because a new cache is created for every
  // trace in a file.
  private readonly entries = new Array<string>(BUCKET_COUNT).fill('');

  constructor(private readonly intern: (text: string) => string) {}

  /**
   * Reads the string whose first character is at `start`. Returns null if it has escapes, is not
   * ASCII or is unterminated.
   */
  read(bytes: Uint8Array, start: number): string | null {
    let hash = 0;
    let offset = start;
    let byte = bytes[offset] ?? 0;
    while (byte !== QUOTE) {
      if (byte < SPACE || byte > MAX_ASCII || byte === BACKSLASH) return null;
      hash = (Math.imul(hash, 31) + byte) | 0;
      byte = bytes[++offset] ?? 0;
    }
    this.endOffset = offset + 1;
    if (offset - start > MAX_CACHED_LENGTH) return decodeAscii(bytes, start, offset);
    const bucket = (hash ^ (hash >>> 12)) & (BUCKET_COUNT - 1);
    const cachedString = this.entries[bucket]!;
    if (equalsBytes(cachedString, bytes, start, offset)) return cachedString;
    return (this.entries[bucket] = this.intern(decodeAscii(bytes, start, offset)));
  }
}

function equalsBytes(text: string, bytes: Uint8Array, start: number, end: number): boolean {
  if (text.length !== end - start) return false;
  for (let index = 0; index < text.length; index++)
    if (text.charCodeAt(index) !== bytes[start + index]) return false;
  return true;
}

const DECODE_CHUNK_BYTES = 1024;

function decodeAscii(bytes: Uint8Array, start: number, end: number): string {
  let text = '';
  for (let offset = start; offset < end; offset += DECODE_CHUNK_BYTES)
    text += String.fromCharCode.apply(
      null,
      bytes.subarray(offset, Math.min(end, offset + DECODE_CHUNK_BYTES)) as unknown as number[],
    );
  return text;
}
