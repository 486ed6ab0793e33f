import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { logsAt } from './log-folders.js';

const root = mkdtempSync(join(tmpdir(), 'paxcheck-folders-'));
afterAll(() => {
  rmSync(root, { recursive: true });
});

const HEADER = '{"format":"paxos-trace","version":"1.0"}\n';
function folderOf(name: string, files: Readonly<Record<string, string>>): string {
  mkdirSync(join(root, name));
  for (const [file, text] of Object.entries(files)) writeFileSync(join(root, name, file), text);
  return join(root, name);
}
const fits = async (file: string): Promise<boolean> => Promise.resolve(file.includes('mon.'));

test('a folder without traces stands for the logs in it that a map fits', async () => {
  const told = vi.spyOn(console, 'error').mockReturnValue(undefined);
  const logs = folderOf('logs', { 'mon.a.log': 'a', 'mon.b.log': 'b', notes: 'c' });
  expect(await logsAt(logs, fits)).toEqual([join(logs, 'mon.a.log'), join(logs, 'mon.b.log')]);
  expect(told.mock.calls.flat()).toEqual([expect.stringContaining('notes: not read')]);
});

test('a folder with a trace, a folder that no map fits, and a file stand for themselves', async () => {
  const traces = folderOf('traces', { 'mon.a.log': 'a', 'run.ndjson': HEADER });
  const others = folderOf('others', { 'x.log': 'x' });
  for (const path of [traces, others, join(traces, 'run.ndjson')])
    expect(await logsAt(path, fits)).toEqual([path]);
});
