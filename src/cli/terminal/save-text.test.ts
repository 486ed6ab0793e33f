import { readFileSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { type Output, markedKind } from '../../base/output.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { discardResult, saveFolder, savePieces, saveText } from './save-text.js';

const KIND = markedKind('a note', 'test', /^ours/);

let folder = '';
let output: Output;
beforeEach(() => {
  folder = temporaryFolder();
  output = { option: '--out', file: join(folder, 'out'), kind: KIND };
});

it("keeps a user's file that appears while the output is written", () => {
  function* pieces() {
    yield 'ours';
    writeFileSync(output.file, 'mine');
  }
  expect(() => savePieces(output, pieces())).toThrow('not marked as a note');
  expect([readdirSync(folder), readFileSync(output.file, 'utf8')]).toEqual([['out'], 'mine']);
});

it('discards a result only if it is still ours', () => {
  saveText(output, 'ours');
  discardResult(output);
  expect(readdirSync(folder)).toEqual([]);
  writeFileSync(output.file, 'mine');
  discardResult(output);
  expect(readdirSync(folder)).toEqual(['out']);
});

it('writes nothing into a folder that has a file in place of a subfolder', () => {
  writeFileSync(join(folder, 'sub'), '');
  const texts = new Map([
    ['a', 'ours'],
    ['sub/b', 'ours'],
  ]);
  expect(() => saveFolder('--out', folder, texts, () => KIND)).toThrow(
    'sub, which is not a folder',
  );
  expect(readdirSync(folder)).toEqual(['sub']);
});

it('follows a link to the folder that the user names', { tags: 'needs-symlinks' }, () => {
  const target = temporaryFolder();
  symlinkSync(target, output.file);
  for (const text of ['ours', 'ours again'])
    saveFolder('--out', output.file, new Map([['sub/a', text]]), () => KIND);
  expect(readFileSync(join(target, 'sub/a'), 'utf8')).toBe('ours again');
});
