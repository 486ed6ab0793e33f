/** Gives Node's own dgram.Socket a simulated handle. */

import { AsyncLocalStorage } from 'node:async_hooks';
import dgram from 'node:dgram';
import dns from 'node:dns';
import { refusing } from '../failures.js';
import { cause, findStack, isExplaining } from '../lines.js';
import { clientWork, perStart } from '../start.js';
import {
  type Address,
  type Binding,
  chooseSocket,
  collide,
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
const DEFAULT_BUFFER_BYTES = 212_992;

export interface Datagram {
  readonly udp: string;
  readonly from: Address;
  readonly to: Address;
}

type Lookup = (host: string | undefined, callback: () => void) => void;

interface PrivateState {
  /** Null once the socket is closed. */
  handle: { close(): void; lookup: Lookup } | null;
  reuseAddr?: boolean;
  reusePort?: boolean;
  ipv6Only?: boolean;
  /** The calls of `send` that wait until the socket is bound. */
  queue?: (() => void)[];
}

const isBroadcast = (ip: string): boolean => ip.endsWith('.255');

const boundHandles = perStart(() => new Set<DatagramHandle>());

export const awaitsDatagrams = (): boolean => boundHandles().size > 0;

export class DatagramHandle extends Handle {
  /** Node sets it. */
  declare onmessage: (size: number, handle: this, data: Buffer, from: object) => void;
  binding: Binding;
  private peer: Address | undefined;
  private readonly groups = new Set<string>();
  private hearsItself = true;
  private readonly bufferSizes = { receiving: DEFAULT_BUFFER_BYTES, sending: DEFAULT_BUFFER_BYTES };
  private readonly inOwnContext = AsyncLocalStorage.snapshot();

  constructor(
    { reuseAddr, reusePort, ipv6Only }: Partial<PrivateState>,
    readonly lookup: Lookup = (host, callback) => dns.lookup(host ?? 'localhost', callback),
  ) {
    super();
    this.binding = {
      address: ['0.0.0.0', 0],
      isIpv6Only: ipv6Only === true,
      sharesPort: reuseAddr === true || reusePort === true,
    };
  }

  private get address(): Address {
    return this.binding.address;
  }

  bind(host: string, port: number): number {
    const others = [...boundHandles()];
    const isTaken = (free: number): boolean => others.some(({ address }) => address[1] === free);
    const wanted: Binding = { ...this.binding, address: [host, port || takeFreePort(isTaken)] };
    if (others.some(({ binding }) => collide(binding, wanted))) return statusOf('EADDRINUSE');
    this.binding = wanted;
    boundHandles().add(this);
    return 0;
  }

  /** A size of 0 only asks. No buffer ever overflows. */
  bufferSize(size: number, isReceiving: boolean): number {
    const side = isReceiving ? 'receiving' : 'sending';
    if (size > 0) this.bufferSizes[side] = size;
    return this.bufferSizes[side];
  }

  setMulticastLoopback(flag: number): number {
    this.hearsItself = flag !== 0;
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
    const skipsItself = !this.hearsItself && !isBroadcast(to[0]);
    const peers = isGroup(to[0])
      ? start.host.nodes.filter((node) => node !== start.host.id || !skipsItself)
      : [findNode(to) ?? []].flat();
    for (const peer of start.hasEnded ? [] : peers)
      if (peer === start.host.id && clientWork.getStore() && !isGroup(to[0])) receiveDatagram(wire);
      else
        start.send(
          peer,
          new Labeller().label(data, start.isNative),
          wire,
          wire.udp.length,
          cause.getStore(),
        );
    return data.length + 1;
  }

  hears({ from, to: [host, port] }: Datagram): boolean {
    const isMember = !isGroup(host) || isBroadcast(host) || this.groups.has(host);
    return port === this.address[1] && isMember && (!this.peer || this.peer[1] === from[1]);
  }

  receive({ udp, from }: Datagram): void {
    const [data, sender] = [Buffer.from(udp, 'base64'), {}];
    describeAddress(sender, from);
    this.inOwnContext(() =>
      this.start.soon(() => {
        if (boundHandles().has(this)) this.onmessage(data.length, this, data, sender);
      }),
    );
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
  const [host] = datagram.to;
  const hearing = [...boundHandles()].reverse().filter((handle) => handle.hears(datagram));
  for (const handle of isGroup(host) ? hearing : [chooseSocket(hearing, host)])
    handle?.receive(datagram);
}

/** Returns the key under which a handle has its socket. Throws if this release of Node does not fit. */
export function replaceDatagrams(): PropertyKey {
  const sample = dgram.createSocket('udp4');
  const stateKey = findMember(sample, 'state symbol');
  const stateOf = (socket: object): PrivateState => Reflect.get(socket, stateKey) as PrivateState;
  const ownerKey = findMember(stateOf(sample).handle!, 'owner_symbol');
  sample.close();
  acceptOptions(DatagramHandle.prototype, [
    ...['recvStart', 'recvStop', 'getSendQueueCount', 'getSendQueueSize'],
    ...['setBroadcast', 'setTTL', 'setMulticastTTL', 'setMulticastInterface'],
  ]);
  Object.assign(DatagramHandle.prototype, {
    addSourceSpecificMembership: refusing('source-specific multicast. Use `addMembership` instead'),
  });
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
    // A signal that is already aborted has closed it.
    if (state.handle === null) return socket;
    state.handle.close();
    const hasOwnLookup = (args[0] as Partial<dgram.SocketOptions>).lookup !== undefined;
    const handle = new DatagramHandle(state, hasOwnLookup ? state.handle.lookup : undefined);
    state.handle = Object.assign(handle, { [ownerKey]: socket });
    return socket;
  }
  Socket.prototype = dgram.Socket.prototype;
  Object.assign(dgram, { Socket, createSocket: Socket });
  return ownerKey;
}
