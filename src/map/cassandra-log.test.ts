/**
 * Tests the map for Cassandra's log files on recordings of three-node clusters, from which only
 * lines about messaging and storage were removed. In each rollback recording, node 2 was restored
 * from an older disk image, and a client confirmed that acknowledged writes were lost.
 */

import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { builtInMap, detectMap } from './built-in-maps.js';
import { type LogTexts, checkLogs } from './testing/check-logs.js';

const MAP = builtInMap('cassandra-log')!;

const recording = (name: string): LogTexts =>
  Object.fromEntries(
    ['n1.log', 'n2.log', 'n3.log'].map((file) => {
      const url = new URL(`samples/cassandra-log/${name}/${file}.gz`, import.meta.url);
      return [file, gunzipSync(readFileSync(url)).toString()];
    }),
  );

/** Edits each file as a list of records, which may span several lines. */
const edit = (logs: LogTexts, change: (records: string[], file: string) => string[]): LogTexts =>
  Object.fromEntries(
    Object.entries(logs).map(([file, text]) => [
      file,
      change(text.split(/^(?=TRACE )/m), file).join(''),
    ]),
  );

/** Returns each trace's verdict, followed by the node of its first violation. */
async function outcomesOf(logs: LogTexts): Promise<Record<string, string>> {
  const results = await checkLogs(MAP, logs);
  return Object.fromEntries(
    [...results].map(([id, { verdict, findings }]) => [
      id,
      findings[0] === undefined ? verdict : `${verdict} at ${findings[0].at}`,
    ]),
  );
}

const distinctOutcomesOf = async (logs: LogTexts): Promise<string[]> => [
  ...new Set(Object.values(await outcomesOf(logs))),
];

describe('healthy recordings', () => {
  it.each(['4.0-v1-plain', '4.1-v1-two-tables', '5.0-v2-contended'])(
    '%s is detected and conforms',
    { tags: 'long' },
    async (name) => {
      const logs = recording(name);
      for (const [file, text] of Object.entries(logs))
        expect((await detectMap(file, Buffer.from(text)))?.name).toBe('cassandra-log');
      expect(await distinctOutcomesOf(logs)).toEqual(['conforms']);
    },
  );

  it.each([3, 7])(
    'have no violation if one line in %i is dropped',
    { tags: 'long' },
    async (period) => {
      for (const name of ['4.1-v1-two-tables', '5.0-v2-contended']) {
        const logs = edit(recording(name), (records) => records.filter((_, at) => at % period > 0));
        for (const outcome of await distinctOutcomesOf(logs))
          expect(['conforms', 'inconclusive']).toContain(outcome);
      }
    },
  );

  it('are inconclusive if a vote is cut off', async () => {
    const logs = edit(recording('4.0-v1-plain'), (records, file) =>
      file === 'n3.log'
        ? records.map((record) => record.replace(/(?<=Accepting proposal Commit\(....).*/s, '\n'))
        : records,
    );
    expect(await distinctOutcomesOf(logs)).toEqual(['inconclusive']);
  });
});

describe('two keyspaces with the same table and key', () => {
  const renameTable = (record: string): string => record.replaceAll(/\blimits\b/g, 'accounts');

  it(
    'are not a violation if only the reported ballots tell them apart',
    { tags: 'long' },
    async () => {
      const logs = edit(recording('4.1-v1-two-tables'), (records) =>
        records.filter((record) => !/Parsing |current values/.test(record)).map(renameTable),
      );
      expect(await distinctOutcomesOf(logs)).toEqual(['inconclusive']);
    },
  );

  it.each([
    ['5.0-v1-rollback', 'Initializing east.reg', 'Initializing west.reg'],
    ['4.1-v2-rollback', 'Adding <Parsing UPDATE other.accounts SET v = 1 IF v = 0>'],
  ])('make a low report in %s inconclusive', { tags: 'long' }, async (name, ...messages) => {
    const lines = messages.map((message) => `INFO  [main] 2026-03-02 A.java:1 - ${message}\n`);
    const logs = edit(recording(name), (records) => [...records, ...lines]);
    const outcomes = await distinctOutcomesOf(logs);
    expect(outcomes.filter((outcome) => outcome !== 'conforms')).toEqual(['inconclusive']);
  });
});

describe('a node that was rolled back', () => {
  it(
    'is named for every key that was written or read afterwards (v1)',
    { tags: 'long' },
    async () => {
      expect(await outcomesOf(recording('5.0-v1-rollback'))).toEqual({
        'reg lost': 'unsafe at n2',
        'reg shell': 'unsafe at n2',
        'reg stale': 'unsafe at n2',
        'reg twice': 'unsafe at n2',
      });
    },
  );

  it('is described as reporting its older vote', { tags: 'long' }, async () => {
    const results = await checkLogs(MAP, recording('4.1-v2-rollback'));
    const causes = [...results.values()].flatMap(({ first }) => first ?? []);
    expect(causes).not.toEqual([]);
    for (const { got } of causes) expect(got).toMatch(/ reports .* in ballot /);
  });

  it('is not blamed for an intact table with the same key (v2)', { tags: 'long' }, async () => {
    const outcomes = Object.entries(await outcomesOf(recording('4.1-v2-rollback')));
    const byTable = new Set(outcomes.map(([id, outcome]) => `${id.split(' ')[0]}: ${outcome}`));
    expect([...byTable]).toEqual(['accounts: unsafe at n2', 'limits: conforms']);
  });

  it('is found with any addresses, folder names and clocks', { tags: 'long' }, async () => {
    const {
      'n1.log': a,
      'n2.log': b,
      'n3.log': c,
    } = edit(recording('5.0-v1-rollback'), (records, file) =>
      records.map((record) =>
        record
          .replaceAll(/\/127\.0\.0\.1(\d):17700/g, 'db.example/[2001:db8:0:0:0:0:0:$1]:7000')
          .replace(' 2026-', file === 'n2.log' ? ' 2019-' : ' 2026-'),
      ),
    );
    const logs = { 'west/debug.log': c!, 'north/debug.log': b!, 'east/debug.log': a! };
    expect(await distinctOutcomesOf(logs)).toEqual(['unsafe at north']);
  });

  it.each([
    ['org.apache.cassandra.service.paxos', true],
    ['org.apache.cassandra.tracing', false],
  ])(
    'makes the report ask for the logger %s if it is off',
    { tags: 'long' },
    async (logger, keepsTracing) => {
      const logs = edit(recording('5.0-v1-rollback'), (records) =>
        records.filter((record) => record.includes('TraceStateImpl') === keepsTracing),
      );
      const results = [...(await checkLogs(MAP, logs)).values()];
      expect(results).toHaveLength(4);
      for (const { verdict, evidence } of results) {
        expect(verdict).toBe('inconclusive');
        expect(evidence?.gaps).toContainEqual(
          expect.objectContaining({ requires: expect.stringContaining(logger) }),
        );
      }
    },
  );
});
