/** How a message appears in a report, and its kind, by which the search tells phases apart. */

import { truncateText } from '../../../../src/base/truncate-text.js';
import { findString, showStruct } from './structs.js';

export interface Label {
  readonly type: string;
  readonly text: string;
}

const MAX_TEXT_LENGTH = 300;
const MAX_KIND_LENGTH = 40;
const MAX_READ_BYTES = 4096;

const HTTP_HEAD = /^(?:(?<request>[A-Z]+ (?<target>\S+)) HTTP\/\S+|HTTP\/\S+ (?<status>\d+))/;
const NAMED_KIND = /\b(?:\w*type|kind|op|cmd|command|action|method(?:Name)?|phase)\W+(\w[\w.-]*)/i;

const HTTP2_PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
const HTTP2_HEAD_BYTES = 9;
const HTTP2_FRAMES = 'data headers priority reset settings push ping goaway window'.split(' ');

/** It matches no client's value, such as `x` or `v12`. */
const WORDS = /(?<![A-Za-z_])(?:[A-Za-z]{2}[A-Za-z_]*|P?[12][abAB]\b)/g;

export const labelOfControl = (kind: string, port: number): Label => ({
  type: `tcp-${kind}`,
  text: `TCP ${kind} (port ${port})`,
});

/** A client masks its WebSocket frames at random, so each would get a kind of its own. */
function readWebSocketFrame(data: Buffer): Buffer {
  const [first = 0, second = 0] = data;
  const size = second & 0x7f;
  const headBytes = size < 126 ? 2 : size === 126 ? 4 : 10;
  if ((first & 0xf0) !== 0x80) return data;
  if (second < 0x80) return data.subarray(headBytes);
  const mask = data.subarray(headBytes, headBytes + 4);
  return Buffer.from(data.subarray(headBytes + 4).map((byte, index) => byte ^ mask[index % 4]!));
}

/** Returns the name of each HTTP/2 frame, and the bytes of all DATA frames. */
function readHttp2Frames(data: Buffer): [names: string[], body: Buffer] {
  const [names, bodies]: [string[], Buffer[]] = [[], []];
  let at = data.indexOf(HTTP2_PREFACE) === 0 ? HTTP2_PREFACE.length : 0;
  while (at + HTTP2_HEAD_BYTES <= data.length) {
    const [size, name = 'frame'] = [data.readUIntBE(at, 3), HTTP2_FRAMES[data[at + 3]!]];
    at += HTTP2_HEAD_BYTES + size;
    names.push(name);
    if (name === 'data') bodies.push(data.subarray(at - size, at));
  }
  return [names, Buffer.concat(bodies).subarray(0, MAX_READ_BYTES)];
}

/** Labels what a program sends in one datagram, or in the segments of one connection. */
export class Labeller {
  /** Only for HTTP/2: the paths of the requests that are yet to be sent, which it compresses. */
  http2Paths: string[] | undefined;
  private isWebSocket = false;
  private requestKind = 'http';

  /** An HTTP reply is named after its request. */
  noteReceived({ type }: Label): void {
    if (!/^(tcp|http2)-/.test(type)) this.requestKind = type;
  }

  private labelHttp2(data: Buffer, unsent: string[]): Label {
    const [names, body] = readHttp2Frames(data);
    const paths = unsent.splice(0, names.filter((name) => name === 'headers').length);
    const isReply = names.includes('headers') && paths.length === 0;
    const type = isReply ? `${this.requestKind}-reply` : paths[0]?.match(WORDS)?.at(-1);
    const bytes = body.toString('latin1').replaceAll(/[^ -~]/g, '.');
    const text = [paths.join(' ') || `HTTP/2 ${[...new Set(names)].join(', ')}`, bytes].join(' ');
    return {
      type: truncateText(type ?? `http2-${names[0]}`, MAX_KIND_LENGTH),
      text: truncateText(text.trim(), MAX_TEXT_LENGTH),
    };
  }

  /** Only a native program sends its memory as it is. Saved schedules fix the labels of the others. */
  label(data: Buffer, isMemory = false): Label {
    if (this.http2Paths !== undefined) return this.labelHttp2(data, this.http2Paths);
    const front = data.subarray(0, MAX_READ_BYTES);
    const whole = (this.isWebSocket ? readWebSocketFrame(front) : front).toString('latin1');
    const { request, target, status } = HTTP_HEAD.exec(whole)?.groups ?? {};
    const firstLine = request ?? status;
    const bodyAt = firstLine === undefined ? 0 : whole.indexOf('\r\n\r\n');
    if (firstLine !== undefined)
      this.isWebSocket ||= /^upgrade: websocket/im.test(whole.slice(0, bodyAt));
    const string = isMemory ? findString(whole) : undefined;
    const body = (string ?? whole.slice(bodyAt)).replaceAll(/[^!-~]+/g, ' ').trim();
    const route = target?.split('?')[0]!.match(WORDS)?.slice(0, 2).join('/');
    const type =
      status === undefined
        ? (NAMED_KIND.exec(body)?.[1] ?? route ?? body.match(WORDS)?.[0] ?? 'data')
        : `${this.requestKind}-reply`;
    const struct =
      isMemory && type === 'data' && string === undefined ? showStruct(front) : undefined;
    const text = struct ?? `${firstLine ?? ''} ${body}`.trim();
    return {
      type: truncateText(type, MAX_KIND_LENGTH),
      text: text === '' ? `${data.length} bytes` : truncateText(text, MAX_TEXT_LENGTH),
    };
  }
}
