/** Collects what nodes print: a process's stderr, or a module's calls of the console. */

import { AsyncLocalStorage } from 'node:async_hooks';
import { setImmediate } from 'node:timers/promises';
import { format, stripVTControlCharacters } from 'node:util';
import { plural } from '../../base/base.js';

const MAX_BYTES_PER_STEP = 16_384;

export class PrintedLines {
  private chunks: Uint8Array[] = [];
  private byteCount = 0;

  readonly push = (chunk: Uint8Array): void => {
    if (this.byteCount < MAX_BYTES_PER_STEP) this.chunks.push(chunk);
    this.byteCount += chunk.length;
  };

  /** Returns the lines since the last call. */
  async take(): Promise<string[]> {
    // What preceded an answer is in its pipe by now, and the event loop polls between two turns.
    await setImmediate();
    await setImmediate();
    const text = Buffer.concat(this.chunks).toString('utf8', 0, MAX_BYTES_PER_STEP).trimEnd();
    const excess = this.byteCount - MAX_BYTES_PER_STEP;
    this.chunks = [];
    this.byteCount = 0;
    const lines = text === '' ? [] : stripVTControlCharacters(text).split(/\r?\n/);
    return excess > 0 ? [...lines, `(${plural(excess, 'more byte')} not recorded)`] : lines;
  }
}

const CONSOLE_METHODS = ['log', 'info', 'debug', 'warn', 'error'] as const;

/** A program may test several clusters at once, and print its own output meanwhile. */
const destination = new AsyncLocalStorage<PrintedLines>();
let captureCount = 0;
let restoreConsole: () => void;

function divertConsole(): () => void {
  const target = globalThis.console;
  const originals = CONSOLE_METHODS.map((name) => [name, target[name]] as const);
  for (const [name, original] of originals)
    target[name] = (...values: unknown[]) => {
      const printed = destination.getStore();
      if (printed === undefined) original.apply(target, values);
      else printed.push(Buffer.from(`${format(...values)}\n`));
    };
  return () => {
    Object.assign(target, Object.fromEntries(originals));
    // Tracking the context slows down every promise.
    destination.disable();
  };
}

/** Sends what `action` writes to the console to `printed` instead. */
export async function capturingConsole<Result>(
  printed: PrintedLines,
  action: () => Promise<Result>,
): Promise<Result> {
  if (captureCount++ === 0) restoreConsole = divertConsole();
  try {
    return await destination.run(printed, action);
  } finally {
    if (--captureCount === 0) restoreConsole();
  }
}
