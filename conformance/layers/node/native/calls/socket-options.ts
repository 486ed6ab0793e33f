/** The options of sockets. One that is not listed might set a timeout, so it ends the test. */

import { statusOf } from '../../network/handle.js';
import { ints } from '../bytes.js';
import { NEVER } from '../clock.js';
import { DatagramSocket } from '../descriptors/datagram-socket.js';
import type { File } from '../descriptors/file.js';
import { FAMILY, Socket, isSocket } from '../descriptors/socket.js';
import { StreamSocket } from '../descriptors/stream-socket.js';
import type { Process } from '../process.js';
import { type Calls, give, readDelay } from './common.js';
import { TYPE } from './sockets.js';

/**
 * By level and number. Those that no file here names only tune a real network: the simulated one
 * has its own retries and keep-alives, and no buffer overflows.
 */
const NAMES: Readonly<Record<number, Readonly<Record<number, string>>>> = {
  0: {
    1: 'IP_TOS',
    2: 'IP_TTL',
    10: 'IP_MTU_DISCOVER',
    11: 'IP_RECVERR',
    15: 'IP_FREEBIND',
    24: 'IP_BIND_ADDRESS_NO_PORT',
    32: 'IP_MULTICAST_IF',
    33: 'IP_MULTICAST_TTL',
    34: 'IP_MULTICAST_LOOP',
    35: 'IP_ADD_MEMBERSHIP',
    36: 'IP_DROP_MEMBERSHIP',
  },
  1: {
    2: 'SO_REUSEADDR',
    3: 'SO_TYPE',
    4: 'SO_ERROR',
    6: 'SO_BROADCAST',
    7: 'SO_SNDBUF',
    8: 'SO_RCVBUF',
    9: 'SO_KEEPALIVE',
    10: 'SO_OOBINLINE',
    12: 'SO_PRIORITY',
    13: 'SO_LINGER',
    15: 'SO_REUSEPORT',
    20: 'SO_RCVTIMEO',
    21: 'SO_SNDTIMEO',
    30: 'SO_ACCEPTCONN',
    39: 'SO_DOMAIN',
  },
  6: {
    1: 'TCP_NODELAY',
    3: 'TCP_CORK',
    4: 'TCP_KEEPIDLE',
    5: 'TCP_KEEPINTVL',
    6: 'TCP_KEEPCNT',
    7: 'TCP_SYNCNT',
    9: 'TCP_DEFER_ACCEPT',
    12: 'TCP_QUICKACK',
    18: 'TCP_USER_TIMEOUT',
    23: 'TCP_FASTOPEN',
    25: 'TCP_NOTSENT_LOWAT',
  },
  41: { 16: 'IPV6_UNICAST_HOPS', 25: 'IPV6_RECVERR', 26: 'IPV6_V6ONLY', 67: 'IPV6_TCLASS' },
};

/** Libraries try these, and do without them: SO_PROTOCOL, SO_ZEROCOPY, TCP_INFO and TCP_INQ. */
const OPTIONAL = ['1 38', '1 60', '6 11', '6 36'];

const BUFFER_BYTES = 212_992;
const MAX_OPTION_BYTES = 256;

const describeOption = (level: number, number: number): string =>
  `the socket option ${number | 0} of level ${level | 0}`;

/** Returns undefined for an option that fails as an unknown one does. */
function nameOption(process: Process, level: number, number: number): string | undefined {
  const name = NAMES[level | 0]?.[number | 0];
  if (name !== undefined || OPTIONAL.includes(`${level | 0} ${number | 0}`)) return name;
  throw process.limit(`${describeOption(level, number)}. Configure the program to do without it`);
}

function apply(process: Process, file: File, name: string, address: number, value: Buffer): void {
  const readTimeout = (): number => readDelay(process, address, { unit: 1000 }) || NEVER;
  if (name === 'SO_RCVTIMEO') file.timeoutNanos = readTimeout();
  // No write blocks, but this limits `connect` too.
  if (name === 'SO_SNDTIMEO' && file instanceof StreamSocket) file.connectNanos = readTimeout();
  if (!(file instanceof DatagramSocket)) return;
  const group = value.subarray(0, 4).join('.');
  if (name === 'IP_ADD_MEMBERSHIP') file.handle.addMembership(group);
  if (name === 'IP_DROP_MEMBERSHIP') file.handle.dropMembership(group);
  if (name === 'IP_MULTICAST_LOOP') file.handle.setMulticastLoopback(value[0] ?? 0);
}

function defaultOf(file: File, name: string): Buffer {
  const socket = file instanceof Socket ? file : undefined;
  switch (name) {
    case 'SO_ERROR':
      return ints(-(socket?.takeError() ?? 0));
    case 'SO_TYPE':
      return ints(file instanceof DatagramSocket ? TYPE.datagram : TYPE.stream);
    case 'SO_DOMAIN':
      return ints(socket?.family ?? FAMILY.unix);
    case 'SO_ACCEPTCONN':
      return ints(Number(file instanceof StreamSocket && file.isListening));
    case 'SO_SNDBUF':
    case 'SO_RCVBUF':
      return ints(BUFFER_BYTES);
    case 'SO_RCVTIMEO':
    case 'SO_SNDTIMEO':
      return Buffer.alloc(16);
    default:
      return Buffer.alloc(name === 'SO_LINGER' ? 8 : 4);
  }
}

export const SOCKET_OPTION_CALLS: Calls = {
  setsockopt(process, descriptor, level, number, address, size) {
    const file = process.files.get(descriptor);
    if (!isSocket(file)) return statusOf('ENOTSOCK');
    const name = nameOption(process, level, number);
    if (name === undefined) return process.refuse(describeOption(level, number), 'ENOPROTOOPT');
    const value = process.child.read(address, Math.min(size >>> 0, MAX_OPTION_BYTES));
    apply(process, file, name, address, value);
    if (file instanceof Socket) file.options.set(name, value);
    return 0;
  },
  getsockopt(process, descriptor, level, number, address, sizeAt) {
    const { child, files } = process;
    const file = files.get(descriptor);
    if (!isSocket(file)) return statusOf('ENOTSOCK');
    const name = nameOption(process, level, number);
    if (name === undefined) return process.refuse(describeOption(level, number), 'ENOPROTOOPT');
    const value =
      (file instanceof Socket ? file.options.get(name) : undefined) ?? defaultOf(file, name);
    return give(
      process,
      sizeAt,
      ints(child.write(address, value.subarray(0, child.readInt(sizeAt)))),
    );
  },
};
