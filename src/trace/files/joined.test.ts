import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { joinRotated } from './joined.js';

const folder = temporaryFolder();

const header = (fields: object): object => ({
  format: 'paxos-trace',
  nodes: [{ id: 'a' }, { id: 'b' }],
  order: 'total',
  ...fields,
});
const event = (at: string, i?: number): object => ({ at, kind: 'crash', i });
const joinGap = (at: string): object => ({ at, kind: 'lost', count: 0, 'x-gap': 'join' });

/** Returns the lines that the reader inserts between two files. */
async function insertedLines(
  olderFileLines: object[],
  newerFileLines: object[],
  isFileMissingBetween = false,
): Promise<unknown[]> {
  const files = [olderFileLines, newerFileLines].map((lines, index) => {
    const file = join(folder, String(index));
    writeFileSync(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
    return { file, followsMissingFile: isFileMissingBetween && index === 1 };
  });
  const [source] = await joinRotated(files);
  let text = '';
  for await (const chunk of source!.input) text += Buffer.from(chunk).toString();
  const lines = text.trimEnd().split('\n');
  return lines
    .slice(olderFileLines.length, -newerFileLines.length)
    .map((line): unknown => JSON.parse(line));
}

it('marks a join without indexes as a gap of every node', async () => {
  expect(await insertedLines([header({}), event('a')], [event('a')])).toEqual(
    ['a', 'b'].map(joinGap),
  );
});

it('marks a missing file as lost lines of every node', async () => {
  expect(await insertedLines([header({}), event('a')], [event('a')], true)).toEqual([
    { at: 'a', kind: 'lost' },
    { at: 'b', kind: 'lost' },
  ]);
});

it('marks only the nodes whose indexes do not continue', async () => {
  const olderFileLines = [header({}), event('a', 0), event('b', 0)];
  expect(await insertedLines(olderFileLines, [event('a', 1), event('b', 1)])).toEqual([]);
  expect(await insertedLines(olderFileLines, [event('a', 1), event('b', 1)], true)).toEqual([]);
  expect(await insertedLines(olderFileLines, [event('a', 1), event('b', 0)])).toEqual([
    joinGap('b'),
  ]);
});

it('marks nothing if the header announces the number of events', async () => {
  expect(await insertedLines([header({ events: 2 }), event('a')], [event('a')])).toEqual([]);
});

it('accounts for every missing index in per-node order', async () => {
  const olderFileLines = [header({ order: 'per-node' }), event('a', 0)];
  expect(await insertedLines(olderFileLines, [event('a', 1)])).toEqual([]);
  expect(await insertedLines(olderFileLines, [event('a', 3)])).toEqual([
    { at: 'a', i: 1, kind: 'lost', count: 2 },
    { at: 'a', i: 2, kind: 'x-lost' },
  ]);
});
