/**
 * The loader that lets Node import TypeScript, for the sources and for modules that users write: it finds `x.ts` where `x.js` was
 * asked for, compiles it (compiler.mjs), and keeps the result. Node runs it in a thread of its own, which register.mjs starts.
 */
import { createHash } from 'node:crypto';
// This thread does nothing else meanwhile, and a file is read sooner so.
import { existsSync, readFileSync } from 'node:fs';
import { mkdir, rename, writeFile } from 'node:fs/promises';
import process from 'node:process';
import { fileURLToPath, URL } from 'node:url';
import { compilerKey, createCompiler } from './compiler.mjs';

/** @import { LoadHook, LoadHookContext, ResolveHook, ResolveHookContext } from 'node:module' */

/** @type {ReturnType<typeof createCompiler> | undefined} */
let compiler;

/** Only a checkout has it; without it everything works, and starts a second later. */
const CACHE = new URL('../../../node_modules/.cache/paxcheck/', import.meta.url);

/**
 * Finds `x.ts` where `x.js` or `x` was asked for and is not there.
 * @param {string} specifier
 * @param {ResolveHookContext} context
 * @param {Parameters<ResolveHook>[2]} nextResolve
 */
export async function resolve(specifier, context, nextResolve) {
  const beside = sourceBeside(specifier, context.parentURL);
  if (beside !== undefined) return { url: beside, format: 'module', shortCircuit: true };
  try {
    return await nextResolve(specifier, context);
  } catch (error) {
    for (const candidate of candidates(specifier)) {
      try {
        return await nextResolve(candidate, context);
      } catch {
        // The first error names what the author wrote.
      }
    }
    throw error;
  }
}

/**
 * Most imports are of this kind: a file of sources names another one. Node's own search would fail first, which takes longer than all the rest.
 * @param {string} specifier
 * @param {string | undefined} parent
 */
function sourceBeside(specifier, parent) {
  if (
    parent === undefined ||
    !/^\.\.?\/.*\.js$/.test(specifier) ||
    !/^file:[^?#]*\.ts$/.test(parent)
  )
    return undefined;
  const asked = new URL(specifier, parent);
  const source = new URL(specifier.replace(/js$/, 'ts'), parent);
  return !existsSync(asked) && existsSync(source) ? source.href : undefined;
}

/** @param {string} specifier */
function candidates(specifier) {
  if (!/^(\.{0,2}\/|\.\.?$|file:)/.test(specifier)) return [];
  if (/\.m?js$/.test(specifier)) return [specifier.replace(/js$/, 'ts')];
  return [`${specifier}.ts`, `${specifier}/index.ts`];
}

/**
 * Compiles TypeScript to an ES module, whatever the nearest package.json says: adapters are written with `import`.
 * @param {string} url
 * @param {LoadHookContext} context
 * @param {Parameters<LoadHook>[2]} nextLoad
 */
export async function load(url, context, nextLoad) {
  if (!/^file:[^?#]*\.m?ts([?#]|$)/.test(url)) return nextLoad(url, context);
  const path = fileURLToPath(url);
  const text = readFileSync(path, 'utf8');
  return { format: 'module', shortCircuit: true, source: await cached(text, path) };
}

/**
 * What was compiled before is not compiled again: that saves loading TypeScript.
 * @param {string} text
 * @param {string} path
 */
async function cached(text, path) {
  const key = createHash('sha256')
    .update(JSON.stringify([compilerKey, path, text]))
    .digest('hex');
  const file = new URL(`${key}.mjs`, CACHE);
  try {
    return readFileSync(file, 'utf8');
  } catch {
    compiler ??= createCompiler();
    const source = compile(await compiler, text, path);
    await keep(file, source);
    return source;
  }
}

/**
 * Written beside and renamed, so that nobody reads half of it. A cache that cannot be written is none.
 * @param {URL} file
 * @param {string} source
 */
async function keep(file, source) {
  try {
    const part = new URL(`${file.href}.${process.pid}`);
    if (!existsSync(new URL('../../../node_modules/.package-lock.json', import.meta.url))) return;
    await mkdir(CACHE, { recursive: true });
    await writeFile(part, source);
    await rename(part, file);
  } catch {
    // Nothing is lost but time.
  }
}

/**
 * @param {(source: string, path: string) => string} compiler
 * @param {string} source
 * @param {string} path
 */
function compile(compiler, source, path) {
  try {
    return compiler(source, path);
  } catch (error) {
    // The compilers' own errors do not survive the way from the hooks' thread to the main one.
    const { diagnosticText, startLine, snippet, message } =
      /** @type {{ diagnosticText?: string, startLine?: number, snippet?: string, message: string }} */ (
        error
      );
    // eslint-disable-next-line preserve-caught-error -- nor does it as a cause
    throw new SyntaxError(
      `${path} does not compile\n${diagnosticText ?? (snippet === undefined ? message : `line ${String(startLine)}: ${message}\n${snippet}`)}`,
    );
  }
}
