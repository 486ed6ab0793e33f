/** Converts the lines of a log file to the lines of the trace embedded in it. Requires Node. */
import { Buffer } from 'node:buffer';
import { LineSplitter } from '../parse/lines.js';
import type { Line } from '../parse/lines.js';
import { PaxosDialect } from './paxos-dialect.js';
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
        tryFastPath: () => 0,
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
    return Buffer.from(output);
  }

  private addLine(line: Line): void {
    const traceLine = this.finder.find(line);
    if (traceLine !== null) this.write(traceLine);
  }

  private write({ number, text, isTerminated }: Line): void {
    this.output += '\n'.repeat(Math.max(0, number - this.line)) + text + (isTerminated ? '\n' : '');
    this.line = isTerminated ? number + 1 : number;
  }
}
