// Compiles users' TypeScript with ts-node if a working one is installed. Otherwise it uses swc,
// which is small enough to ship, so that installing paxcheck does not add a second TypeScript to a
// project. paxcheck's own sources always get swc, because it is several times as fast.
import { Buffer } from 'node:buffer';
import { createRequire } from 'node:module';
import process from 'node:process';
import { fileURLToPath, URL } from 'node:url';

/** @import * as Swc from '@swc/wasm-typescript' */
/** @import * as TsNode from 'ts-node' */

const COMPILER_OPTIONS = {
  target: 'ES2022',
  module: 'ESNext',
  moduleResolution: 'bundler',
  sourceMap: true,
};

/** @typedef {(source: string, path: string) => string} Compiler */

const require = createRequire(import.meta.url);

/** A cache key for everything, besides the source, that the compiled output depends on. */
export const compilerKey = JSON.stringify([
  versionOf('typescript'),
  versionOf('ts-node'),
  versionOf('@swc/wasm-typescript'),
  COMPILER_OPTIONS,
]);

/** @param {string} name */
function versionOf(name) {
  try {
    return /** @type {(path: string) => { version: string }} */ (require)(`${name}/package.json`)
      .version;
  } catch {
    return undefined;
  }
}

/**
 * True if ts-node is installed together with TypeScript 5 or 6. TypeScript 7 has no API that
 * ts-node can call.
 */
const hasTsNode =
  versionOf('ts-node') !== undefined && /^[56]\./.test(versionOf('typescript') ?? '');

const OWN_FOLDERS = ['model', 'src', 'conformance'].map((name) =>
  fileURLToPath(new URL(`../../../${name}/`, import.meta.url)),
);

/** @type {{ tsNode?: Compiler, swc?: Compiler }} */
const compilers = {};

/**
 * ts-node would compile a file in node_modules, such as a shipped example, to CommonJS.
 * @type {(path: string) => Compiler}
 */
export const compilerFor = (path) =>
  hasTsNode &&
  !/[\\/]node_modules[\\/]/.test(path) &&
  !OWN_FOLDERS.some((folder) => path.startsWith(folder))
    ? (compilers.tsNode ??= createTsNodeCompiler())
    : (compilers.swc ??= createSwcCompiler());

/**
 * Creates a ts-node compiler that ignores the current folder's tsconfig.json and TypeScript, which
 * belong to the user's project.
 */
function createTsNodeCompiler() {
  const { create } = /** @type {(name: string) => typeof TsNode} */ (require)('ts-node');
  const service = create({
    compiler: require.resolve('typescript'),
    skipProject: true,
    transpileOnly: true,
    compilerOptions: COMPILER_OPTIONS,
  });
  // ts-node takes over this thread's stack traces, but has no source maps for cached files.
  const requireFromTsNode = /** @type {(name: string) => { uninstall: () => void }} */ (
    createRequire(require.resolve('ts-node'))
  );
  requireFromTsNode('@cspotcode/source-map-support').uninstall();
  return service.compile.bind(service);
}

/** How much of a WebAssembly function's code Node 20 executes before it optimizes the function. */
const WASM_TIERING_BUDGET = { nodeDefault: 1_800_000, raised: 1_000_000_000 };

/**
 * Node 20 would spend much longer optimizing swc than running it. An instance takes its budget when
 * it is created, so the user's own WebAssembly keeps the default.
 */
function loadSwc() {
  const v8 = process.versions.node.startsWith('20.')
    ? process.getBuiltinModule('node:v8')
    : undefined;
  v8?.setFlagsFromString(`--wasm-tiering-budget=${WASM_TIERING_BUDGET.raised}`);
  try {
    return /** @type {(name: string) => typeof Swc} */ (require)('@swc/wasm-typescript');
  } finally {
    v8?.setFlagsFromString(`--wasm-tiering-budget=${WASM_TIERING_BUDGET.nodeDefault}`);
  }
}

function createSwcCompiler() {
  const { transformSync } = loadSwc();
  return (/** @type {string} */ source, /** @type {string} */ path) => {
    const { code, map } = transformSync(source, {
      mode: 'transform',
      module: true,
      sourceMap: true,
      filename: path,
    });
    return map === undefined
      ? code
      : `${code}\n//# sourceMappingURL=data:application/json;base64,${Buffer.from(map).toString('base64')}\n`;
  };
}
