/** The lines of a log as those of the trace that is in it. Needs Node. */
import { Buffer } from 'node:buffer';
import { LineSplitter, MAX_LINE_BYTES } from '../parse/lines.js';
import type { Line } from '../parse/lines.js';
import { OwnLines } from './own-line.js';
import { Pieces } from './pieces.js';

/** Text within text within text is longer than the line of the trace. */
const MAX_WRAPPED_BYTES = 4 * MAX_LINE_BYTES;

/** Each line becomes what it has in it of a trace, or a blank one. Throws TraceSyntaxError for lines that are too long or no UTF-8. */
export class LogLines {
  passedOver = 0;
  private readonly own = new OwnLines();
  private readonly pieces = new Pieces(MAX_WRAPPED_BYTES);
  private readonly splitter: LineSplitter;
  private text = '';
  /** Of what was read last. */
  private last: number;

  /** `line`: the number of the first, and then of what is written next. `header`: one that came before. */
  constructor(
    file: string,
    private line = 1,
    header = '',
  ) {
    this.last = line;
    this.own.of(header);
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

  private write({ number, text, terminated }: Line): void {
    const own = this.own.of(text);
    if (own === null) {
      this.passedOver++;
      return;
    }
    this.text += '\n'.repeat(number - this.line) + own + (terminated ? '\n' : '');
    this.line = terminated ? number + 1 : number;
  }
}
