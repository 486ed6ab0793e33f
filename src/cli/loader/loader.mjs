/**
 * Module hooks that let Node import TypeScript, for paxcheck's sources and for user modules. They
 * resolve `x.js` to `x.ts`, compile it (compiler.mjs) and cache the result. They never inspect the
 * next hook's result, which may be a promise, so register.mjs can give them to either of Node's APIs.
 */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import process from 'node:process';
import { fileURLToPath, URL } from 'node:url';
import { threadId } from 'node:worker_threads';
import { compilerFor, compilerKey } from './compiler.mjs';

/** @import { LoadHook, LoadHookContext, ResolveHook, ResolveHookContext } from 'node:module' */

/** Returns the folder that caches compiled TypeScript. A build shares that of main.ts. */
function findCacheFolder() {
  const urlOf = (/** @type {string} */ path) => new URL(path, import.meta.url);
  if (existsSync(urlOf('../main.js'))) return urlOf('../../../.cache/modules/');
  const isCheckout = existsSync(urlOf('../../../node_modules/.package-lock.json'));
  return isCheckout ? urlOf('../../../node_modules/.cache/paxcheck/') : undefined;
}

const CACHE_FOLDER = findCacheFolder();

/** The package's entry points, relative to this file both in a checkout and in the build. */
const ENTRY_POINTS = new Map([
  ['paxcheck', '../../index.js'],
  ['paxcheck/model', '../../model.js'],
  ['paxcheck/drive', '../../drive.js'],
]);

/**
 * Only the synchronous API passes `require` through the hooks. Ignoring it makes both APIs agree.
 * @param {{ conditions?: string[] }} context
 */
const isRequire = ({ conditions }) => conditions?.includes('require') === true;

/**
 * Resolves `x.js` or `x` to `x.ts` if the requested file does not exist. Resolves `paxcheck` to the
 * running copy, even if the user's project has another copy or none, because the model checker
 * recognizes its own definitions by identity.
 * @param {string} specifier
 * @param {ResolveHookContext} context
 * @param {Parameters<ResolveHook>[2]} nextResolve
 */
export function resolve(specifier, context, nextResolve) {
  if (isRequire(context)) return nextResolve(specifier, context);
  const entryPoint = ENTRY_POINTS.get(specifier);
  if (entryPoint !== undefined) {
    const url = new URL(entryPoint, import.meta.url);
    const sourceUrl = url.href.replace(/js$/, 'ts');
    return { url: existsSync(url) ? url.href : sourceUrl, format: 'module', shortCircuit: true };
  }
  const siblingSource = resolveSiblingSource(specifier, context.parentURL);
  if (siblingSource !== undefined)
    return { url: siblingSource, format: 'module', shortCircuit: true };
  const isFile = (/** @type {string} */ path) => namesFile(path, context.parentURL);
  const source = typeScriptCandidates(specifier).find(isFile);
  return nextResolve(source === undefined || isFile(specifier) ? specifier : source, context);
}

/**
 * @param {string} specifier
 * @param {string | undefined} parent
 */
function namesFile(specifier, parent) {
  try {
    return statSync(new URL(specifier, parent), { throwIfNoEntry: false })?.isFile() === true;
  } catch {
    // Node's own resolution explains what is wrong with the specifier.
    return false;
  }
}

/**
 * A fast path for the common case of one TypeScript source importing another. Node's own resolution
 * is slower than everything else here.
 * @param {string} specifier
 * @param {string | undefined} parent
 */
function resolveSiblingSource(specifier, parent) {
  if (
    parent === undefined ||
    !/^\.\.?\/.*\.js$/.test(specifier) ||
    !/^file:[^?#]*\.ts$/.test(parent)
  )
    return undefined;
  const requestedUrl = new URL(specifier, parent);
  const source = new URL(specifier.replace(/js$/, 'ts'), parent);
  return !existsSync(requestedUrl) && existsSync(source) ? source.href : undefined;
}

/** @param {string} specifier */
function typeScriptCandidates(specifier) {
  if (!/^(\.{0,2}\/|\.\.?$|file:)/.test(specifier)) return [];
  if (/\.m?js$/.test(specifier)) return [specifier.replace(/js$/, 'ts')];
  return [`${specifier}.ts`, `${specifier}/index.ts`];
}

/**
 * Compiles TypeScript to an ES module regardless of the nearest package.json, because adapters are
 * written with `import`.
 * @param {string} url
 * @param {LoadHookContext} context
 * @param {Parameters<LoadHook>[2]} nextLoad
 */
export function load(url, context, nextLoad) {
  if (isRequire(context) || !/^file:[^?#]*\.m?ts([?#]|$)/.test(url)) return nextLoad(url, context);
  const path = fileURLToPath(url);
  const text = readFileSync(path, 'utf8');
  return { format: 'module', shortCircuit: true, source: compileWithCache(text, path) };
}

/**
 * Returns the compiled source, from the cache if possible, which avoids loading TypeScript.
 * @param {string} text
 * @param {string} path
 */
function compileWithCache(text, path) {
  if (CACHE_FOLDER === undefined) return compile(compilerFor(path), text, path);
  // A file has one entry, so that editing it does not fill the cache.
  const file = new URL(hashOf(path), CACHE_FOLDER);
  const key = hashOf(compilerKey + text);
  try {
    const entry = readFileSync(file, 'utf8');
    if (entry.endsWith(key)) return entry.slice(0, -key.length);
  } catch {
    // The file has no entry yet.
  }
  const source = compile(compilerFor(path), text, path);
  writeCacheEntry(file, source + key);
  return source;
}

/** @param {string} text */
const hashOf = (text) => createHash('sha256').update(text).digest('hex');

/**
 * Writes a cache entry through a temporary file, so that no reader sees a partial entry. Write
 * errors are ignored.
 * @param {URL} file
 * @param {string} source
 */
function writeCacheEntry(file, source) {
  try {
    const tempFile = new URL(`${file.href}.${process.pid}-${threadId}`);
    mkdirSync(new URL('.', file), { recursive: true });
    // Others who share the installation must not see the user's code.
    writeFileSync(tempFile, source, { mode: 0o600 });
    renameSync(tempFile, file);
  } catch {
    // The cache only saves time, so continue without it.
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
    // The compilers' error objects do not survive the transfer from the hooks thread to the main
    // thread.
    const { diagnosticText, startLine, snippet, message } =
      /** @type {{ diagnosticText?: string, startLine?: number, snippet?: string, message: string }} */ (
        error
      );
    // oxlint-disable-next-line preserve-caught-error -- a `cause` cannot be sent to the main thread either
    throw new SyntaxError(
      `${path} does not compile\n` +
        (diagnosticText ??
          (snippet === undefined ? message : `line ${String(startLine)}: ${message}\n${snippet}`)),
    );
  }
}
