/** Finds lines by what is written in them, many bytes at a time. Needs Node. */
import { Buffer } from 'node:buffer';

const NEWLINE = 0x0a;

/** The next place of any of some texts. Each is looked for once in the same bytes if places are asked for in ascending order, so that the time is linear. */
export class Marks {
  private readonly texts: readonly Buffer[];
  private bytes: Uint8Array | undefined;
  private buffer: Buffer = Buffer.alloc(0);
  private places: number[] = [];

  constructor(texts: readonly string[]) {
    this.texts = texts.map((text) => Buffer.from(text));
  }

  /** From here on; the length of the bytes if there is none. */
  next(bytes: Uint8Array, start: number): number {
    if (bytes !== this.bytes) {
      this.bytes = bytes;
      this.buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
      this.places = this.texts.map(() => -1);
    }
    for (let index = 0; index < this.texts.length; index++) {
      if (this.places[index]! >= start) continue;
      const place = this.buffer.indexOf(this.texts[index]!, start);
      this.places[index] = place < 0 ? bytes.length : place;
    }
    return Math.min(...this.places);
  }
}

const [ALL, ONES, TOPS] = [0x0a0a0a0a, 0x01010101, 0x80808080];

/** How many newlines there are from `start` up to, not including, `end`: four bytes at a time, for most have none. */
export function newlinesIn(bytes: Uint8Array, start = 0, end = bytes.length): number {
  const aligned = Math.min(end, start + ((4 - ((bytes.byteOffset + start) & 3)) & 3));
  const words = new Int32Array(
    bytes.buffer,
    aligned < end ? bytes.byteOffset + aligned : 0,
    (end - aligned) >> 2,
  );
  let found = newlinesOneByOne(bytes, start, aligned);
  for (let index = 0; index < words.length; index++) {
    const zeroed = words[index]! ^ ALL;
    if (((zeroed - ONES) & ~zeroed & TOPS) !== 0)
      found += newlinesOneByOne(bytes, aligned + 4 * index, aligned + 4 * index + 4);
  }
  return found + newlinesOneByOne(bytes, aligned + 4 * words.length, end);
}

function newlinesOneByOne(bytes: Uint8Array, start: number, end: number): number {
  let found = 0;
  for (let at = start; at < end; at++) if (bytes[at] === NEWLINE) found += 1;
  return found;
}
