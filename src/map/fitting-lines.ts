/**
 * Finds the log lines that may match a map by searching the raw bytes for required literals, so
 * that most lines are never decoded. Requires Node.
 */
import { Buffer } from 'node:buffer';
import { Marks, newlinesIn } from '../trace/files/marks.js';

const NEWLINE = 0x0a;
const CARRIAGE_RETURN = 0x0d;

export interface LogLine {
  /** The line number, counted from 1. */
  readonly line: number;
  readonly text: string;
}

export class FittingLines {
  private line = 1;
  private found: LogLine[] = [];
  /** The start of a line that continues in the next chunk. */
  private carry: Buffer[] = [];
  private carried = 0;
  private readonly marks: Marks;

  /**
   * A line without any of the `literals` cannot match. Only the first `maxLineBytes` bytes of a
   * line are kept.
   */
  constructor(
    private readonly texts: readonly string[],
    private readonly most: number,
  ) {
    this.marks = new Marks(texts);
  }

  /** The number of complete lines so far, including those that were filtered out. */
  get lines(): number {
    return this.line - 1;
  }

  /** Returns the candidates among the lines that end in this chunk. */
  push(bytes: Uint8Array): readonly LogLine[] {
    const chunk = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    let start = 0;
    if (this.carried > 0) {
      const firstNewline = chunk.indexOf(NEWLINE);
      this.keep(firstNewline < 0 ? chunk : chunk.subarray(0, firstNewline));
      if (firstNewline < 0) return [];
      this.endCarried();
      start = firstNewline + 1;
    }
    const end = chunk.lastIndexOf(NEWLINE) + 1;
    for (
      let matchOffset = this.marks.next(chunk, start);
      matchOffset < end;
      matchOffset = this.marks.next(chunk, start)
    ) {
      const lineStart = Math.max(start, chunk.lastIndexOf(NEWLINE, matchOffset) + 1);
      const lineEnd = chunk.indexOf(NEWLINE, matchOffset);
      this.line += newlinesIn(chunk, start, lineStart);
      this.take(chunk.subarray(lineStart, lineEnd));
      start = lineEnd + 1;
    }
    if (start < end) this.line += newlinesIn(chunk, start, end);
    this.keep(chunk.subarray(Math.max(start, end)));
    return this.taken();
  }

  /** Returns the last line, if it is unterminated and a candidate. */
  end(): readonly LogLine[] {
    if (this.carried > 0) this.endCarried();
    return this.taken();
  }

  private taken(): readonly LogLine[] {
    const { found } = this;
    this.found = [];
    return found;
  }

  /** Copies the start of an unfinished line, so that the whole chunk need not stay in memory. */
  private keep(lineBytes: Buffer): void {
    const remainingCapacity = this.most - this.carried;
    if (lineBytes.length > 0 && remainingCapacity > 0)
      this.carry.push(Buffer.from(lineBytes.subarray(0, remainingCapacity)));
    this.carried += lineBytes.length;
  }

  private endCarried(): void {
    const bytes = Buffer.concat(this.carry);
    this.carry = [];
    this.carried = 0;
    if (this.texts.some((text) => bytes.includes(text))) this.take(bytes);
    else this.line++;
  }

  private take(bytes: Buffer): void {
    const end = bytes.at(-1) === CARRIAGE_RETURN ? bytes.length - 1 : bytes.length;
    const text = bytes.toString('utf8', 0, Math.min(end, this.most));
    this.found.push({
      line: this.line,
      text: this.line === 1 ? text.replace(/^\ufeff/, '') : text,
    });
    this.line++;
  }
}
