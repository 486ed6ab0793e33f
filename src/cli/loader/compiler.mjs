// Compiles TypeScript: with ts-node where there is one that works, as in a checkout; else with a compiler that knows no types, and is
// small enough to come along. So a project that has TypeScript does not get a second one.
import { Buffer } from 'node:buffer';
import { createRequire } from 'node:module';

const COMPILER_OPTIONS = {
  target: 'ES2022',
  module: 'ESNext',
  moduleResolution: 'bundler',
  sourceMap: true,
};

/** @typedef {{ readonly name: string, readonly compile: (source: string, path: string) => string }} Compiler */

const require = createRequire(import.meta.url);

/** What a compiler makes of a text depends on this. */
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

/** TypeScript 7 has no interface that ts-node can call. */
const hasTsNode =
  versionOf('ts-node') !== undefined && /^[56]\./.test(versionOf('typescript') ?? '');

/** @returns {Promise<(source: string, path: string) => string>} */
export const createCompiler = () => (hasTsNode ? tsNode() : swc());

/** Takes neither tsconfig.json nor TypeScript from the current directory: a user's project may have others. */
async function tsNode() {
  const { create } = (await import('ts-node')).default;
  const service = create({
    compiler: require.resolve('typescript'),
    skipProject: true,
    transpileOnly: true,
    compilerOptions: COMPILER_OPTIONS,
  });
  return service.compile.bind(service);
}

async function swc() {
  const { transformSync } = (await import('@swc/wasm-typescript')).default;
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
