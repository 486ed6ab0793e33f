import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { bundled } from '../../testing/bundled.mjs';
import { temporaryFolder } from '../../testing/temporary-folder.js';

let root: string;
beforeEach(() => {
  root = temporaryFolder('paxcheck #ü ');
  mkdirSync(join(root, 'src/cli'), { recursive: true });
  for (const path of ['src/cli/main.js', 'scripts'])
    cpSync(bundled(path), join(root, path), { recursive: true });
  writeFileSync(join(root, 'package.json'), '{"type":"module","version":"0"}');
});

function explore(): string {
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [join(root, 'src/cli/main.js'), 'explore', '-b', '1'],
    { encoding: 'utf8' },
  );
  expect([status, stderr]).toEqual([0, '']);
  return stdout;
}

const cacheFile = (): string =>
  join(
    root,
    '.cache',
    readdirSync(join(root, '.cache')).find((name) => name.startsWith('explore.cjs'))!,
  );

describe('the compiled-code cache', () => {
  it('is no longer rewritten after the first three runs', () => {
    const modifiedTimes = [1, 2, 3, 4].map(() => explore() && statSync(cacheFile()).mtimeMs);
    expect(modifiedTimes[3]).toBe(modifiedTimes[2]);
  });

  it('is not used for a different source of the same length', () => {
    expect(explore()).toContain('reference model');
    // The bundler decides which of the command's scripts holds the text.
    for (const name of readdirSync(join(root, 'scripts'))) {
      const script = join(root, 'scripts', name);
      writeFileSync(
        script,
        readFileSync(script, 'utf8').replaceAll('reference model', 'REFERENCE MODEL'),
      );
    }
    expect(explore()).toContain('REFERENCE MODEL');
  });

  it('is not used if it is corrupt', () => {
    explore();
    for (const corruptContents of [readFileSync(cacheFile()).fill(7, 100), '']) {
      writeFileSync(cacheFile(), corruptContents);
      expect(explore()).toMatch(/^CONFORMS/);
    }
  });

  it('is optional if its folder cannot be created', () => {
    writeFileSync(join(root, '.cache'), '');
    expect(explore()).toMatch(/^CONFORMS/);
  });
});
