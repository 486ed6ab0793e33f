/**
 * Gives Node's own net.Socket and net.Server a simulated handle. All that lies above it, such as
 * node:http, node:http2 and `fetch`, is the real code.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import net from 'node:net';
import { limit, refusing } from '../failures.js';
import { type Stack, findOwnLine } from '../frames.js';
import { noteWrite, takeWrite } from '../lines.js';
import { Timeout } from '../runtime/timers.js';
import { current, findRunning, perStart } from '../start.js';
import {
  type Address,
  type Binding,
  chooseSocket,
  collide,
  describeAddress,
  nameOf,
  sourceOf,
  takeFreePort,
} from './addresses.js';
import { Handle, acceptOptions, findMember, statusOf, systemError } from './handle.js';
import type { Stream } from './stream.js';
import { keyOf, tcp } from './tcp.js';

interface Request {
  oncomplete(...args: unknown[]): void;
}

interface PrivateSocket extends net.Socket {
  _handle: unknown;
  _httpMessage?: object | null;
  _pendingData: unknown;
  _pendingEncoding: string;
  parser?: { remove?(): void; close?(): void } | null;
  _reset(): void;
}

type Chunk = { readonly chunk: Buffer | string; readonly encoding: BufferEncoding };
type Done = (error?: Error) => void;

/** libuv's flags for binding a TCP socket. */
const IPV6_ONLY = 1;
const REUSE_PORT = 2;

const listenerHandles = perStart(() => new Set<ListenerHandle>());

const listListeners = (address: Address): ListenerHandle[] =>
  [...listenerHandles()].filter(({ binding }) => keyOf(binding.address) === keyOf(address));

const isInUse = (wanted: Binding): boolean =>
  listListeners(wanted.address).some(({ binding }) => collide(binding, wanted));

/** What a server accepts does not belong to the client that dialed. */
const inEmptyContext = AsyncLocalStorage.snapshot();

/** An HTTP parser is a strong root, which would keep the whole of an ended start alive. */
const openHandles = perStart((start) => {
  const handles = new Set<SocketHandle>();
  start.atEnd.push(() => {
    for (const { socket } of handles) {
      socket?.parser?.remove?.();
      socket?.parser?.close?.();
    }
  });
  return handles;
});

const idleTimers = new WeakMap<object, Timeout>();

class SocketHandle extends Handle {
  reading = false;
  bytesRead = 0;
  bytesWritten = 0;
  writeQueueSize = 0;
  socket: PrivateSocket | undefined;
  stream: Stream | undefined;
  private connecting: Request | undefined;
  private bound: Address | undefined;
  private hasEnded = false;
  private isDue = false;
  private readonly inOwnContext = AsyncLocalStorage.snapshot();

  /** `line` is that of the program's call. */
  constructor(private readonly line = '') {
    super();
    openHandles().add(this);
  }

  attach(stream: Stream | undefined): void {
    this.stream = stream;
    if (stream !== undefined) stream.onChange = () => this.schedule();
    this.schedule();
  }

  connect(request: Request, host: string, port = 0): number {
    if (this.start.hasEnded) return 0;
    this.connecting = request;
    const [localHost, localPort = 0] = this.bound ?? [];
    const local: Address = [sourceOf(localHost), localPort || takeFreePort()];
    this.attach(tcp().dial(local, [nameOf(host), port], this.line));
    return 0;
  }

  connect6(request: Request, host: string, port: number): number {
    return this.connect(request, host, port);
  }

  bind(host: string, port = 0): number {
    this.bound = [host, port];
    const isTaken = isInUse({ address: this.bound, isIpv6Only: false, sharesPort: false });
    return isTaken ? statusOf('EADDRINUSE') : 0;
  }

  bind6(host: string, port?: number): number {
    return this.bind(host, port);
  }

  private schedule(): void {
    if (this.isDue) return;
    this.isDue = true;
    this.inOwnContext(() =>
      this.start.soon(() => {
        this.isDue = false;
        if (!this.hasEnded) this.passOnNext();
      }),
    );
  }

  /** Like the event loop, it gives the socket one event at a time. */
  private passOnNext(): void {
    const { stream, connecting, socket } = this;
    if (connecting !== undefined && stream?.isConnecting !== true) {
      this.connecting = undefined;
      const status = stream === undefined || stream.isBroken ? statusOf('ECONNREFUSED') : 0;
      connecting.oncomplete(status, this, connecting, true, true);
    }
    if (stream === undefined || socket === undefined || !this.reading || socket.destroyed) return;
    const data = stream.inbox.shift();
    if (data !== undefined) {
      this.schedule();
      this.bytesRead += data.length;
      idleTimers.get(socket)?.refresh();
      if (!socket.push(data)) this.reading = false;
    } else if (stream.hasPeerEnded) {
      this.hasEnded = true;
      socket.push(null);
      socket.read(0);
    } else if (stream.isBroken) socket.destroy(systemError('ECONNRESET', 'read'));
  }

  readStart(): number {
    this.reading = true;
    if (this.stream !== undefined) this.schedule();
    return 0;
  }

  readStop(): number {
    this.reading = false;
    return 0;
  }

  write(data: Buffer, stack?: Stack): Error | undefined {
    if (this.start.hasEnded) return undefined;
    this.start.activity++;
    this.bytesWritten += data.length;
    return this.stream?.write(data, stack) === true ? undefined : systemError('EPIPE', 'write');
  }

  shutdown(request: Request): number {
    if (!this.start.hasEnded) this.stream?.end('shutdown');
    this.start.soon(() => request.oncomplete(0));
    return 0;
  }

  reset(callback: () => void): number {
    this.stream?.end('abort');
    this.close(callback);
    return 0;
  }

  close(callback?: () => void): void {
    if (this.start.hasEnded) return;
    this.hasEnded = true;
    this.stream?.end('close');
    if (this.socket !== undefined) idleTimers.get(this.socket)?.close();
    openHandles().delete(this);
    if (callback !== undefined) this.start.soon(callback);
  }

  useUserBuffer(): never {
    throw limit('the option `onread` of a socket');
  }

  getsockname(out: object): number {
    const local = this.stream?.local ?? this.bound;
    return local ? describeAddress(out, local) : statusOf('ENOTCONN');
  }

  getpeername(out: object): number {
    return this.stream ? describeAddress(out, this.stream.remote) : statusOf('ENOTCONN');
  }
}

class ListenerHandle extends Handle {
  /** Node sets it. */
  declare onconnection: (status: number, handle: SocketHandle) => void;
  readonly binding: Binding;
  private isListening = false;

  /** A Unix socket has its path as `host`, and a negative port. */
  constructor(host: string | null, port: number, flags = 0) {
    super();
    const isTaken = (free: number): boolean => tcp().listeners.has(free);
    this.binding = {
      address: [host ?? '::', port < 0 ? 0 : port || takeFreePort(isTaken)],
      isIpv6Only: (flags & IPV6_ONLY) !== 0,
      sharesPort: (flags & REUSE_PORT) !== 0,
    };
  }

  listen(): number {
    const { address } = this.binding;
    const isTaken = address[1] === 0 ? listListeners(address).length > 0 : isInUse(this.binding);
    if (isTaken) return statusOf('EADDRINUSE');
    this.isListening = !this.start.hasEnded;
    if (!this.isListening) return 0;
    listenerHandles().add(this);
    tcp().listeners.set(keyOf(address), (stream) =>
      inEmptyContext(() => chooseSocket(listListeners(address), stream.local[0])!.accept(stream)),
    );
    return 0;
  }

  accept(stream: Stream): void {
    this.start.soon(() => {
      const handle = new SocketHandle();
      handle.attach(stream);
      if (this.isListening) this.onconnection(0, handle);
      else handle.reset(() => undefined);
    });
  }

  getsockname(out: object): number {
    return describeAddress(out, this.binding.address);
  }

  close(callback?: () => void): void {
    const { address } = this.binding;
    if (listenerHandles().delete(this) && listListeners(address).length === 0)
      tcp().listeners.delete(keyOf(address));
    this.isListening = false;
    if (callback !== undefined) this.start.soon(callback);
  }
}

type Method = (this: PrivateSocket, ...args: never[]) => unknown;

/** Replaces a method, which the new one may call. */
function wrap(
  owner: object,
  name: string,
  create: (original: (...args: unknown[]) => unknown) => Method,
): void {
  const key = findMember(owner, name);
  Reflect.set(owner, key, create(Reflect.get(owner, key) as (...args: unknown[]) => unknown));
}

function replaceWrites(): void {
  wrap(
    net.Socket.prototype,
    '_writeGeneric',
    (original) =>
      function (
        isVector: boolean,
        data: Chunk[] | Chunk['chunk'],
        encoding: BufferEncoding,
        done: Done,
      ) {
        noteWrite(this, takeWrite(this._httpMessage));
        if (this.connecting || !(this._handle instanceof SocketHandle))
          return original.call(this, isVector, data, encoding, done);
        [this._pendingData, this._pendingEncoding] = [null, ''];
        const chunks = isVector ? (data as Chunk[]) : [{ chunk: data as Chunk['chunk'], encoding }];
        const buffers = chunks.map(({ chunk, encoding: own }) =>
          typeof chunk === 'string' ? Buffer.from(chunk, own) : chunk,
        );
        idleTimers.get(this)?.refresh();
        done(this._handle.write(Buffer.concat(buffers), takeWrite(this)));
        return undefined;
      },
  );
}

/** A socket's timeout uses Node's internal timers, which no replacement of `setTimeout` reaches. */
function replaceIdleTimers(): void {
  wrap(
    net.Socket.prototype,
    'setTimeout',
    (original) =>
      function (ms: number, callback?: () => void) {
        if (findRunning() === undefined || this.destroyed) return original.call(this, ms, callback);
        Object.assign(this, { timeout: ms });
        idleTimers.get(this)?.close();
        if (ms > 0) idleTimers.set(this, new Timeout(() => this.emit('timeout'), ms).unref());
        if (callback !== undefined) this[ms > 0 ? 'once' : 'removeListener']('timeout', callback);
        return this;
      },
  );
}

/** With `autoSelectFamily`, Node would try each address in turn with a real handle. */
function useFirstAddress(options: net.TcpSocketConnectOpts): net.TcpSocketConnectOpts {
  const { lookup } = options;
  const lookUpFirst: net.LookupFunction = (name, hints, callback) =>
    lookup!(name, hints, (error, found, family) =>
      Array.isArray(found)
        ? callback(error, found[0]?.address ?? '', found[0]?.family)
        : callback(error, found, family),
    );
  return { ...options, autoSelectFamily: false, ...(lookup && { lookup: lookUpFirst }) };
}

/** Throws if this release of Node does not fit. */
export function replaceSockets(ownerKey: PropertyKey): void {
  const { prototype } = net.Socket;
  const setHandle = Reflect.get(prototype, findMember(prototype, 'kReinitializeHandle')) as (
    handle: SocketHandle,
  ) => void;
  findMember(prototype, '_reset');
  Object.defineProperty(SocketHandle.prototype, ownerKey, {
    get(this: SocketHandle) {
      return this.socket;
    },
    set(this: SocketHandle, socket: PrivateSocket) {
      this.socket = socket;
    },
  });
  acceptOptions(SocketHandle.prototype, ['setNoDelay', 'setKeepAlive']);
  acceptOptions(ListenerHandle.prototype, ['fchmod']);
  const normalize = Reflect.get(net, findMember(net, '_normalizeArgs')) as (
    args: unknown[],
  ) => [net.TcpSocketConnectOpts, unknown];
  Object.assign(net, {
    BoundSocket: refusing('net.BoundSocket. Give the address to `listen` or `connect` instead'),
  });
  wrap(
    prototype,
    'connect',
    (original) =>
      function (...args: unknown[]) {
        if ('encrypted' in this) throw limit('TLS. Configure the program to connect without it');
        // `net.connect` passes a list that it has normalized already.
        const [options, listener] = normalize(args.flat());
        const line = current().step.faults.refusal === true ? findOwnLine() : '';
        if (this._handle === null || this.destroyed) setHandle.call(this, new SocketHandle(line));
        return original.call(this, useFirstAddress(options), listener);
      },
  );
  wrap(
    prototype,
    'resetAndDestroy',
    () =>
      function () {
        if (this.connecting) this.once('connect', () => this._reset());
        else this._reset();
        return this;
      },
  );
  wrap(
    net.Server.prototype,
    '_listen2',
    (original) =>
      function (host: string | null, port: number, ...rest: (number | undefined)[]) {
        const [_family, _backlog, descriptor, flags] = rest;
        if (descriptor !== undefined)
          throw limit('a socket that the program inherits. Configure it to listen on a port');
        if ('setSecureContext' in this)
          throw limit('TLS. Configure the program to listen without it');
        this._handle = new ListenerHandle(host, port, flags);
        return original.call(this, host, port, ...rest);
      },
  );
  replaceWrites();
  replaceIdleTimers();
}
