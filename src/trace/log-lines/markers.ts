/** Searches bytes in bulk for marker strings and newlines. Requires Node. */

import { Buffer } from 'node:buffer';

const NEWLINE = 0x0a;
/** From this many strings on, one pass of a regular expression is faster than one pass per string. */
const MIN_MARKERS_FOR_PATTERN = 11;

const patternForBytes = (bytes: Buffer): string => bytes.toString('hex').replace(/../g, '\\x$&');

/**
 * Finds the next occurrence of any of several strings. It remembers each string's next position, so
 * queries at ascending offsets take linear time in total.
 */
export class MarkerFinder {
  private readonly markers: readonly Buffer[];
  private bytes: Uint8Array | undefined;
  private buffer: Buffer = Buffer.alloc(0);
  private nextOffsets: number[] = [];
  private readonly pattern: RegExp | undefined;
  /** The bytes as text for `pattern`, with one character per byte. */
  private text = '';

  constructor(texts: readonly string[]) {
    this.markers = texts.map((text) => Buffer.from(text));
    if (texts.length >= MIN_MARKERS_FOR_PATTERN)
      this.pattern = new RegExp(this.markers.map(patternForBytes).join('|'), 'g');
  }

  /**
   * Returns the offset of the first marker at or after `start`, or `bytes.length` if there is none.
   */
  findNext(bytes: Uint8Array, start: number): number {
    if (bytes !== this.bytes) {
      this.bytes = bytes;
      this.buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
      this.nextOffsets = this.markers.map(() => -1);
      if (this.pattern !== undefined) this.text = this.buffer.toString('latin1');
    }
    if (this.pattern !== undefined) {
      if (this.nextOffsets[0]! >= start) return this.nextOffsets[0]!;
      this.pattern.lastIndex = start;
      return (this.nextOffsets[0] = this.pattern.exec(this.text)?.index ?? bytes.length);
    }
    for (let index = 0; index < this.markers.length; index++) {
      if (this.nextOffsets[index]! >= start) continue;
      const offset = this.buffer.indexOf(this.markers[index]!, start);
      this.nextOffsets[index] = offset < 0 ? bytes.length : offset;
    }
    return Math.min(...this.nextOffsets);
  }
}

const [NEWLINE_IN_EACH_BYTE, ONE_IN_EACH_BYTE, HIGH_BIT_IN_EACH_BYTE] = [
  0x0a0a0a0a, 0x01010101, 0x80808080,
];

/** Counts the newlines from `start` up to but excluding `end`, testing four bytes at a time. */
export function countNewlines(bytes: Uint8Array, start = 0, end = bytes.length): number {
  const alignedStart = Math.min(end, start + ((4 - ((bytes.byteOffset + start) & 3)) & 3));
  const words = new Int32Array(
    bytes.buffer,
    alignedStart < end ? bytes.byteOffset + alignedStart : 0,
    (end - alignedStart) >> 2,
  );
  let count = countNewlinesBytewise(bytes, start, alignedStart);
  for (let index = 0; index < words.length; index++) {
    const newlinesAsZeros = words[index]! ^ NEWLINE_IN_EACH_BYTE;
    if (((newlinesAsZeros - ONE_IN_EACH_BYTE) & ~newlinesAsZeros & HIGH_BIT_IN_EACH_BYTE) !== 0)
      count += countNewlinesBytewise(bytes, alignedStart + 4 * index, alignedStart + 4 * index + 4);
  }
  return count + countNewlinesBytewise(bytes, alignedStart + 4 * words.length, end);
}

function countNewlinesBytewise(bytes: Uint8Array, start: number, end: number): number {
  let count = 0;
  for (let offset = start; offset < end; offset++) if (bytes[offset] === NEWLINE) count += 1;
  return count;
}
