/** Follows an HTTP/2 connection, whose headers refer to earlier ones, and shows its gRPC calls. */

import { createRequire } from 'node:module';
import type { Duplex } from 'node:stream';
import { inflate, showBodies } from './payload.js';
import { listFieldNumbers, showProtobuf } from './protobuf.js';
import { attempt, ensure, MAX_PAYLOAD_BYTES, quote, Reader, showBytes, textOf } from './values.js';

const require = createRequire(import.meta.url);

type Decompressor = Duplex & { execute(): void };
interface Hpack {
  readonly decompressor: { create(options: { table: { maxSize: number } }): Decompressor };
}

const PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
const FRAMES = 'data headers priority reset settings push ping goaway window continuation'.split(
  ' ',
);
const [END_HEADERS, PADDED, PRIORITY] = [0x04, 0x08, 0x20];
const [FRAME_HEAD_BYTES, GRPC_HEAD_BYTES] = [9, 5];
/** A text has no room for more messages of one stream. */
const MAX_MESSAGES = 16;
const NOTHING: Buffer = Buffer.alloc(0);

/** These may parse as protobuf by chance, but a real message hardly begins with a field above 7. */
const WORDS = /^([A-Za-z]+)[ -~]*$/;

export const beginsHttp2 = (bytes: Buffer): boolean =>
  bytes.toString('latin1', 0, PREFACE.length) === PREFACE;

export interface Call {
  readonly name: string;
  readonly isGrpc: boolean;
}

function showGrpcMessage(bytes: Buffer, isCompressed: boolean): string {
  const body = (isCompressed ? inflate(bytes) : undefined) ?? bytes;
  if (WORDS.test(body.toString('latin1'))) return showBytes(body);
  return attempt(() => showProtobuf(body, false)) ?? showBodies(body) ?? showBytes(body);
}

interface Frame {
  readonly kind: string;
  readonly flags: number;
  readonly stream: number;
  readonly content: Buffer;
}

function takeFrame(reader: Reader): Frame {
  const size = reader.unsigned(3, 'big');
  const [kind = 'frame', flags] = [FRAMES[reader.unsigned(1)], reader.unsigned(1)];
  return { kind, flags, stream: reader.unsigned(4, 'big'), content: reader.take(size) };
}

/**
 * Names the kind of some whole frames, and throws for other bytes. A call's path cannot be read without
 * all earlier headers, so the fields of its first message stand for it.
 */
export function kindOfFrames(bytes: Buffer): string {
  const fresh = beginsHttp2(bytes) ? bytes.subarray(PREFACE.length) : bytes;
  const frames = new Reader(fresh).all(takeFrame);
  ensure(frames.every(({ kind }) => kind !== 'frame' && kind !== 'push'));
  ensure(frames.every(({ kind, stream }) => kind !== 'data' || stream > 0));
  const data = frames.find(({ kind, content }) => kind === 'data' && content.length > 0)?.content;
  if (data === undefined)
    return frames.some(({ kind }) => kind === 'headers') ? 'headers' : 'upkeep';
  const fields = attempt(() => {
    const body = new Reader(data.subarray(GRPC_HEAD_BYTES)).take(data.readUInt32BE(1));
    return WORDS.exec(body.toString('latin1'))?.[1] ?? listFieldNumbers(body).join();
  });
  return `data ${fields ?? ''}`;
}

/** One direction of a connection. After it has thrown, it has lost its place for good. */
export class Http2Sender {
  private readonly calls: Map<number, Call>;
  private readonly isClient: boolean;
  private readonly decompressor: Decompressor;
  private unread = NOTHING;
  private readonly unreadData = new Map<number, Buffer>();
  private isLost = false;

  /** Both directions share `calls`, by stream. */
  constructor(calls: Map<number, Call>, isClient: boolean) {
    this.calls = calls;
    this.isClient = isClient;
    const { decompressor } = require('hpack.js') as Hpack;
    this.decompressor = decompressor.create({ table: { maxSize: MAX_PAYLOAD_BYTES } });
  }

  show(bytes: Buffer): string {
    ensure(!this.isLost);
    this.isLost = true;
    const fresh = beginsHttp2(bytes) ? bytes.subarray(PREFACE.length) : bytes;
    const reader = new Reader(Buffer.concat([this.unread, fresh]));
    const kinds = new Set<string>();
    const shown = new Map<number, string[]>();
    while (
      reader.rest.length >= FRAME_HEAD_BYTES &&
      reader.rest.length >= FRAME_HEAD_BYTES + reader.rest.readUIntBE(0, 3)
    ) {
      const { kind, flags, stream, content } = takeFrame(reader);
      const texts = this.readFrame(kind, flags, stream, new Reader(content));
      kinds.add(kind);
      if (texts !== undefined)
        shown.set(stream, [...(shown.get(stream) ?? []), ...texts].slice(0, MAX_MESSAGES));
    }
    this.unread = reader.rest;
    this.isLost = false;
    const calls = [...shown].map(([stream, texts]) => {
      const name = this.calls.get(stream)?.name ?? 'HTTP/2';
      return [name, ...(this.isClient ? [] : ['reply']), ...texts].join(' ');
    });
    return calls.join('; ') || `HTTP/2 ${[...kinds].join(', ')}`.trim();
  }

  /** Returns undefined for a frame that only maintains the connection. */
  private readFrame(
    kind: string,
    flags: number,
    stream: number,
    frame: Reader,
  ): string[] | undefined {
    if (kind === 'reset') return ['(reset)'];
    if (!['data', 'headers', 'continuation'].includes(kind)) return undefined;
    const padding = flags & PADDED ? frame.unsigned(1) : 0;
    if (flags & PRIORITY) frame.take(5);
    const content = frame.take(frame.rest.length - padding);
    if (kind === 'data') return this.readData(stream, content);
    this.decompressor.write(content);
    return flags & END_HEADERS ? this.readHeaders(stream) : [];
  }

  private readHeaders(stream: number): string[] {
    this.decompressor.execute();
    const headers = new Map<string, string>();
    type Header = { name: string; value: string } | null;
    for (let header: Header; (header = this.decompressor.read() as Header) !== null;)
      headers.set(header.name, header.value);
    const path = headers.get(':path');
    if (path !== undefined) {
      const isGrpc = headers.get('content-type')?.startsWith('application/grpc') === true;
      const name = isGrpc ? path.split('.').at(-1)! : `${headers.get(':method')} ${path}`;
      this.calls.set(stream, { name: name.replace(/^\//, ''), isGrpc });
    }
    const [status = '200', code = '0'] = [headers.get(':status'), headers.get('grpc-status')];
    if (code === '0') return status === '200' ? [] : [status];
    const reason = headers.get('grpc-message') ?? '';
    return [`error ${code}`, quote(attempt(() => decodeURIComponent(reason)) ?? reason)];
  }

  private readData(stream: number, data: Buffer): string[] {
    if (data.length === 0) return [];
    if (this.calls.get(stream)?.isGrpc !== true)
      return [textOf(data) ?? showBodies(data) ?? showBytes(data)];
    const reader = new Reader(Buffer.concat([this.unreadData.get(stream) ?? NOTHING, data]));
    const texts: string[] = [];
    while (
      reader.rest.length >= GRPC_HEAD_BYTES &&
      reader.rest.length >= GRPC_HEAD_BYTES + reader.rest.readUInt32BE(1)
    ) {
      const isCompressed = reader.unsigned(1) === 1;
      const message = reader.take(reader.unsigned(4, 'big'));
      const isSkipped = message.length > MAX_PAYLOAD_BYTES || texts.length >= MAX_MESSAGES;
      texts.push(isSkipped ? `<${message.length} bytes>` : showGrpcMessage(message, isCompressed));
    }
    this.unreadData.set(stream, reader.rest);
    return texts;
  }
}
