/** Finds the first line of a trace that is none of a trace. Needs Node. */
import { Buffer } from 'node:buffer';

const [NEWLINE, BRACE, QUOTE] = [0x0a, 0x7b, 0x22];
const BLANK = new Set(Buffer.from(' \t\r'));
/** What lines of a trace begin with. One that begins with another field may be one, too: whoever reads logs finds out. */
const FIRST_KEYS = new Set(['at', 'kind', 'ballot', 'slot', 'i', 'format']);
/** A line is known by its first bytes: such a key, and what is around it. */
const TELLING_BYTES = 10;

const NOTHING = new Uint8Array(0);

/** Goes through the lines of a trace as they come, and looks at nothing but how they begin: it must cost next to nothing. */
export class TraceLines {
  /** Of the line that was looked at last. */
  number = 1;
  private isBegun = true;
  /** The beginning of a line of which too little is known. */
  private rest: Uint8Array = NOTHING;
  /** How a line began that was one of a trace: most others begin like it. */
  private usual: Uint8Array = NOTHING;

  add(chunk: Uint8Array): Buffer {
    const { rest } = this;
    this.rest = NOTHING;
    return rest.length > 0
      ? Buffer.concat([rest, chunk])
      : Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
  }

  /** Where the first line begins that is none of a trace; -1 if there is none. `isLast`: no more bytes will come. */
  strayIn(chunk: Buffer, isLast = false): number {
    let start = 0;
    if (this.isBegun) {
      start = chunk.indexOf(NEWLINE) + 1;
      if (start === 0) return -1;
      this.number++;
    }
    this.isBegun = true;
    const end = chunk.length - (isLast ? 1 : TELLING_BYTES);
    while (start <= end) {
      // A few kilobytes may unpack to billions of these.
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

  /** Without what is kept for the next chunk. */
  whole(chunk: Buffer): Buffer {
    return this.isBegun ? chunk : chunk.subarray(0, chunk.length - this.rest.length);
  }

  private isUsual(chunk: Buffer, start: number): boolean {
    const { usual } = this;
    for (let at = 0; at < usual.length; at++) if (chunk[start + at] !== usual[at]) return false;
    return usual.length > 0;
  }

  private isStray(chunk: Buffer, start: number): boolean {
    if (chunk[start] !== BRACE) return !BLANK.has(chunk[start]!);
    if (chunk[start + 1] !== QUOTE) return false;
    const key = chunk.toString('latin1', start + 2, start + TELLING_BYTES).split('"', 1)[0]!;
    if (!FIRST_KEYS.has(key) && !key.startsWith('x-')) return true;
    this.usual = Uint8Array.from(chunk.subarray(start, start + key.length + 3));
    return false;
  }
}
