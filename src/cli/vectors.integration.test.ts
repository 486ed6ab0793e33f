import { hash } from 'node:crypto';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { expect, test } from 'vitest';
import { runPaxcheck } from '../testing/cli.js';
import { temporaryFolder } from '../testing/temporary-folder.js';

const folder = temporaryFolder();

const runVectors = (...options: string[]) => runPaxcheck(['vectors', ...options], { cwd: folder });

const hashesIn = (root: string) =>
  Object.fromEntries(
    readdirSync(root, { recursive: true, encoding: 'utf8' })
      .filter((path) => statSync(join(root, path)).isFile())
      .map((path) => [path, hash('sha256', readFileSync(join(root, path)))]),
  );

test('paxcheck vectors copies the shipped files, and --json describes each file', () => {
  const { status, stdout } = runVectors('--out', 'new/out', '--json');
  expect(status).toBe(0);
  const { files } = JSON.parse(stdout) as { files: { file: string; bytes: number }[] };
  const shippedFiles = readdirSync('traces/vectors', { recursive: true, encoding: 'utf8' }).filter(
    (path) => /^(colocated\/)?[\w-]+\.json$/.test(path),
  );
  expect(files.map(({ file }) => file).sort()).toEqual(shippedFiles.sort());
  for (const { file, bytes } of files)
    expect(statSync(join(folder, 'new/out', file)).size).toBe(bytes);
  expect(hashesIn(join(folder, 'new/out')), 'run: npm run traces').toEqual(
    hashesIn('traces/vectors'),
  );
});

test('paxcheck vectors reports a folder that cannot be written', () => {
  writeFileSync(join(folder, 'file'), '');
  const { status, stderr } = runVectors('--out', 'file/out');
  expect(status).toBe(64);
  expect(stderr).toContain('Cannot write to file/out');
});

const VARIANT = ['--module', resolve('docs/examples/paxos-variant.ts')];

test('paxcheck vectors --module writes the same files each time, for the nodes that send', () => {
  const generate = (out: string) =>
    runVectors(...VARIANT, '--param', 'syncPromises=true', '--out', out);
  const { status, stdout } = generate('first');
  expect(status).toBe(0);
  expect(stdout).toContain('learner: no file');
  generate('second');
  const names = readdirSync(join(folder, 'first')).filter((name) => name.includes('.'));
  expect(names.sort().join(' ')).toBe(
    'README.md a1.json a2.json a3.json p1.json p2.json vectors.md',
  );
  const read = (out: string, name: string) => readFileSync(join(folder, out, name), 'utf8');
  for (const name of names) expect(read('second', name)).toBe(read('first', name));
  const schema = JSON.parse(read('first', 'schema/vectors.schema.json')) as object;
  const validate = new Ajv2020({ strict: false }).compile(schema);
  expect([validate(JSON.parse(read('first', 'a1.json'))), validate.errors]).toEqual([true, null]);
});

test('paxcheck vectors --module refuses an unsafe model, and writes nothing', () => {
  const { status, stderr } = runVectors(...VARIANT, '--out', 'unsafe');
  expect(status).toBe(1);
  expect(stderr).toContain('Agreement is violated after 15 steps');
  expect(readdirSync(folder)).not.toContain('unsafe');
});

test('paxcheck vectors --module explains that a plain protocol has no vectors', () => {
  const plain = 'export default { initial: 0, next: () => [], properties: [] };';
  writeFileSync(join(folder, 'plain.mjs'), plain);
  const { status, stderr } = runVectors('--module', 'plain.mjs', '--out', 'plain');
  expect(status).toBe(3);
  expect(stderr).toContain('Test vectors need a node model');
});

test('paxcheck vectors refuses --param without --module', () => {
  expect(runVectors('--param', 'a=1', '--out', 'none').status).toBe(64);
});
