/** Writes the output files named on the command line. */
import { appendFileSync, closeSync, openSync, statSync, writeFileSync } from 'node:fs';
import { MAX_SUMMARY_BYTES } from '../../report/formats/github-actions.js';
import type { FileGuard } from '../../base/usage-error.js';
import { fileGuard } from '../../base/usage-error.js';

const guardFor = (file: string): FileGuard =>
  fileGuard(
    ({ code }) => `${file} cannot be written (${code})`,
    'Choose a file in an existing, writable folder.',
  );

export const outFolderGuard = (folder: string): FileGuard =>
  fileGuard(
    ({ message }) => `Cannot write to ${folder}: ${message}`,
    'Pass a writable folder to --out.',
  );

/** Writes a file. Throws UsageError if that fails. */
export const saveText = (file: string, text: string): void =>
  guardFor(file)(() => writeFileSync(file, text));

/**
 * Appends to the step summary file when running in GitHub Actions. The text is limited to the bytes
 * that remain below GitHub's size limit for that file.
 */
export function appendSummary(formatSummary: (maxBytes: number) => string): void {
  const file = process.env.GITHUB_STEP_SUMMARY;
  if (file === undefined || file === '') return;
  const usedBytes = statSync(file, { throwIfNoEntry: false })?.size ?? 0;
  const text = formatSummary(Math.max(0, MAX_SUMMARY_BYTES - usedBytes));
  guardFor(file)(() => appendFileSync(file, text));
}

/**
 * Streams text to a file. Throws UsageError if it cannot be written, and propagates errors from
 * `pieces`.
 */
export function savePieces(file: string, pieces: Iterable<string>): void {
  const guard = guardFor(file);
  const descriptor = guard(() => openSync(file, 'w'));
  try {
    for (const chunk of inChunks(pieces)) guard(() => writeFileSync(descriptor, chunk));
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
