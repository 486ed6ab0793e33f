/** Opens what a command line names: files, folders, standard input; compressed or not. Needs Node. */
import { createReadStream, statSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { TraceError, traceError } from '../parse/errors.js';
import { showText } from '../parse/show.js';
import { asUtf8 } from './encoding.js';
import type { LeftOut, Wanted } from './folder.js';
import { filesIn, TRACES } from './folder.js';
import { Spool } from './spool.js';
import { unpack } from './unpack.js';
import { unwrapped } from './wrapped.js';

export interface TraceSourceFile {
  /** The name for messages; `-` for standard input. */
  readonly file: string;
  readonly input: AsyncIterable<Uint8Array>;
  /** The same once more. Of a pipe: what has been read of it so far. */
  readonly again: () => AsyncIterable<Uint8Array>;
  /** Of a log with a trace in it, when `input` has ended: how many of its lines are none of the trace. */
  readonly passedOver?: () => number;
  /** Nobody else can open it. */
  readonly isPipe?: true;
  /** Though nobody else can, `again` gives all of it whenever it is asked, also when other inputs have been read. */
  readonly isKept?: true;
}

/** Large chunks: a third fewer awaits than with the default of 64 KiB. */
const CHUNK_BYTES = 256 * 1024;
const PAGE_BYTES = 4096;

/** Small for small files: with many of them, most of the time would go into giving back what was hardly used. */
const chunkFor = (file: string): number => {
  const { size } = statSync(file);
  return size === 0 ? CHUNK_BYTES : Math.min(CHUNK_BYTES, Math.max(PAGE_BYTES, size));
};

export interface OpenOptions {
  readonly stdin?: AsyncIterable<Uint8Array>;
  /** What to look for in a folder; traces, unless told. */
  readonly wanted?: Wanted;
  /** Takes the files of a folder that are not read, if there are any. */
  readonly leftOut?: (files: readonly LeftOut[]) => void;
}

/**
 * The files of a path: itself, standard input for `-`, or all that are wanted within a folder, sorted by path: see folder.ts.
 * Throws TraceError FILE_NOT_READABLE, also while the input is read, and NO_FILES for a folder without traces.
 */
export async function* openTraces(
  path: string,
  { stdin = process.stdin, wanted = TRACES, leftOut }: OpenOptions = {},
): AsyncGenerator<TraceSourceFile> {
  const open = path === '-' ? () => stdin : isPipe(path) ? () => createReadStream(path) : null;
  if (open !== null) {
    const copy = new Spool();
    try {
      let lines = 0;
      const passedOver =
        wanted.isWithin === true ? (passed: number) => void (lines = passed) : null;
      yield {
        file: path,
        input: copy.through(readable(open, path, passedOver)),
        passedOver: () => lines,
        again: () => readable(() => copy.read(), path, passedOver),
        isPipe: true,
      };
    } finally {
      copy.remove();
    }
    return;
  }
  for (const file of await filesAt(path, wanted, leftOut))
    yield wanted.isWithin === true ? openTrace(file) : openLog(file);
}

/** What gives its bytes once: a named pipe, what a shell puts in place of `<(command)`. */
function isPipe(path: string): boolean {
  const stats = statSync(path, { throwIfNoEntry: false });
  return stats !== undefined && !stats.isFile() && !stats.isDirectory();
}

const streamOf = (file: string) => (): AsyncIterable<Uint8Array> =>
  createReadStream(file, { highWaterMark: chunkFor(file) });

/** One file; throws when it is read. `header`: that of an older file whose trace this one may continue. */
export function openTrace(file: string, header?: string): TraceSourceFile {
  let lines = 0;
  const open = streamOf(file);
  return {
    file,
    input: readable(open, file, (passed) => void (lines = passed), header),
    again: () => readable(open, file, undefined, header),
    passedOver: () => lines,
  };
}

/** The text of one file as it is, even if there is a trace in it; throws when it is read. */
export function openLog(file: string): TraceSourceFile {
  const open = (): AsyncIterable<Uint8Array> => readable(streamOf(file), file, null);
  return { file, input: open(), again: open };
}

async function filesAt(
  path: string,
  wanted: Wanted,
  tell: OpenOptions['leftOut'],
): Promise<readonly string[]> {
  let found: Awaited<ReturnType<typeof filesIn>>;
  try {
    if (!(await stat(path)).isDirectory()) return [path];
    found = await filesIn(path, wanted, (file) => openTrace(file).input);
  } catch (error) {
    throw notReadable(path, error);
  }
  const { files, leftOut } = found;
  if (leftOut.length > 0) tell?.(leftOut);
  if (files.length > 0) return files;
  throw noFiles(path, leftOut.length);
}

export const noFiles = (folder: string, otherFiles: number): TraceError =>
  traceError(
    'NO_FILES',
    { file: folder },
    {
      expected: 'a folder with files to read',
      got: otherFiles === 0 ? 'an empty one' : `${otherFiles} others`,
      hint: 'name the file itself: then there is a message that says what is wrong with it',
    },
  );

/** Opens when it is read: a stream that fails while nobody listens would end the process. `passedOver`: see unwrapped; null for the text as it is. */
async function* readable(
  open: () => AsyncIterable<Uint8Array>,
  file: string,
  passedOver: ((lines: number) => void) | null = () => undefined,
  header?: string,
): AsyncGenerator<Uint8Array> {
  try {
    const text = asUtf8(unpack(open(), file), file);
    yield* passedOver === null ? text : unwrapped(text, file, passedOver, false, header);
  } catch (error) {
    throw error instanceof TraceError ? error : notReadable(file, error);
  }
}

const HINTS: Readonly<Record<string, string>> = {
  ENOENT: 'check the path; it is relative to the current folder',
  EACCES: 'give yourself the right to read it',
  EPERM: 'give yourself the right to read it',
};

export function notReadable(file: string, error: unknown): TraceError {
  const { code = '', message } = error as NodeJS.ErrnoException;
  const hint = HINTS[code] ?? 'check that it is a file or a folder on a disk that works';
  return traceError(
    'FILE_NOT_READABLE',
    { file },
    { expected: 'a readable file or folder', got: showText(message), hint },
  );
}
