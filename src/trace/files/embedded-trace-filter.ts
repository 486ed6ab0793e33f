/** Converts the lines of a log file to the lines of the trace embedded in it. Requires Node. */
import { Buffer } from 'node:buffer';
import { traceError } from '../parse/errors.js';
import { LineSplitter, MAX_LINE_BYTES } from '../parse/lines.js';
import type { Line } from '../parse/lines.js';
import { TraceLineExtractor } from './trace-line-extractor.js';
import { LineReassembler } from './line-reassembler.js';

/**
 * The maximum length of a log file's line. It exceeds the limit for trace lines, because nested
 * escaping makes a log line longer than the trace line that it contains.
 */
const MAX_WRAPPED_BYTES = 4 * MAX_LINE_BYTES;

/**
 * The notices that logging systems write in place of dropped records. A dropped record may have
 * been a trace event.
 */
const DROPPED_RECORDS = [
  {
    pattern: /"MESSAGE"\s*:\s*null\b/,
    got: '"MESSAGE": null, which journalctl writes for a message over 4096 bytes',
    hint: 'export the journal again with "journalctl --all -o json"',
  },
  {
    pattern: /\[[\d.]+[BKMG] blob data\]/,
    got: '"blob data", which journalctl writes for a long or unprintable message',
    hint: 'export the journal again with "journalctl --all"',
  },
  {
    pattern: /Suppressed \d+ messages from /,
    got: 'a notice that journald dropped messages',
    hint:
      'set LogRateLimitIntervalSec=0 for the service and record again; if the ' +
      'notice concerns another service, remove the line',
  },
  {
    pattern: /messages[^"]{0,60} due to rate-limiting/,
    got: 'a notice that rsyslog dropped messages',
    hint: 'turn off rate limiting in rsyslog and record again; if the notice concerns another program, remove the line',
  },
];
const ANY_DROPPED_RECORD = new RegExp(
  DROPPED_RECORDS.map(({ pattern }) => pattern.source).join('|'),
);

/**
 * Replaces each log line with the trace line it contains, or with a blank line. Throws
 * TraceSyntaxError if a line is too long, is not UTF-8, or is a logging system's notice that it
 * dropped records.
 */
export class EmbeddedTraceFilter {
  skippedLines = 0;
  private readonly extractor = new TraceLineExtractor();
  private readonly reassembler = new LineReassembler(MAX_WRAPPED_BYTES);
  private readonly splitter: LineSplitter;
  private output = '';
  /** The number of the last line read. */
  private lastLineNumber: number;

  /**
   * `line` is the line number at which the input starts. `header` is a trace header that was read
   * earlier. `isPlain` is true if events are expected on lines of their own, and false if a logger
   * wraps them.
   */
  constructor(
    private readonly file: string,
    private line = 1,
    header = '',
    isPlain = true,
  ) {
    this.lastLineNumber = line;
    this.extractor.restoreHeader(header, isPlain);
    this.splitter = new LineSplitter(
      {
        tryFastPath: () => 0,
        line: (logLine) => this.addLine(logLine),
        canSkipUndecodable: (bytes) => this.skipIfForeign(bytes),
      },
      file,
      MAX_WRAPPED_BYTES,
      line,
    );
  }

  get hasHeader(): boolean {
    return this.extractor.hasHeader;
  }

  push(chunk: Uint8Array): Uint8Array {
    this.splitter.push(chunk);
    return this.flush();
  }

  end(): Uint8Array {
    this.splitter.end();
    for (const text of this.reassembler.unfinishedLines())
      this.write({ number: this.lastLineNumber, text, isTerminated: false });
    return this.flush();
  }

  /** Returns and clears the output produced so far. */
  flush(): Uint8Array {
    const { output } = this;
    this.output = '';
    return Buffer.from(output);
  }

  private addLine({ number, text, isTerminated }: Line): void {
    this.lastLineNumber = number;
    const fullLine = this.reassembler.join(text);
    if (fullLine !== null) this.write({ number, text: fullLine, isTerminated });
  }

  /**
   * Decides whether a line that is not valid UTF-8 can be skipped. If the line contains no trace
   * event or header, counts it as skipped and returns true.
   */
  private skipIfForeign(bytes: Uint8Array): boolean {
    if (this.extractor.extract(Buffer.from(bytes).toString('latin1')) !== null) return false;
    this.skippedLines++;
    return true;
  }

  private throwDroppedRecord(text: string, line: number): never {
    const { got, hint } = DROPPED_RECORDS.find(({ pattern }) => pattern.test(text))!;
    throw traceError(
      'RECORD_DROPPED',
      { file: this.file, line },
      { expected: 'a log file without dropped records', got, hint },
    );
  }

  private write({ number, text, isTerminated }: Line): void {
    const traceLine = this.extractor.extract(text);
    if (traceLine === null) {
      if (this.hasHeader && ANY_DROPPED_RECORD.test(text)) this.throwDroppedRecord(text, number);
      this.skippedLines++;
      return;
    }
    this.output += '\n'.repeat(number - this.line) + traceLine + (isTerminated ? '\n' : '');
    this.line = isTerminated ? number + 1 : number;
  }
}
