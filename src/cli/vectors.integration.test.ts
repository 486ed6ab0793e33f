import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { bundled } from '../../.ci/bundled.mjs';

const folder = mkdtempSync(join(tmpdir(), 'vectors-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

const runVectors = (...options: string[]) =>
  spawnSync(process.execPath, [bundled('src/cli/main.js'), 'vectors', ...options], {
    cwd: folder,
    encoding: 'utf8',
  });

test('paxcheck vectors creates the folder, and --json describes each file', () => {
  const { status, stdout } = runVectors('--out', 'new/out', '--json');
  expect(status).toBe(0);
  const { files } = JSON.parse(stdout) as { files: { file: string; bytes: number }[] };
  const shippedFiles = readdirSync('traces/vectors', { recursive: true, encoding: 'utf8' }).filter(
    (path) => /^(colocated\/)?[\w-]+\.json$/.test(path),
  );
  expect(files.map(({ file }) => file).sort()).toEqual(shippedFiles.sort());
  for (const { file, bytes } of files)
    expect(statSync(join(folder, 'new/out', file)).size).toBe(bytes);
  expect(readFileSync(join(folder, 'new/out/vectors.md'), 'utf8')).toContain('Checking a message');
});

test('paxcheck vectors reports a folder that cannot be written', () => {
  writeFileSync(join(folder, 'file'), '');
  const { status, stderr } = runVectors('--out', 'file/out');
  expect(status).toBe(64);
  expect(stderr).toContain('Cannot write to file/out');
});
