/** Finds the bodies in what a program has sent at once, and shows them if all of it parses. */

import { unzipSync } from 'node:zlib';
import { showMsgpack } from './msgpack.js';
import { showPickles } from './pickle.js';
import { showProtobuf } from './protobuf.js';
import { attempt, ensure, MAX_PAYLOAD_BYTES, Reader, textOf } from './values.js';

type Show = (bytes: Buffer) => string;

const HTTP_HEAD = /^(?:(?<request>[A-Z]+ \S+) HTTP\/1\.\d|HTTP\/1\.\d (?<status>\d+))/;
const MAX_DECIMAL_PREFIX_BYTES = 128;

/** From the format that chance imitates least. */
const FORMATS: readonly Show[] = [showPickles, showMsgpack, showProtobuf];

const LENGTH_PREFIXES: readonly ((reader: Reader) => number)[] = [
  ...[4, 8, 2].flatMap((size) => [
    (reader: Reader) => reader.unsigned(size, 'big'),
    (reader: Reader) => reader.unsigned(size, 'little'),
  ]),
  (reader) => Number(reader.varint()),
  (reader) => {
    const front = reader.rest.toString('latin1', 0, MAX_DECIMAL_PREFIX_BYTES);
    const [prefix = '', digits] = /^ *(\d+)(?::|\r?\n| *)/.exec(front) ?? [];
    reader.take(prefix.length);
    return Number(digits);
  },
];

/** Returns undefined unless the bytes are gzip or zlib, and small enough. */
export const inflate = (bytes: Buffer): Buffer | undefined =>
  bytes[0] === 0x78 || bytes[0] === 0x1f
    ? attempt(() => unzipSync(bytes, { maxOutputLength: MAX_PAYLOAD_BYTES }))
    : undefined;

/** Lists the ways to divide the bytes into bodies. The last is a bare one. */
const listFramings = (bytes: Buffer): Buffer[][] =>
  LENGTH_PREFIXES.map((readLength) =>
    attempt(() =>
      new Reader(bytes).all((reader) => {
        const length = readLength(reader);
        ensure(length > 0);
        return reader.take(length);
      }),
    ),
  )
    .filter((bodies) => bodies !== undefined)
    .concat([[bytes]]);

/** All bodies together inflate to no more than one may. */
function inflateAll(bodies: readonly Buffer[]): Buffer[] {
  let size = 0;
  return bodies.map((body) => {
    const inflated = inflate(body) ?? body;
    ensure((size += inflated.length) <= MAX_PAYLOAD_BYTES);
    return inflated;
  });
}

/** A length, a type's number, and the end of a struct. Go's layer has the types, and shows it. */
const isGob = (bytes: Buffer): boolean =>
  bytes[0]! < bytes.length && [0x7f, 0xff].includes(bytes[1]!) && bytes.at(-1) === 0;

export function showBodies(bytes: Buffer): string | undefined {
  if (bytes.length > MAX_PAYLOAD_BYTES || textOf(bytes) !== undefined || isGob(bytes))
    return undefined;
  const framings = listFramings(bytes).map((bodies) => attempt(() => inflateAll(bodies)) ?? []);
  const binary = framings.filter((bodies) => bodies.some((body) => textOf(body) === undefined));
  for (const show of FORMATS)
    for (const bodies of binary) {
      const text = attempt(() => bodies.map((body) => show(body)).join('; '));
      if (text !== undefined) return text;
    }
  return undefined;
}

function joinChunks(bytes: Buffer): Buffer {
  const chunks = new Reader(bytes).all((reader) => {
    const chunk = reader.take(Number(`0x${reader.line()}`));
    ensure(reader.line() === '');
    return chunk;
  });
  return Buffer.concat(chunks);
}

/** `layerText` is how the layer shows the bytes. That of Java has all headers of HTTP. */
export function showPayload(bytes: Buffer, layerText: string): string | undefined {
  const headEnd = bytes.indexOf('\r\n\r\n');
  const head = bytes.toString('latin1', 0, Math.max(headEnd, 0));
  const { request, status } = HTTP_HEAD.exec(head)?.groups ?? {};
  const firstLine = request ?? status;
  if (firstLine === undefined) return showBodies(bytes);
  const body = bytes.subarray(headEnd + 4);
  const content = /^transfer-encoding: *chunked/im.test(head) ? joinChunks(body) : body;
  const text = showBodies(content) ?? (HTTP_HEAD.test(layerText) ? textOf(content) : undefined);
  return text === undefined ? undefined : `${firstLine} ${text}`.trim();
}
