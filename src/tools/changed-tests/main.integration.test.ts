import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.js';

const LOADER = new URL('../../cli/loader/register.mjs', import.meta.url).href;
const MAIN = fileURLToPath(new URL('main.ts', import.meta.url));

/** Returns the stderr of a run in a repository whose only changes are these new sources. */
function stderrAfterAdding(sources: readonly string[]): string {
  const options = { cwd: temporaryFolder(), encoding: 'utf8' } as const;
  const write = (file: string, text = ''): void => {
    mkdirSync(dirname(join(options.cwd, file)), { recursive: true });
    writeFileSync(join(options.cwd, file), text);
  };
  execFileSync('git', ['init', '--quiet'], options);
  const emptyTree = execFileSync('git', ['write-tree'], options).trim();
  for (const source of sources) write(source);
  write('node_modules/vitest/vitest.mjs', 'console.error("tests passed");');
  return spawnSync(process.execPath, ['--import', LOADER, MAIN, emptyTree], options).stderr;
}

const TESTED = ['src/a/list.ts', 'src/a/map.test.ts'];

test('names a source without a test after the results of the other tests', () => {
  expect(stderrAfterAdding([...TESTED, 'src/b/set.ts'])).toMatch(
    /tests passed\s+WARNING.*\n {2}src\/b\/set\.ts\nAdd a test/,
  );
});

test('does not warn if every source has a test', () => {
  expect(stderrAfterAdding(TESTED)).toMatch(/tests passed\n$/);
});
