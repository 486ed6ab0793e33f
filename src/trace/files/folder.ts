/** Finds the files of a given kind in a folder, mainly by their content. Requires Node. */

import { statSync } from 'node:fs';
import { readdir, realpath } from 'node:fs/promises';
import { basename, join, relative, sep } from 'node:path';
import { isMacMetadata } from '../../base/mac-metadata.js';
import { readHead } from '../../base/read-head.js';
import { isUnmarkedUtf16Error, previewText } from '../parse/text.js';
import { fieldOf } from '../wire/field-names.js';
import { isCompressed } from './decompress.js';

/** A kind of input file, with a test that recognizes it from its first characters. */
export interface InputFileKind {
  readonly description: string;
  readonly matchesStart: (text: string) => boolean;
  /**
   * Set if files of this kind may also be ordinary log files, with the relevant lines mixed in
   * among other output.
   */
  readonly canBeEmbedded?: true;
}

/** A skipped file and the reason for skipping it. */
export interface SkippedFile {
  readonly file: string;
  readonly reason: string;
}

/**
 * Matches the usual names of trace files. Such files are always read, so that invalid content
 * produces an error instead of being skipped.
 */
const TRACE_FILE_NAME = /\.ndjson(\.gz|\.zst)?$/i;

/**
 * Matches the names of log files, which may contain an embedded trace: `n1.log.2.gz`,
 * `app-log.old`, `messages-20261218`, `stdout`. Documents and source files are excluded because
 * they only quote traces.
 */
const LOG_FILE_NAME =
  /(?:^|[._-])(?:log|out|err|txt)(?:[._-]|$)|^[^.]+(?:$|\.(?:gz|zst)$)|\.\d[\d.-]*(?:$|\.(?:gz|zst)$)/i;

export const isNamedAsTrace = (file: string): boolean => TRACE_FILE_NAME.test(file);
export const isNamedAsLog = (file: string): boolean => LOG_FILE_NAME.test(basename(file));

/** The files to read and the skipped files of a folder, each sorted by path. */
interface FolderListing {
  readonly files: string[];
  readonly skippedFiles: SkippedFile[];
}

const compareByPath = (a: SkippedFile, b: SkippedFile): number => (a.file < b.file ? -1 : 1);

/** Matches the name under which an output is written, and which a killed command leaves behind. */
const UNFINISHED_OUTPUT = /^\.paxcheck-.*\.tmp$/;
const outputFiles = new Set<string>();

/** Hides a file that this process will write from `listFolder`. Its path must have no links. */
export function leaveOutOfFolders(realPath: string): void {
  outputFiles.add(realPath);
}

/**
 * Lists the regular files below a folder. Symbolic links are not followed: a target within the
 * folder is found anyway, and other links are reported as skipped. Throws file system errors.
 */
export async function listFolder(folder: string): Promise<FolderListing> {
  const files: string[] = [];
  const skippedFiles: SkippedFile[] = [];
  const root = `${await realpath(folder)}${sep}`;
  const walk = async (parentFolder: string): Promise<void> => {
    for (const entry of await readdir(parentFolder, { withFileTypes: true })) {
      if (isMacMetadata(entry.name) || UNFINISHED_OUTPUT.test(entry.name)) continue;
      const file = join(parentFolder, entry.name);
      if (outputFiles.size > 0 && outputFiles.has(join(root, relative(folder, file)))) continue;
      if (entry.isDirectory()) await walk(file);
      else if (entry.isFile()) files.push(file);
      else if (!entry.isSymbolicLink()) skippedFiles.push({ file, reason: 'not a regular file' });
      else {
        const target = await realpath(file).catch(() => null);
        if (target === null) skippedFiles.push({ file, reason: 'a broken symbolic link' });
        else if (!`${target}${sep}`.startsWith(root))
          skippedFiles.push({
            file,
            reason: 'a symbolic link that leaves the folder; pass it as an argument to read it',
          });
      }
    }
  };
  await walk(folder);
  return { files: files.sort(), skippedFiles: skippedFiles.sort(compareByPath) };
}

/** Returns the files of the given kind below a folder. `openText` opens and decompresses a file. */
export async function findFilesOfKind(
  folder: string,
  fileKind: InputFileKind,
  openText: (file: string) => AsyncIterable<Uint8Array>,
): Promise<FolderListing> {
  const { files: allFiles, skippedFiles } = await listFolder(folder);
  const files: string[] = [];
  for (const file of allFiles) {
    try {
      const isMatch =
        isNamedAsTrace(file) ||
        ((isNamedAsLog(file) || mayBeJson(file)) &&
          fileKind.matchesStart(await readSample(openText(file))));
      if (isMatch) files.push(file);
      else skippedFiles.push({ file, reason: `not ${fileKind.description}` });
    } catch (error) {
      if (isUnmarkedUtf16Error(error)) files.push(file);
      else skippedFiles.push({ file, reason: (error as Error).message });
    }
  }
  return { files, skippedFiles: skippedFiles.sort(compareByPath) };
}

const PEEK_BYTES = 2 ** 16;

/**
 * Cheaply tests whether a file is compressed or starts with a JSON object. Most files in a large
 * folder fail this test. Zero bytes are passed over, so that unmarked UTF-16 is refused later.
 */
function mayBeJson(file: string): boolean {
  const head = readHead(file, 512);
  return head.length > 0 && (isCompressed(head) || /^[\s\0]*(?:\{|$)/.test(previewText(head)));
}

/**
 * Returns the start of a file's text, or an empty string if it is compressed or not a regular file.
 */
export function peekText(file: string, byteCount = PEEK_BYTES): string {
  if (statSync(file, { throwIfNoEntry: false })?.isFile() !== true) return '';
  const head = readHead(file, byteCount);
  return isCompressed(head) ? '' : previewText(head).trimStart();
}

const MIN_SAMPLE_LENGTH = 2 ** 16;
const MAX_SAMPLE_LENGTH = 2 ** 20;

/** Reads the first non-blank line and some of the text after it. */
async function readSample(input: AsyncIterable<Uint8Array>): Promise<string> {
  const decoder = new TextDecoder();
  let text = '';
  for await (const chunk of input) {
    text = (text + decoder.decode(chunk, { stream: true })).trimStart();
    if (
      text.length >= MAX_SAMPLE_LENGTH ||
      (text.length >= MIN_SAMPLE_LENGTH && text.includes('\n'))
    )
      break;
  }
  return text;
}

/**
 * Returns true if the first line is a JSON object that passes `isMatch`. If that line is not
 * complete JSON, it looks for a line that starts by declaring one of `formats`.
 */
function startsWithDocument(
  text: string,
  formats: readonly string[],
  isMatch: (data: Readonly<Record<string, unknown>>) => boolean,
): boolean {
  try {
    const data: unknown = JSON.parse(text.split('\n', 1)[0]!);
    return typeof data === 'object' && data !== null && isMatch(data as Record<string, unknown>);
  } catch {
    return formats.some((format) =>
      new RegExp(`^[\\s{]*"format"\\s*:\\s*"${format}"`, 'm').test(text),
    );
  }
}

/**
 * Recognizes trace files. It also accepts a file of events without a header, so that a rotated file
 * that continues a trace is not silently skipped.
 */
export const TRACE_FILES: InputFileKind = {
  description: 'a trace',
  canBeEmbedded: true,
  matchesStart: (text) =>
    startsWithDocument(text, ['paxos-trace'], (data) => {
      const [format, kind, at] = ['format', 'kind', 'at'].map((name) => fieldOf(data, name));
      return (
        format === 'paxos-trace' ||
        (format === undefined && typeof kind === 'string' && typeof at === 'string')
      );
    }),
};

export const VERDICT_FORMATS = ['paxcheck-verdict', 'paxcheck-summary', 'paxcheck-drive'];

export const VERDICT_FILES: InputFileKind = {
  description: 'output of "paxcheck check --json" or "paxcheck drive --json"',
  matchesStart: (text) =>
    startsWithDocument(text, VERDICT_FORMATS, ({ format }) =>
      VERDICT_FORMATS.includes(format as string),
    ),
};

/**
 * Recognizes the output files of other model checkers. Such a file may quote a trace, but it must
 * not be treated as a log file with an embedded trace.
 */
export const MODEL_CHECKER_RUN_FILES: InputFileKind = {
  description: 'output of a model checker',
  matchesStart: () => false,
};
