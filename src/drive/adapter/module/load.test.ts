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
