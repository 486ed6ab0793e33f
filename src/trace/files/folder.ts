/** The files of a folder that hold what is looked for, whatever they are called. Needs Node. */
import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { readdir, realpath } from 'node:fs/promises';
import { basename, join, sep } from 'node:path';
import { encodingOf } from './encoding.js';

/** What is looked for, and how a file begins that holds it. */
export interface Wanted {
  readonly what: string;
  readonly begins: (text: string) => boolean;
  /** Its lines may stand among those of a log. */
  readonly isWithin?: true;
}

/** A file that is not read, and why. */
export interface LeftOut {
  readonly file: string;
  readonly why: string;
}

/** What is called so is read in any case: then there is a message if it is something else. */
const NAMED = /\.ndjson(\.gz|\.zst)?$/i;

/** There may be a trace in it, after whatever else was logged: `n1.log.2.gz`, `app-log.old`, `messages-20261218`, `stdout`. Documents and sources only show one. */
const LOG =
  /(?:^|[._-])(?:log|out|err|txt)(?:[._-]|$)|^[^.]+(?:$|\.(?:gz|zst)$)|\.\d[\d.-]*(?:$|\.(?:gz|zst)$)/i;

export const isNamedAsTrace = (file: string): boolean => NAMED.test(file);
export const isNamedAsLog = (file: string): boolean => LOG.test(basename(file));

/** Both lists are sorted by path. */
interface Found {
  readonly files: string[];
  readonly leftOut: LeftOut[];
}

const byPath = (one: LeftOut, other: LeftOut): number => (one.file < other.file ? -1 : 1);

/**
 * The regular files below a folder. Symbolic links are not followed: a target within the folder is
 * found anyway, and other links are left out. Throws what reading a folder throws.
 */
export async function listFolder(folder: string): Promise<Found> {
  const files: string[] = [];
  const leftOut: LeftOut[] = [];
  const root = `${await realpath(folder)}${sep}`;
  const walk = async (parent: string): Promise<void> => {
    for (const entry of await readdir(parent, { withFileTypes: true })) {
      const file = join(parent, entry.name);
      if (entry.isDirectory()) await walk(file);
      else if (entry.isFile()) files.push(file);
      else if (!entry.isSymbolicLink()) leftOut.push({ file, why: 'no file' });
      else {
        const target = await realpath(file).catch(() => null);
        if (target === null) leftOut.push({ file, why: 'a link to nothing' });
        else if (!`${target}${sep}`.startsWith(root))
          leftOut.push({ file, why: 'a link to another folder: name it to have it read' });
      }
    }
  };
  await walk(folder);
  return { files: files.sort(), leftOut: leftOut.sort(byPath) };
}

/** The files below a folder that hold what is wanted. `textOf`: opens a file, unpacked. */
export async function filesIn(
  folder: string,
  wanted: Wanted,
  textOf: (file: string) => AsyncIterable<Uint8Array>,
): Promise<Found> {
  const { files: all, leftOut } = await listFolder(folder);
  const files: string[] = [];
  for (const file of all) {
    try {
      const isWanted =
        isNamedAsTrace(file) ||
        ((isNamedAsLog(file) || mayBeJson(file)) && wanted.begins(await beginningOf(textOf(file))));
      if (isWanted) files.push(file);
      else leftOut.push({ file, why: `it does not begin like ${wanted.what}` });
    } catch (error) {
      leftOut.push({ file, why: (error as Error).message });
    }
  }
  return { files, leftOut: leftOut.sort(byPath) };
}

const buffer = Buffer.alloc(2 ** 16);

/** `text`: decoded as a trace is, whatever programs save it as. */
function peek(file: string, bytes: number, as: 'latin1' | 'text'): string {
  const descriptor = openSync(file, 'r');
  try {
    const beginning = buffer.subarray(0, readSync(descriptor, buffer, 0, bytes, 0));
    return as === 'text'
      ? new TextDecoder(encodingOf(beginning)).decode(beginning)
      : beginning.toString(as);
  } finally {
    closeSync(descriptor);
  }
}

/** gzip, zstd, and what zstd leaves out. */
// eslint-disable-next-line no-control-regex -- they are bytes
const COMPRESSED = /^(?:\x1f\x8b|\x28\xb5\x2f\xfd|[\x50-\x5f]\x2a\x4d\x18)/;
const OBJECT = /^(?:\xef\xbb\xbf|\xff\xfe|\xfe\xff)?[\s\0]*(?:\{|$)/;

/** An object, in any encoding, or something compressed. Most files of a folder are neither, and there may be many. */
function mayBeJson(file: string): boolean {
  const text = peek(file, 512, 'latin1');
  return text !== '' && (COMPRESSED.test(text) || OBJECT.test(text));
}

/** Whether a file of a folder is a log, as far as a short look tells: for who would write over it. */
export const mayBeTrace = (file: string): boolean =>
  NAMED.test(file) ||
  COMPRESSED.test(peek(file, 4, 'latin1')) ||
  TRACES.begins(peek(file, buffer.length, 'text').trimStart());

/** How a file begins that is neither compressed nor a pipe; empty for others. */
export const textAt = (file: string, bytes = buffer.length): string =>
  statSync(file, { throwIfNoEntry: false })?.isFile() === true &&
  !COMPRESSED.test(peek(file, 4, 'latin1'))
    ? peek(file, bytes, 'text').trimStart()
    : '';

const ENOUGH = 2 ** 16;
const MOST = 2 ** 20;

/** The first line that is not blank, and some of what follows. */
async function beginningOf(input: AsyncIterable<Uint8Array>): Promise<string> {
  const decoder = new TextDecoder();
  let text = '';
  for await (const chunk of input) {
    text = (text + decoder.decode(chunk, { stream: true })).trimStart();
    if (text.length >= MOST || (text.length >= ENOUGH && text.includes('\n'))) break;
  }
  return text;
}

/** Whether the first line is an object that passes; one that is spread over lines, or cut, has this format at the beginning of a line. */
function beginsWith(
  text: string,
  formats: readonly string[],
  passes: (data: Readonly<Record<string, unknown>>) => boolean,
): boolean {
  try {
    const data: unknown = JSON.parse(text.split('\n', 1)[0]!);
    return typeof data === 'object' && data !== null && passes(data as Record<string, unknown>);
  } catch {
    return formats.some((format) =>
      new RegExp(`^[\\s{]*"format"\\s*:\\s*"${format}"`, 'm').test(text),
    );
  }
}

/** A trace; also the rest of one, whose header is in another file: whoever reads it must be told. */
export const TRACES: Wanted = {
  what: 'a trace',
  isWithin: true,
  begins: (text) =>
    beginsWith(
      text,
      ['paxos-trace'],
      ({ format, kind, at }) =>
        format === 'paxos-trace' ||
        (format === undefined && typeof kind === 'string' && typeof at === 'string'),
    ),
};

const OF_VERDICTS = ['paxcheck-verdict', 'paxcheck-summary'];

export const VERDICTS: Wanted = {
  what: 'what "paxcheck check --json" writes',
  begins: (text) =>
    beginsWith(text, OF_VERDICTS, ({ format }) => OF_VERDICTS.includes(format as string)),
};

/** What a model checker writes. It may quote a trace, and is none. */
export const FOREIGN_RUNS: Wanted = { what: 'a run of a model checker', begins: () => false };
