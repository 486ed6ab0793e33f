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

const KEYS = 'class A { field?: number } export default Object.keys(new A()).length;';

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

it('drops re-exported types under every module setting', () => {
  const settings = [
    undefined,
    {},
    { module: 'commonjs', moduleResolution: 'node10' },
    { module: 'commonjs', moduleResolution: 'bundler' },
    { module: 'es2020', moduleResolution: 'node10' },
    { module: 'es2020', moduleResolution: 'classic' },
    { module: 'esnext', moduleResolution: 'bundler' },
    { module: 'esnext', moduleResolution: 'bundler', isolatedModules: true },
    { module: 'preserve' },
    { module: 'node16' },
    { module: 'nodenext' },
  ];
  const sources: Files = {
    'a.ts': 'export interface T {} export default interface D {} export const one = 1;',
    'star.ts': "export * from './a.js'; export { default } from './a.js';",
    'named.ts': "export { T, one, default as D } from './star.js';",
    'local.ts': "import { T, D, one } from './named.js'; export { T, one }; export default D;",
    // `import.meta` makes this an ES module in every project.
    'index.ts': "export { default, T, one } from './local.js'; void import.meta;",
    // As in Node, CommonJS always has a default export.
    'main.ts': `import * as all from './index.js';
      console.log(JSON.stringify({ ...all, default: undefined }));`,
  };
  const projects = settings.flatMap((options) =>
    ['commonjs', 'module'].map((type): Files => ({
      ...sources,
      'package.json': JSON.stringify({ type }),
      ...(options && { 'tsconfig.json': config(options) }),
    })),
  );
  const files = projects.flatMap((project, index) =>
    Object.entries(project).map(([name, text]) => [`${index}/${name}`, text] as const),
  );
  const main = projects.map((_, index) => `await import('./${index}/main.ts');`).join('\n');
  const output = load({ ...Object.fromEntries(files), 'main.mjs': main }, 'main.mjs');
  expect(output).toBe('{"one":1}\n'.repeat(projects.length));
});

it('gives each file the nearest configuration, or the referenced one that includes it', () => {
  const output = load({
    'main.ts': `import a from './old/a'; import b from './split/src/b'; import c from './split/c';
      console.log(a, b, c);`,
    'old/tsconfig.json': '{}',
    'old/a.ts': KEYS,
    'split/tsconfig.json': config(
      { target: 'esnext' },
      { files: [], references: [{ path: 'app.json' }] },
    ),
    'split/app.json': config({ target: 'es2020' }, { include: ['src'] }),
    'split/src/b.ts': KEYS,
    'split/c.ts': KEYS,
  });
  expect(output).toBe('0 0 1\n');
});

const prints = (specifier: string) => `import a from '${specifier}'; console.log(a);`;
const solution = (...paths: string[]) =>
  config({}, { files: [], references: paths.map((path) => ({ path })) });

/** In each layout, `options` belong to the project whose tsc compiles the class. */
const LAYOUTS: Readonly<Record<string, (options: object) => Files>> = {
  "Vite's template, with an alias for a type": (options) => ({
    'package.json': '{ "type": "module" }',
    'tsconfig.json': solution('node.json', 'app.json'),
    'node.json': config({ target: 'es2099' }, { include: ['vite.config.ts'] }),
    'app.json': config({ ...options, paths: { '@/*': ['./src/*'] } }, { include: ['src'] }),
    'src/index.ts': "export { default, T } from '@/a';",
    'src/a.ts': `${KEYS} export type T = 1;`,
    'main.ts': `${prints('./src/index')} export { T } from './src/index';`,
  }),
  'nested references, with a cycle': (options) => ({
    'tsconfig.json': solution('middle.json'),
    'middle.json': solution('tsconfig.json', 'app.json'),
    'app.json': config(options, { include: ['src'] }),
    'src/a.ts': KEYS,
    'main.ts': prints('./src/a'),
  }),
  'a file that both a project and its reference list': (options) => ({
    'tsconfig.json': config({}, { references: [{ path: 'app.json' }] }),
    'app.json': config({ ...options, composite: true }, { include: ['src'] }),
    'src/a.ts': KEYS,
    'main.ts': prints('./src/a'),
  }),
  'a file that only an import includes': (options) => ({
    'tsconfig.json': solution('app.json'),
    'app.json': config(options, { files: ['src/index.ts'] }),
    'src/index.ts': "import './a';",
    'src/a.ts': KEYS,
    'main.ts': prints('./src/a'),
  }),
  'a nearer configuration that leaves the file out': (options) => ({
    'lib/tsconfig.json': config(options),
    'lib/src/tsconfig.json': config({}, { include: ['*.spec.ts'] }),
    'lib/src/a.ts': KEYS,
    'main.ts': prints('./lib/src/a'),
  }),
  "a monorepo that references a package's second configuration": (options) => ({
    'app/tsconfig.json': config({}, { references: [{ path: '../lib/build.json' }] }),
    'app/index.ts': "export { default } from '../lib/a';",
    'lib/tsconfig.json': '{}',
    'lib/build.json': config({ ...options, composite: true }),
    'lib/a.ts': KEYS,
    'main.ts': prints('./app/index'),
  }),
  'a shared file without a configuration': (options) => ({
    'app/tsconfig.json': config(options),
    'app/index.ts': "import '../shared/a';",
    'shared/a.ts': KEYS,
    'main.ts': `${prints('./shared/a')} import './app/index';`,
  }),
};

it.each(Object.entries(LAYOUTS))('finds the project that includes a file: %s', (_, layout) => {
  expect(load(layout({ target: 'es2022' }))).toBe('1\n');
  expect(load(layout({ target: 'es2020' }))).toBe('0\n');
});

const BUILD = { module: 'nodenext', outDir: 'out' };
const OUTPUTS: Readonly<Record<string, Files>> = {
  'with rootDir': { 'tsconfig.json': config({ ...BUILD, rootDir: 'src' }, { include: ['src'] }) },
  'without rootDir': { 'tsconfig.json': config(BUILD, { include: ['src'] }) },
  'of a referenced project': {
    'tsconfig.json': solution('app.json'),
    'app.json': config(BUILD, { include: ['src'] }),
  },
  'under the condition for CommonJS': {
    'tsconfig.json': config(BUILD, { include: ['src'] }),
    'package.json': '{ "imports": { "#a": { "import": "./esm.mjs", "require": "./out/a.js" } } }',
    'esm.mjs': "export default 'for import';",
  },
};

it.each(Object.entries(OUTPUTS))(
  'follows #imports from old output to its source: %s',
  (_, files) => {
    const output = load({
      'package.json': '{ "type": "module", "imports": { "#a": "./out/a.js" } }',
      'out/a.js': "export default 'old';",
      'src/a.ts': "export default 'source';",
      'main.ts': prints('#a'),
      ...files,
    });
    expect(output).toBe('source\n');
  },
);

it('gives import() its own condition in CommonJS', () => {
  const output = load({
    ...OUTPUTS['under the condition for CommonJS'],
    'src/a.ts': "export default 'source';",
    'main.ts': "void import('#a').then((a) => console.log(a.default));",
  });
  expect(output).toBe('for import\n');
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
  [config({ target: 'es2099' }), 'does not know the target "es2099"'],
  [config({ target: 2022 }), 'does not know the target 2022'],
  [config({ module: 'node99' }), 'does not know the module "node99"'],
])('refuses to guess what %s means', (text, reason) => {
  const output = load({ 'tsconfig.json': text, 'main.ts': "console.log('has' + ' run');" });
  expect(output).toMatch(new RegExp(`tsconfig.json cannot be read: .*${reason}`));
  expect(output).not.toContain('has run');
});

it('refuses a file that an unreadable reference may include', () => {
  const files = {
    'tsconfig.json': solution('app.json'),
    'main.ts': "console.log('has' + ' run');",
  };
  const app = { files: ['other.ts'] };
  expect(load({ ...files, 'app.json': config({}, app) })).toBe('has run\n');
  const output = load({ ...files, 'app.json': config({}, { ...app, extends: '@not/installed' }) });
  expect(output).toContain('app.json cannot be read');
});

it('ignores an unknown value that cannot change what the code means', () => {
  const tsconfig = config({ lib: ['es2099'], moduleResolution: 'node99' });
  expect(load({ 'tsconfig.json': tsconfig, 'main.ts': "console.log('has run');" })).toBe(
    'has run\n',
  );
});
