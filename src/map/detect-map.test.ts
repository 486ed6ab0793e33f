import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { detectMap } from './built-in-maps.js';

const BALLOT = '79000000-5d3c-11ea-8abd-29471f5a41a1';
const SCYLLA_LINE = `DEBUG 2020-04-07 11:48:00,002 [shard 1] paxos - Promising ballot ${BALLOT}\n`;
const CASSANDRA_LINE = `TRACE [MutationStage-2] 2020-04-07 11:48:00,002 TraceStateImpl.java:58 - Adding <Promising ballot ${BALLOT}> to trace events\n`;
const OTHER_LINE = 'GET /index.html 200\n';

async function mapNameFor(text: string): Promise<string | undefined> {
  const bytes = Buffer.from(text);
  const chunkBytes = 2 ** 16;
  const chunks = Array.from({ length: Math.ceil(bytes.length / chunkBytes) }, (_, index) =>
    bytes.subarray(index * chunkBytes, (index + 1) * chunkBytes),
  );
  return (await detectMap('n1.log', () => Readable.from(chunks)))?.name;
}

it('tells apart systems that share a message', async () => {
  expect(await mapNameFor(SCYLLA_LINE)).toBe('scylla');
  expect(await mapNameFor(CASSANDRA_LINE)).toBe('cassandra-log');
});

it.each([2 ** 20 - 60, 3 * 2 ** 20])(
  'finds a first event at byte %i',
  { tags: 'long' },
  async (offset) => {
    const padding = `${OTHER_LINE.repeat(offset / OTHER_LINE.length)}\n`;
    const vote = 'New phase 1 rank=Rank(rank=1, clientId=7d2b3f10-0000-4000-8000-000000000001)\n';
    expect(await mapNameFor(padding + vote)).toBe('corfu');
  },
);

it('recognizes a table whose sample ends within a quoted cell', { tags: 'long' }, async () => {
  const row = (activity: string): string => `${BALLOT},${BALLOT},"${activity}",192.0.2.1\n`;
  const table =
    'session_id,event_id,activity,source\n' +
    row(`Promising ballot ${BALLOT}`) +
    row('long, text\n'.repeat(1000)).repeat(100);
  expect(await mapNameFor(table)).toBe('cassandra');
});

it.each([
  ['etcd', '2026-01-10 09:00:00.000000 I | rafthttp: peer 8e9e05c52164694d became active\n'],
  ['sanlock', '2026-01-10 09:00:00 100 [812]: s1 lockspace vms:1:/dev/vg/ids:0\n'],
  ['scylla', 'INFO  2020-04-07 11:48:00,002 [shard 0] storage_service - entering NORMAL mode\n'],
  [undefined, OTHER_LINE],
])('names the system %s for a log file without events', async (name, text) => {
  expect(await mapNameFor(text)).toBe(name);
});
