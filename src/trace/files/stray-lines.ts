/** Finds the first line in a trace file that is not a trace line. Requires Node. */

import { Buffer } from 'node:buffer';

const [NEWLINE, BRACE, QUOTE] = [0x0a, 0x7b, 0x22];
const BLANK_BYTES = new Set(Buffer.from(' \t\r'));
/**
 * The JSON keys with which trace lines usually start. A line that starts with another key may still
 * be a trace line, which embedded-trace-filter.ts decides.
 */
const FIRST_KEYS = new Set(['at', 'kind', 'ballot', 'slot', 'i', 'format']);
/**
 * The number of leading bytes needed to classify a line: its first key and the punctuation around
 * it.
 */
const CLASSIFIED_BYTES = 10;

const NO_BYTES = new Uint8Array(0);

/**
 * Scans a stream for lines that are not trace lines, such as a program's other output. It inspects
 * only the start of each line, so that it adds almost no cost.
 */
export class StrayLineDetector {
  /** The number of the last line inspected. */
  lineNumber = 1;
  private isInsideLine = true;
  /**
   * The last bytes of the previous chunk, kept because they start a line but were too few to tell
   * whether it is a trace line.
   */
  private heldBackBytes: Uint8Array = NO_BYTES;
  /** The start of the last recognized trace line. Most lines start with the same bytes. */
  private typicalPrefix: Uint8Array = NO_BYTES;

  prependHeldBack(chunk: Uint8Array): Buffer {
    const { heldBackBytes } = this;
    this.heldBackBytes = NO_BYTES;
    return heldBackBytes.length > 0
      ? Buffer.concat([heldBackBytes, chunk])
      : Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
  }

  /**
   * Returns the offset of the chunk's first line that is not a trace line, or -1 if there is none.
   * `isLastChunk` marks the end of the input.
   */
  findStrayLine(chunk: Buffer, isLastChunk = false): number {
    let start = 0;
    if (this.isInsideLine) {
      start = chunk.indexOf(NEWLINE) + 1;
      if (start === 0) return -1;
      this.lineNumber++;
    }
    this.isInsideLine = true;
    const end = chunk.length - (isLastChunk ? 1 : CLASSIFIED_BYTES);
    while (start <= end) {
      // Skip blank lines quickly: a few compressed kilobytes can expand to billions of them.
      if (chunk[start] === NEWLINE) {
        start++;
        this.lineNumber++;
        continue;
      }
      if (!this.hasTypicalPrefix(chunk, start) && this.isNonTraceLine(chunk, start)) return start;
      start = chunk.indexOf(NEWLINE, start) + 1;
      if (start === 0) return -1;
      this.lineNumber++;
    }
    this.isInsideLine = false;
    this.heldBackBytes = Uint8Array.from(chunk.subarray(start));
    return -1;
  }

  /**
   * Returns the chunk without its final bytes if they start a line that cannot be classified until
   * the next chunk arrives.
   */
  withoutHeldBack(chunk: Buffer): Buffer {
    return this.isInsideLine ? chunk : chunk.subarray(0, chunk.length - this.heldBackBytes.length);
  }

  private hasTypicalPrefix(chunk: Buffer, start: number): boolean {
    const { typicalPrefix } = this;
    for (let offset = 0; offset < typicalPrefix.length; offset++)
      if (chunk[start + offset] !== typicalPrefix[offset]) return false;
    return typicalPrefix.length > 0;
  }

  private isNonTraceLine(chunk: Buffer, start: number): boolean {
    if (chunk[start] !== BRACE) return !BLANK_BYTES.has(chunk[start]!);
    if (chunk[start + 1] !== QUOTE) return false;
    const key = chunk.toString('latin1', start + 2, start + CLASSIFIED_BYTES).split('"', 1)[0]!;
    if (!FIRST_KEYS.has(key) && !key.startsWith('x-')) return true;
    this.typicalPrefix = Uint8Array.from(chunk.subarray(start, start + key.length + 3));
    return false;
  }
}
