import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { loadModule, loadNodeModule } from './load.js';

const folder = mkdtempSync(join(tmpdir(), 'load-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

test.each([
  ['createNode', '--role cluster', loadModule],
  ['createLeader', '--role leader', loadNodeModule],
  ['create', 'export function createAcceptor', loadModule],
])('the hint for a module that exports only %s says "%s"', async (name, hint, load) => {
  const file = join(folder, `${name}.mjs`);
  writeFileSync(file, `export function ${name}() {}`);
  await expect(load(file)).rejects.toHaveProperty('hint', expect.stringContaining(hint));
});
