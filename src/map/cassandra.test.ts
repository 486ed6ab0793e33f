/**
 * Tests the maps `cassandra` and `cassandra-text` on recordings of three-node clusters. Rows about
 * messaging and storage were removed from the recordings. The expected keys are those of the
 * recorded statements, and the clients confirmed the lost writes in the rollback recordings.
 */

import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { checkTrace } from '../check/pipeline.js';
import { readTraces } from '../trace/trace.js';
import { builtInMap, detectMap } from './built-in-maps.js';
import { asTraceFile, mapLogs } from './map.js';

const MAPS = { rows: builtInMap('cassandra')!, cqlsh: builtInMap('cassandra-text')! };

const recording = (name: string): string =>
  gunzipSync(readFileSync(new URL(`samples/cassandra/${name}.gz`, import.meta.url))).toString();

async function* yieldOne<T>(item: T): AsyncGenerator<T> {
  yield await Promise.resolve(item);
}

/** Returns the verdict of each table and key. */
async function verdictsOf(
  text: string,
  trust: 'log' | 'strict' = 'log',
): Promise<Record<string, string>> {
  const map = text.includes('Tracing session: ') ? MAPS.cqlsh : MAPS.rows;
  const log = { file: 'recording', input: yieldOne(Buffer.from(text)) };
  const verdicts: Record<string, string> = {};
  for await (const trace of readTraces(asTraceFile(await mapLogs(map, yieldOne(log)), map), 'x'))
    verdicts[trace.header.id ?? ''] = checkTrace(trace, trust).verdict;
  return verdicts;
}

const allConform = (keys: readonly string[]): Record<string, string> =>
  Object.fromEntries(keys.map((key) => [key, 'conforms']));

const editRows = (text: string, pattern: RegExp, edit: (row: string) => string): string =>
  text.replace(/.*\r?\n/g, (row) => (pattern.test(row) ? edit(row) : row));

const withoutRows = (text: string, pattern: RegExp): string => editRows(text, pattern, () => '');

const KEYS_OF_TWO_TABLES = ['other e1', 'other e2', 'other e3', 'reg e1', 'reg e2', 'reg e3'];

describe.each([
  ['4.0-v1-statements.csv', ['shop.reg f', 'shop.seats 1']],
  ['4.0-v1-statements.cqlsh.txt', ['shop.reg f', 'shop.seats 1']],
  ['4.1-v2-static.cqlsh.txt', ['accounts acme:30', 'limits acme:30']],
  ['5.0-v1-plain.csv', ['reg a']],
  ['5.0-v1-plain.select.txt', ['reg a']],
  ['5.0-v1-plain.select-json.txt', ['reg a']],
  ['5.0-v1-reads.cqlsh.txt', ['reg b']],
  ['5.0-v1-two-tables.csv', KEYS_OF_TWO_TABLES],
  ['5.0-v2-contended.csv', ['reg c']],
])('the healthy recording %s', (name, keys) => {
  const text = recording(name);

  it('is recognised', { tags: 'long' }, async () => {
    const map = await detectMap(name, Buffer.from(text));
    expect(map?.name).toBe(name.includes('cqlsh') ? 'cassandra-text' : 'cassandra');
  });

  it('conforms', { tags: 'long' }, async () => {
    expect(await verdictsOf(text)).toEqual(allConform(keys));
  });

  it('conforms without its statements, as if they were prepared', { tags: 'long' }, async () => {
    expect(await verdictsOf(withoutRows(text, /Parsing /))).toEqual(allConform(keys));
  });

  it('is inconclusive if only one node has vote rows', { tags: 'long' }, async () => {
    const verdicts = await verdictsOf(withoutRows(text, /Accepting .*127\.0\.0\.1[23]/));
    expect(new Set(Object.values(verdicts))).toEqual(new Set(['inconclusive']));
  });

  it('is unsafe if a node votes for a second value in a ballot', { tags: 'long' }, async () => {
    const changed = editRows(text, /Accepting .*127\.0\.0\.12/, (row) => row.replace('v=0', 'v=9'));
    expect(Object.values(await verdictsOf(changed))).toContain('unsafe');
  });
});

describe.each([
  ['5.0-v1-rollback.csv', ['reg lost', 'reg twice']],
  // Only a SERIAL read followed the restore on the last of these keys.
  ['4.1-v1-rollback.csv', ['accounts acme:51', 'accounts acme:52', 'accounts acme:53']],
  ['4.1-v2-rollback.csv', ['accounts acme:41', 'accounts acme:42']],
])('the recording %s, in which a node was restored from an older image', (name, keys) => {
  it.each([
    ['log', 'inconclusive'],
    ['strict', 'unsafe'],
  ] as const)(
    'with the trust level %s is %s where a write was lost',
    { tags: 'long' },
    async (trust, verdict) => {
      const verdicts = await verdictsOf(recording(name), trust);
      expect(keys.map((key) => verdicts[key])).toEqual(keys.map(() => verdict));
    },
  );
});

describe('an export', () => {
  const plain = recording('5.0-v1-plain.csv');
  const twoTables = recording('5.0-v1-two-tables.csv');

  it('conforms with --strict if no row is missing', async () => {
    expect(await verdictsOf(plain, 'strict')).toEqual(allConform(['reg a']));
  });

  it("conforms if one node's clock is minutes behind", async () => {
    const skewed = editRows(plain, /,127\.0\.0\.12,/, (row) =>
      row.replace(/(,[0-9a-f]{8})-005a-/, '$1-0059-'),
    );
    expect(skewed).not.toBe(plain);
    expect(await verdictsOf(skewed)).toEqual(allConform(['reg a']));
  });

  it('conforms if the keys have different replicas', async () => {
    const sessions = twoTables.match(/^[0-9a-f-]{36}(?=.*Parsing .*'e1')/gm)!;
    const moved = editRows(twoTables, new RegExp(sessions.join('|')), (row) =>
      row.replace(/,127\.0\.0\.1([23]),/, ',127.0.0.2$1,'),
    );
    expect(await verdictsOf(moved)).toEqual(allConform(KEYS_OF_TWO_TABLES));
  });

  it('keeps tables of the same name in two keyspaces apart', async () => {
    const renamed = twoTables.replaceAll('shop.other', 'depot.reg').replace(/\bother\b/g, 'reg');
    const keys = ['e1', 'e2', 'e3'].flatMap((key) => [`depot.reg ${key}`, `shop.reg ${key}`]);
    expect(await verdictsOf(renamed)).toEqual(allConform(keys));
  });

  it('is inconclusive if a vote has an unknown form', async () => {
    const changed = plain.replace('Accepting proposal Accepted(', 'Accepting proposal Accepted<');
    expect(await verdictsOf(changed)).toEqual({ 'reg a': 'inconclusive' });
  });

  it('is inconclusive if a successful transaction has neither votes nor commits', async () => {
    expect(await verdictsOf(withoutRows(plain, /\| v=4\)/))).toEqual({ 'reg a': 'inconclusive' });
  });
});

describe('cqlsh output that lacks the trace of a statement', () => {
  const failure = '<stdin>:4:Unable to fetch query trace: timeout\n';

  it('is inconclusive', async () => {
    const text = recording('5.0-v1-reads.cqlsh.txt') + failure;
    expect(await verdictsOf(text)).toEqual({ 'reg b': 'inconclusive' });
  });

  it('is recognised even if it holds no trace', { tags: 'long' }, async () => {
    expect((await detectMap('cqlsh.txt', Buffer.from(failure)))?.name).toBe('cassandra-text');
  });
});

describe('a vote that is logged after a higher promise', () => {
  const TICKS_PER_SECOND = 10_000_000;
  const uuid = (ticks: number): string =>
    `${ticks.toString(16).padStart(8, '0')}-1a2b-11f0-8000-000000000001`;

  /** Node 1 votes in the first ballot `delay` seconds after it has promised the second. */
  function rowsWith(delay: number): string {
    const rows = ['session_id,event_id,activity,source'];
    const add = (ballot: number, seconds: number, activity: string, nodes: number[]): void => {
      for (const node of nodes)
        rows.push(
          `${uuid(ballot)},${uuid(seconds * TICKS_PER_SECOND + node)},"${activity}",192.0.2.${node}`,
        );
    };
    const update = (ballot: number): string =>
      `proposal Commit(${uuid(ballot)}, [shop.stock] key=shoe columns=[[] | [left]]\\n    Row: EMPTY | left=${ballot})`;
    add(1, 1, `Promising ballot ${uuid(1)}`, [1, 2, 3]);
    add(1, 2, `Accepting ${update(1)}`, [2]);
    add(2, 10, `Promising ballot ${uuid(2)}`, [1, 2, 3]);
    add(1, 10 + delay, `Accepting ${update(1)}`, [1]);
    add(2, 30, `Accepting ${update(2)}`, [1, 2, 3]);
    add(2, 31, `Committing ${update(2)}`, [1, 2, 3]);
    return rows.join('\n') + '\n';
  }

  // Paxos v2 writes its rows without a lock, so correct nodes can swap them.
  it('is a violation only with --strict', async () => {
    expect(await verdictsOf(rowsWith(0.5))).toEqual({ 'shop.stock shoe': 'inconclusive' });
    expect(await verdictsOf(rowsWith(0.5), 'strict')).toEqual({ 'shop.stock shoe': 'unsafe' });
  });
});

describe('an update of Cassandra 4.0 that was accepted but not committed', () => {
  /** Returns a session in which three nodes take the given steps for one update. */
  function session(number: number, cells: string, steps: readonly string[]): string[] {
    const ballot = `0000000${number}-1a2b-11f0-8000-000000000001`;
    const update =
      `Commit(${ballot}, [shop.stock] key=shoe columns=[[] | [left tags]]\\n    ` +
      `Row[info=[ts=${number} ttl=60, let=${number}] ]: size=42 | ${cells.replaceAll('#', String(number))})`;
    const activities = [`Promising ballot ${ballot}`, ...steps.map((step) => `${step} ${update}`)];
    return activities.flatMap((activity, index) =>
      [1, 2, 3].map(
        (node) =>
          `${ballot},00000${number}${index}${node}-1a2b-11f0-8000-000000000001,"${activity}",192.0.2.${node}`,
      ),
    );
  }

  const cells = (tag: string): string =>
    `[left=6 ts=# ttl=60 ldt=#], del(tags)=deletedAt=#, localDeletion=#, [tags[${tag}]= ts=#]`;

  it.each([
    ['is proposed again with new timestamps', 'red', 'conforms'],
    ['is replaced by one that differs in a later cell', 'blue', 'inconclusive'],
  ])('%s', async (_, tag, verdict) => {
    const rows = [
      'session_id,event_id,activity,source',
      ...session(1, cells('red'), ['Accepting proposal']),
      ...session(2, cells(tag), ['Accepting proposal', 'Committing proposal']),
    ];
    expect(await verdictsOf(`${rows.join('\n')}\n`)).toEqual({ 'shop.stock shoe': verdict });
  });
});

it('a leader may build on a committed update that a late leader proposed again', async () => {
  const uuid = (time: number): string =>
    `${String(time).padStart(8, '0')}-1a2b-11f0-8000-000000000001`;
  const promise = (ballot: number): string => `Promising ballot ${uuid(ballot)}`;
  const step = (verb: string, ballot: number, value: number): string =>
    `"${verb} proposal Commit(${ballot}:${uuid(ballot)}, 1:key=k\\n    Row: EMPTY | v=${value})"`;
  const activities = [
    'Executing single-partition query on reg',
    promise(1),
    step('Accepting', 1, 7),
    promise(2),
    step('Committing', 1, 7),
    step('Accepting', 2, 7),
    promise(3),
    step('Accepting', 3, 8),
    step('Committing', 3, 8),
  ];
  const rows = activities.flatMap((activity, time) =>
    [1, 2, 3].map((node) => `${uuid(0)},${uuid(time)},${activity},192.0.2.${node}\n`),
  );
  const text = `session_id,event_id,activity,source\n${rows.join('')}`;
  expect(await verdictsOf(text)).toEqual(allConform(['reg k']));
});
