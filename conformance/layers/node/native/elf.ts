/** Reads what the layer needs of an executable or a library. */

import { relative } from 'node:path';
import { limit } from '../failures.js';
import { real } from '../real.js';
import { getLong } from './bytes.js';
import { PROCESSOR } from './x64.js';

const { fs } = real;

const [LOAD, INTERPRETER] = [1, 3];
const SECTION_BYTES = 64;
export const HEADER_BYTES = 56;

export interface Segment {
  /** As bits: 4 to read, 2 to write, 1 to execute. */
  readonly rights: number;
  readonly offset: number;
  readonly address: number;
  readonly fileBytes: number;
  readonly bytes: number;
}

export interface Elf {
  readonly isMovable: boolean;
  readonly entry: number;
  /** The offset and the number of its segments' headers. */
  readonly headers: { readonly at: number; readonly count: number };
  readonly segments: readonly Segment[];
  readonly interpreter: string | undefined;
}

function readPart(path: string, at: number, size: number): Buffer {
  const [descriptor, data] = [fs.openSync(path, 'r'), Buffer.alloc(size)];
  fs.readSync(descriptor, data, 0, size, at);
  fs.closeSync(descriptor);
  return data;
}

/** Returns the first bytes of a plain file, and an empty string for any other path. */
export const readMagic = (path: string): string =>
  fs.statSync(path, { throwIfNoEntry: false })?.isFile() === true
    ? readPart(path, 0, 64).toString('latin1')
    : '';

export const isElf = (path: string): boolean => readMagic(path).startsWith('\x7fELF');

function readHeaders(path: string, head: Buffer): (Segment & { readonly type: number })[] {
  const count = head.readUInt16LE(56);
  const table = readPart(path, getLong(head, 32), HEADER_BYTES * count);
  return Array.from({ length: count }, (_, index) => {
    const header = table.subarray(HEADER_BYTES * index);
    return {
      type: header.readUInt32LE(0),
      rights: header.readUInt32LE(4),
      offset: getLong(header, 8),
      address: getLong(header, 16),
      fileBytes: getLong(header, 32),
      bytes: getLong(header, 40),
    };
  });
}

export const readSegments = (path: string): Segment[] =>
  readHeaders(path, readPart(path, 0, 64)).filter(({ type }) => type === LOAD);

function parseElf(path: string): Elf {
  const head = readPart(path, 0, 64);
  const name = relative('', path);
  if (head[4] !== 2 || head.readUInt16LE(18) !== PROCESSOR.elfMachine)
    throw limit(`${name}, which is built for another processor than x86-64`, '');
  const [parts, segments] = [readHeaders(path, head), readSegments(path)];
  const [entry, { size }] = [getLong(head, 24), fs.statSync(path)];
  if (
    entry === 0 ||
    segments.length === 0 ||
    parts.some((part) => part.offset + part.fileBytes > size)
  )
    throw limit(`${name}, which is no complete executable. Link it, or build it again`, '');
  const named = parts.find(({ type }) => type === INTERPRETER);
  const interpreter = named && readPart(path, named.offset, named.fileBytes - 1).toString();
  const headers = { at: getLong(head, 32), count: parts.length };
  return { isMovable: head.readUInt16LE(16) === 3, entry, headers, segments, interpreter };
}

const executables = new Map<string, Elf>();

export const readElf = (path: string): Elf => executables.getOrInsertComputed(path, parseElf);

/** Returns a function for each section's name, which reads the section. */
function listSections(path: string): Map<string, () => Buffer> {
  const head = readPart(path, 0, 64);
  const [count, namesIndex] = [head.readUInt16LE(60), head.readUInt16LE(62)];
  const table = readPart(path, getLong(head, 40), SECTION_BYTES * count);
  const read = (index: number): Buffer =>
    readPart(
      path,
      getLong(table, SECTION_BYTES * index + 24),
      getLong(table, SECTION_BYTES * index + 32),
    );
  const names = namesIndex < count ? read(namesIndex) : Buffer.alloc(0);
  const nameAt = (at: number): string => names.toString('latin1', at, names.indexOf(0, at));
  return new Map(
    Array.from({ length: count }, (_, index) => [
      nameAt(table.readUInt32LE(SECTION_BYTES * index)),
      () => read(index),
    ]),
  );
}

const debuggable = new Map<string, boolean>();

export const hasDebugInformation = (path: string): boolean =>
  debuggable.getOrInsertComputed(path, () => listSections(path).has('.debug_line'));

const sanitized = new Map<string, boolean>();

/** That library refuses to start if another is loaded before it. */
export const needsAddressSanitizer = (path: string): boolean =>
  sanitized.getOrInsertComputed(
    path,
    () => listSections(path).get('.dynstr')?.().includes('libasan.so') === true,
  );

/** A Go program under this layer has no Go adapter, so it gets a name of its own. */
export function languageOf(path: string): string {
  const sections = listSections(path);
  const mentions = (name: string, text: string): boolean =>
    sections.get(name)?.().includes(text) === true;
  if (sections.has('.go.buildinfo')) return 'native Go';
  if (mentions('.comment', 'rustc')) return 'Rust';
  return mentions('.dynstr', 'c++') || mentions('.strtab', '__gxx_personality') ? 'C++' : 'C';
}
