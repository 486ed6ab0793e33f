/**
 * Prefilters a log file. It searches the raw bytes for literal strings that a log map's patterns
 * require, so that most lines are discarded without being decoded. Requires Node.
 */
import { Buffer } from 'node:buffer';
import { MarkerFinder, countNewlines } from '../trace/files/markers.js';

const NEWLINE = 0x0a;
const CARRIAGE_RETURN = 0x0d;

export interface LogLine {
  /** The line number, counted from 1. */
  readonly line: number;
  readonly text: string;
}

export class CandidateLineFilter {
  private line = 1;
  private candidates: LogLine[] = [];
  /** The start of a line that continues in the next chunk. */
  private partialLine: Buffer[] = [];
  private partialLineBytes = 0;
  private readonly literalFinder: MarkerFinder;

  /**
   * `literals` are strings of which a line must contain at least one to be a candidate. Only the
   * first `maxLineBytes` bytes of a line are kept.
   */
  constructor(
    private readonly literals: readonly string[],
    private readonly maxLineBytes: number,
  ) {
    this.literalFinder = new MarkerFinder(literals);
  }

  /** The number of complete lines so far, including those that were filtered out. */
  get lineCount(): number {
    return this.line - 1;
  }

  /** Returns the lines that end in this chunk and contain one of the required literals. */
  push(bytes: Uint8Array): readonly LogLine[] {
    const chunk = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    let start = 0;
    if (this.partialLineBytes > 0) {
      const firstNewline = chunk.indexOf(NEWLINE);
      this.appendToPartialLine(firstNewline < 0 ? chunk : chunk.subarray(0, firstNewline));
      if (firstNewline < 0) return [];
      this.finishPartialLine();
      start = firstNewline + 1;
    }
    const end = chunk.lastIndexOf(NEWLINE) + 1;
    for (
      let matchOffset = this.literalFinder.findNext(chunk, start);
      matchOffset < end;
      matchOffset = this.literalFinder.findNext(chunk, start)
    ) {
      const lineStart = Math.max(start, chunk.lastIndexOf(NEWLINE, matchOffset) + 1);
      const lineEnd = chunk.indexOf(NEWLINE, matchOffset);
      this.line += countNewlines(chunk, start, lineStart);
      this.addCandidate(chunk.subarray(lineStart, lineEnd));
      start = lineEnd + 1;
    }
    if (start < end) this.line += countNewlines(chunk, start, end);
    this.appendToPartialLine(chunk.subarray(Math.max(start, end)));
    return this.drainCandidates();
  }

  /**
   * Ends the input. Returns the last line if it has no final newline and contains one of the
   * required literals.
   */
  end(): readonly LogLine[] {
    if (this.partialLineBytes > 0) this.finishPartialLine();
    return this.drainCandidates();
  }

  private drainCandidates(): readonly LogLine[] {
    const { candidates } = this;
    this.candidates = [];
    return candidates;
  }

  /** Copies the start of an unfinished line, so that the whole chunk need not stay in memory. */
  private appendToPartialLine(lineBytes: Buffer): void {
    const remainingCapacity = this.maxLineBytes - this.partialLineBytes;
    if (lineBytes.length > 0 && remainingCapacity > 0)
      this.partialLine.push(Buffer.from(lineBytes.subarray(0, remainingCapacity)));
    this.partialLineBytes += lineBytes.length;
  }

  private finishPartialLine(): void {
    const bytes = Buffer.concat(this.partialLine);
    this.partialLine = [];
    this.partialLineBytes = 0;
    if (this.literals.some((text) => bytes.includes(text))) this.addCandidate(bytes);
    else this.line++;
  }

  private addCandidate(bytes: Buffer): void {
    const end = bytes.at(-1) === CARRIAGE_RETURN ? bytes.length - 1 : bytes.length;
    const text = bytes.toString('utf8', 0, Math.min(end, this.maxLineBytes));
    this.candidates.push({
      line: this.line,
      text: this.line === 1 ? text.replace(/^\ufeff/, '') : text,
    });
    this.line++;
  }
}
