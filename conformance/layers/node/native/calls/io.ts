/** The calls that read, write and duplicate any kind of file. */

import { constants } from 'node:os';
import type { Address } from '../../network/addresses.js';
import { statusOf } from '../../network/handle.js';
import { real } from '../../real.js';
import { getLong, ints, longs } from '../bytes.js';
import { Counter } from '../descriptors/counters.js';
import { DatagramSocket } from '../descriptors/datagram-socket.js';
import { DiskFile, SeekableFile } from '../descriptors/disk-file.js';
import { NONBLOCK, READY } from '../descriptors/file.js';
import { listMappedWrites } from '../descriptors/mapped-files.js';
import { type PipeRole, Pipe, Screen } from '../descriptors/pipes.js';
import { StreamSocket } from '../descriptors/stream-socket.js';
import type { Call, Process } from '../process.js';
import { SPIN } from '../scheduler.js';
import { type Result, Wait } from '../wait.js';
import {
  type Calls,
  type Part,
  alike,
  gather,
  give,
  readParts,
  scatter,
  sizeOf,
} from './common.js';
import { beforeChange } from './files.js';

const { O_APPEND } = real.fs.constants;

export const MESSAGE = {
  peeks: 2,
  truncated: 0x20,
  doesNotWait: 0x40,
  waitsForAll: 0x100,
  noSignal: 0x4000,
};

const MAX_SENDFILE_BYTES = 1 << 18;

function skip(parts: readonly Part[], count: number): Part[] {
  let left = count;
  return parts.map(([address, size]) => {
    const skipped = Math.min(size, left);
    left -= skipped;
    return [address + skipped, size - skipped];
  });
}

export function receive(
  process: Process,
  descriptor: number,
  parts: readonly Part[],
  flags = 0,
): Wait {
  const file = process.files.get(descriptor);
  const size = sizeOf(parts);
  if (size === 0 && !(file instanceof DatagramSocket)) return new Wait(() => 0);
  const peeks = (flags & MESSAGE.peeks) !== 0;
  function read(): Result {
    const data = file.read(size, peeks);
    if (typeof data === 'number') return data;
    const count = scatter(process.child, parts, data);
    // A thread that misses the end of a stream reads it for ever, while the others go on.
    if (count === 0 && (file instanceof StreamSocket || file instanceof Pipe))
      return process.scheduler.spin(SPIN.idle, 0);
    if (count > 0) process.thread.spins = 0;
    if (file instanceof DatagramSocket) return flags & MESSAGE.truncated ? file.wholeSize : count;
    if (!(flags & MESSAGE.waitsForAll) || peeks || count === 0 || count === size) return count;
    // An error or a timeout returns what has arrived.
    const rest = receive(process, descriptor, skip(parts, count), flags);
    return new Wait(() => rest.attempt(), { ...rest.options, otherwise: () => count }).map(
      (more) => count + Math.max(0, more),
    );
  }
  return file.when(READY.in, read, !(flags & MESSAGE.doesNotWait));
}

export function send(
  process: Process,
  descriptor: number,
  data: Buffer,
  flags = 0,
  to?: Address,
): Wait {
  const file = process.files.get(descriptor);
  function write(): number {
    if (file instanceof DiskFile) beforeChange(process);
    else if (!(file instanceof Counter)) listMappedWrites();
    const result =
      file instanceof StreamSocket && (file.flags & NONBLOCK || flags & MESSAGE.doesNotWait)
        ? file.writeSome(data, () => process.findLine())
        : file instanceof DatagramSocket
          ? file.write(data, to)
          : file.write(data);
    if (result === statusOf('EPIPE') && !(flags & MESSAGE.noSignal))
      process.raise(constants.signals.SIGPIPE, process.thread);
    return result;
  }
  // Only a connection that is still being made is not ready.
  return file instanceof StreamSocket
    ? file.when(READY.out, write, !(flags & MESSAGE.doesNotWait))
    : new Wait(write);
}

export function openPair(process: Process, address: number, flags: number, role: PipeRole): number {
  const { files } = process;
  const first = new Pipe(files.wake, flags & NONBLOCK, role);
  return give(process, address, ints(files.add(first), files.add(first.connect())));
}

const openCounter: Call = ({ files }, count, flags) => {
  const counter = new Counter(files.wake, flags & NONBLOCK);
  [counter.count, counter.isSemaphore] = [BigInt(count >>> 0), (flags & 1) !== 0];
  return files.add(counter);
};

const FCNTL = { duplicate: [0, 1030], getsMark: 1, setsMark: 2, getsFlags: 3, setsFlags: 4 };
const LOCKS = { asks: [5, 36], sets: [6, 7, 37, 38], unlocked: 2 };
const PIPE_SIZE = { commands: [1031, 1032], bytes: 65_536 };
const WRITE_HINT = 1036;

/** The access mode, and the flags that outlast `open`. */
const LASTING_FLAGS = 0o4016003;
const READS_AND_WRITES = 2;

const fcntl: Call = (process, descriptor, given, value) => {
  const [file, command] = [process.files.get(descriptor), given | 0];
  if (FCNTL.duplicate.includes(command)) return process.files.add(file, value | 0);
  if (command === FCNTL.getsFlags)
    return file instanceof DiskFile ? file.flags & LASTING_FLAGS : file.flags | READS_AND_WRITES;
  if (command === FCNTL.setsFlags) {
    if (file instanceof DiskFile && file.flags & ~value & O_APPEND)
      throw process.limit('the removal of O_APPEND from an open file. Open the file again');
    file.flags = (file.flags & ~NONBLOCK) | (value & (NONBLOCK | O_APPEND));
    return 0;
  }
  // A node has one process, which no lock keeps out, and which starts no other.
  if (LOCKS.asks.includes(command)) return give(process, value, Buffer.from([LOCKS.unlocked, 0]));
  if ([...LOCKS.sets, FCNTL.getsMark, FCNTL.setsMark, WRITE_HINT].includes(command)) return 0;
  if (PIPE_SIZE.commands.includes(command)) return PIPE_SIZE.bytes;
  throw process.limit(
    `the command ${command} of \`fcntl\`. Configure the program to do without it`,
  );
};

const IOCTL = {
  setsBlocking: 0x5421,
  countsBytes: 0x541b,
  marks: [0x5450, 0x5451],
  windowSize: 0x5413,
};

/** The requests for a terminal's settings, with their sizes. */
const TERMINAL_SETTINGS = new Map([
  [0x5401, 36],
  [0x802c_542a, 44],
]);

/** Any other request fails as it does on a file that does not know it. */
const ioctl: Call = (process, descriptor, given, address) => {
  const [file, request] = [process.files.get(descriptor), given >>> 0];
  if (IOCTL.marks.includes(request)) return 0;
  if (request === IOCTL.setsBlocking) {
    file.flags = (file.flags & ~NONBLOCK) | (process.child.readInt(address) === 0 ? 0 : NONBLOCK);
    return 0;
  }
  if (request === IOCTL.countsBytes) return give(process, address, ints(file.countUnread()));
  const settingsBytes = TERMINAL_SETTINGS.get(request);
  if (settingsBytes === undefined && request !== IOCTL.windowSize)
    return process.refuse(`the request 0x${request.toString(16)} of \`ioctl\``, 'ENOTTY');
  if (!(file instanceof Screen)) return statusOf('ENOTTY');
  const answer =
    settingsBytes === undefined ? ints((200 << 16) | 50, 0) : Buffer.alloc(settingsBytes);
  return give(process, address, answer);
};

const sendfile: Call = (process, descriptor, from, positionAt, size) => {
  const file = process.files.get(from, SeekableFile);
  const position = positionAt === 0 ? file.position : getLong(process.child.read(positionAt, 8));
  const data = file.readAt(Math.min(size, MAX_SENDFILE_BYTES), position);
  return send(process, descriptor, data).map((count) => {
    const end = position + Math.max(0, count);
    if (positionAt === 0) file.position = end;
    give(process, positionAt, longs(end));
    return count;
  });
};

export const IO_CALLS: Calls = {
  read: (process, descriptor, address, size) => receive(process, descriptor, [[address, size]]),
  readv: (process, descriptor, address, count) =>
    receive(process, descriptor, readParts(process.child, address, count)),
  write: (process, descriptor, address, size) =>
    send(process, descriptor, process.child.read(address, size)),
  writev: (process, descriptor, address, count) =>
    send(process, descriptor, gather(process.child, readParts(process.child, address, count))),
  sendfile,
  close({ files }, descriptor) {
    files.get(descriptor);
    files.set(descriptor | 0, undefined);
    return 0;
  },
  dup: ({ files }, descriptor) => files.add(files.get(descriptor)),
  ...alike(['dup2', 'dup3'], ({ files }, descriptor, to) =>
    files.set(to | 0, files.get(descriptor)),
  ),
  pipe: (process, address) => openPair(process, address, 0, 'reader'),
  pipe2: (process, address, flags) => openPair(process, address, flags, 'reader'),
  eventfd: (process, count) => openCounter(process, count, 0, 0, 0, 0, 0),
  eventfd2: openCounter,
  fcntl,
  ioctl,
};
