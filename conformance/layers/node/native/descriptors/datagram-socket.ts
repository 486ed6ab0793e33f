/** UDP sockets, on the datagrams that Node programs have too. */

import { cause, findStack } from '../../lines.js';
import { type Address, directory, nameOf, resolveName } from '../../network/addresses.js';
import { DatagramHandle } from '../../network/datagrams.js';
import { statusOf } from '../../network/handle.js';
import { READY } from './file.js';
import { ANYWHERE, Socket } from './socket.js';

const DNS_PORT = 53;

const DNS_TYPE = { address: 1, name: 12 };
const DNS_HEAD_BYTES = 12;

/** Every name has one address of IPv4, and that address has the name. */
function findRecord(type: number, labels: readonly string[]): number[] | undefined {
  if (type === DNS_TYPE.address) return resolveName(labels.join('.')).split('.').map(Number);
  if (type !== DNS_TYPE.name) return undefined;
  const ip = labels.slice(0, 4).toReversed().join('.');
  if (nameOf(ip) === ip) return undefined;
  return [...nameOf(ip).split('.'), ''].flatMap((label) => [label.length, ...Buffer.from(label)]);
}

function answerQuery(query: Buffer): Buffer {
  const labels: string[] = [];
  let at = DNS_HEAD_BYTES;
  for (; at < query.length && query[at] !== 0; at += query[at]! + 1)
    labels.push(query.toString('latin1', at + 1, at + 1 + query[at]!));
  const type = query[at + 1] === 0 ? (query[at + 2] ?? 0) : 0;
  const data = findRecord(type, labels);
  const head = [...query.subarray(0, 2), 0x81, 0x80, 0, 1, 0, data ? 1 : 0, 0, 0, 0, 0];
  // It points to the question's name, and holds for a minute.
  const record = data
    ? [0xc0, DNS_HEAD_BYTES, 0, type, 0, 1, 0, 0, 0, 60, 0, data.length, ...data]
    : [];
  return Buffer.from([...head, ...query.subarray(DNS_HEAD_BYTES, at + 5), ...record]);
}

export class DatagramSocket extends Socket {
  readonly handle: DatagramHandle = new DatagramHandle({});
  /** Of the datagram that was read last. */
  sender: Address | undefined;
  wholeSize = 0;
  private readonly inbox: [Buffer, Address][] = [];

  constructor(wake: () => void, flags: number, family: number) {
    super(wake, flags, family);
    this.handle.onmessage = (_size, _handle, data, from) => {
      const { address, port } = from as { address: string; port: number };
      this.receive(data, [address, port]);
    };
  }

  private receive(data: Buffer, from: Address): void {
    this.inbox.push([data, from]);
    this.touch();
  }

  readiness(): number {
    return (this.inbox.length > 0 ? READY.in : 0) | READY.out;
  }

  bind([host, port]: Address): number {
    const { handle } = this;
    const sharesPort = this.isSet('SO_REUSEADDR') || this.isSet('SO_REUSEPORT');
    handle.binding = { ...handle.binding, sharesPort, isIpv6Only: this.isSet('IPV6_V6ONLY') };
    const status = handle.bind(resolveName(host), port);
    if (status === 0) this.local = [host, handle.binding.address[1]];
    return status;
  }

  /** A program may connect only to learn its own address. */
  connect(remote: Address): number {
    if (this.local === undefined) this.bind([resolveName(directory().hostname), 0]);
    this.remote = remote;
    return this.handle.connect(...remote);
  }

  disconnect(): number {
    this.remote = undefined;
    return this.handle.disconnect();
  }

  override countUnread(): number {
    return this.inbox[0]?.[0].length ?? 0;
  }

  override read(size: number, peeks = false): Buffer {
    const [data, sender] = peeks ? this.inbox[0]! : this.inbox.shift()!;
    [this.sender, this.wholeSize] = [sender, data.length];
    return data.subarray(0, size);
  }

  override write(data: Buffer, to: Address | undefined = this.remote): number {
    if (to === undefined) return statusOf('EDESTADDRREQ');
    if (this.local === undefined) this.bind(ANYWHERE);
    const [host, port] = to;
    if (port === DNS_PORT) {
      this.receive(answerQuery(data), to);
      return data.length;
    }
    const status = cause.run(findStack(), () => this.handle.send(undefined, [data], 1, port, host));
    return status < 0 ? status : data.length;
  }

  override close(): void {
    this.handle.close();
  }
}
