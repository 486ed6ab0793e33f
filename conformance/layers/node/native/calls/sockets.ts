/** The calls that open, connect and use sockets. */

import type { Address } from '../../network/addresses.js';
import { statusOf } from '../../network/handle.js';
import { getLong, ints } from '../bytes.js';
import { DatagramSocket } from '../descriptors/datagram-socket.js';
import { type File, READY } from '../descriptors/file.js';
import { Pipe } from '../descriptors/pipes.js';
import {
  ANYWHERE,
  FAMILY,
  Socket,
  decodeAddress,
  encodeAddress,
  isSocket,
} from '../descriptors/socket.js';
import { StreamSocket } from '../descriptors/stream-socket.js';
import type { Call, Process } from '../process.js';
import type { Result, Wait } from '../wait.js';
import { type Calls, gather, give, readParts } from './common.js';
import { MESSAGE, openPair, receive, send } from './io.js';

export const TYPE = { stream: 1, datagram: 2, bits: 15 };

const OTHER_FAMILY = 'a Unix socket for datagrams, or a netlink socket as in `getifaddrs`';

const MAX_ADDRESS_BYTES = 128;

/** Offsets in a `struct msghdr`, and in the `struct mmsghdr` that begins with one. */
const HEADER = {
  name: 0,
  nameSize: 8,
  parts: 16,
  partCount: 24,
  controlSize: 40,
  flags: 48,
  count: 56,
  bytes: 64,
};

const socketAt = ({ files }: Process, descriptor: number): Socket =>
  files.get(descriptor, Socket, 'ENOTSOCK');

const readAddress = ({ child }: Process, address: number, size: number): Address =>
  decodeAddress(child.read(address, Math.min(size >>> 0, MAX_ADDRESS_BYTES)));

function tellAddress(
  process: Process,
  file: File,
  told: Address | undefined,
  address: number,
  sizeAt: number,
): number {
  if (address === 0) return 0;
  const data = encodeAddress(file instanceof Socket ? file.family : FAMILY.unix, told ?? ANYWHERE);
  give(process, address, data.subarray(0, process.child.readInt(sizeAt)));
  return give(process, sizeAt, ints(data.length));
}

/** A stream tells no sender. */
function tellSender(process: Process, file: File, address: number, sizeAt: number): void {
  if (file instanceof DatagramSocket) tellAddress(process, file, file.sender, address, sizeAt);
  else if (address !== 0) give(process, sizeAt, ints(0));
}

function sendMessage(process: Process, descriptor: number, headerAt: number, flags: number): Wait {
  const { child } = process;
  const header = child.read(headerAt, HEADER.count);
  if (getLong(header, HEADER.controlSize) !== 0)
    throw process.limit('a message with ancillary data, such as a descriptor. Send plain data');
  const parts = readParts(child, getLong(header, HEADER.parts), getLong(header, HEADER.partCount));
  const [nameAt, nameSize] = [getLong(header, HEADER.name), header.readInt32LE(HEADER.nameSize)];
  const to = nameAt === 0 || nameSize === 0 ? undefined : readAddress(process, nameAt, nameSize);
  return send(process, descriptor, gather(child, parts), flags, to);
}

function receiveMessage(
  process: Process,
  descriptor: number,
  headerAt: number,
  flags: number,
): Wait {
  const { child } = process;
  const [header, file] = [child.read(headerAt, HEADER.count), process.files.get(descriptor)];
  const parts = readParts(child, getLong(header, HEADER.parts), getLong(header, HEADER.partCount));
  return receive(process, descriptor, parts, flags).map((count) => {
    if (count < 0) return count;
    tellSender(process, file, getLong(header, HEADER.name), headerAt + HEADER.nameSize);
    const isCut = file instanceof DatagramSocket && file.wholeSize > count;
    give(process, headerAt + HEADER.controlSize, ints(0, 0, isCut ? MESSAGE.truncated : 0));
    return count;
  });
}

/** Passes only the first of several messages, as the kernel may. */
const firstOf =
  (pass: typeof sendMessage): Call =>
  (process, descriptor, headerAt, count, flags) =>
    count >>> 0 === 0
      ? 0
      : pass(process, descriptor, headerAt, flags).map((size) =>
          size < 0 ? size : 1 + give(process, headerAt + HEADER.count, ints(size)),
        );

function accept(
  process: Process,
  descriptor: number,
  address: number,
  sizeAt: number,
  flags: number,
): Result {
  const listener = process.files.get(descriptor, StreamSocket, 'ENOTSOCK');
  if (!listener.isListening) return statusOf('EINVAL');
  return listener.when(READY.in, () => {
    const socket = listener.accept(flags);
    if (socket === undefined) return statusOf('EINVAL');
    tellAddress(process, socket, socket.remote, address, sizeAt);
    return process.files.add(socket);
  });
}

export const SOCKET_CALLS: Calls = {
  socket(process, given, flags) {
    const [{ files }, family, type] = [process, given | 0, flags & TYPE.bits];
    // The C library tries netlink and the system's log, and does without them.
    if (!Object.values(FAMILY).includes(family) || (family === FAMILY.unix && type !== TYPE.stream))
      return process.refuse(OTHER_FAMILY, 'EAFNOSUPPORT');
    if (type === TYPE.stream) return files.add(new StreamSocket(files.wake, flags, family));
    if (type === TYPE.datagram) return files.add(new DatagramSocket(files.wake, flags, family));
    throw process.limit('a raw socket. Use TCP or UDP');
  },
  socketpair: (process, _family, flags, _protocol, address) =>
    openPair(process, address, flags, (flags & TYPE.bits) === TYPE.stream ? 'pair' : 'datagrams'),
  bind(process, descriptor, address, size) {
    const [socket, local] = [socketAt(process, descriptor), readAddress(process, address, size)];
    if (socket.family === FAMILY.unix) process.socketNames.add(local[0]);
    return socket.bind(local);
  },
  connect(process, descriptor, address, size) {
    const socket = socketAt(process, descriptor);
    const hasNoFamily = process.child.read(address, 2).readUInt16LE() === 0;
    if (hasNoFamily && socket instanceof DatagramSocket) return socket.disconnect();
    return socket.connect(readAddress(process, address, size));
  },
  listen: ({ files }, descriptor) => files.get(descriptor, StreamSocket, 'EOPNOTSUPP').listen(),
  accept: (process, descriptor, address, sizeAt) => accept(process, descriptor, address, sizeAt, 0),
  accept4: accept,
  shutdown({ files }, descriptor, how) {
    const file = files.get(descriptor);
    if (file instanceof StreamSocket) return file.shutdown(how | 0);
    if (!(file instanceof Pipe)) return statusOf('ENOTCONN');
    if ((how | 0) !== 0) file.endWrites();
    return 0;
  },
  getsockname(process, descriptor, address, sizeAt) {
    const file = process.files.get(descriptor);
    if (!isSocket(file)) return statusOf('ENOTSOCK');
    return tellAddress(
      process,
      file,
      file instanceof Socket ? file.local : undefined,
      address,
      sizeAt,
    );
  },
  getpeername(process, descriptor, address, sizeAt) {
    const file = process.files.get(descriptor);
    if (!isSocket(file)) return statusOf('ENOTSOCK');
    if (!(file instanceof Socket)) return tellAddress(process, file, undefined, address, sizeAt);
    const isConnected = file instanceof StreamSocket ? file.isConnected : file.remote !== undefined;
    return isConnected
      ? tellAddress(process, file, file.remote, address, sizeAt)
      : statusOf('ENOTCONN');
  },
  sendto(process, descriptor, address, size, flags, toAt, toSize) {
    const to = toAt === 0 || (toSize | 0) === 0 ? undefined : readAddress(process, toAt, toSize);
    return send(process, descriptor, process.child.read(address, size), flags, to);
  },
  recvfrom(process, descriptor, address, size, flags, fromAt, sizeAt) {
    const file = process.files.get(descriptor);
    return receive(process, descriptor, [[address, size]], flags).map((count) => {
      if (count >= 0) tellSender(process, file, fromAt, sizeAt);
      return count;
    });
  },
  sendmsg: sendMessage,
  recvmsg: receiveMessage,
  sendmmsg: firstOf(sendMessage),
  recvmmsg: firstOf(receiveMessage),
};
