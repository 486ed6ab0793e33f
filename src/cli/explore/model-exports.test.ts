import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { loadConvertEvent, loadProtocol } from './user-model.js';

const folder = temporaryFolder();

function writeModule(name: string, text: string): string {
  const file = join(folder, name);
  writeFileSync(file, text);
  return file;
}

const modelWith = (properties: string): string => `
  exports.properties = ['P', 'Q'].map((name) => ({ name, kind: 'state', holds: () => true }));
  exports.default = { initial: 0, next: () => [], properties: ${properties} };`;

test('refuses exported properties only if the model takes none of them', async () => {
  const none = writeModule('none.cjs', modelWith('[]'));
  await expect(loadProtocol(none, {})).rejects.toThrow('would not be checked');
  const some = writeModule('some.cjs', modelWith('exports.properties.slice(1)'));
  expect((await loadProtocol(some, {})).properties).toHaveLength(1);
});

test('finds convertEvent in a default export that was compiled to CommonJS', async () => {
  const file = writeModule('compiled.cjs', 'exports.default = { convertEvent() {} };');
  expect(await loadConvertEvent(file)).toBeTypeOf('function');
});
