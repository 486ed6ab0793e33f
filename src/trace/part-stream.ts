/** Parses one per-node trace (a "part" of a run) from its file, a few lines at a time. */

import type { NodeLine } from './node-cursor.js';
import type { LineSkipper } from './parse/lines.js';
import { type Trace, type TraceConsumer, TraceReader } from './trace.js';
import type { Index } from './wire/wire.js';

/** A per-node trace, in memory or in a file. */
export interface Part {
  readonly trace: Trace;
  /** Opens the file for another pass. Null if `trace` already holds the events. */
  readonly open: (() => AsyncIterable<Uint8Array>) | null;
}

const NEWLINE = 0x0a;
const MAX_BATCH_LINES = 64;

export const skipLinesBefore =
  (firstLine: number): LineSkipper =>
  (bytes, start, line) =>
    line < firstLine ? { lines: 1, next: bytes.indexOf(NEWLINE, start) + 1 } : null;

export class PartStream {
  isEnded = false;
  /** The number of lines that were passed to `onLine`. */
  lineCount = 0;
  /** Set at the end of the trace. */
  warnings: Trace['warnings'] | undefined;
  private readonly reader: TraceReader;
  private chunks: AsyncIterator<Uint8Array> | undefined;
  private unparsedBytes: Uint8Array = new Uint8Array(0);
  private linesBeforeHeader: number;
  private pauseCount = 0;
  private batchLines = 1;

  /** `skipLines` may consume lines before they are parsed. */
  constructor(
    private readonly part: Part,
    onLine: (node: string, index: Index, line: NodeLine) => void,
    skipLines?: LineSkipper,
  ) {
    const { file, headerLine } = part.trace;
    const add = (node: string, index: Index, line: NodeLine): void => {
      this.lineCount += 1;
      onLine(node, index, line);
    };
    const consumer: TraceConsumer = {
      event: (event, line) => add(event.at, event.i!, { event, file, line }),
      onIgnoredLine: (node, index, line) => add(node, index, { file, line }),
      end: ({ warnings }) => {
        this.warnings = warnings;
      },
      shouldPause: () => this.lineCount >= this.pauseCount,
      ...(skipLines !== undefined && { skip: skipLines }),
    };
    const laterTraceConsumer: TraceConsumer = {
      event: () => undefined,
      onIgnoredLine: () => undefined,
      end: () => undefined,
      skip: skipLinesBefore(Infinity),
    };
    this.linesBeforeHeader = headerLine - 1;
    this.reader = new TraceReader(file, (_context, { line }) =>
      line === headerLine ? consumer : laterTraceConsumer,
    );
  }

  /**
   * Parses up to `maxLines` lines. If no bytes are loaded, it instead returns a promise to await
   * before the next call. Throws a TraceError at the first invalid line.
   */
  read(maxLines = this.batchLines): Promise<void> | undefined {
    if (this.warnings !== undefined) return this.close();
    if (this.unparsedBytes.length === 0) return this.load();
    this.pauseCount = this.lineCount + maxLines;
    this.batchLines = Math.min(2 * this.batchLines, MAX_BATCH_LINES);
    this.unparsedBytes = this.unparsedBytes.subarray(this.reader.push(this.unparsedBytes));
    return undefined;
  }

  async close(): Promise<void> {
    this.isEnded = true;
    this.unparsedBytes = new Uint8Array(0);
    await this.chunks?.return?.();
  }

  private async load(): Promise<void> {
    this.chunks ??= this.part.open!()[Symbol.asyncIterator]();
    const chunk = await this.chunks.next();
    if (chunk.done !== true) {
      this.unparsedBytes = this.dropEarlierTraces(chunk.value);
      return;
    }
    this.isEnded = true;
    this.reader.end();
  }

  /** The reader gets a blank line for each line before the header, so that line numbers stay right. */
  private dropEarlierTraces(bytes: Uint8Array): Uint8Array {
    let start = 0;
    let lineCount = 0;
    while (lineCount < this.linesBeforeHeader && start < bytes.length) {
      const end = bytes.indexOf(NEWLINE, start);
      if (end >= 0) lineCount += 1;
      start = end < 0 ? bytes.length : end + 1;
    }
    this.linesBeforeHeader -= lineCount;
    if (lineCount > 0) this.reader.push(new Uint8Array(lineCount).fill(NEWLINE));
    return bytes.subarray(start);
  }
}
