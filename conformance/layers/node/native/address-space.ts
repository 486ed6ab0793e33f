/**
 * Does what `execve` would. The program gets no vDSO, so it reads the clock by system calls. All its
 * addresses are chosen here, so they repeat without any help from the kernel.
 */

import { limit } from '../failures.js';
import { real } from '../real.js';
import { fillRandomly } from '../runtime/clock.js';
import { longs, setLong } from './bytes.js';
import { type Child, RealCall } from './child.js';
import { type Elf, HEADER_BYTES, readElf } from './elf.js';
import { FRAME, PAGE } from './x64.js';

export const STACK = { base: 0x2000_0000_0000, bytes: 8 << 20 };
const FIRST_MAPPING = 0x3000_0000_0000;

/** The program's arguments and variables may take so many bytes, and their addresses as many. */
const MAX_TEXT_BYTES = 1 << 20;

/** The user, the group and the parent of every process. */
export const OWNER = 999;

export const RIGHTS = { read: 1, write: 2, execute: 4 };
export const MAP = { shared: 1, private: 2, fixed: 0x10, anonymous: 0x20, noReserve: 0x4000 };

/** The keys of what the kernel tells a new process. */
const AUXILIARY = {
  headers: 3,
  headerBytes: 4,
  headerCount: 5,
  page: 6,
  interpreter: 7,
  entry: 9,
  users: [11, 12, 13, 14],
  clockTicks: 17,
  isSecure: 23,
  random: 25,
  path: 31,
};

export interface Mapping {
  /** With 0, a new address is chosen. */
  readonly address: number;
  readonly bytes: number;
  readonly rights: number;
  readonly flags: number;
  readonly offset: number;
}

export interface MappedFile {
  readonly path: string;
  /** The path by which the child can open it. */
  readonly realPath: string;
  readonly isWritable: boolean;
}

export interface Code {
  readonly from: number;
  readonly to: number;
  readonly path: string;
  readonly offset: number;
}

const floor = (address: number): number => address - (address % PAGE);
const ceil = (address: number): number => floor(address + PAGE - 1);

export class AddressSpace {
  /** The code of the program and its libraries, for the lines of a report. */
  readonly code: Code[] = [];
  private next = FIRST_MAPPING;
  /** The child keeps only the latest file open. */
  private opened: { readonly file: MappedFile; readonly descriptor: number } | undefined;

  constructor(private readonly child: Child) {}

  /** No address is used twice. */
  take(bytes: number): number {
    const address = this.next;
    this.next += ceil(bytes) + PAGE;
    return address;
  }

  private open(file: MappedFile): number {
    const { child, opened } = this;
    if (opened?.file === file) return opened.descriptor;
    if (opened !== undefined) child.call(new RealCall('close', [opened.descriptor]));
    // No program gets as far as the lowest page of its stack.
    child.write(STACK.base, Buffer.from(`${file.realPath}\0`));
    const flags = file.isWritable ? real.fs.constants.O_RDWR : real.fs.constants.O_RDONLY;
    this.opened = { file, descriptor: child.call(new RealCall('openat', [0, STACK.base, flags])) };
    return this.opened.descriptor;
  }

  map({ address, bytes, rights, flags, offset }: Mapping, file?: MappedFile): RealCall {
    const from = address || this.take(bytes);
    if (file !== undefined && rights & RIGHTS.execute)
      this.code.push({ from, to: from + bytes, path: file.path, offset });
    return new RealCall('mmap', [from, bytes, rights, flags, file ? this.open(file) : -1, offset]);
  }

  private mapFixed(
    address: number,
    bytes: number,
    rights: number,
    file?: MappedFile,
    offset = 0,
  ): void {
    const flags = MAP.private | MAP.fixed | (file ? 0 : MAP.anonymous | MAP.noReserve);
    if (this.child.call(this.map({ address, bytes, rights, flags, offset }, file)) < 0)
      throw limit(`${file?.path ?? 'a program'}, which cannot be loaded on this machine`, '');
  }

  private mapElf(path: string): Elf & { readonly base: number } {
    const elf = readElf(path);
    const file = { path, realPath: path, isWritable: false };
    const size = Math.max(...elf.segments.map(({ address, bytes }) => address + bytes));
    const base = elf.isMovable ? this.take(size) : 0;
    for (const segment of elf.segments) {
      const { read, write, execute } = RIGHTS;
      const rights = read | (segment.rights & 2 ? write : 0) | (segment.rights & 1 ? execute : 0);
      const start = base + segment.address;
      const [from, fileEnd, end] = [floor(start), start + segment.fileBytes, start + segment.bytes];
      const zerosFrom = fileEnd > start ? ceil(fileEnd) : from;
      if (fileEnd > start) this.mapFixed(from, fileEnd - from, rights, file, floor(segment.offset));
      if (end > zerosFrom) this.mapFixed(zerosFrom, end - zerosFrom, rights);
      if (end > fileEnd && fileEnd > start)
        this.child.write(fileEnd, Buffer.alloc(zerosFrom - fileEnd));
    }
    return { ...elf, base };
  }

  /** Returns the frame of the first thread. */
  load(path: string, args: readonly string[], variables: readonly string[]): Buffer {
    const { child } = this;
    this.mapFixed(STACK.base, STACK.bytes, RIGHTS.read | RIGHTS.write);
    const program = this.mapElf(path);
    if (program.interpreter !== undefined && !real.fs.existsSync(program.interpreter))
      throw limit(
        `${path}, whose loader ${program.interpreter} is missing. Build it on this machine`,
        '',
      );
    const interpreter =
      program.interpreter === undefined ? undefined : this.mapElf(program.interpreter);
    const random = fillRandomly(Buffer.alloc(16));
    const texts = Buffer.from([...args, ...variables, ''].join('\0'));
    if (random.length + texts.length > MAX_TEXT_BYTES)
      throw limit('more than 1 MiB of arguments and variables', '');
    const textsAt = STACK.base + STACK.bytes - MAX_TEXT_BYTES;
    child.write(textsAt, Buffer.concat([random, texts]));
    let nextText = textsAt + random.length;
    function place(text: string): number {
      const address = nextText;
      nextText += Buffer.byteLength(text) + 1;
      return address;
    }
    const first = program.segments[0]!;
    const auxiliary = [
      [AUXILIARY.headers, program.base + first.address - first.offset + program.headers.at],
      [AUXILIARY.headerBytes, HEADER_BYTES],
      [AUXILIARY.headerCount, program.headers.count],
      [AUXILIARY.page, PAGE],
      [AUXILIARY.interpreter, interpreter?.base ?? 0],
      [AUXILIARY.entry, program.base + program.entry],
      ...AUXILIARY.users.map((key) => [key, OWNER]),
      [AUXILIARY.clockTicks, 100],
      [AUXILIARY.isSecure, 0],
      [AUXILIARY.random, textsAt],
      [AUXILIARY.path, nextText],
      [0, 0],
    ].flat();
    const table = longs(
      args.length,
      ...args.map(place),
      0,
      ...variables.map(place),
      0,
      ...auxiliary,
    );
    const stack = floor(textsAt - table.length);
    child.write(stack, table);
    const frame = child.saveFrame();
    const { base, entry } = interpreter ?? program;
    setLong(frame, FRAME.stack, stack);
    setLong(frame, FRAME.instruction, base + entry);
    setLong(frame, FRAME.third, 0);
    return frame;
  }
}
