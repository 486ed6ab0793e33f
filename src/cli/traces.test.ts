import { mkdirSync, readFileSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../testing/temporary-folder.js';
import { writeCorpus } from './traces.js';

/** The SHA-256 of "abc", from FIPS 180. */
const sha256 = 'ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad';
const manifestOf = (...files: string[]) =>
  JSON.stringify({
    format: 'paxcheck-corpus',
    version: 1,
    traces: files.map((file) => ({ file, sha256 })),
  });

const CORPUS = new Map([
  ['rejected/a.ndjson', 'new'],
  ['manifest.json', manifestOf('rejected/a.ndjson')],
]);

function folderWith(files: Record<string, string>) {
  const folder = temporaryFolder();
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}

test('deletes an outdated trace only if its manifest lists those very bytes', () => {
  const folder = folderWith({
    'accepted/old.ndjson': 'abc',
    'accepted/edited.ndjson': 'abcd',
    'accepted/mine.ndjson': 'abc',
    'outside.ndjson': 'abc',
    'manifest.json': manifestOf(
      'accepted/old.ndjson',
      'accepted/edited.ndjson',
      'accepted/../outside.ndjson',
    ),
  });
  writeCorpus(folder, CORPUS);
  expect(readdirSync(join(folder, 'accepted')).sort()).toEqual(['edited.ndjson', 'mine.ndjson']);
  expect(readdirSync(folder)).toContain('outside.ndjson');
});

test('replaces a trace that its manifest lists', () => {
  const folder = folderWith({
    'rejected/a.ndjson': 'abc',
    'manifest.json': manifestOf('rejected/a.ndjson'),
  });
  writeCorpus(folder, CORPUS);
  expect(readFileSync(join(folder, 'rejected/a.ndjson'), 'utf8')).toBe('new');
});

test('refuses to replace any other trace, and then deletes nothing', () => {
  const folder = folderWith({
    'rejected/a.ndjson': 'mine',
    'rejected/old.ndjson': 'abc',
    'manifest.json': manifestOf('rejected/old.ndjson'),
  });
  expect(() => writeCorpus(folder, CORPUS)).toThrow('not listed in a manifest');
  expect(readdirSync(join(folder, 'rejected'))).toHaveLength(2);
});

test('refuses to replace other content at a path that its manifest lists', () => {
  const folder = folderWith({
    'rejected/a.ndjson': 'mine',
    'manifest.json': manifestOf('rejected/a.ndjson'),
  });
  expect(() => writeCorpus(folder, CORPUS)).toThrow('not listed in a manifest');
});

test('deletes no trace through a link to a folder', { tags: 'needs-symlinks' }, () => {
  const folder = folderWith({
    'archive/old.ndjson': 'abc',
    'manifest.json': manifestOf('accepted/old.ndjson'),
  });
  symlinkSync('archive', join(folder, 'accepted'));
  writeCorpus(folder, CORPUS);
  expect(readdirSync(join(folder, 'archive'))).toEqual(['old.ndjson']);
});

test('goes on after an interruption, which leaves traces without a manifest', () => {
  const folder = folderWith({ 'rejected/a.ndjson': 'new' });
  writeCorpus(folder, CORPUS);
  expect(readdirSync(folder)).toContain('manifest.json');
});
