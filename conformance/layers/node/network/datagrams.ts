/** Gives Node's own dgram.Socket a simulated handle. */

import { AsyncLocalStorage } from 'node:async_hooks';
import dgram from 'node:dgram';
import dns from 'node:dns';
import { cause, findStack, isExplaining } from '../lines.js';
import { clientWork, perStart } from '../start.js';
import {
  type Address,
  describeAddress,
  findNode,
  isGroup,
  nameOf,
  sourceOf,
  takeFreePort,
} from './addresses.js';
import { Handle, acceptOptions, findMember, statusOf } from './handle.js';
import { Labeller } from './labels.js';

const MAX_BYTES = 65_507;

export interface Datagram {
  readonly udp: string;
  readonly from: Address;
  readonly to: Address;
}

interface PrivateState {
  handle: { close(): void };
  reuseAddr?: boolean;
  /** The calls of `send` that wait until the socket is bound. */
  queue?: (() => void)[];
}

const boundHandles = perStart(() => new Set<DatagramHandle>());

export const awaitsDatagrams = (): boolean => boundHandles().size > 0;

class DatagramHandle extends Handle {
  /** Node sets it. */
  declare onmessage: (size: number, handle: this, data: Buffer, from: object) => void;
  private address: Address = ['0.0.0.0', 0];
  private peer: Address | undefined;
  private readonly groups = new Set<string>();
  private readonly inOwnContext = AsyncLocalStorage.snapshot();

  constructor(private readonly sharesPort: boolean) {
    super();
  }

  lookup(host: string | undefined, callback: () => void): void {
    dns.lookup(host ?? 'localhost', callback);
  }

  bind(host: string, port: number): number {
    const isTaken = (wanted: number): boolean =>
      boundHandles()
        .values()
        .some(({ address }) => address[1] === wanted);
    if (port > 0 && isTaken(port) && !this.sharesPort) return statusOf('EADDRINUSE');
    this.address = [host, port || takeFreePort(isTaken)];
    boundHandles().add(this);
    return 0;
  }

  connect(host: string, port: number): number {
    this.peer = [nameOf(host), port];
    return 0;
  }

  disconnect(): number {
    this.peer = undefined;
    return 0;
  }

  addMembership(group: string): number {
    this.groups.add(group);
    return 0;
  }

  dropMembership(group: string): number {
    this.groups.delete(group);
    return 0;
  }

  /** A result above 0 says that the datagram has left at once. */
  send(_request: unknown, chunks: Buffer[], _count: number, port: number, ip: string): number {
    const { start } = this;
    const data = Buffer.concat(chunks);
    if (data.length > MAX_BYTES) return statusOf('EMSGSIZE');
    const to = this.peer ?? [nameOf(ip), port];
    const from: Address = [sourceOf(this.address[0]), this.address[1]];
    const wire: Datagram = { udp: data.toString('base64'), from, to };
    const peers = isGroup(to[0]) ? start.host.nodes : [findNode(to) ?? []].flat();
    for (const peer of start.hasEnded ? [] : peers)
      if (peer === start.host.id && clientWork.getStore() && !isGroup(to[0])) receiveDatagram(wire);
      else start.send(peer, new Labeller().label(data), wire, wire.udp.length, cause.getStore());
    return data.length + 1;
  }

  /** Returns true if the datagram is for this socket. */
  offer({ udp, from, to: [host, port] }: Datagram): boolean {
    const hears = !isGroup(host) || host.endsWith('.255') || this.groups.has(host);
    if (port !== this.address[1] || !hears || (this.peer && this.peer[1] !== from[1])) return false;
    const [data, sender] = [Buffer.from(udp, 'base64'), {}];
    describeAddress(sender, from);
    this.inOwnContext(() =>
      this.start.soon(() => {
        if (boundHandles().has(this)) this.onmessage(data.length, this, data, sender);
      }),
    );
    return true;
  }

  getsockname(out: object): number {
    return describeAddress(out, this.address);
  }

  getpeername(out: object): number {
    return describeAddress(out, this.peer!);
  }

  close(): void {
    boundHandles().delete(this);
  }
}

export function receiveDatagram(datagram: Datagram): void {
  for (const handle of [...boundHandles()].reverse())
    if (handle.offer(datagram) && !isGroup(datagram.to[0])) return;
}

/** Returns the key under which a handle has its socket. Throws if this release of Node does not fit. */
export function replaceDatagrams(): PropertyKey {
  const sample = dgram.createSocket('udp4');
  const stateKey = findMember(sample, 'state symbol');
  const stateOf = (socket: object): PrivateState => Reflect.get(socket, stateKey) as PrivateState;
  const ownerKey = findMember(stateOf(sample).handle, 'owner_symbol');
  sample.close();
  acceptOptions(DatagramHandle.prototype, [
    ...['recvStart', 'recvStop', 'bufferSize', 'getSendQueueCount', 'getSendQueueSize'],
    ...[
      'setBroadcast',
      'setTTL',
      'setMulticastTTL',
      'setMulticastLoopback',
      'setMulticastInterface',
    ],
  ]);
  const send = Reflect.get(dgram.Socket.prototype, 'send') as (...args: unknown[]) => void;
  dgram.Socket.prototype.send = function (this: object, ...args: unknown[]): void {
    if (!isExplaining()) {
      send.apply(this, args);
      return;
    }
    const [state, stack] = [stateOf(this), findStack() ?? cause.getStore()];
    const waitingCount = state.queue?.length ?? 0;
    cause.run(stack, () => send.apply(this, args));
    const waiting = state.queue?.[waitingCount];
    if (waiting !== undefined) state.queue![waitingCount] = () => cause.run(stack, waiting);
  };
  const RealSocket = dgram.Socket as unknown as new (...args: unknown[]) => object;
  function Socket(...args: unknown[]): object {
    const socket = new RealSocket(...args);
    const state = stateOf(socket);
    state.handle.close();
    state.handle = Object.assign(new DatagramHandle(state.reuseAddr === true), {
      [ownerKey]: socket,
    });
    return socket;
  }
  Socket.prototype = dgram.Socket.prototype;
  Object.assign(dgram, { Socket, createSocket: Socket });
  return ownerKey;
}
