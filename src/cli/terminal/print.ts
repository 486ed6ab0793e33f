/** Reserves standard output for the report, and keeps a closed pipe from changing the exit code. */

import { once } from 'node:events';
import { fstatSync, writeSync } from 'node:fs';
import { exitCodeOf } from '../../base/exit-code.js';
import { escapeWorkflowCommands } from '../../report/text/terminal.js';
import { escapeControls } from '../../trace/parse/show.js';
import { escapeUnpainted } from './terminal.js';

type Write = typeof process.stdout.write;

let originalWrite: Write | undefined;
let isSynchronous = false;

/** Prints a line of the report to the real standard output. */
export const print = (text: string): void => printVerbatim(escapeUnpainted(text));

/** Errors and notices can quote the user's text, which must control no terminal or CI runner. */
export const printError = (text: string): void =>
  console.error(escapeWorkflowCommands(escapeControls(text)));

/** Prints the content of a file, which escapes could damage. */
export function printVerbatim(text: string): void {
  if (isSynchronous) writeStandardOutput(`${text}\n`);
  else if (originalWrite === undefined) console.log(text);
  else originalWrite(`${text}\n`);
}

/** Makes `print` wait for a slow reader, for a process that will not return to its event loop. */
export function printSynchronously(): void {
  isSynchronous = true;
}

export function sleepSync(durationMs: number): void {
  const cell = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  Atomics.wait(cell, 0, 0, durationMs);
}

const FULL_PIPE_RETRY_MS = 5;

/** Writes all of `text`, even to a non-blocking pipe, unless the reader closes it. */
export function writeWhole(descriptor: number, text: string | Uint8Array): void {
  const bytes = Buffer.from(text);
  for (let offset = 0; offset < bytes.length;) {
    try {
      offset += writeSync(descriptor, bytes, offset);
    } catch (error) {
      if (isBrokenPipe(error)) return;
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
      sleepSync(FULL_PIPE_RETRY_MS);
    }
  }
}

/**
 * Redirects all writes to standard output, except those of `print`, to standard error. Also keeps
 * `print` working if a user module replaces the output functions. Call this before loading a user
 * module.
 */
export function redirectModuleOutput(): void {
  if (originalWrite !== undefined) return;
  originalWrite = process.stdout.write.bind(process.stdout);
  process.stdout.write = process.stderr.write.bind(process.stderr);
}

/** Waits until slow readers have taken all that was written. */
export async function flushOutput(): Promise<void> {
  const { stdout, stderr } = process;
  for (const write of [originalWrite ?? stdout.write.bind(stdout), stderr.write.bind(stderr)])
    await new Promise((resolve) => write('', resolve));
}

/** Streams text to standard output with backpressure. Stops early if the reader closes the pipe. */
export async function printChunks(chunks: Iterable<string>): Promise<void> {
  const { stdout } = process;
  try {
    for (const chunk of chunks)
      if (!stdout.write(chunk) && !stdout.destroyed) await once(stdout, 'drain');
  } catch (error) {
    if (!isBrokenPipe(error)) throw error;
  }
}

const isBrokenPipe = (error: unknown): boolean => (error as NodeJS.ErrnoException).code === 'EPIPE';

/**
 * Ignores a closed output pipe, as with `| head -1`, so that the exit code still reflects the
 * verdict. After any other error the report is lost, so the process says so and is inconclusive.
 */
export function handleOutputErrors(): void {
  const { stdout, stderr } = process;
  stdout.on('error', (error) => {
    if (!isBrokenPipe(error)) exitWithLostOutput(error);
  });
  stderr.on('error', () => undefined);
  // Node's own stream ignores a partial write to a file, as when the disk fills up.
  if (fstatSync(stdout.fd).isFile())
    stdout._write = (chunk: Uint8Array, _encoding, done) => {
      writeStandardOutput(chunk);
      done();
    };
}

function writeStandardOutput(text: string | Uint8Array): void {
  try {
    writeWhole(process.stdout.fd, text);
  } catch (error) {
    exitWithLostOutput(error as Error);
  }
}

function exitWithLostOutput({ message }: Error): never {
  printError(
    `paxcheck: Cannot write to standard output (${message}), so the output is incomplete.\n` +
      '  hint: Free some space, or redirect standard output to a writable file, and run the command again.',
  );
  process.exit(exitCodeOf({ verdict: 'inconclusive' }));
}
