import { spawnSync } from 'node:child_process';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { bundled } from '../../../.ci/bundled.mjs';

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'paxcheck #ü '));
  mkdirSync(join(root, 'src/cli'), { recursive: true });
  for (const path of ['src/cli/main.js', 'scripts'])
    cpSync(bundled(path), join(root, path), { recursive: true });
  writeFileSync(join(root, 'package.json'), '{"type":"module","version":"0"}');
});
afterEach(() => rmSync(root, { recursive: true }));

function explore(): string {
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [join(root, 'src/cli/main.js'), 'explore', '-b', '1'],
    { encoding: 'utf8' },
  );
  expect([status, stderr]).toEqual([0, '']);
  return stdout;
}

const kept = (): string =>
  join(
    root,
    '.cache',
    readdirSync(join(root, '.cache')).find((name) => name.startsWith('explore.cjs'))!,
  );

describe('what was compiled', () => {
  it('is taken by later runs, and soon not written any more', () => {
    const written = [1, 2, 3, 4].map(() => explore() && statSync(kept()).mtimeMs);
    expect(written[3]).toBe(written[2]);
  });

  it('is not taken for another source of the same length', () => {
    expect(explore()).toContain('safe within');
    const script = join(root, 'scripts/explore.cjs');
    writeFileSync(script, readFileSync(script, 'utf8').replaceAll('safe within', 'SAFE WITHIN'));
    expect(explore()).toContain('SAFE WITHIN');
  });

  it('is not taken if it is damaged', () => {
    explore();
    for (const damaged of [readFileSync(kept()).fill(7, 100), '']) {
      writeFileSync(kept(), damaged);
      expect(explore()).toMatch(/^conforms/);
    }
  });

  it('need not be kept', () => {
    writeFileSync(join(root, '.cache'), '');
    expect(explore()).toMatch(/^conforms/);
  });
});
