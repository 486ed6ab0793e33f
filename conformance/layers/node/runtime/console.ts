/** The standard streams of a start. */

import { Console } from 'node:console';
import { PassThrough, Writable } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import type { Stack } from '../frames.js';
import { findStack } from '../lines.js';
import { real } from '../real.js';
import { type Start, perStart } from '../start.js';

/** Bounds the lines of a node whose adapter reads none. */
const MAX_UNREAD_LINES = 10_000;

/** What the current step has printed, for the report. */
const log: string[] = [];

/** Adds a line that the program has not printed. */
export const notify = (text: string): void => void log.push(`paxcheck: ${text}\n`);

export const hasPrinted = (text: string): boolean => log.some((line) => line.includes(text));

export function writeLog(): void {
  if (log.length > 0) real.process.stderr.write(log.splice(0).join(''));
}

class Terminal {
  /** The printed lines that the adapter has yet to see. */
  readonly lines: string[] = [];
  lastLine = '';
  readonly stdin = Object.assign(new PassThrough(), { fd: 0 });
  readonly stdout: Writable;
  readonly stderr: Writable;
  readonly console: Console;

  constructor(private readonly start: Start) {
    this.stdout = this.createScreen(1);
    this.stderr = this.createScreen(2);
    this.console = Object.assign(new Console(this.stdout, this.stderr), { Console });
  }

  private createScreen(fd: number): Writable {
    const decoder = new StringDecoder();
    let unfinished = '';
    const write = (chunk: Buffer, _: unknown, done: () => void): void => {
      const lines = (unfinished + decoder.write(chunk)).split('\n');
      unfinished = lines.pop()!;
      if (!this.start.hasEnded) for (const line of lines) this.add(line, findStack());
      done();
    };
    this.start.atEnd.push((isCrash) => {
      if (!isCrash && unfinished !== '') this.add(unfinished);
    });
    return Object.assign(new Writable({ write }), { fd });
  }

  private add(line: string, stack?: Stack): void {
    if (stack !== undefined) this.start.step.lines.push({ printed: line, stack });
    log.push(`${line}\n`);
    this.lastLine = line;
    if (this.lines.push(line) > MAX_UNREAD_LINES) this.lines.shift();
  }
}

export const terminal = perStart((start) => new Terminal(start));

/** The host makes a failed `console.assert` fail the test, but a program's only prints. */
export function restoreConsole(): void {
  Console.prototype.assert = function (this: Console, condition?: unknown, ...message: unknown[]) {
    if (!condition) this.warn(`Assertion failed${message.length > 0 ? ':' : ''}`, ...message);
  };
}
