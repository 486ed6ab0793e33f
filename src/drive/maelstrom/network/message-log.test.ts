import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.js';
import { MessageLog } from './message-log.js';
import { createMessage } from './message.js';

const record = (log: MessageLog, atMs: number, body = '{"n":18446744073709551615}'): void =>
  log.record({ message: createMessage('n0', 'n1', body, atMs), fate: 'delivered', atMs });

it('keeps only the newest events in memory, with long bodies cut', () => {
  const log = new MessageLog(undefined, 0, 3);
  for (let atMs = 1; atMs <= 4; atMs++) record(log, atMs);
  record(log, 5, JSON.stringify({ type: 'big', text: 'x'.repeat(10_000) }));
  expect(log.between(0, 9).map(({ atMs }) => atMs)).toEqual([3, 4, 5]);
  expect(log.between(5, 5)).toMatchObject([
    { type: 'big', body: expect.stringMatching(/^.{400}…$/) },
  ]);
  expect(log.counts.delivered).toBe(5);
});

it('writes exact messages as JSON lines, and ends the file with a note at its limit', () => {
  const folder = temporaryFolder();
  const path = join(folder, 'messages.ndjson');
  const log = new MessageLog(path, 1000);
  log.note(0, { round: 1 });
  for (let atMs = 1; atMs <= 100; atMs++) record(log, atMs);
  log.close();
  const text = readFileSync(path, 'utf8');
  const lines = text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
  expect(text).toContain('18446744073709551615');
  expect(text.length).toBeLessThan(1100);
  expect(lines.slice(0, 2)).toMatchObject([{ round: 1 }, { from: 'n0', message: { dest: 'n1' } }]);
  expect(lines.at(-1)).toEqual({ truncated: 'paxcheck saves only the first 1,000 bytes' });
  expect(log.isTruncated).toBe(true);
});
