/**
 * The rule for every file that a command writes or deletes. It may replace an empty file, or
 * paxcheck's earlier output of the same kind, which it knows by that file's own content. Only a path
 * that the user has named may lead through a symbolic link.
 *
 * Commands apply the rule before they start, and again at each write, because a file can appear in
 * between. cli/overwriting.integration.test.ts tries every option that writes.
 */

import { type Stats, lstatSync, mkdirSync, openSync, readdirSync, rmSync, statSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { readHead } from './read-head.js';
import { isStream } from './target-file.js';
import { UsageError } from './usage-error.js';

export interface OutputKind {
  /** Completes the sentence "This file is not ...". */
  readonly description: string;
  /** `text` is the beginning of `file`. */
  readonly matchesStart: (text: string, file: string) => boolean;
  /** Follows the usual hint of a refusal. */
  readonly hint?: string;
}

export interface Output {
  /** The option that names the file or its folder. */
  readonly option: string;
  readonly file: string;
  readonly kind: OutputKind;
  /** Set if paxcheck has chosen the path below this folder, and the user only the folder. */
  readonly folder?: string;
}

/** Returns the output for a path that paxcheck has chosen in the user's folder. */
export const outputIn = (
  option: string,
  folder: string,
  path: string,
  kind: OutputKind,
): Output => ({ option, file: join(folder, path), kind, folder });

/** Returns the output for a file whose name paxcheck has chosen. */
export const derivedOutput = (option: string, file: string, kind: OutputKind): Output => ({
  option,
  file,
  kind,
  folder: dirname(file),
});

/** Returns the kind of the files whose first lines match `mark`. */
export const markedKind = (what: string, command: string, mark: RegExp): OutputKind => ({
  description: `marked as ${what} of "paxcheck ${command}"`,
  matchesStart: (text) => mark.test(text),
});

/** Returns the kind of the JSON files that begin with this `format`, however they are indented. */
export const jsonKind = (description: string, format: string): OutputKind => ({
  description,
  matchesStart: (text) => /^\s*\{\s*"format"\s*:\s*"([^"]*)"/.exec(text)?.[1] === format,
});

/** Throws UsageError unless the output can be written without harm. */
export function requireReplaceable(output: Output): void {
  const refusal = refusalOf(output);
  if (refusal !== undefined) throw refusal;
}

/**
 * Starts an output whose name paxcheck has chosen, and returns its descriptor. Throws UsageError if
 * the rule forbids that, and file system errors.
 */
export function createOutput(output: Output): number {
  requireReplaceable(output);
  createSubfolders(output);
  rmSync(output.file, { force: true });
  return openSync(output.file, 'wx');
}

/** Deletes an earlier output, and leaves any other file alone. */
export function removeIfOurs(output: Output): void {
  if (refusalOf(output) === undefined) rmSync(output.file, { force: true });
}

/** Creates the folders between the user's folder and the output. */
export function createSubfolders(output: Output): void {
  for (const subfolder of chosenPathsOf(output).slice(0, -1))
    mkdirSync(subfolder, { recursive: true });
}

/** Returns the names in a folder that match. A folder that cannot be listed fails when it is written. */
export function namesInFolder(folder: string, pattern: RegExp): string[] {
  try {
    return readdirSync(folder).filter((name) => pattern.test(name));
  } catch {
    return [];
  }
}

/** Unlike `existsSync`, this is also true for a link that leads nowhere. */
export const isTaken = (path: string): boolean => statsOf(path, lstatSync) !== undefined;

/** A trace's mark ends its header, which can list thousands of nodes. */
const HEAD_BYTES = 4 * 2 ** 20;

function refusalOf(output: Output): UsageError | undefined {
  const { option, file, kind, folder } = output;
  const refuse = (path: string, reason: string, kindHint = ''): UsageError =>
    new UsageError(
      `${option} would replace ${path}, which is ${reason}.`,
      `Pass ${option} a new name. Only if you want ${path} replaced, delete it first. ${kindHint}`.trim(),
    );
  for (const path of chosenPathsOf(output)) {
    const entry = statsOf(path, lstatSync);
    if (entry === undefined) return undefined;
    if (entry.isSymbolicLink()) return refuse(path, 'a symbolic link');
    if (path !== file && !entry.isDirectory()) return refuse(path, 'not a folder');
  }
  if (folder === undefined && isStream(file)) return undefined;
  const stats = statsOf(file, statSync);
  if (stats === undefined || (stats.isFile() && hasReplaceableContent(output, stats.size)))
    return undefined;
  return refuse(file, `not ${kind.description}`, kind.hint);
}

/** Returns the subfolders that paxcheck has chosen, outermost first, and then the file. */
function chosenPathsOf({ file, folder }: Output): string[] {
  if (folder === undefined) return [];
  const subfolders = relative(folder, file).split(sep).slice(0, -1);
  return [...subfolders.map((_, index) => join(folder, ...subfolders.slice(0, index + 1))), file];
}

function hasReplaceableContent({ file, kind }: Output, bytes: number): boolean {
  if (bytes === 0) return true;
  try {
    return kind.matchesStart(readHead(file, Math.min(bytes, HEAD_BYTES)).toString(), file);
  } catch {
    return false;
  }
}

/** A path that cannot be examined cannot be written either, and that error names the cause. */
function statsOf(path: string, examine: (path: string) => Stats): Stats | undefined {
  try {
    return examine(path);
  } catch {
    return undefined;
  }
}
