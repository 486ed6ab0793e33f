/** The lines of a log as those of the trace that is in it. Needs Node. */
import { Buffer } from 'node:buffer';
import { traceError } from '../parse/errors.js';
import { LineSplitter, MAX_LINE_BYTES } from '../parse/lines.js';
import type { Line } from '../parse/lines.js';
import { OwnLines } from './own-line.js';
import { Pieces } from './pieces.js';

/** Text within text within text is longer than the line of the trace. */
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
const ANY_DROPPED = new RegExp(DROPPED_RECORDS.map(({ pattern }) => pattern.source).join('|'));

/** Each line becomes what it has in it of a trace, or a blank one. Throws TraceSyntaxError for lines that are too long, are not UTF-8, or replace dropped records. */
export class LogLines {
  passedOver = 0;
  private readonly own = new OwnLines();
  private readonly pieces = new Pieces(MAX_WRAPPED_BYTES);
  private readonly splitter: LineSplitter;
  private text = '';
  /** Of what was read last. */
  private last: number;

  /** `line`: the number of the first, and then of what is written next. `header`: one that came before. `isPlain`: false if events are expected within a logger's lines. */
  constructor(
    private readonly file: string,
    private line = 1,
    header = '',
    isPlain = true,
  ) {
    this.last = line;
    this.own.continueAfter(header, isPlain);
    this.splitter = new LineSplitter(
      { quick: () => 0, line: (each) => this.add(each), passes: (bytes) => this.passes(bytes) },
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

  /** What the lines so far have become. */
  take(): Uint8Array {
    const { text } = this;
    this.text = '';
    return Buffer.from(text);
  }

  private add({ number, text, terminated }: Line): void {
    this.last = number;
    const whole = this.pieces.join(text);
    if (whole !== null) this.write({ number, text: whole, terminated });
  }

  /** Other programs write what they like: only our own lines must be text. */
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
    const own = this.own.of(text);
    if (own === null) {
      if (this.hasHeader && ANY_DROPPED.test(text)) this.refuseDropped(text, number);
      this.passedOver++;
      return;
    }
    this.text += '\n'.repeat(number - this.line) + own + (terminated ? '\n' : '');
    this.line = terminated ? number + 1 : number;
  }
}
