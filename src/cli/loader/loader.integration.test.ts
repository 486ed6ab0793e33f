import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

/**
 * A temporary folder with a copy of the loader. It is outside the checkout, because the loader's
 * location determines which compilers it finds.
 */
let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'paxcheck-loader-'));
  cpSync(fileURLToPath(new URL('.', import.meta.url)), join(folder, 'loader'), { recursive: true });
  writeFileSync(
    join(folder, 'types.ts'),
    'enum Answer { right = 42 }\nclass Asked { constructor(readonly answer: ' +
      'Answer) {} }\nconsole.log(new Asked(Answer.right).answer);\n',
  );
});
afterAll(() => rmSync(folder, { recursive: true }));

/** Runs types.ts through the copied loader, which can use only the bundled compiler. */
const run = (): unknown[] => {
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    ['--import', pathToFileURL(join(folder, 'loader/register.mjs')).href, join(folder, 'types.ts')],
    { encoding: 'utf8' },
  );
  return [stdout, stderr, status];
};

describe('the TypeScript loader without ts-node', () => {
  beforeAll(() =>
    cpSync(
      fileURLToPath(new URL('../../../node_modules/@swc', import.meta.url)),
      join(folder, 'node_modules/@swc'),
      { recursive: true },
    ),
  );

  it('compiles enums and parameter properties, not only type annotations', () =>
    expect(run()).toEqual(['42\n', '', 0]));

  it('reports the location of a syntax error', () => {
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

  it('works alongside TypeScript 7, which ts-node cannot use', () => {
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
