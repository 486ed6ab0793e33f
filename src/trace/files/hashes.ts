/**
 * Identifies each trace in an input by the SHA-256 of its bytes, computed while the input is read.
 * Requires Node.
 */

import { createHash } from 'node:crypto';
import { MarkerFinder, countNewlines } from '../log-lines/markers.js';
import { fieldOf } from '../wire/field-names.js';

/**
 * The fingerprint of one trace. The first trace starts at the start of the input and each later one
 * at its header, so every byte belongs to exactly one trace.
 */
export interface TraceFingerprint {
  /** The line number of the header. */
  readonly line: number;
  /** The hash in hexadecimal. */
  readonly sha256: string;
  /** The header line, verbatim. */
  readonly header: string;
  /**
   * True if the trace has per-node order, so that it may be one of several files of the same run.
   */
  readonly isPart: boolean;
  /** The `id` field of the header. */
  readonly id: string | undefined;
  /**
   * The line number of the previous header in the input, set only if this trace's header duplicates
   * it. Two headers are duplicates if they have the same `id`, or no `id` and the same text. Never
   * set for per-node traces.
   */
  readonly repeats?: number;
  /**
   * The number of input bytes up to and including the next trace's header. A reader must consume
   * that many bytes to know that this trace has ended.
   */
  readonly bytesUntilEndKnown: number;
}

const NEWLINE = 0x0a;

/**
 * Strings used to find candidate header lines. Every header contains the end of the key "format",
 * or one of those letters as an escape. A search is slow if it starts with a quote or a backslash.
 */
const HEADER_MARKERS = ['rmat"', 'u006', 'u007'];

type HeaderSummary = Pick<TraceFingerprint, 'isPart' | 'id' | 'repeats'>;

/**
 * Hashes the traces of an input that streams through it. Headers are not validated, so the input
 * must be one that `readTraces` accepts.
 */
export class TraceHasher {
  /** The fingerprints of the finished traces, in input order. Callers may remove entries. */
  readonly fingerprints: TraceFingerprint[] = [];
  private hash = createHash('sha256');
  private currentTrace: (HeaderSummary & { readonly line: number }) | undefined;
  /** The header line of the current trace, verbatim. */
  private header = '';
  /** The start of a line that continues in the next chunk. */
  private partialLine: Uint8Array[] = [];
  private line = 1;
  private lineStart = 0;
  private readonly markers = new MarkerFinder(HEADER_MARKERS);

  /**
   * Yields the input unchanged while hashing it. Once the input ends, `fingerprints` has received
   * an entry for every trace.
   */
  async *hashStream(input: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const chunk of input) {
      this.addChunk(Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length));
      yield chunk;
    }
    this.addLine(Buffer.concat(this.partialLine));
    this.finishTrace(this.lineStart);
  }

  private addChunk(chunk: Buffer): void {
    const firstNewline = chunk.indexOf(NEWLINE);
    let start = 0;
    if (this.partialLine.length > 0 && firstNewline >= 0) {
      start = firstNewline + 1;
      this.addLine(Buffer.concat([...this.partialLine, chunk.subarray(0, start)]));
      this.line += 1;
      this.partialLine = [];
    }
    const end = firstNewline < 0 ? 0 : chunk.lastIndexOf(NEWLINE) + 1;
    const lines = chunk.subarray(start, end);
    if (this.hasMarker(lines, 0, lines.length)) this.addLines(lines);
    else {
      this.hash.update(lines);
      this.line += countNewlines(lines);
      this.lineStart += lines.length;
    }
    // Copy the tail, so that it does not keep the whole chunk in memory.
    if (end < chunk.length) this.partialLine.push(Uint8Array.from(chunk.subarray(end)));
  }

  /** Hashes a chunk of complete lines, any of which may be the header of a new trace. */
  private addLines(chunk: Buffer): void {
    let start = 0;
    let hashedUpTo = 0;
    for (let end = chunk.indexOf(NEWLINE); end >= 0; end = chunk.indexOf(NEWLINE, start)) {
      const nextLineStart = end + 1;
      if (this.hasMarker(chunk, start, end)) {
        this.hash.update(chunk.subarray(hashedUpTo, start));
        hashedUpTo = start;
        this.startTraceIfHeader(chunk.subarray(start, nextLineStart));
      }
      this.lineStart += nextLineStart - start;
      this.line += 1;
      start = nextLineStart;
    }
    this.hash.update(chunk.subarray(hashedUpTo, start));
  }

  private hasMarker(bytes: Buffer, start: number, end: number): boolean {
    return this.markers.findNext(bytes, start) < end;
  }

  private addLine(line: Buffer): void {
    if (this.hasMarker(line, 0, line.length)) this.startTraceIfHeader(line);
    this.hash.update(line);
    this.lineStart += line.length;
  }

  /** Starts a new trace if the line is a header. */
  private startTraceIfHeader(line: Buffer): void {
    const text = (
      this.line === 1 ? line.toString().replace(/^\ufeff/, '') : line.toString()
    ).trimEnd();
    const header = parseHeaderSummary(text);
    if (header === null) return;
    const previousTrace = this.currentTrace;
    const isRepeat =
      previousTrace !== undefined &&
      !header.isPart &&
      !previousTrace.isPart &&
      header.id === previousTrace.id &&
      (header.id !== undefined || text === this.header);
    this.finishTrace(this.lineStart + line.length);
    this.currentTrace = {
      ...header,
      line: this.line,
      ...(isRepeat && { repeats: previousTrace.line }),
    };
    this.header = text;
  }

  private finishTrace(bytesUntilEndKnown: number): void {
    if (this.currentTrace === undefined) return;
    this.fingerprints.push({
      ...this.currentTrace,
      header: this.header,
      sha256: this.hash.digest('hex'),
      bytesUntilEndKnown,
    });
    this.hash = createHash('sha256');
    this.currentTrace = undefined;
  }
}

function parseHeaderSummary(line: string): HeaderSummary | null {
  try {
    const data: unknown = JSON.parse(line);
    if (typeof data !== 'object' || data === null) return null;
    const [format, order, id] = ['format', 'order', 'id'].map((name) =>
      fieldOf(data as Record<string, unknown>, name),
    );
    if (format === undefined) return null;
    return {
      isPart: order === 'per-node',
      id: typeof id === 'string' && id !== '' ? id : undefined,
    };
  } catch {
    return null;
  }
}

/**
 * Returns a single hash for a run whose nodes wrote separate traces. The traces' hashes are sorted,
 * joined with newlines and hashed again. A run with a single trace keeps that trace's hash.
 */
export function hashOfParts(parts: readonly Pick<TraceFingerprint, 'sha256'>[]): string {
  const hashes = parts.map(({ sha256 }) => sha256).sort();
  return hashes.length === 1
    ? hashes[0]!
    : createHash('sha256')
        .update(hashes.map((hash) => `${hash}\n`).join(''))
        .digest('hex');
}

/**
 * Adds a trace's hash to a running sum modulo 2^256. The sum identifies a set of traces regardless
 * of their order.
 */
export const addHash = (sum: bigint, sha256: string): bigint =>
  BigInt.asUintN(256, sum + BigInt(`0x${sha256}`));

export const hashOfText = (text: string): string => createHash('sha256').update(text).digest('hex');
