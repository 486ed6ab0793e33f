import { expect, test } from 'vitest';
import { inChunks, WRAPPERS } from '../trace/log-lines/testing/wrap.js';
import { type LogRecord, readRecords } from './records.js';

async function recordsOf(
  lines: readonly string[],
  source: Parameters<typeof readRecords>[1]['source'],
): Promise<LogRecord[]> {
  const records: LogRecord[] = [];
  const input = inChunks(`${lines.join('\n')}\n`);
  for await (const batch of readRecords(input, { source }, 'log')) records.push(...batch);
  return records;
}

const VOTE = '{"msg":"vote","term":1}';

test.each([
  `INFO election{round=2}: ${VOTE}`,
  `INFO {"span":1} ${VOTE}`,
  `${VOTE} (main.go:7)`,
  `\x1b[33m${VOTE}\x1b[0m`,
  'level=info msg="vote" term=1',
  WRAPPERS.Docker!(VOTE)[0]!,
])('reads the message and fields of %j', async (line) => {
  const [record] = await recordsOf([line], { input: 'json' });
  expect(record).toMatchObject({ text: 'vote', fields: { term: '1' } });
  expect(record?.parseFailure).toBeUndefined();
});

test.each([
  VOTE.slice(0, -3),
  VOTE.slice(1),
  `${VOTE}{"msg":"other"}`,
  `${VOTE.slice(1)}{"msg":"other"}`,
  `{"msg":"other"}${VOTE.slice(1)}`,
  '"msg":"vote","context":{"term":1}}',
])('recognizes the message of the torn line %s', async (line) => {
  const [record] = await recordsOf([line], { input: 'json' });
  expect(record?.parseFailure?.messages).toContain('vote');
});

test.each(['msg', 'MESSAGE'])('reports a deeply nested %s as damaged', async (name) => {
  const line = `{"${name}":${'['.repeat(100_000)}${']'.repeat(100_000)}}`;
  expect((await recordsOf([line], { input: 'json' }))[0]?.parseFailure).toBeDefined();
});

test("lets a map name a wrapper's fields", async () => {
  const lines = WRAPPERS['colour codes in journald']!('vote');
  expect(await recordsOf(lines, { input: 'json', text: 'MESSAGE' })).toMatchObject([
    { text: 'vote', fields: { _HOSTNAME: 'n1' } },
  ]);
});

test('offers the wrapped line, or the message of a logfmt line, as a second reading', async () => {
  const lines = [...WRAPPERS.CRI!('vote'), 'level=info msg="cmd=\\"a\\""'];
  expect(await recordsOf(lines, {})).toMatchObject([
    { text: 'vote', alternativeText: lines[0] },
    { text: lines[1], alternativeText: 'cmd="a"' },
  ]);
});

test('keeps both ends of a record that is too long to match', async () => {
  const [record] = await recordsOf([`propose cmd="${'v'.repeat(100_000)}"`], {});
  expect(record?.parseFailure?.messages[0]).toMatch(/^propose cmd="v+"$/);
});

test('spells the headings of a table as the map does', async () => {
  const source = { input: 'csv', text: 'activity', sort: 'event_id' } as const;
  expect(await recordsOf(['Event ID,Activity', '1 ,vote'], source)).toMatchObject([
    { line: 2, text: 'vote', fields: { event_id: '1' } },
  ]);
});
