import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { beforeAll, describe, expect, it } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.js';

/**
 * A temporary folder with a copy of the loader. It is outside the checkout, because the loader's
 * location determines which compilers it finds.
 */
let folder: string;
beforeAll(() => {
  folder = temporaryFolder();
  cpSync(fileURLToPath(new URL('.', import.meta.url)), join(folder, 'loader'), { recursive: true });
  writeFileSync(
    join(folder, 'types.ts'),
    'enum Answer { right = 42 }\nclass Asked { constructor(readonly answer: ' +
      'Answer) {} }\nconsole.log(new Asked(Answer.right).answer);\n',
  );
});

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

it('a build compiles a file once, and replaces its entry after an edit', () => {
  const root = join(folder, 'build');
  const loader = join(root, 'src/cli/loader');
  cpSync(join(folder, 'loader'), loader, { recursive: true });
  writeFileSync(join(loader, '../main.js'), '');
  cpSync(
    fileURLToPath(new URL('../../../node_modules/@swc', import.meta.url)),
    join(root, 'node_modules/@swc'),
    { recursive: true },
  );
  const print = (word: string): string => {
    writeFileSync(join(root, 'a.ts'), `console.log('${word}' as string);`);
    const args = ['--import', pathToFileURL(join(loader, 'register.mjs')).href, 'a.ts'];
    return spawnSync(process.execPath, args, { cwd: root, encoding: 'utf8' }).stdout.trim();
  };
  expect(['one', 'two'].map(print)).toEqual(['one', 'two']);
  const cache = join(root, '.cache/modules');
  const entries = readdirSync(cache).map((name) => join(cache, name));
  expect(entries).toHaveLength(1);
  writeFileSync(entries[0]!, readFileSync(entries[0]!, 'utf8').replace('two', 'cached'));
  expect(print('two')).toBe('cached');
});

describe('the TypeScript loader of a checkout', () => {
  /** Writes the files into a new folder, so that none is cached, and runs main.ts. */
  function runProject(files: Readonly<Record<string, string>>): unknown[] {
    const cwd = mkdtempSync(join(folder, 'a project '));
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(cwd, name)), { recursive: true });
      writeFileSync(join(cwd, name), text);
    }
    const { stdout, stderr, status } = spawnSync(
      process.execPath,
      ['--import', new URL('register.mjs', import.meta.url).href, 'main.ts'],
      { cwd, encoding: 'utf8' },
    );
    return [stdout, stderr, status];
  }

  it('substitutes TypeScript only for a missing file, and never in `require`', () =>
    expect(
      runProject({
        'main.ts':
          "import './a'; import './b'; import './c.mjs'; import './d.mjs'; import './e.cjs';",
        'a.ts': "console.log('a.ts');",
        'b/index.ts': "console.log('b/index.ts');",
        'c.mts': "console.log('c.mts');",
        'd.mjs': "console.log('d.mjs');",
        'd.mts': "console.log('d.mts');",
        'e.cjs': "require('./f');",
        'f.js': "console.log('f.js');",
        'f.ts': "console.log('f.ts');",
      }),
    ).toEqual(['a.ts\nb/index.ts\nc.mts\nd.mjs\nf.js\n', '', 0]));

  it("compiles a user's module with ts-node, whose errors carry TypeScript's codes", () =>
    expect(runProject({ 'main.ts': 'const answer: = 42;' })).toEqual([
      '',
      expect.stringContaining('TS1110'),
      1,
    ]));

  it('compiles a file in node_modules as an ES module too', () =>
    expect(
      runProject({
        'main.ts': "import { answer } from './node_modules/a/b.ts'; console.log(answer);",
        'node_modules/a/b.ts': 'export const answer: number = 42;',
      }),
    ).toEqual(['42\n', '', 0]));

  it('leaves stack traces to Node, which shows the lines of the source', () =>
    expect(
      runProject({
        'main.ts': `type Erased = never;
          console.log(/main.ts:\\d+/.exec(new Error().stack)[0], process.emit.name);`,
      }),
    ).toEqual(['main.ts:2 emit\n', '', 0]));
});
