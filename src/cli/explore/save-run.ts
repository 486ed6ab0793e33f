/** Writes a counterexample to the `--save-trace` file. */
import { accessSync, constants, existsSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { UsageError } from '../terminal/usage-error.js';

/** Writes the trace, or prints a note if `text` is undefined because there was no violation. */
export function saveCounterexample(text: string | undefined, file: string): void {
  if (text === undefined)
    console.error(`paxcheck: No counterexample was found, so ${file} was not written.`);
  else writeFileSync(file, text);
}

/**
 * Throws UsageError if the `--save-trace` file cannot be written. Checking up front makes a bad path
 * fail before a long search instead of after it.
 */
export function assertWritable(file: string): void {
  try {
    accessSync(dirname(resolve(file)), constants.W_OK);
    if (existsSync(file)) accessSync(file, constants.W_OK);
  } catch {
    throw new UsageError(
      `Cannot write the trace to ${file}.`,
      'Pass --save-trace a file in an existing, writable folder.',
    );
  }
}
