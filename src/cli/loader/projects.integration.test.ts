/** The oracle is what Node prints for the output of tsc. */

import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import { bundled } from '../../testing/bundled.mjs';
import { temporaryFolder } from '../../testing/temporary-folder.js';

type Files = Readonly<Record<string, string>>;

const TSC = fileURLToPath(new URL('../../../node_modules/typescript/lib/tsc.js', import.meta.url));
const LOADER = pathToFileURL(bundled('src/cli/loader/register.mjs')).href;

function createProject(files: Files): string {
  const folder = join(temporaryFolder(), 'a project');
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

function node(cwd: string, ...args: string[]): string {
  const { stdout, stderr } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' });
  return stdout + stderr;
}

const load = (files: Files, main = 'main.ts') =>
  node(createProject(files), '--import', LOADER, main);
const config = (compilerOptions: object, rest = {}) => JSON.stringify({ compilerOptions, ...rest });

const FIELDS = `
  class Base { constructor() { (this as any).kept = 1; } }
  class Child extends Base { kept!: number; early = (this as any).given; constructor(public given = 2) { super(); } }
  console.log(JSON.stringify(new Child()));`;

const TYPES = {
  'lib/index.ts': "export { Shape, Size, area } from './shape.js';",
  'lib/shape.ts':
    'export interface Shape { side: Size }\nexport const enum Size { big = 7 }\n' +
    'export const area = ({ side }: Shape) => side * side;',
};
const USES_TYPES = `import { Shape, Size, area } from './lib/index.js';
  const shape: Shape = { side: Size.big }; console.log(area(shape));`;

const PROJECTS: Readonly<Record<string, Files>> = {
  'assigned fields, through extends': {
    'base/config.json': `\uFEFF// comment\n${config({ target: 'ES2020', module: 'commonjs' })}`,
    'tsconfig.json': '{ "extends": "./base/config", }',
    'main.ts': FIELDS,
  },
  'defined fields in spite of the target': {
    'tsconfig.json': config({ target: 'es2020', useDefineForClassFields: true }),
    'package.json': '{ "type": "module" }',
    'main.ts': FIELDS,
  },
  'an ES module with types, decorators and top-level await': {
    ...TYPES,
    'tsconfig.json': config({ target: 'es2022', module: 'nodenext' }),
    'package.json': '{ "type": "module" }',
    'main.ts': `${USES_TYPES} ${FIELDS}
      const note = (_: unknown, context: any) => console.log(context.kind);
      class Noted { @note method() {} }
      console.log(await Promise.resolve(typeof require));`,
  },
  CommonJS: {
    ...TYPES,
    'tsconfig.json': config({
      target: 'es2022',
      module: 'commonjs',
      experimentalDecorators: true,
      resolveJsonModule: true,
    }),
    'data.json': '{ "answer": 42 }',
    'assigned.ts': 'export = { how: "assigned" };',
    'late.ts': 'console.log("late runs"); export const late = 1;',
    'a.ts': `console.log('a starts'); export class A {}
      import { B } from './b'; export const b = new B().constructor.name;`,
    'b.ts': "import { A } from './a'; console.log('b starts'); export class B extends A {}",
    'node_modules/hidden/index.js': 'module.exports = Object.fromEntries([["name", "hidden"]]);',
    'node_modules/compiled/index.js': 'exports.__esModule = true; exports.default = "compiled";',
    'main.ts': `#!/usr/bin/env node
      ${USES_TYPES}
      import data, { answer } from './data.json';
      import assigned = require('./assigned');
      import { b } from './a';
      import { name } from 'hidden';
      import compiled from 'compiled';
      import { basename } from 'node:path';
      const note = (_: unknown, key: unknown) => console.log(key);
      class Noted { @note method() {} }
      console.log(data, answer, assigned, b, name, compiled, basename(__dirname));
      try { require('not-installed'); } catch { console.log(require('./late').late); }
      void import('./a.js').then((a) => console.log(a.b === b));`,
  },
  'exports that change, or that only Node knows': {
    'tsconfig.json': config({ module: 'nodenext' }),
    'package.json': '{ "imports": { "#place": { "node": "./node.js", "default": "./web.js" } } }',
    'node.js': 'exports.place = "node";',
    'web.js': 'exports.place = "web";',
    'node_modules/untyped/index.js': 'exports.extra = "extra";',
    'count.ts': "export * from 'untyped'; export let count = 0; export const add = () => count++;",
    'main.ts': `import { place } from '#place';
      void import('./count.js').then(({ add, default: all }: any) => console.log(place, add(), all.count, all.extra));`,
  },
  'a call of a namespace import': {
    'tsconfig.json': config({
      module: 'commonjs',
      esModuleInterop: false,
      ignoreDeprecations: '6.0',
    }),
    'main.ts': "import * as assert from 'assert'; console.log(typeof assert);",
  },
};

it.each(Object.entries(PROJECTS))('runs as the output of tsc does: %s', (_, files) => {
  const built = createProject(files);
  node(built, TSC, '--noCheck');
  const expected = node(built, 'main.js');
  expect(expected).toMatch(/^(?![^]*Error)\S/);
  expect(load(files)).toBe(expected);
});

it('gives each file the nearest configuration, or the referenced one that includes it', () => {
  const keys = 'class A { field?: number } export default Object.keys(new A()).length;';
  const output = load({
    'main.ts': `import a from './old/a'; import b from './split/src/b'; import c from './split/c';
      console.log(a, b, c);`,
    'old/tsconfig.json': '{}',
    'old/a.ts': keys,
    'split/tsconfig.json': config(
      { target: 'esnext' },
      { files: [], references: [{ path: 'app.json' }] },
    ),
    'split/app.json': config({ target: 'es2020' }, { include: ['src'] }),
    'split/src/b.ts': keys,
    'split/c.ts': keys,
  });
  expect(output).toBe('0 0 1\n');
});

it.each(['commonjs', 'module'])('follows paths and baseUrl, with the type %s', (type) => {
  const output = load({
    'package.json': JSON.stringify({ type }),
    'tsconfig.json': config({ module: 'esnext', baseUrl: 'src', paths: { '@/*': ['lib/*'] } }),
    'src/lib/a.ts': "export const a = 'a';",
    'src/lib/b.json': '{ "key": "b" }',
    'src/c.tsx': "export const c = 'c';",
    'main.ts': `import { a } from '@/a'; import * as b from '@/b.json'; import { c } from 'c';
      console.log(a, b.key, c);`,
  });
  expect(output).toBe('a b c\n');
});

it('gives `require` to a project that is meant for a bundler', () => {
  const main = "export {}; console.log(require('node:path').posix.sep);";
  expect(load({ 'tsconfig.json': config({ module: 'es6' }), 'main.ts': main })).toBe('/\n');
});

it('mixes CommonJS with paxcheck, ES modules, import.meta and top-level await', () => {
  const output = load(
    {
      'tsconfig.json': config({ module: 'commonjs' }),
      'main.mts':
        "import all, { one, two, add, n } from './a.js'; add(); console.log(one, two, n, ...all);",
      'a.ts': `import { nodeProtocol } from 'paxcheck/model'; import waited from './waits';
        import { url } from './meta'; export * from './one'; export * from './two.mjs';
        export default [typeof nodeProtocol, waited, url, /a.ts:\\d+/.exec(new Error().stack)[0]];
        export let n = 2; export const add = () => n++;`,
      'one.cts': 'export const one = 1;',
      'one.ts': "export { one } from './one.cjs';",
      'two.mjs': 'export const two = 2;',
      'waits.ts': "export default await Promise.resolve('waited');",
      'meta.ts': 'export const url = typeof import.meta.url;',
    },
    'main.mts',
  );
  expect(output).toBe('1 2 3 function waited string a.ts:3\n');
});

it.each([
  ['{ "extends": "@not/installed" }', '@not/installed'],
  ['{ "compilerOptions": { "target" "es2020" } }', "':' expected"],
])('refuses to guess what %s means', (text, reason) => {
  const output = load({ 'tsconfig.json': text, 'main.ts': "console.log('has' + ' run');" });
  expect(output).toMatch(new RegExp(`tsconfig.json cannot be read: .*${reason}`));
  expect(output).not.toContain('has run');
});
