import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it, test } from 'vitest';
import { readTraces, type Trace } from '../trace/trace.js';
import { builtInMap } from './built-in-maps.js';
import { distinguishingNames } from './file-names.js';
import { readMap, type LogMap } from './map-file.js';
import { type LogFile, asTraceFile, mapLogs } from './map.js';
import { EventStore } from './storage/event-store.js';
import type { MemoryLimits } from './storage/memory-limits.js';
import { storeLogs } from './stored-logs.js';
import { requiredLiterals } from './syntax/literals.js';

type Logs = Readonly<Record<string, string>>;

async function* splitIntoChunks(text: string, chunkSize: number): AsyncGenerator<Uint8Array> {
  const bytes = Buffer.from(text);
  for (let at = 0; at < bytes.length; at += chunkSize)
    yield await Promise.resolve(bytes.subarray(at, at + chunkSize));
}

async function* openLogs(logs: Logs, chunkSize: number): AsyncGenerator<LogFile> {
  const names = distinguishingNames(Object.keys(logs));
  for (const [index, [file, text]] of Object.entries(logs).entries())
    yield await Promise.resolve({
      file,
      name: names[index]!,
      input: splitIntoChunks(text, chunkSize),
    });
}

async function collectAll<T>(items: AsyncIterable<T>): Promise<T[]> {
  const collectedItems: T[] = [];
  for await (const item of items) collectedItems.push(item);
  return collectedItems;
}

/**
 * Returns the events of each trace, grouped by node and in order. The text of the source log line
 * is removed, because the streaming implementation omits it.
 */
function eventsByNode(traces: readonly Trace[]): object {
  const nodes: Record<string, object[]> = {};
  for (const { header, events } of traces) {
    for (const { event } of events) {
      const { 'x-line': _, ...eventWithoutSource } = event as { 'x-line'?: string } & typeof event;
      (nodes[`${header.id} ${header.nodes.map(({ id }) => id).join()}: ${event.at}`] ??= []).push(
        eventWithoutSource,
      );
    }
  }
  return nodes;
}

/** Makes even short logs use the temporary files. */
const TINY_LIMITS: MemoryLimits = { entries: 2, characters: 700 };

/** Maps the logs with both the in-memory and the streaming implementation. */
async function mapBothWays(map: LogMap, logs: Logs, chunkSize: number): Promise<[object, object]> {
  const inMemoryEvents = await collectAll(
    readTraces(asTraceFile(await mapLogs(map, openLogs(logs, 2 ** 20)), map), 'log'),
  );
  const { parts } = await storeLogs(
    map,
    openLogs(logs, chunkSize),
    chunkSize < 1000 ? TINY_LIMITS : undefined,
  );
  return [
    eventsByNode(inMemoryEvents),
    eventsByNode(
      (
        await Promise.all([...parts].map(({ open }) => collectAll(readTraces(open(), 'log'))))
      ).flat(),
    ),
  ];
}

const SAMPLES = new URL('samples/', import.meta.url);
const samples = readdirSync(SAMPLES)
  .filter((file) => file.endsWith('.txt'))
  .flatMap((file) => {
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
const monitorLog = (name: string, ...messages: string[]): string =>
  messages
    .map((text) => `12:00 mon.${name}@0(leader).paxos(c 0..0) ${text}\r\n`)
    .join('another line\n');

describe('streaming and in-memory mapping yield the same events', () => {
  test.each(samples)('for the %s sample, run %s', async (system, _, logs) => {
    for (const chunkSize of [13, 1000, 2 ** 20]) {
      const [inMemoryEvents, streamedEvents] = await mapBothWays(
        builtInMap(system)!,
        logs,
        chunkSize,
      );
      expect(streamedEvents).toEqual(inMemoryEvents);
      expect(Object.keys(inMemoryEvents)).not.toEqual([]);
    }
  });

  it('for values logged by another node, and a node in two files', async () => {
    const logs = {
      'a.1': monitorLog('a', 'collect with pn 100', 'begin for 1 20 bytes'),
      b: monitorLog('b', 'accepting value for 1 pn 100', 'accepting value for 2 pn 100'),
      'a.2': `${monitorLog('a', 'collect with pn 300', 'begin for 2 30 bytes', 'commit 2')}last, without an end`,
    };
    for (const chunkSize of [1, 50, 2 ** 20]) {
      const [inMemoryEvents, streamedEvents] = await mapBothWays(
        builtInMap('ceph')!,
        logs,
        chunkSize,
      );
      expect(streamedEvents).toEqual(inMemoryEvents);
    }
  });

  it('for self-contained events, with a node in two files and two traces', async () => {
    const map = readMap(
      "format: paxcheck-map\nversion: 1\nheader: { profile: multi }\ntrace: '{key}'\nprefix: " +
        "'^%{word:at} %{word:key} '\nlines:\n  - { match: 'opens %{int:b}', events: [{ kind: " +
        "prepare, ballot: '{b}', from: 1 }] }\n  - { match: 'votes %{int:s} %{int:v}', events: [{ " +
        "kind: accepted, ballot: '{b}', slot: '{s}', value: '{v}' }] }",
      'mine.yaml',
    );
    const logs = {
      'a.1': 'a x opens 1\na x votes 1 7\na y votes 1 8\n',
      b: 'b x votes 1 7\nb x opens 3\n',
      'a.2': 'a x votes 2 7\na x opens 12345678901\na x votes 2 "\na x votes 3 9',
    };
    for (const chunkSize of [7, 2 ** 20]) {
      const [inMemoryEvents, streamedEvents] = await mapBothWays(map, logs, chunkSize);
      expect(streamedEvents).toEqual(inMemoryEvents);
      expect(Object.keys(inMemoryEvents)).toHaveLength(3);
    }
  });

  it('for shuffled rows of many sessions, whose keys come from a join', async () => {
    const map = readMap(
      `format: paxcheck-map
version: 1
header: { profile: register }
input: csv
sort: time
scope: [session]
trace: '{key}'
join: { key: ['{session}'] }
lines:
  - match: 'prepare %{int:ballot}'
  - { match: promise, events: [{ kind: promise, ballot: '{ballot}' }] }
  - { match: 'vote %{word:key}', events: [{ kind: accepted, ballot: '{ballot}' }] }`,
      'mine.yaml',
    );
    // Each session waits for all others between its steps, so its scope goes to disk. The rows are
    // in reverse order.
    const sessions = Array.from({ length: 60 }, (_, index) => index + 1);
    const rows = ['prepare #', 'promise', 'vote k%'].flatMap((message, step) =>
      sessions.map(
        (session) =>
          `${100 * step + session},s${session},a,` +
          message.replace('#', String(session)).replace('%', String(session % 20)),
      ),
    );
    const log = ['time,session,at,message', ...rows.reverse(), ''].join('\n');
    const [inMemoryEvents, streamedEvents] = await mapBothWays(map, { log }, 100);
    expect(streamedEvents).toEqual(inMemoryEvents);
    expect(streamedEvents).toHaveProperty(
      ['k7 a: a'],
      ['promise', 'accepted'].flatMap((kind) =>
        [7, 27, 47].map((ballot): unknown => expect.objectContaining({ kind, ballot })),
      ),
    );
  });

  it('for JSON lines with escapes and numbers, in a register', async () => {
    const map = readMap(
      'format: paxcheck-map\nversion: 1\nheader: { profile: register }\ninput: json\nlines:\n  ' +
        '- { match: "^has promised", events: [{ kind: promise, ballot: "{b}", votes: [] }] }\n  - ' +
        '{ match: "^has voted: \\"", events: [{ kind: accepted, ballot: "{b}", value: "{v}" }] ' +
        '}\n  - { match: "^has decided", events: [{ kind: decided, ballot: "{b}" }] }',
      'mine.yaml',
    );
    const log =
      '{"msg":"has promised","at":"a","b":1}\n{"msg":"h\\u0061s voted: ' +
      '\\"","at":"a","b":1,"v":"é"}\nnone\n{"msg":"has decided","at":"a","b":1}\n{"msg":"has ' +
      'promised","at":"a","b":2}\n{"msg":"has voted: \\"","at":"a","b":2,"v":"y"}';
    const [inMemoryEvents, streamedEvents] = await mapBothWays(map, { log }, 10);
    expect(streamedEvents).toEqual(inMemoryEvents);
    expect(Object.values(inMemoryEvents)[0]).toHaveLength(5);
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
])('the required literals of /%s/ are %j', (pattern, literals) =>
  expect(requiredLiterals(new RegExp(pattern, 's'))).toEqual(literals),
);

test('the event store returns each list in order after interleaved additions', () => {
  const store = new EventStore<{ at: number; text: string }>(2 ** 21);
  const text = 'é'.repeat(2 ** 17);
  for (let at = 0; at < 30; at++) store.add(String(at % 3), { at, text });
  for (const list of [0, 1, 2])
    for (const _ of [1, 2])
      expect([...store.itemsOf(String(list))].map(({ at }) => at)).toEqual(
        Array.from({ length: 10 }, (__, index) => 3 * index + list),
      );
  store.remove();
});
