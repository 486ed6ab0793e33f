import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it, test } from 'vitest';
import { readTraces } from '../trace/trace.js';
import type { Trace } from '../trace/trace.js';
import { EventStore } from './event-store.js';
import { namesOf } from './file-names.js';
import { FittingLines } from './fitting-lines.js';
import { knownMap } from './known-maps.js';
import { literalsOf } from './literals.js';
import { readMap } from './map-file.js';
import type { LogMap } from './map-file.js';
import type { LogFile } from './map.js';
import { asTraceFile, mapLogs } from './map.js';
import { storeLogs } from './stored-logs.js';

type Logs = Readonly<Record<string, string>>;

async function* pieces(text: string, size: number): AsyncGenerator<Uint8Array> {
  const bytes = Buffer.from(text);
  for (let at = 0; at < bytes.length; at += size)
    yield await Promise.resolve(bytes.subarray(at, at + size));
}

async function* opened(logs: Logs, size: number): AsyncGenerator<LogFile> {
  const names = namesOf(Object.keys(logs));
  for (const [index, [file, text]] of Object.entries(logs).entries())
    yield await Promise.resolve({ file, name: names[index]!, input: pieces(text, size) });
}

async function all<T>(items: AsyncIterable<T>): Promise<T[]> {
  const found: T[] = [];
  for await (const item of items) found.push(item);
  return found;
}

/** What each node did, in its order, by trace; without what is read again when it is shown. */
function told(traces: readonly Trace[]): object {
  const nodes: Record<string, object[]> = {};
  for (const { header, events } of traces) {
    for (const { event } of events) {
      const { 'x-line': _, ...rest } = event as { 'x-line'?: string } & typeof event;
      (nodes[`${header.id} ${header.nodes.map(({ id }) => id).join()}: ${event.at}`] ??= []).push(
        rest,
      );
    }
  }
  return nodes;
}

/** The simple way, and the one for logs of any length. */
async function bothWays(map: LogMap, logs: Logs, size: number): Promise<[object, object]> {
  const simple = await all(
    readTraces(asTraceFile(await mapLogs(map, opened(logs, 2 ** 20)), map), 'log'),
  );
  const { parts } = await storeLogs(map, opened(logs, size));
  return [
    told(simple),
    told((await Promise.all(parts.map(({ open }) => all(readTraces(open(), 'log'))))).flat()),
  ];
}

const SAMPLES = new URL('samples/', import.meta.url);
const samples = readdirSync(SAMPLES).flatMap((file) => {
  const parts = readFileSync(new URL(file, SAMPLES), 'utf8')
    .split(/^=== /m)
    .slice(1)
    .map(
      (part) => [part.slice(0, part.indexOf('\n')), part.slice(part.indexOf('\n') + 1)] as const,
    );
  return [...new Set(parts.map(([name]) => name.split('/')[0]!))].map(
    (run): [string, string, Logs] => [
      file.replace('.txt', ''),
      run,
      Object.fromEntries(parts.filter(([name]) => name.startsWith(`${run}/`))),
    ],
  );
});
const MON = (name: string, ...said: string[]): string =>
  said
    .map((text) => `12:00 mon.${name}@0(leader).paxos(c 0..0) ${text}\r\n`)
    .join('another line\n');

describe('events of long logs are those of the simple way', () => {
  test.each(samples)('%s, %s', async (system, _, logs) => {
    for (const size of [13, 1000, 2 ** 20]) {
      const [simple, stored] = await bothWays(knownMap(system)!, logs, size);
      expect(stored).toEqual(simple);
      expect(Object.keys(simple)).not.toEqual([]);
    }
  });

  it('values that the log of another node tells, and a node in two files', async () => {
    const logs = {
      'a.1': MON('a', 'collect with pn 100', 'begin for 1 20 bytes'),
      b: MON('b', 'accepting value for 1 pn 100', 'accepting value for 2 pn 100'),
      'a.2': `${MON('a', 'collect with pn 300', 'begin for 2 30 bytes', 'commit 2')}last, without an end`,
    };
    for (const size of [1, 50, 2 ** 20]) {
      const [simple, stored] = await bothWays(knownMap('ceph')!, logs, size);
      expect(stored).toEqual(simple);
    }
  });

  it('lines that tell all by themselves, of a node in two files and of two traces', async () => {
    const map = readMap(
      "format: paxcheck-map\nversion: 1\nheader: { profile: multi }\ntrace: '{key}'\nprefix: '^%{word:at} %{word:key} '\nlines:\n  - { match: 'opens %{int:b}', events: [{ kind: prepare, ballot: '{b}', from: 1 }] }\n  - { match: 'votes %{int:s} %{int:v}', events: [{ kind: accepted, ballot: '{b}', slot: '{s}', value: '{v}' }] }",
      'mine.yaml',
    );
    const logs = {
      'a.1': 'a x opens 1\na x votes 1 7\na y votes 1 8\n',
      b: 'b x votes 1 7\nb x opens 3\n',
      'a.2': 'a x votes 2 7\na x opens 12345678901\na x votes 2 "\na x votes 3 9',
    };
    for (const size of [7, 2 ** 20]) {
      const [simple, stored] = await bothWays(map, logs, size);
      expect(stored).toEqual(simple);
      expect(Object.keys(simple)).toHaveLength(3);
    }
  });

  it('lines of JSON with escapes and numbers, and a register', async () => {
    const map = readMap(
      'format: paxcheck-map\nversion: 1\nheader: { profile: register }\ninput: json\nlines:\n  - { match: "^has promised", events: [{ kind: promise, ballot: "{b}", votes: [] }] }\n  - { match: "^has voted: \\"", events: [{ kind: accepted, ballot: "{b}", value: "{v}" }] }\n  - { match: "^has decided", events: [{ kind: decided, ballot: "{b}" }] }',
      'mine.yaml',
    );
    const log =
      '{"msg":"has promised","at":"a","b":1}\n{"msg":"h\\u0061s voted: \\"","at":"a","b":1,"v":"é"}\nnone\n{"msg":"has decided","at":"a","b":1}\n{"msg":"has promised","at":"a","b":2}\n{"msg":"has voted: \\"","at":"a","b":2,"v":"y"}';
    const [simple, stored] = await bothWays(map, { log }, 10);
    expect(stored).toEqual(simple);
    expect(Object.values(simple)[0]).toHaveLength(5);
  });
});

test.each([
  ['\\) begin for [0-9]+', [') begin for ']],
  ['abc?d', ['ab']],
  ['ab{0,2}cd', ['cd']],
  ['ab{2}cd', ['ab']],
  ['(?:foo|bar+x)+y', ['foo', 'bar']],
  ['(?<n>[0-9]+ bytes)', [' bytes']],
  ['(?!never)x|yes', null],
  ['\\x41BCD', ['BCD']],
  ['a\\.bc', ['a.bc']],
  ['\\\\.x', null],
  ['[ab\\]]cd', ['cd']],
  ['(?:abc)?', null],
  ['é..', null],
  ['(?<=before )after', ['after']],
])('what must stand in a text for /%s/ to be found: %j', (pattern, texts) =>
  expect(literalsOf(new RegExp(pattern, 's'))).toEqual(texts),
);

test('a line that never ends takes no memory, and is looked at as far as it is kept', () => {
  const lines = new FittingLines(['mark'], 100);
  for (let piece = 0; piece < 1000; piece++)
    expect(lines.push(Buffer.from(piece === 3 ? 'mark'.padEnd(20) : ' '.repeat(20)))).toEqual([]);
  expect(lines.push(Buffer.from('\nmark\n'))).toEqual([
    { line: 1, text: `${' '.repeat(60)}mark${' '.repeat(36)}` },
    { line: 2, text: 'mark' },
  ]);
});

test('what is put aside comes back in its order, whatever was added in between', () => {
  const store = new EventStore<{ at: number; text: string }>();
  const text = 'é'.repeat(2 ** 17);
  for (let at = 0; at < 30; at++) store.add(String(at % 3), { at, text });
  for (const list of [0, 1, 2])
    for (const _ of [1, 2])
      expect([...store.of(String(list))].map(({ at }) => at)).toEqual(
        Array.from({ length: 10 }, (__, index) => 3 * index + list),
      );
  store.remove();
});
