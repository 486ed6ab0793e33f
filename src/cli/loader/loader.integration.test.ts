import { spawnSync } from 'node:child_process';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { beforeAll, describe, expect, it } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.js';

let folder: string;
beforeAll(() => {
  folder = temporaryFolder();
});

it('a build compiles a file once, and again after an edit to anything that it depends on', () => {
  const root = join(folder, 'build');
  const loader = join(root, 'src/cli/loader');
  cpSync(fileURLToPath(new URL('.', import.meta.url)), loader, { recursive: true });
  writeFileSync(join(loader, '../main.js'), '');
  // Nothing else is installed, not even ts-node.
  mkdirSync(join(root, 'node_modules'));
  const typeScript = fileURLToPath(new URL('../../../node_modules/typescript', import.meta.url));
  symlinkSync(typeScript, join(root, 'node_modules/typescript'), 'junction');
  writeFileSync(
    join(root, 'a.ts'),
    `import { Word } from './b'; class A { field?: number }
    console.log(Word.it, Object.keys(new A()).length);`,
  );
  const printAfter = (name: string, text: string): string => {
    writeFileSync(join(root, name), text);
    const args = ['--import', pathToFileURL(join(loader, 'register.mjs')).href, 'a.ts'];
    return spawnSync(process.execPath, args, { cwd: root, encoding: 'utf8' }).stdout.trim();
  };
  expect(printAfter('b.ts', "export const enum Word { it = 'one' }")).toBe('one 1');
  expect(printAfter('b.ts', "export const enum Word { it = 'two' }")).toBe('two 1');
  expect(printAfter('tsconfig.json', '{"compilerOptions":{"target":"es2020"}}')).toBe('two 0');
  const cache = join(root, '.cache/modules');
  const entries = readdirSync(cache).map((name) => join(cache, name));
  expect(entries).toHaveLength(1);
  writeFileSync(entries[0]!, readFileSync(entries[0]!, 'utf8').replaceAll('two', 'cached'));
  expect(printAfter('unrelated.ts', '')).toBe('cached 0');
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

  it('shows the line of a syntax error', () =>
    expect(runProject({ 'main.ts': 'const answer: = 42;' })).toEqual([
      '',
      expect.stringMatching(/main\.ts does not compile\nline 1: TS1110.*\nconst answer: = 42/),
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
