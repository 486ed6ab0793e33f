/** Finds the first line in a trace file that is not a trace line. Requires Node. */
import { Buffer } from 'node:buffer';

const [NEWLINE, BRACE, QUOTE] = [0x0a, 0x7b, 0x22];
const BLANK_BYTES = new Set(Buffer.from(' \t\r'));
/**
 * The usual first keys of a trace line. A line with another first key may still be one; the
 * embedded-trace filter decides that.
 */
const FIRST_KEYS = new Set(['at', 'kind', 'ballot', 'slot', 'i', 'format']);
/**
 * The number of leading bytes needed to classify a line: its first key and the punctuation around
 * it.
 */
const CLASSIFIED_BYTES = 10;

const NO_BYTES = new Uint8Array(0);

/**
 * Scans a stream for stray lines. It inspects only the start of each line, so that it adds almost
 * no cost.
 */
export class TraceLines {
  /** The number of the last line inspected. */
  number = 1;
  private isBegun = true;
  /** The start of a line that was too short to classify. */
  private rest: Uint8Array = NO_BYTES;
  /** The start of the last recognized trace line. Most lines start with the same bytes. */
  private usual: Uint8Array = NO_BYTES;

  add(chunk: Uint8Array): Buffer {
    const { rest } = this;
    this.rest = NO_BYTES;
    return rest.length > 0
      ? Buffer.concat([rest, chunk])
      : Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
  }

  /**
   * Returns the offset of the first stray line in the chunk, or -1 if there is none. `isLast` marks
   * the final chunk.
   */
  strayIn(chunk: Buffer, isLast = false): number {
    let start = 0;
    if (this.isBegun) {
      start = chunk.indexOf(NEWLINE) + 1;
      if (start === 0) return -1;
      this.number++;
    }
    this.isBegun = true;
    const end = chunk.length - (isLast ? 1 : CLASSIFIED_BYTES);
    while (start <= end) {
      // Skip blank lines quickly: a few compressed kilobytes can expand to billions of them.
      if (chunk[start] === NEWLINE) {
        start++;
        this.number++;
        continue;
      }
      if (!this.isUsual(chunk, start) && this.isStray(chunk, start)) return start;
      start = chunk.indexOf(NEWLINE, start) + 1;
      if (start === 0) return -1;
      this.number++;
    }
    this.isBegun = false;
    this.rest = Uint8Array.from(chunk.subarray(start));
    return -1;
  }

  /** Returns the chunk without the bytes that are held back for the next one. */
  whole(chunk: Buffer): Buffer {
    return this.isBegun ? chunk : chunk.subarray(0, chunk.length - this.rest.length);
  }

  private isUsual(chunk: Buffer, start: number): boolean {
    const { usual } = this;
    for (let offset = 0; offset < usual.length; offset++)
      if (chunk[start + offset] !== usual[offset]) return false;
    return usual.length > 0;
  }

  private isStray(chunk: Buffer, start: number): boolean {
    if (chunk[start] !== BRACE) return !BLANK_BYTES.has(chunk[start]!);
    if (chunk[start + 1] !== QUOTE) return false;
    const key = chunk.toString('latin1', start + 2, start + CLASSIFIED_BYTES).split('"', 1)[0]!;
    if (!FIRST_KEYS.has(key) && !key.startsWith('x-')) return true;
    this.usual = Uint8Array.from(chunk.subarray(start, start + key.length + 3));
    return false;
  }
}
