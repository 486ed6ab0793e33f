/** Writes the output files named on the command line. */
import { appendFileSync, closeSync, openSync, statSync, writeFileSync } from 'node:fs';
import { MAX_SUMMARY_BYTES } from '../../report/formats/github-actions.js';
import { UsageError } from './usage-error.js';

/** Writes a file. Throws UsageError if that fails. */
export const saveText = (file: string, text: string): void =>
  withUsageErrors(file, () => writeFileSync(file, text));

const appendText = (file: string, text: string): void =>
  withUsageErrors(file, () => appendFileSync(file, text));

/**
 * Appends to the step summary file when running in GitHub Actions. The text is limited to the bytes
 * that remain below GitHub's size limit for that file.
 */
export function appendSummary(formatSummary: (maxBytes: number) => string): void {
  const file = process.env.GITHUB_STEP_SUMMARY;
  if (file === undefined || file === '') return;
  appendText(
    file,
    formatSummary(
      Math.max(0, MAX_SUMMARY_BYTES - (statSync(file, { throwIfNoEntry: false })?.size ?? 0)),
    ),
  );
}

/**
 * Streams text to a file. Throws UsageError if it cannot be written, and propagates errors from
 * `pieces`.
 */
export function savePieces(file: string, pieces: Iterable<string>): void {
  const descriptor = withUsageErrors(file, () => openSync(file, 'w'));
  try {
    for (const chunk of inChunks(pieces))
      withUsageErrors(file, () => writeFileSync(descriptor, chunk));
  } finally {
    closeSync(descriptor);
  }
}

const CHUNK_LENGTH = 1 << 20;

/**
 * Joins small strings into large chunks for writing, because one write call per line would take
 * longer than producing the line.
 */
export function* inChunks(pieces: Iterable<string>): Generator<string> {
  let chunk = '';
  for (const piece of pieces) {
    chunk += piece;
    if (chunk.length < CHUNK_LENGTH) continue;
    yield chunk;
    chunk = '';
  }
  if (chunk !== '') yield chunk;
}

function withUsageErrors<T>(file: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    throw new UsageError(
      `${file} cannot be written (${(error as NodeJS.ErrnoException).code})`,
      'Choose a file in an existing, writable folder.',
    );
  }
}
