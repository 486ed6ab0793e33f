/** What all sockets share, and their addresses as a program writes them. */

import { SocketAddress, isIP } from 'node:net';
import { type Address, nameOf, resolveName } from '../../network/addresses.js';
import { systemError } from '../../network/handle.js';
import type { Result } from '../wait.js';
import { File, NONBLOCK } from './file.js';

export const FAMILY = { unix: 1, ipv4: 2, ipv6: 10 };

export const ANYWHERE: Address = ['0.0.0.0', 0];

/** With this prefix, an address of IPv6 holds one of IPv4. */
const MAPPED_PREFIX = Buffer.from('00000000000000000000ffff', 'hex');

function decodeIp(family: number, data: Buffer): string {
  if (family === FAMILY.ipv4) return data.subarray(4, 8).join('.');
  if (MAPPED_PREFIX.equals(data.subarray(8, 20))) return data.subarray(20, 24).join('.');
  const address = data.toString('hex', 8, 24).match(/.{4}/g)!.join(':');
  return new SocketAddress({ address, family: 'ipv6' }).address;
}

/** Throws EINVAL or EAFNOSUPPORT. */
export function decodeAddress(data: Buffer): Address {
  const family = data.length < 2 ? 0 : data.readUInt16LE();
  // An abstract name begins with a zero.
  if (family === FAMILY.unix) return [data.toString('utf8', 2).replace(/(?!^)\0.*/s, ''), 0];
  if (family !== FAMILY.ipv4 && family !== FAMILY.ipv6) throw systemError('EAFNOSUPPORT', '');
  if (data.length < (family === FAMILY.ipv4 ? 16 : 24)) throw systemError('EINVAL', '');
  return [nameOf(decodeIp(family, data)), data.readUInt16BE(2)];
}

function bytesOfIpv6(ip: string): Buffer {
  const ipv4 = /(\d+\.){3}\d+$/.exec(ip)?.[0];
  if (ipv4 !== undefined) return Buffer.from([...MAPPED_PREFIX, ...ipv4.split('.').map(Number)]);
  const [head = '', tail = ''] = ip.split('::').map((part) =>
    part
      .split(':')
      .map((group) => group.padStart(4, '0'))
      .join(''),
  );
  return Buffer.from(head + tail.padStart(32 - head.length, '0'), 'hex');
}

export function encodeAddress(family: number, [host, port]: Address): Buffer {
  const data = Buffer.alloc(family === FAMILY.ipv6 ? 28 : 16);
  data.writeUInt16LE(family);
  if (family === FAMILY.unix) {
    const isNamed = port === 0 && host !== ANYWHERE[0];
    return Buffer.concat([data.subarray(0, 2), Buffer.from(isNamed ? `${host}\0` : '')]);
  }
  data.writeUInt16BE(port, 2);
  const ip = resolveName(host);
  if (family === FAMILY.ipv6) data.set(bytesOfIpv6(ip === ANYWHERE[0] ? '::' : ip), 8);
  else data.set((isIP(ip) === 4 ? ip : '127.0.0.1').split('.').map(Number), 4);
  return data;
}

const SOCKET_MODE = 0o140777;

/** True also for the ends of a pair. */
export const isSocket = ({ mode }: File): boolean => mode === SOCKET_MODE;

export abstract class Socket extends File {
  override readonly mode = SOCKET_MODE;
  local: Address | undefined;
  remote: Address | undefined;
  /** The bytes of the options that the program has set, by their names. */
  readonly options: Map<string, Buffer> = new Map<string, Buffer>();

  constructor(
    wake: () => void,
    flags: number,
    readonly family: number,
  ) {
    super(wake, flags & NONBLOCK);
  }

  abstract bind(address: Address): number;

  abstract connect(address: Address): Result;

  /** Returns the error that the program has yet to learn of, or 0. */
  takeError(): number {
    return 0;
  }

  protected isSet(option: string): boolean {
    return this.options.get(option)?.some((byte) => byte !== 0) === true;
  }
}
