/** Converts the lines of a log file to the lines of the trace embedded in it. Requires Node. */

import { Buffer, isUtf8 } from 'node:buffer';
import { bytesOfByteText, byteTextOf, LineLayouts } from '../line-layouts.js';
import { LineSplitter, type Line } from '../parse/lines.js';
import { PaxosDialect } from './paxos-dialect.js';
import { type RecordLayout, applyLayout, recordLayoutOf } from './record-layouts.js';
import { MAX_WRAPPED_BYTES, TraceLineFinder } from './trace-line-finder.js';

/**
 * Replaces each log line with the trace line it contains, or with a blank line. Throws
 * TraceSyntaxError if a line is too long, is not UTF-8, or is a logging system's notice that it
 * dropped records.
 */
export class EmbeddedTraceFilter {
  private readonly dialect = new PaxosDialect();
  private readonly finder: TraceLineFinder;
  private readonly splitter: LineSplitter;
  private layouts = new LineLayouts<RecordLayout>();
  private chunk: { readonly bytes: Uint8Array; readonly suitsLayouts: boolean } | undefined;
  /** Byte text (see line-layouts.ts). */
  private output = '';

  /**
   * `line` is the line number at which the input starts. `header` is a trace header that was read
   * earlier. `isPlain` is true if events are expected on lines of their own, and false if a logger
   * wraps them.
   */
  constructor(
    file: string,
    private line = 1,
    header = '',
    isPlain = true,
  ) {
    this.finder = new TraceLineFinder(file, this.dialect);
    this.finder.extractor.extract(header);
    this.dialect.expectsUnwrappedEvents &&= isPlain;
    this.splitter = new LineSplitter(
      {
        tryFastPath: (bytes, start, number) => this.tryLayouts(bytes, start, number),
        line: (logLine) => this.addLine(logLine),
        canSkipUndecodable: (bytes) => this.finder.skipIfForeign(bytes),
      },
      file,
      MAX_WRAPPED_BYTES,
      line,
    );
  }

  get hasHeader(): boolean {
    return this.dialect.hasStarted;
  }

  get skippedLines(): number {
    return this.finder.skippedLines;
  }

  push(chunk: Uint8Array): Uint8Array {
    this.splitter.push(chunk);
    return this.flush();
  }

  end(): Uint8Array {
    this.splitter.end();
    for (const traceLine of this.finder.end()) this.write(traceLine);
    return this.flush();
  }

  /** Returns and clears the output produced so far. */
  flush(): Uint8Array {
    const { output } = this;
    this.output = '';
    return bytesOfByteText(output);
  }

  private tryLayouts(bytes: Uint8Array, start: number, number: number): number {
    if (this.chunk?.bytes !== bytes)
      this.chunk = { bytes, suitsLayouts: suitsLayouts(bytes.subarray(start)) };
    if (!this.chunk.suitsLayouts || !this.finder.isBetweenRecords()) return 0;
    const traceLine = this.layouts.read(bytes, start, applyLayout);
    if (traceLine === null) return 0;
    if (traceLine === '') this.finder.skippedLines++;
    else this.append(number, traceLine, true);
    return this.layouts.nextLineStart;
  }

  private addLine(line: Line): void {
    const { headerCount } = this.dialect;
    const wasBetweenRecords = this.finder.isBetweenRecords();
    const traceLine = this.finder.find(line);
    if (traceLine !== null) this.write(traceLine);
    // The header decides which records are events.
    if (this.dialect.headerCount > headerCount) this.layouts = new LineLayouts();
    else if (wasBetweenRecords && this.finder.isBetweenRecords())
      this.layouts.recordMiss(() =>
        recordLayoutOf(byteTextOf(line.text), byteTextOf(traceLine?.text ?? '')),
      );
  }

  private write({ number, text, isTerminated }: Line): void {
    this.append(number, byteTextOf(text), isTerminated);
  }

  private append(number: number, byteText: string, isTerminated: boolean): void {
    if (number > this.line) this.output += '\n'.repeat(number - this.line);
    this.output += isTerminated ? `${byteText}\n` : byteText;
    this.line = isTerminated ? number + 1 : number;
  }
}

/** Layouts neither validate UTF-8 nor remove the colour codes that rsyslog has escaped. */
const suitsLayouts = (lines: Uint8Array): boolean =>
  isUtf8(lines) && !Buffer.from(lines.buffer, lines.byteOffset, lines.length).includes('#033[');
