/** Converts the lines of a log file to the lines of the trace embedded in it. Requires Node. */
import { Buffer } from 'node:buffer';
import { traceError } from '../parse/errors.js';
import { LineSplitter, MAX_LINE_BYTES } from '../parse/lines.js';
import type { Line } from '../parse/lines.js';
import { OwnLines } from './own-line.js';
import { Pieces } from './pieces.js';

/**
 * The line limit for log files. Nested escaping makes a log line longer than the trace line in it.
 */
const MAX_WRAPPED_BYTES = 4 * MAX_LINE_BYTES;

/** What logging systems write in place of records that they dropped. Those may have been events. */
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
    hint: 'set LogRateLimitIntervalSec=0 for the service and record again; if the notice concerns another service, remove the line',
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
 * TraceSyntaxError for lines that are too long, are not UTF-8, or stand for dropped records.
 */
export class LogLines {
  passedOver = 0;
  private readonly own = new OwnLines();
  private readonly pieces = new Pieces(MAX_WRAPPED_BYTES);
  private readonly splitter: LineSplitter;
  private text = '';
  /** The number of the last line read. */
  private last: number;

  /**
   * `line` is the number of the first input line, and later that of the next output line. `header`
   * is a header that was read earlier. `isPlain` is false if events are expected inside a logger's
   * lines.
   */
  constructor(
    private readonly file: string,
    private line = 1,
    header = '',
    isPlain = true,
  ) {
    this.last = line;
    this.own.continueAfter(header, isPlain);
    this.splitter = new LineSplitter(
      {
        quick: () => 0,
        line: (logLine) => this.add(logLine),
        passes: (bytes) => this.passes(bytes),
      },
      file,
      MAX_WRAPPED_BYTES,
      line,
    );
  }

  get hasHeader(): boolean {
    return this.own.hasHeader;
  }

  push(chunk: Uint8Array): Uint8Array {
    this.splitter.push(chunk);
    return this.take();
  }

  end(): Uint8Array {
    this.splitter.end();
    for (const text of this.pieces.rest())
      this.write({ number: this.last, text, terminated: false });
    return this.take();
  }

  /** Returns and clears the output produced so far. */
  take(): Uint8Array {
    const { text } = this;
    this.text = '';
    return Buffer.from(text);
  }

  private add({ number, text, terminated }: Line): void {
    this.last = number;
    const fullLine = this.pieces.join(text);
    if (fullLine !== null) this.write({ number, text: fullLine, terminated });
  }

  /**
   * Returns true if a line that is not UTF-8 can be skipped, which is the case unless it contains a
   * trace line.
   */
  private passes(bytes: Uint8Array): boolean {
    if (this.own.of(Buffer.from(bytes).toString('latin1')) !== null) return false;
    this.passedOver++;
    return true;
  }

  private refuseDropped(text: string, line: number): never {
    const { got, hint } = DROPPED_RECORDS.find(({ pattern }) => pattern.test(text))!;
    throw traceError(
      'RECORD_DROPPED',
      { file: this.file, line },
      { expected: 'every record of the log', got, hint },
    );
  }

  private write({ number, text, terminated }: Line): void {
    const traceLine = this.own.of(text);
    if (traceLine === null) {
      if (this.hasHeader && ANY_DROPPED_RECORD.test(text)) this.refuseDropped(text, number);
      this.passedOver++;
      return;
    }
    this.text += '\n'.repeat(number - this.line) + traceLine + (terminated ? '\n' : '');
    this.line = terminated ? number + 1 : number;
  }
}
