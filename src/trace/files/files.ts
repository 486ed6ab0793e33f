/**
 * Opens the files, folders or standard input named on the command line, decompressing them if
 * needed. Requires Node.
 */

import { createReadStream, readFileSync, statSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { setImmediate } from 'node:timers/promises';
import { plural } from '../../base/base.js';
import { TraceError, traceError } from '../parse/errors.js';
import { showText } from '../parse/show.js';
import { decompressInput } from './decompress.js';
import { extractEmbeddedTrace } from './embedded-trace.js';
import { asUtf8 } from './encoding.js';
import { type SkippedFile, type InputFileKind, findFilesOfKind, TRACE_FILES } from './folder.js';
import { Spool } from './spool.js';

export interface TraceSourceFile {
  /** The name to use in messages; `-` for standard input. */
  readonly file: string;
  readonly input: AsyncIterable<Uint8Array>;
  /** Reads the input again from the start. For a pipe, it replays only the bytes read so far. */
  readonly reopen: () => AsyncIterable<Uint8Array>;
  /**
   * For a trace embedded in a log file, returns the number of non-trace lines. Valid once `input`
   * has ended.
   */
  readonly countSkippedLines?: () => number;
  /** Set if the source cannot be reopened by its file name, for example by a worker thread. */
  readonly isPipe?: true;
  /**
   * Set if the input is a pipe whose `reopen` returns all of its bytes at any time, even after
   * other inputs have been read.
   */
  readonly canAlwaysReopen?: true;
  /** For a pipe: keeps `reopen` working after the next source is opened, until the process ends. */
  readonly keepCopy?: () => void;
}

/**
 * The read size for files. With this size, reading needs a third fewer awaits than with Node's
 * default of 64 KiB.
 */
const CHUNK_BYTES = 256 * 1024;

/** A stream would cost more than the check of a short trace, so a small file is read at once. */
async function* readChunks(file: string): AsyncGenerator<Uint8Array> {
  const { size } = statSync(file);
  if (size === 0 || size > CHUNK_BYTES)
    yield* createReadStream(file, { highWaterMark: CHUNK_BYTES });
  else {
    // Signals and messages must get their turn between the files of a large folder.
    await setImmediate();
    yield readFileSync(file);
  }
}

export interface OpenOptions {
  readonly stdin?: AsyncIterable<Uint8Array>;
  /** The kind of file to look for in a folder. Defaults to traces. */
  readonly fileKind?: InputFileKind;
  /**
   * Receives the files that were skipped when a folder was searched. It is not called if no file
   * was skipped.
   */
  readonly onSkippedFiles?: (files: readonly SkippedFile[]) => void;
}

/**
 * Yields the sources for a path: the file itself, standard input for `-`, or the matching files in
 * a folder, sorted by path (see folder.ts). Throws TraceError FILE_NOT_READABLE, possibly during
 * reading, and NO_FILES for a folder without matching files.
 */
export async function* openTraces(
  path: string,
  { stdin = process.stdin, fileKind = TRACE_FILES, onSkippedFiles }: OpenOptions = {},
): AsyncGenerator<TraceSourceFile> {
  const openStream =
    path === '-' ? () => stdin : isPipe(path) ? () => createReadStream(path) : null;
  if (openStream !== null) {
    const spool = new Spool();
    const copy = { isKept: false };
    try {
      let skippedLines = 0;
      const onSkippedLines =
        fileKind.canBeEmbedded === true ? (count: number) => void (skippedLines = count) : null;
      yield {
        file: path,
        input: spool.tee(openDecoded(openStream, path, onSkippedLines)),
        countSkippedLines: () => skippedLines,
        reopen: () => openDecoded(() => spool.read(), path, onSkippedLines),
        isPipe: true,
        keepCopy: () => void (copy.isKept = true),
      };
    } finally {
      if (copy.isKept) process.once('exit', () => spool.remove());
      else spool.remove();
    }
    return;
  }
  for (const file of await resolveFiles(path, fileKind, onSkippedFiles))
    yield fileKind.canBeEmbedded === true ? openTrace(file) : openLogFile(file);
}

/** Returns true if the path can be read only once, like a named pipe or a shell's `<(command)`. */
function isPipe(path: string): boolean {
  const stats = statSync(path, { throwIfNoEntry: false });
  return stats !== undefined && !stats.isFile() && !stats.isDirectory();
}

const fileOpener = (file: string) => (): AsyncIterable<Uint8Array> => readChunks(file);

/**
 * Opens a trace file lazily, so errors surface during reading. `header` is the header of an older
 * rotated file whose trace this file may continue.
 */
export function openTrace(file: string, header?: string): TraceSourceFile {
  let skippedLines = 0;
  const openStream = fileOpener(file);
  return {
    file,
    input: openDecoded(openStream, file, (count) => void (skippedLines = count), header),
    reopen: () => openDecoded(openStream, file, undefined, header),
    countSkippedLines: () => skippedLines,
  };
}

/** Opens a log file lazily as plain text, without extracting an embedded trace. */
export function openLogFile(file: string): TraceSourceFile {
  const openStream = (): AsyncIterable<Uint8Array> => openDecoded(fileOpener(file), file, null);
  return { file, input: openStream(), reopen: openStream };
}

async function resolveFiles(
  path: string,
  fileKind: InputFileKind,
  onSkippedFiles: OpenOptions['onSkippedFiles'],
): Promise<readonly string[]> {
  let listing: Awaited<ReturnType<typeof findFilesOfKind>>;
  try {
    if (!(await stat(path)).isDirectory()) return [path];
    listing = await findFilesOfKind(path, fileKind, (file) => openTrace(file).input);
  } catch (error) {
    throw notReadableError(path, error);
  }
  const { files, skippedFiles } = listing;
  if (skippedFiles.length > 0) onSkippedFiles?.(skippedFiles);
  if (files.length > 0) return files;
  throw noFilesError(path, skippedFiles.length);
}

export const noFilesError = (folder: string, skippedFileCount: number): TraceError =>
  traceError(
    'NO_FILES',
    { file: folder },
    {
      expected: 'a folder with at least one input file',
      got:
        skippedFileCount === 0
          ? 'an empty folder'
          : `${plural(skippedFileCount, 'file')} in other formats`,
      hint:
        'check the folder path, or pass a file directly to see why paxcheck cannot read it. ' +
        'For your own log files, draft a map with "paxcheck map new FOLDER"',
    },
  );

/**
 * Opens, decompresses and decodes the input on the first read, because a stream that fails without
 * a listener would crash the process. `onSkippedLines` is passed to `extractEmbeddedTrace`; null
 * disables the extraction.
 */
async function* openDecoded(
  openStream: () => AsyncIterable<Uint8Array>,
  file: string,
  onSkippedLines: ((skippedLines: number) => void) | null = () => undefined,
  header?: string,
): AsyncGenerator<Uint8Array> {
  try {
    const text = asUtf8(decompressInput(openStream(), file), file);
    yield* onSkippedLines === null
      ? text
      : extractEmbeddedTrace(text, file, onSkippedLines, false, header);
  } catch (error) {
    throw error instanceof TraceError ? error : notReadableError(file, error);
  }
}

const HINTS_BY_ERROR_CODE: Readonly<Record<string, string>> = {
  ENOENT: 'check the path; a relative path starts at the current folder',
  EACCES: 'grant read permission on this path',
  EPERM: 'grant read permission on this path',
};

export function notReadableError(file: string, error: unknown): TraceError {
  const { code = '', message } = error as NodeJS.ErrnoException;
  const hint =
    HINTS_BY_ERROR_CODE[code] ??
    'check that the path is a file or folder, and that its disk is available';
  return traceError(
    'FILE_NOT_READABLE',
    { file },
    { expected: 'a readable file or folder', got: showText(message), hint },
  );
}
