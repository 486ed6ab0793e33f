/** What node:http2 needs beyond a simulated socket. */

import { once } from 'node:events';
import type {
  ClientHttp2Session,
  Http2Session,
  Http2Stream,
  ServerHttp2Session,
  ServerStreamResponseOptions,
} from 'node:http2';
import type { Socket } from 'node:net';
import { promisify } from 'node:util';
import { noteWrite } from '../lines.js';
import { Timeout } from '../runtime/timers.js';
import { Connection } from './connection.js';
import { statusOf } from './handle.js';

type Pong = (error: Error | null, durationMs: number, payload: Buffer<ArrayBuffer>) => void;

/** Only a client's has `request`. */
type Session = Http2Session & Partial<Pick<ClientHttp2Session, 'request'>>;

const PING_BYTES = 8;

/** A ping would carry the real clock, and be timed by it. */
function replacePing(session: Http2Session): void {
  const ping = session.ping.bind(session);
  session.ping = (payload: NodeJS.ArrayBufferView | Pong, callback: Pong = payload as Pong) => {
    const sentMs = performance.now();
    return ping(
      ArrayBuffer.isView(payload) ? payload : Buffer.alloc(PING_BYTES),
      (error, _, echo) => callback(error, performance.now() - sentMs, echo),
    );
  };
}

/** Node wraps a simulated socket, and the wrapper asserts where a real handle would fail a write. */
function failLateWrites({ socket }: Http2Session): void {
  const { doWrite } = Object.getPrototypeOf(socket) as { doWrite: (...args: unknown[]) => number };
  Object.assign(socket, {
    doWrite(this: Socket & { stream: Socket }, ...args: unknown[]): number {
      const hasEnded = this.writableEnded || !this.stream.writable;
      return hasEnded ? statusOf('EPIPE') : doWrite.apply(this, args);
    },
  });
}

/** Tells the connection's labeller what it cannot read from the bytes. */
function notePaths(session: Session): void {
  const socket = Reflect.get(session.socket, 'stream') as Socket;
  const paths: string[] = [];
  const share = (): void => {
    const stream: unknown = Reflect.get(Object(Reflect.get(socket, '_handle')) as object, 'stream');
    if (stream instanceof Connection) stream.labeller.http2Paths = paths;
  };
  share();
  // A client's socket may still be looking up its peer.
  socket.once('connect', share);
  const request = session.request?.bind(session);
  if (request !== undefined)
    session.request = (headers, options) => {
      noteWrite(socket);
      paths.push(String(Reflect.get(headers ?? {}, ':path') ?? '/'));
      return request(headers, options);
    };
}

/** Their own timeouts use Node's internal timers. Here any data on the connection counts as activity. */
function replaceTimeout<Target extends Http2Session | Http2Stream>(
  target: Target,
  socket: Socket,
): Target {
  let timeout: Timeout | undefined;
  const refresh = (): void => void timeout?.refresh();
  target.once('close', () => {
    timeout?.close();
    socket.off('data', refresh);
  });
  target.setTimeout = (ms: number, callback?: () => void) => {
    timeout?.close();
    socket.off('data', refresh);
    if (ms === 0) return target;
    timeout = new Timeout(() => target.emit('timeout'), ms).unref();
    socket.on('data', refresh);
    return callback === undefined ? target : target.once('timeout', callback);
  };
  return target;
}

function replaceTimeouts(session: Session): void {
  const socket = Reflect.get(session.socket, 'stream') as Socket;
  const request = session.request?.bind(session);
  replaceTimeout(session, socket);
  session.prependListener('stream', (stream: Http2Stream) => replaceTimeout(stream, socket));
  if (request !== undefined)
    session.request = (headers, options) => replaceTimeout(request(headers, options), socket);
}

/** The header Date would come from Node's private copy of the real clock. */
function dropDates(session: ServerHttp2Session): void {
  session.prependListener('stream', (stream) => {
    const respond = stream.respond.bind(stream);
    stream.respond = (headers, options) =>
      respond(headers, { ...options, sendDate: false } as ServerStreamResponseOptions);
  });
}

/** A stream's frames leave on a later tick. */
function noteResponses(session: ServerHttp2Session): void {
  const socket = Reflect.get(session.socket, 'stream') as Socket;
  session.prependListener('stream', (stream) => {
    const respond = stream.respond.bind(stream);
    stream.respond = (headers, options) => {
      respond(headers, options);
      noteWrite(socket);
    };
  });
}

function adapt(session: Session): Session {
  replacePing(session);
  failLateWrites(session);
  notePaths(session);
  replaceTimeouts(session);
  return session;
}

export function adaptHttp2(): void {
  const http2 = process.getBuiltinModule('node:http2');
  const { connect, createServer } = http2;
  const connectAdapted = (...args: Parameters<typeof connect>): Session => adapt(connect(...args));
  async function connectPromised(...args: Parameters<typeof connect>): Promise<Session> {
    const session = connectAdapted(...args);
    const socket = Reflect.get(session.socket, 'stream') as Socket;
    // The session only sees the wrapper, which counts as connected at once.
    await Promise.all([once(session, 'connect'), socket.connecting && once(socket, 'connect')]);
    return session;
  }
  Object.assign(http2, {
    connect: Object.assign(connectAdapted, { [promisify.custom]: connectPromised }),
    createServer: (...args: Parameters<typeof createServer>) =>
      createServer(...args)
        .on('session', dropDates)
        .on('session', noteResponses)
        .on('session', adapt),
  });
}
