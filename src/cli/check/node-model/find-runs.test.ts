import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.js';
import { findRuns } from './find-runs.js';

const SEND = '{"to":"b","message":"é"}\n';
const BOTH = '{"node":"a","restart":true}\n{"node":"b","restart":true}\n';
const header = (fields: object): string =>
  `${JSON.stringify({ format: 'paxos-model-trace', version: '1.0', ...fields })}\n`;

async function find(files: Record<string, string | Buffer>) {
  const folder = temporaryFolder();
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
  const found = await findRuns([folder], {
    nodeNames: ['a', 'b'],
    stepNames: [],
    mayHaveTextState: false,
  });
  const names = found.runs.map((run) =>
    run
      .flatMap((log) => log.files.map(({ file }) => relative(folder, file).replaceAll('\\', '/')))
      .join(' '),
  );
  return { ...found, names };
}

async function eventsOf(content: string | Buffer): Promise<[number, unknown][]> {
  const { runs } = await find({ 'a.ndjson': content });
  const events: [number, unknown][] = [];
  for await (const batch of runs[0]![0]!.files[0].events())
    for (const { line, data } of batch) events.push([line, data.message]);
  return events;
}

describe('grouping into runs', () => {
  it.each<[Record<string, string>, string[]]>([
    [{ 'a.jsonl': SEND, 'b.ndjson': '' }, ['a.jsonl b.ndjson']],
    [{ 'x/a.log': SEND, 'y/b.log': SEND }, ['x/a.log y/b.log']],
    [{ 'x/1/a.log': SEND, 'x/2/b.log': SEND, 'y/a.log': SEND }, ['x/1/a.log x/2/b.log', 'y/a.log']],
    [{ 'x.log': BOTH, 'y.log': BOTH }, ['x.log', 'y.log']],
    [{ 'a.log': header({ id: '1' }), 'b.log': header({ id: '2' }) }, ['a.log', 'b.log']],
    [{ 'x.log': SEND, 'x.log.1': header({ node: 'a', id: '1' }) }, ['x.log.1 x.log']],
  ])('groups %j', async (files, expected) => {
    expect((await find(files)).names).toEqual(expected);
  });

  it.each<[Record<string, string>, string]>([
    [{ 'a.1.jsonl': SEND, 'a.2.jsonl': SEND, 'b.1.jsonl': SEND }, 'DUPLICATE_NODE'],
    [{ 'a.log': SEND, 'a.log.2': SEND }, 'INDEX_GAP'],
    [{ 'a.log': SEND, 'b.ndjson': 'sent 1 to a\n' }, 'UNKNOWN_FORMAT'],
    [{ 'a.log': SEND, 'c.log': SEND }, 'MISSING_FIELD'],
  ])('refuses %j', async (files, code) => {
    await expect(find(files)).rejects.toMatchObject({ code });
  });

  it('finds events after much other output, whatever the name of the file', async () => {
    const { names, skipped } = await find({
      'b.trace': `${'starting\n'.repeat(10_000)}INFO ${SEND}`,
      'README.md': SEND,
      'package.json': JSON.stringify({ engines: { node: '20' } }, null, 2),
    });
    expect(names).toEqual(['b.trace']);
    expect(skipped.map(({ hasEvents }) => hasEvents)).toEqual([false, false]);
  });

  it.each(['INFO {"node":"b","to":"a","mess\n', 'INFO node=b to=a message="map[n:1]"\n'])(
    'marks a skipped file with the unreadable event %j',
    async (text) => {
      const { skipped } = await find({ 'a.ndjson': SEND, 'node-b.log': text });
      expect(skipped).toMatchObject([{ hasEvents: true }]);
    },
  );

  it("marks a node's only file if it is skipped", async () => {
    const { skipped } = await find({ 'a.ndjson': SEND, 'a.out': 'ready', 'b.ndjson.xz': '7zXZ' });
    expect(skipped.map(({ hasEvents }) => hasEvents)).toEqual([false, true]);
  });
});

describe('reading a file', () => {
  const text = `${SEND} \n`.repeat(1500);
  it.each(
    Object.entries({
      'Windows line ends': `\ufeff${text.replaceAll('\n', '\r\n')}`,
      'UTF-16': Buffer.from(`\ufeff${text}`, 'utf16le'),
      gzip: gzipSync(text),
      'no last newline': text.trimEnd(),
      'a cut line': `${text}{"to":"b","mess`,
      'a cut character': Buffer.from(`${text}{"to":"é`).subarray(0, -1),
    }),
  )('numbers the lines of a file with %s', { tags: 'long' }, async (_, content) => {
    expect(await eventsOf(content)).toEqual(
      Array.from({ length: 1500 }, (__, index) => [2 * index + 1, 'é']),
    );
  });

  it.each([
    [`${SEND}{"to":"b"}`, 'MISSING_FIELD', 2],
    [`${SEND}{"to":1,"message":1}`, 'BAD_VALUE', 2],
    [`${SEND}{"from":"a","to":"b","message":1}`, 'BAD_VALUE', 2],
    [`${SEND}${BOTH}`, 'BAD_VALUE', 3],
    [`${SEND}{"to":\n${SEND}`, 'INVALID_JSON', 2],
    [`${SEND}${header({})}`, 'HEADER_AGAIN', 2],
    [`${header({ complete: true })}{"to":`, 'TRACE_CUT', 2],
    [header({ version: '2.0' }), 'UNKNOWN_VERSION', 1],
    [header({ latestart: true }), 'UNKNOWN_FIELD', 1],
    [header({ format: 'paxos-trace' }), 'UNKNOWN_FORMAT', 1],
  ])('refuses %j', async (content, code, line) => {
    await expect(eventsOf(content)).rejects.toMatchObject({ code, location: { line } });
  });
});
