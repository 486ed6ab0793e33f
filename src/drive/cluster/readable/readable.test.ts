import { deflateSync, gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Envelope } from '../../../schedule/schedule.js';
import { kindOfFrames } from './http2.js';
import { readableTextsOf } from './readable.js';

/** From Python's pickle, protobuf and msgpack, and Go's go-msgpack and gob. */
const SAMPLES = {
  pickle2:
    'gAJjX19tYWluX18KQWNjZXB0CnEAKYFxAX1xAihYBAAAAGtpbmRxA2NfX21haW5fXwpLaW5kCnEESwGFcQVScQZYBgAAAGJhbGxvdHEHY19fbWFpbl9fCkJhbGxvdApxCEsDWAIAAABuMXEJhnEKgXELWAUAAAB2YWx1ZXEMTnViLg==',
  pickle3:
    'gANjX19tYWluX18KQWNjZXB0CnEAKYFxAX1xAihYBAAAAGtpbmRxA2NfX21haW5fXwpLaW5kCnEESwGFcQVScQZYBgAAAGJhbGxvdHEHY19fbWFpbl9fCkJhbGxvdApxCEsDWAIAAABuMXEJhnEKgXELWAUAAAB2YWx1ZXEMTnViLg==',
  pickle4:
    'gASVYQAAAAAAAACMCF9fbWFpbl9flIwGQWNjZXB0lJOUKYGUfZQojARraW5klGgAjARLaW5klJOUSwGFlFKUjAZiYWxsb3SUaACMBkJhbGxvdJSTlEsDjAJuMZSGlIGUjAV2YWx1ZZROdWIu',
  pickle5:
    'gAWVYQAAAAAAAACMCF9fbWFpbl9flIwGQWNjZXB0lJOUKYGUfZQojARraW5klGgAjARLaW5klJOUSwGFlFKUjAZiYWxsb3SUaACMBkJhbGxvdJSTlEsDjAJuMZSGlIGUjAV2YWx1ZZROdWIu',
  slots: 'gAWVNQAAAAAAAACMCF9fbWFpbl9flIwETmFja5STlCmBlE59lIwIcHJvbWlzZWSUigkAAAAAAAAAAMBzhpRiLg==',
  dictionary:
    'gAWVQgAAAAAAAAB9lCiMBHR5cGWUjAdwcm9taXNllIwFdm90ZXOUfZRLAV2UKEc/+AAAAAAAAIhDAXiUZXOMBHNlZW6Uj5QoSwKQdS4=',
  orderedDictionary: 'gAWVKQAAAAAAAACMC2NvbGxlY3Rpb25zlIwLT3JkZXJlZERpY3SUk5QpUpSMAWGUSwFzLg==',
  cycle: 'gAWVBgAAAAAAAABdlGgAYS4=',
  exponentialTree:
    'gAWVowAAAAAAAABdlChdlChdlChdlChdlChdlChdlChdlChdlChdlChdlChdlChdlChdlChdlChdlChdlChdlChdlChdlChdlGgUaBRlaBNoE2VoEmgSZWgRaBFlaBBoEGVoD2gPZWgOaA5laA1oDWVoDGgMZWgLaAtlaApoCmVoCWgJZWgIaAhlaAdoB2VoBmgGZWgFaAVlaARoBGVoA2gDZWgCaAJlaAFoAWUu',
  protobuf: 'CgF4EgYKAm4xEAMSDwoCbjIQ////////////AQ==',
  msgpack: 'hKR0eXBlpmFjY2VwdKZiYWxsb3SSAwGldm90ZXOCB8ACxAH/omF0zwAAAQAAAAAA',
  goRpc: 'gqNTZXEBrVNlcnZpY2VNZXRob2SsUGF4b3MuQWNjZXB0gqZCYWxsb3QDpVZhbHVloXg=',
  gob: 'CP+AAQYBAXgA',
};

/** Whether the client writes, and what, in three calls between two ends of @grpc/grpc-js. */
const GRPC_WRITES: readonly (readonly [boolean, string])[] = [
  [true, 'UFJJICogSFRUUC8yLjANCg0KU00NCg0KAAAGBAAAAAAAAAQAAP//'],
  [false, 'AAAABAAAAAAAAAAABAEAAAAA'],
  [
    true,
    'AAAABAEAAAAAAAB0AQQAAAABQYoInVwLgXDceCAXgwSTYrH5OhfuFeEhC1pPYxrsLWOwv4ZAjprKyLDIQtaVi1EPIaqbkDSFqSZPr6kLLQNJfqb2av9QhjSFqSZPr3qOmsrItUeQq3RDAVwtLu9fix110GINJj1MTWVkQAJ0ZYZNgzUFsR8AAA0AAQAAAAEAAAAACAoGCAMSAm4y',
  ],
  [
    false,
    'AABHAQQAAAABiF+QHXXQYg0mPUxNZWT/ddh0n0COmsrIsMhC1pWLUQ8hqpuQNIWpJk+vqQstA0l+pvZq/0CKmsrIsWoh5DVTf4Y0hakmT68AAAoAAAAAAAEAAAAABQgBEgF4AAAaAQUAAAABQIiaysiyEjTajwEwQImaysi1JUIHMX8CT0s=',
  ],
  [true, 'AAAdAQQAAAADw4MEk2Kx+ToX7hXhIQtaT2Ma7C1jsL+GwsHAv74AAA0AAQAAAAMAAAAACAoGCAQSAm4y'],
  [false, 'AAAEAQQAAAADiMLBwAAACgAAAAAAAwAAAAAFCAESAXgAAAIBBQAAAAO/vg=='],
  [true, 'AAAcAQQAAAAFw4MEkmKx+ToX7hXhIQtaT2MQkIWtP4bCwcC/vgAADQABAAAABQAAAAAICgYIBBICbjI='],
  [false, 'AAAQAQUAAAAFiH8AATl/AIdJzqiBQNJfxA=='],
];

const sample = (name: keyof typeof SAMPLES): Buffer => Buffer.from(SAMPLES[name], 'base64');
const join = (...parts: (Buffer | string | number[])[]): Buffer =>
  Buffer.concat(parts.map((part) => Buffer.from(part)));
const sending = (message: object): Envelope => ({ from: 'n1', to: 'n2', message });
const show = (bytes: Buffer): string | undefined =>
  readableTextsOf([sending({ wire: { udp: bytes.toString('base64') } })])[0];

function converse(writes: readonly (readonly [boolean, string])[]): Envelope[] {
  return writes.map(([dials, data], index) => {
    const first = writes.slice(0, index).filter(([other]) => other === dials).length;
    const wire = { tcp: 'data', connection: '0.1', dials, first, segments: [['', data]] };
    return { from: dials ? 'n1' : 'n2', to: dials ? 'n2' : 'n1', message: { wire } };
  });
}

const ACCEPT = 'Accept(kind: Kind(1), ballot: Ballot(3, "n1"), value: None)';
const PROTOBUF = '{1: "x", 2: {1: "n1", 2: 3}, 2: {1: "n2", 2: -1}}';

test.each([
  ['pickle2', ACCEPT],
  ['pickle3', ACCEPT],
  ['pickle4', ACCEPT],
  ['pickle5', ACCEPT],
  ['slots', `Nack(promised: ${-(2n ** 70n)})`],
  ['dictionary', '{type: "promise", votes: {1: [1.5, True, "x"]}, seen: {2}}'],
  ['orderedDictionary', 'OrderedDict(a: 1)'],
  ['protobuf', PROTOBUF],
  ['msgpack', `{type: "accept", ballot: [3, 1], votes: {7: null, 2: 0xff}, at: ${2 ** 40}}`],
  ['goRpc', '{Seq: 1, ServiceMethod: "Paxos.Accept"}; {Ballot: 3, Value: "x"}'],
] as const)('shows %s, unless a byte is missing or extra', (name, text) => {
  expect(show(sample(name))).toBe(text);
  expect(show(sample(name).subarray(0, -1))).toBeUndefined();
  expect(show(join(sample(name), [0xc1]))).toBeUndefined();
});

test.each(['pickle4', 'protobuf', 'msgpack'] as const)('finds %s in its wrapping', (name) => {
  const body = sample(name);
  const [text, size, zipped] = [show(body), body.length, gzipSync(body)];
  for (const prefix of [[0, 0, 0, size], [size, 0], [size], String(size).padEnd(10)])
    expect(show(join(prefix, body, prefix, body))).toBe(`${text}; ${text}`);
  expect(show(deflateSync(body))).toBe(text);
  expect(show(join([0, zipped.length], zipped))).toBe(text);
  expect(show(join('POST /vote HTTP/1.1\r\nHost: n2\r\n\r\n', body))).toBe(`POST /vote ${text}`);
  const head = `HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n${size.toString(16)}\r\n`;
  expect(show(join(head, body, '\r\n0\r\n\r\n'))).toBe(`200 ${text}`);
});

test('drops the headers of HTTP if the layer has not', () => {
  const data = 'POST /vote HTTP/1.1\r\nHost: n2\r\n\r\naccept 3 x';
  const sent = ['POST /vote HTTP/1.1 Host: n2 accept 3 x', 'POST /vote accept 3 x'].map((text) =>
    sending({ text, wire: { udp: btoa(data) } }),
  );
  expect(readableTextsOf(sent)).toEqual(['POST /vote accept 3 x', undefined]);
});

test("reads Go's datagrams and segments, and leaves a resent one to the layer", () => {
  const data = SAMPLES.protobuf;
  const segment = sending({ wire: { connection: 1, fromDialer: true, parts: [{ data }] } });
  const sent = [sending({ datagram: { data } }), segment, segment, sending({ type: 'x' })];
  expect(readableTextsOf(sent)).toEqual([PROTOBUF, PROTOBUF, undefined, undefined]);
});

test('names gRPC calls and their replies, from headers that refer to earlier ones', () => {
  const sent = converse(GRPC_WRITES);
  expect(readableTextsOf(sent.flatMap((envelope) => [envelope, envelope])).filter(Boolean)).toEqual(
    [
      'HTTP/2 settings',
      'HTTP/2 settings',
      'Acceptor/Prepare {1: {1: 3, 2: "n2"}}',
      'Acceptor/Prepare reply {1: 1, 2: "x"}',
      'Acceptor/Prepare {1: {1: 4, 2: "n2"}}',
      'Acceptor/Prepare reply {1: 1, 2: "x"}',
      'Acceptor/Accept {1: {1: 4, 2: "n2"}}',
      'Acceptor/Accept reply error 9 "too late"',
    ],
  );
});

test('tells the phases of gRPC apart by the fields of their messages', () => {
  const kinds = GRPC_WRITES.map(([, data]) => kindOfFrames(Buffer.from(data, 'base64')));
  const [call, reply] = ['data 1', 'data 1,2'];
  expect(kinds).toEqual(['upkeep', 'upkeep', call, reply, call, reply, call, 'headers']);
  expect(() => kindOfFrames(join([0, 0, 0, 7], '{"a":1}'))).toThrow();
});

test.each([
  ['JSON after its length', join([0, 0, 0, 7], '{"a":1}')],
  ['gob', sample('gob')],
  ['a Java object', join([0xac, 0xed, 0, 5, 0x74, 0, 1], 'x')],
  ['struct.pack("!BII")', join([8, 0, 0, 0, 3, 0, 0, 0, 1])],
  ['struct.pack("!BQ")', join([9, 0, 0, 0, 0, 0, 0, 0, 3])],
  ['struct.pack("<II")', join([4, 0, 0, 0, 3, 0, 0, 0])],
  ['a cycle', sample('cycle')],
  ['an exponential tree', sample('exponentialTree')],
  ['a deep pickle', join([0x80, 2], ')', Buffer.alloc(60_000, 0x85), '.')],
  ['deep msgpack', join(Buffer.alloc(60_000, 0x91), [1])],
  ['huge msgpack arrays', Buffer.alloc(60_000, Buffer.from([0xdc, 0xff, 0xff]))],
  ['a huge body', Buffer.alloc(700_000, 8)],
  ['a huge compressed body', gzipSync(Buffer.alloc(5_000_000, 8))],
])('leaves %s to the layer', (_, bytes) => {
  expect(show(bytes)).toBeUndefined();
});

test('takes almost no random bytes for a message', async () => {
  const bytesOfAnyValue = fc.noBias(fc.uint8Array({ minLength: 8, maxLength: 40 }));
  const samples = await fc.sample(bytesOfAnyValue, { numRuns: 1000, seed: 1 });
  expect(samples.filter((bytes) => show(Buffer.from(bytes))).length).toBeLessThan(5);
});

test('gives damaged bytes one short line or none', async () => {
  const edit = fc.tuple(fc.nat(), fc.nat(255));
  await fc.assert(
    fc.property(fc.array(edit, { minLength: 1, maxLength: 3 }), (edits) => {
      const damage = (data: string): Buffer => {
        const bytes = Buffer.from(data, 'base64');
        for (const [at, byte] of edits) bytes[at % bytes.length] = byte;
        return bytes;
      };
      const writes = GRPC_WRITES.map(
        ([dials, data], index) =>
          [dials, index < 2 ? data : damage(data).toString('base64')] as const,
      );
      const texts = Object.values(SAMPLES).map((data) => show(damage(data)));
      for (const text of [...texts, ...readableTextsOf(converse(writes))])
        expect(text ?? '').toMatch(/^\P{C}{0,300}$/u);
    }),
    { numRuns: 50 },
  );
});
