import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

/** The loader as in a package: what it finds depends on where it lies. */
let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'paxcheck-loader-'));
  cpSync(fileURLToPath(new URL('.', import.meta.url)), join(folder, 'loader'), { recursive: true });
  writeFileSync(
    join(folder, 'types.ts'),
    'enum Answer { right = 42 }\nclass Asked { constructor(readonly answer: Answer) {} }\nconsole.log(new Asked(Answer.right).answer);\n',
  );
});
afterAll(() => rmSync(folder, { recursive: true }));

/** The compiler that comes along, and no other. */
const run = (): unknown[] => {
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    ['--import', pathToFileURL(join(folder, 'loader/register.mjs')).href, join(folder, 'types.ts')],
    { encoding: 'utf8' },
  );
  return [stdout, stderr, status];
};

describe('TypeScript where paxcheck is installed without ts-node', () => {
  beforeAll(() =>
    cpSync(
      fileURLToPath(new URL('../../../node_modules/@swc', import.meta.url)),
      join(folder, 'node_modules/@swc'),
      { recursive: true },
    ),
  );

  it('is compiled, what is more than types included', () => expect(run()).toEqual(['42\n', '', 0]));

  it('is refused with the place of what is wrong in it', () => {
    writeFileSync(join(folder, 'broken.ts'), 'const answer: = 42;\n');
    const { status, stderr } = spawnSync(
      process.execPath,
      [
        '--import',
        pathToFileURL(join(folder, 'loader/register.mjs')).href,
        join(folder, 'broken.ts'),
      ],
      { encoding: 'utf8' },
    );
    expect(status).toBe(1);
    expect(stderr).toMatch(/broken\.ts does not compile/);
    expect(stderr).toMatch(/const answer: = 42/);
  });

  it('beside TypeScript 7, which ts-node cannot call, too', () => {
    for (const [name, version] of [
      ['typescript', '7.0.2'],
      ['ts-node', '10.9.2'],
    ] as const) {
      mkdirSync(join(folder, 'node_modules', name), { recursive: true });
      writeFileSync(
        join(folder, 'node_modules', name, 'package.json'),
        JSON.stringify({ name, version, main: 'index.js' }),
      );
      writeFileSync(
        join(folder, 'node_modules', name, 'index.js'),
        'throw new Error("not to be loaded");',
      );
    }
    expect(run()).toEqual(['42\n', '', 0]);
  });
});
