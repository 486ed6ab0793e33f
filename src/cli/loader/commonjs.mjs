// Runs TypeScript that tsc compiles to CommonJS. Node's `require` would not pass through our hooks
// on every version, so each such file becomes two ES modules: a definition, which only links to the
// definitions that it requires, and a front, which runs it and exports its names. The files thus
// run in the order of CommonJS, and yet can import, and be imported by, any ES module.

import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

/** The query that turns a file's URL into that of its definition. */
export const DEFINITION = '?commonjs';
/** The prefix with which one definition asks for another. */
export const LINK = 'paxcheck:link:';
export const RUNTIME = 'paxcheck:commonjs';

/**
 * @typedef {object} CommonJsFile
 * @property {string} path
 * @property {string} code
 * @property {Record<string, string>} imports The URL of each import that names a project's file.
 * @property {string[]} imported What the code requires, but Node's `require` cannot load.
 * @property {string[]} exported
 */

const quote = JSON.stringify;

/**
 * The code keeps its line numbers, and its source map stays last.
 * @type {(file: CommonJsFile) => { source: string, definition: string }}
 */
export function wrapCommonJs({ path, code, imports, imported, exported }) {
  const [body = '', sourceMap = ''] = code.split(/^(?=\/\/# sourceMappingURL=data:.*$(?![^]))/m);
  const links = imported.map((name, index) => `import * as $${index} from ${quote(LINK + name)};`);
  const linked = imported.map((name, index) => `${quote(name)}: $${index}`);
  const definition =
    `import { define as $define } from ${quote(RUNTIME)};${links.join('')}` +
    `export const $run = $define(${quote(path)}, ${quote(imports)}, {${linked.join()}}, ` +
    `function (exports, require, module, __filename, __dirname) {{` +
    `${body.replace(/^#!/, '//')}\n}});\n${sourceMap}`;
  const names = exported.filter((name) => name !== 'default');
  const source = [
    `import { $run } from ${quote(pathToFileURL(path).href + DEFINITION)};`,
    `import { follow } from ${quote(RUNTIME)};`,
    'const all = $run();',
    ...names.map(
      (name, index) =>
        `let $${index}; follow(all, ${quote(name)}, (value) => ($${index} = value));`,
    ),
    `export { ${names.map((name, index) => `$${index} as ${quote(name)}`).join()} };`,
    // As in Node, this also offers the exports whose names are known only at run time.
    `export default ${exported.includes('default') ? 'all.default' : 'all'};`,
  ].join('\n');
  return { source, definition };
}

/**
 * Passes an export to `update`, now and whenever its module assigns it.
 * @type {(exports: Record<string, unknown>, name: string, update: (value: unknown) => void) => void}
 */
export function follow(exports, name, update) {
  let value = exports[name];
  update(value);
  if (Object.getOwnPropertyDescriptor(exports, name)?.writable !== true) return;
  const set = (/** @type {unknown} */ assigned) => update((value = assigned));
  Reflect.defineProperty(exports, name, { get: () => value, set });
}

/** @typedef {Record<string, unknown> & { $run?: () => unknown }} Namespace */

/**
 * Presents an ES module as tsc's CommonJS output would.
 * @type {(namespace: Namespace) => object}
 */
function asExports(namespace) {
  const exports = Object.defineProperty({}, '__esModule', { value: true });
  for (const name of Object.keys(namespace).filter((key) => key !== '__esModule'))
    Object.defineProperty(exports, name, { enumerable: true, get: () => namespace[name] });
  return exports;
}

/**
 * Returns a function that runs `body` once, and returns what it has exported so far.
 * @type {(path: string, imports: Record<string, string>, linked: Record<string, Namespace>, body: (...parameters: unknown[]) => void) => () => unknown}
 */
export function define(path, imports, linked, body) {
  const nodeRequire = createRequire(path);
  const require = Object.assign((/** @type {string} */ specifier) => {
    const namespace = Object.hasOwn(linked, specifier) ? linked[specifier] : undefined;
    if (namespace !== undefined) return namespace.$run ? namespace.$run() : asExports(namespace);
    const file = Object.hasOwn(imports, specifier) ? imports[specifier] : undefined;
    return /** @type {unknown} */ (
      nodeRequire(file === undefined ? specifier : fileURLToPath(file))
    );
  }, nodeRequire);
  /** @type {{ exports: unknown } | undefined} */
  let module;
  return () => {
    if (module === undefined) {
      module = { exports: {} };
      body.call(module.exports, module.exports, require, module, path, dirname(path));
    }
    return module.exports;
  };
}
