import { existsSync, linkSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { listFolder } from '../../trace/files/folder.js';
import { checkOutputs } from './outputs.js';
import { markTrace, traceKind } from './trace-output.js';

let folder = '';
const pathOf = (name: string) => join(folder, name);
const TRACE = '{"format":"paxos-trace","nodes":[{"id":"a"}]}\n{"at":"a","kind":"crash"}\n';

beforeEach(() => {
  folder = temporaryFolder();
  mkdirSync(pathOf('logs'));
  writeFileSync(pathOf('logs/mine.ndjson'), TRACE);
  writeFileSync(pathOf('logs/ours.ndjson'), markTrace(TRACE, 'shrink', 'new'));
});

const writing =
  (names: string[], inputs: string[] = [], command = 'shrink') =>
  () =>
    checkOutputs(
      names.map((name) => ({ option: '-o', file: pathOf(name), kind: traceKind(command) })),
      inputs.map(pathOf),
    );

it('replaces a trace only if the same command wrote it', () => {
  expect(writing(['logs/ours.ndjson'])).not.toThrow();
  expect(writing(['logs/ours.ndjson'], [], 'check')).toThrow('not marked as a trace of');
  expect(writing(['logs/mine.ndjson'])).toThrow('not marked as a trace of');
});

it('gives a trace the mark of its last writer alone', () => {
  expect(markTrace(markTrace(TRACE, 'drive', 'new'), 'shrink', 'new')).toBe(
    '{"format":"paxos-trace","nodes":[{"id":"a"}],"x-written-by":"paxcheck shrink"}\n{"at":"a","kind":"crash"}\n',
  );
});

it('passes no mark on to standard output', () => {
  expect(markTrace(markTrace(TRACE, 'shrink', 'new'), 'shrink', undefined)).toBe(TRACE);
});

it('does not take a mark that an event quotes for that of the trace', () => {
  writeFileSync(pathOf('quoting'), TRACE + markTrace(TRACE, 'shrink', 'new'));
  expect(writing(['quoting'])).toThrow('not marked');
});

it('refuses an input under another name', () => {
  linkSync(pathOf('logs/ours.ndjson'), pathOf('hard'));
  expect(writing(['hard'], ['none', 'logs/ours.ndjson'])).toThrow('is an input');
  expect(writing(['hard'], ['logs/mine.ndjson'])).not.toThrow();
  if (existsSync(pathOf('LOGS')))
    expect(writing(['LOGS/OURS.ndjson'], ['logs/ours.ndjson'])).toThrow('is an input');
});

it('judges a symbolic link by its target', { tags: 'needs-symlinks' }, () => {
  for (const name of ['mine', 'ours', 'new'])
    symlinkSync(pathOf(`logs/${name}.ndjson`), pathOf(name));
  expect(writing(['mine'])).toThrow('not marked');
  expect(writing(['ours'], ['logs/ours.ndjson'])).toThrow('is an input');
  expect(writing(['new', 'logs/new.ndjson'])).toThrow('Both');
});

it('refuses a folder, and a file in a missing one', () => {
  expect(writing(['logs'])).toThrow('it names a folder');
  expect(writing(['no/such'])).toThrow('ENOENT');
});

it('keeps an output, and what a killed command left of it, out of an input folder', async () => {
  writeFileSync(pathOf('logs/.paxcheck-12-0a1b2c3d.tmp'), TRACE);
  writing(['logs/ours.ndjson'], ['logs'])();
  expect((await listFolder(pathOf('logs'))).files).toEqual([pathOf('logs/mine.ndjson')]);
});
