/** Finds the lines of a log that may fit a map by what must stand in them, many bytes at a time: most lines are never made texts. Needs Node. */
import { Buffer } from 'node:buffer';
import { Marks, newlinesIn } from '../trace/files/marks.js';

const NEWLINE = 0x0a;
const RETURN = 0x0d;

export interface LogLine {
  /** From 1 on. */
  readonly line: number;
  readonly text: string;
}

export class FittingLines {
  private line = 1;
  private found: LogLine[] = [];
  /** The beginning of a line that goes on in the next chunk. */
  private carry: Buffer[] = [];
  private carried = 0;
  private readonly marks: Marks;

  /** `texts`: a line without any of them fits nothing. Of a line only so many bytes are looked at, and kept. */
  constructor(
    private readonly texts: readonly string[],
    private readonly most: number,
  ) {
    this.marks = new Marks(texts);
  }

  /** Lines that came to an end so far, the others included. */
  get lines(): number {
    return this.line - 1;
  }

  /** Those that may fit, of the lines that end in these bytes. */
  push(bytes: Uint8Array): readonly LogLine[] {
    const chunk = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    let start = 0;
    if (this.carried > 0) {
      const first = chunk.indexOf(NEWLINE);
      this.keep(first < 0 ? chunk : chunk.subarray(0, first));
      if (first < 0) return [];
      this.endCarried();
      start = first + 1;
    }
    const end = chunk.lastIndexOf(NEWLINE) + 1;
    for (
      let mark = this.marks.next(chunk, start);
      mark < end;
      mark = this.marks.next(chunk, start)
    ) {
      const from = Math.max(start, chunk.lastIndexOf(NEWLINE, mark) + 1);
      const to = chunk.indexOf(NEWLINE, mark);
      this.line += newlinesIn(chunk, start, from);
      this.take(chunk.subarray(from, to));
      start = to + 1;
    }
    if (start < end) this.line += newlinesIn(chunk, start, end);
    this.keep(chunk.subarray(Math.max(start, end)));
    return this.taken();
  }

  /** The last line, if it lacks its end. */
  end(): readonly LogLine[] {
    if (this.carried > 0) this.endCarried();
    return this.taken();
  }

  private taken(): readonly LogLine[] {
    const { found } = this;
    this.found = [];
    return found;
  }

  /** A copy: a whole chunk must not stay in memory for the sake of its last bytes. */
  private keep(piece: Buffer): void {
    const room = this.most - this.carried;
    if (piece.length > 0 && room > 0) this.carry.push(Buffer.from(piece.subarray(0, room)));
    this.carried += piece.length;
  }

  private endCarried(): void {
    const bytes = Buffer.concat(this.carry);
    this.carry = [];
    this.carried = 0;
    if (this.texts.some((text) => bytes.includes(text))) this.take(bytes);
    else this.line++;
  }

  private take(bytes: Buffer): void {
    const end = bytes.at(-1) === RETURN ? bytes.length - 1 : bytes.length;
    const text = bytes.toString('utf8', 0, Math.min(end, this.most));
    this.found.push({
      line: this.line,
      text: this.line === 1 ? text.replace(/^\ufeff/, '') : text,
    });
    this.line++;
  }
}
