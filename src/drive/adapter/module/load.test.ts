import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.js';
import { loadModule, loadNodeModule } from './load.js';

const folder = temporaryFolder();

test.each([
  ['createNode', '--role cluster', loadModule],
  ['createLeader', '--role leader', loadNodeModule],
  ['create', 'export function createAcceptor', loadModule],
])('the hint for a module that exports only %s says "%s"', async (name, hint, load) => {
  const file = join(folder, `${name}.mjs`);
  writeFileSync(file, `export function ${name}() {}`);
  await expect(load(file)).rejects.toHaveProperty('hint', expect.stringContaining(hint));
});

test.each([
  ['class.mjs', 'export class Log {} export class Acceptor {}', 'new Acceptor()'],
  ['typo.mjs', 'export function createAccepter() {}', 'Rename the export createAccepter'],
  ['default.mjs', 'export default function createAcceptor() {}', 'Export it by name'],
  ['whole.cjs', 'module.exports = function createAcceptor() {};', 'is the default export'],
  ['model.mjs', 'export default { initial: 0, next() {} }', 'explore --module'],
  ['wrapper.cts', 'import missing from "./missing"; missing();', 'build that first'],
  ['trace.ndjson', '{"kind":"header"}', 'init --vectors'],
  ['acceptor.py', 'def deliver(): pass', 'init --template acceptor'],
])('says what to do with %s', async (name, text, hint) => {
  const file = join(folder, name);
  writeFileSync(file, text);
  await expect(loadModule(file)).rejects.toHaveProperty('hint', expect.stringContaining(hint));
});
