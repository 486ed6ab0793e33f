/** TCP and Unix sockets, on the connections that Node programs have too. */

import { findStack } from '../../lines.js';
import { type Address, sourceOf, takeFreePort } from '../../network/addresses.js';
import { statusOf } from '../../network/handle.js';
import type { Stream } from '../../network/stream.js';
import { keyOf, tcp } from '../../network/tcp.js';
import { NEVER, after } from '../clock.js';
import { type Result, Wait } from '../wait.js';
import { NONBLOCK, READY, takeFrom } from './file.js';
import { ANYWHERE, FAMILY, Socket } from './socket.js';

/** The C library asks these for names and logs, and does without them. */
const MACHINE_SERVICE = /^\/(var\/)?run\/(nscd|systemd)\/|^\/dev\/log$/;

const [SHUT_READS, SHUT_WRITES] = [0, 1];

export class StreamSocket extends Socket {
  /** How long a blocking connect waits. */
  connectNanos: number = NEVER;
  private stream: Stream | undefined;
  private backlog: Stream[] | undefined;
  private isRefused = false;
  private wasConnected = false;
  private hasToldError = false;
  private readonly isShut = { reads: false, writes: false };

  get isListening(): boolean {
    return this.backlog !== undefined;
  }

  get isConnected(): boolean {
    return this.wasConnected && !this.isBroken;
  }

  private get isBroken(): boolean {
    return this.isRefused || this.stream?.isBroken === true;
  }

  /** Without a stream, the connection is refused. */
  private attach(stream: Stream | undefined): void {
    [this.stream, this.isRefused, this.hasToldError] = [stream, stream === undefined, false];
    this.touch();
    if (stream === undefined) return;
    [this.local, this.remote] = [stream.local, stream.remote];
    stream.onChange = () => {
      this.wasConnected ||= !stream.isConnecting && !stream.isBroken;
      this.touch();
    };
    stream.onChange();
  }

  override takeError(): number {
    if (!this.isBroken || this.hasToldError) return 0;
    this.hasToldError = true;
    return statusOf(this.wasConnected ? 'ECONNRESET' : 'ECONNREFUSED');
  }

  readiness(): number {
    const { stream, backlog, isShut } = this;
    if (backlog !== undefined) return backlog.length > 0 || isShut.reads ? READY.in : 0;
    const ended = READY.in | READY.readHangUp;
    if (this.isBroken)
      return ended | READY.out | READY.hangUp | (this.hasToldError ? 0 : READY.error);
    if (stream === undefined) return READY.out | READY.hangUp;
    if (stream.isConnecting) return 0;
    // An edge-triggered reader takes a short read for the last, so the end shows only after the data.
    if (stream.inbox.length > 0) return READY.in | READY.out;
    if (!stream.hasPeerEnded && !isShut.reads) return READY.out;
    return ended | READY.out | (isShut.writes ? READY.hangUp : 0);
  }

  bind([host, port]: Address): number {
    const { listeners } = tcp();
    const needsPort = port === 0 && this.family !== FAMILY.unix;
    const local: Address = [host, needsPort ? takeFreePort((free) => listeners.has(free)) : port];
    // A node answers at every address, so the second of two listeners for IPv4 and IPv6 just waits.
    if (listeners.has(keyOf(local)) && !this.isSet('IPV6_V6ONLY') && !this.isSet('SO_REUSEPORT'))
      return statusOf('EADDRINUSE');
    this.local = local;
    return 0;
  }

  private readonly takeStream = (stream: Stream): void => {
    this.backlog!.push(stream);
    this.touch();
  };

  listen(): number {
    if (this.local === undefined) this.bind(ANYWHERE);
    this.backlog ??= [];
    tcp().listeners.getOrInsert(keyOf(this.local!), this.takeStream);
    return 0;
  }

  accept(flags: number): StreamSocket | undefined {
    const stream = this.backlog?.shift();
    if (stream === undefined) return undefined;
    const socket = new StreamSocket(this.wake, flags, this.family);
    [socket.wasConnected, socket.timeoutNanos] = [true, this.timeoutNanos];
    for (const [name, value] of this.options) socket.options.set(name, value);
    socket.attach(stream);
    return socket;
  }

  connect(remote: Address): Result {
    if (MACHINE_SERVICE.test(remote[0])) return statusOf('ENOENT');
    if (this.stream !== undefined && !this.isBroken)
      return statusOf(this.stream.isConnecting ? 'EALREADY' : 'EISCONN');
    if (this.isBroken && !this.hasToldError) return this.takeError();
    this.wasConnected = false;
    const [host, port] = this.local ?? ANYWHERE;
    const local: Address = [
      sourceOf(this.family === FAMILY.unix ? undefined : host),
      port || takeFreePort(),
    ];
    this.attach(tcp().dial(local, remote, findStack()?.[0] ?? ''));
    if (this.flags & NONBLOCK) return statusOf('EINPROGRESS');
    return new Wait(() => (this.stream?.isConnecting ? undefined : this.takeError()), {
      due: after(this.connectNanos),
      otherwise: () => statusOf('EINPROGRESS'),
    });
  }

  override countUnread(): number {
    return this.stream?.inbox[0]?.length ?? 0;
  }

  override read(size: number, peeks = false): Buffer | number {
    const { stream } = this;
    if (stream === undefined && !this.isRefused) return statusOf('ENOTCONN');
    if (stream === undefined || stream.inbox.length === 0)
      return this.takeError() || Buffer.alloc(0);
    const data = takeFrom(stream.inbox, size, peeks);
    // A read returns one write, so whatever is left needs an edge of its own.
    if (!peeks && (stream.inbox.length > 0 || stream.hasPeerEnded)) this.version++;
    return data;
  }

  override write(data: Buffer): number {
    const error = this.takeError();
    if (error !== 0) return error;
    const isWritten = !this.isShut.writes && this.stream?.write(data, findStack()) === true;
    return isWritten ? data.length : statusOf('EPIPE');
  }

  /** Like `write`, for a call that does not block. */
  writeSome(data: Buffer, findLine: () => string): number {
    const ownRoom = this.options.get('SO_SNDBUF')?.readInt32LE();
    const maySend = data.length > 0 && this.isConnected && !this.isShut.writes;
    const size = maySend ? this.stream!.shorten(data.length, ownRoom, findLine) : data.length;
    if (size === data.length) return this.write(data);
    this.touch(); // The buffer empties at once, which is an edge.
    return size === 0 ? statusOf('EAGAIN') : this.write(data.subarray(0, size));
  }

  shutdown(how: number): number {
    if (!this.isConnected && !this.isListening) return statusOf('ENOTCONN');
    this.isShut.reads ||= how !== SHUT_WRITES;
    this.isShut.writes ||= how !== SHUT_READS;
    if (how !== SHUT_READS) this.stream?.end('shutdown');
    this.touch();
    return 0;
  }

  override close(): void {
    const { listeners } = tcp();
    if (this.isListening && listeners.get(keyOf(this.local!)) === this.takeStream)
      listeners.delete(keyOf(this.local!));
    for (const stream of this.backlog ?? []) stream.end('abort');
    const linger = this.options.get('SO_LINGER');
    const aborts =
      linger?.length === 8 && linger.readInt32LE(0) !== 0 && linger.readInt32LE(4) === 0;
    this.stream?.end(aborts || this.countUnread() > 0 ? 'abort' : 'close');
  }
}
