/** Writes the output files named on the command line. */

import {
  appendFileSync,
  copyFileSync,
  mkdirSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import {
  type Output,
  type OutputKind,
  createSubfolders,
  derivedOutput,
  outputIn,
  removeIfOurs,
  requireReplaceable,
} from '../../base/output.js';
import { openInPlace, resolveOutputPaths } from '../../base/target-file.js';
import { type FileGuard, UsageError, fileGuard } from '../../base/usage-error.js';
import { MAX_SUMMARY_BYTES } from '../../report/formats/github-actions.js';
import { reportFailure } from './failure.js';
import { checkOutputs } from './outputs.js';
import { writeWhole } from './print.js';

const guardFor = (file: string): FileGuard =>
  fileGuard(
    ({ code }) => `${file} cannot be written (${code})`,
    'Choose a file in an existing, writable folder.',
  );

/** Writes a file atomically. Throws UsageError if that fails, or if the file is the user's. */
export const saveText = (output: Output, text: string): void => savePieces(output, [text]);

/** Creates the folder and writes its files, or none if one of them is the user's. Throws UsageError. */
export function saveFolder(
  option: string,
  folder: string,
  texts: ReadonlyMap<string, string>,
  kindOf: (path: string) => OutputKind,
): void {
  const outputOf = (path: string): Output => outputIn(option, folder, path, kindOf(path));
  checkOutputs([...texts.keys()].map(outputOf), []);
  fileGuard(
    ({ code }) => `Cannot write to ${folder} (${code}).`,
    `Pass a writable folder to ${option}.`,
  )(() => mkdirSync(folder, { recursive: true }));
  for (const [path, text] of texts) saveText(outputOf(path), text);
}

const failedSaves = new Map<string, UsageError>();

/**
 * Changes an output file, and returns true if that worked. A failure must not cost the user the
 * report, so it waits for `reportFailedSaves`, unless a later attempt succeeds.
 */
export function tryWriting(file: string, write: () => void): boolean {
  try {
    guardFor(file)(write);
    failedSaves.delete(file);
    return true;
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    failedSaves.set(file, error);
    return false;
  }
}

/** Saves a file that accompanies a report, as `tryWriting` describes. */
export const saveResult = (output: Output, text: string): boolean =>
  tryWriting(output.file, () => saveText(output, text));

/** Removes a file that `saveResult` wrote. A link that the user named stays. */
export function discardResult(output: Output): void {
  tryWriting(output.file, () =>
    removeIfOurs(atTarget(output, resolveOutputPaths(output.file).target)),
  );
}

/** Returns the output as it is found once the links that the user named have been followed. */
const atTarget = (output: Output, target: string): Output =>
  output.folder === undefined ? derivedOutput(output.option, target, output.kind) : output;

export const hasFailedToSave = (file: string): boolean => failedSaves.has(file);

/** Names the files that could not be written, and sets the exit code if there are any. */
export function reportFailedSaves(): void {
  for (const error of failedSaves.values()) process.exitCode = reportFailure(error);
  failedSaves.clear();
}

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
 * Streams text to a file, which is replaced only when all of it is written. Throws UsageError if
 * it cannot be written, and propagates errors from `pieces`.
 */
export function savePieces(output: Output, pieces: Iterable<string>): void {
  const { file } = output;
  const guard = guardFor(file);
  const writeTo = (path: string): void => {
    const { descriptor, close } = guard(() => openInPlace(path));
    try {
      for (const chunk of inChunks(pieces)) guard(() => writeWhole(descriptor, chunk));
    } finally {
      guard(close);
    }
  };
  requireReplaceable(output);
  guard(() => createSubfolders(output));
  const { target, writePath } = guard(() => resolveOutputPaths(file));
  if (writePath === target) {
    writeTo(target);
    return;
  }
  const mode = statSync(target, { throwIfNoEntry: false })?.mode;
  guard(() => writeFileSync(writePath, '', { flag: 'wx', mode }));
  try {
    writeTo(writePath);
    guard(() => replaceTarget(output, target, writePath));
  } finally {
    rmSync(writePath, { force: true });
  }
}

/** Moves a finished file into place. Throws UsageError if a user's file has appeared there. */
export function replaceTarget(output: Output, target: string, replacement: string): void {
  requireReplaceable(atTarget(output, target));
  try {
    renameSync(replacement, target);
  } catch {
    // A file that is mounted into a container can be written, but not replaced.
    copyFileSync(replacement, target);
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
