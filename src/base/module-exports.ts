/** Finds the exports of a user's module, whichever module system it was written for. */

import { isDeepStrictEqual } from 'node:util';
import { isObject } from './objects.js';

export type ExportHolder = Readonly<Record<string, unknown>>;

const canHoldExports = (value: unknown): value is ExportHolder =>
  isObject(value) || typeof value === 'function';

/**
 * Lists the objects whose fields count as exports: the innermost default export first, and the
 * module itself last. Node only guesses the named exports of CommonJS, but `default` has them all.
 * If TypeScript has compiled `export default` to CommonJS, that lies one level deeper still.
 */
export function listExportHolders(module: unknown): ExportHolder[] {
  const holders: ExportHolder[] = [];
  for (let next = module; canHoldExports(next) && !holders.includes(next); next = next.default)
    holders.unshift(next);
  return holders;
}

/**
 * Returns the export that has one of these names, or undefined. A function keeps its `this`.
 * Throws the result of `conflictError` if there are two different ones.
 */
export function readExport(
  holders: readonly ExportHolder[],
  names: readonly string[],
  conflictError: (first: unknown, second: unknown) => Error,
): unknown {
  const [first, ...others] = holders
    .flatMap((holder) => names.map((name) => ({ holder, value: holder[name] })))
    .filter(({ value }) => value !== undefined);
  if (first === undefined) return undefined;
  const rival = others.find(({ value }) => !isDeepStrictEqual(value, first.value));
  if (rival !== undefined) throw conflictError(first.value, rival.value);
  return typeof first.value === 'function' && !isClass(first.value)
    ? first.value.bind(first.holder)
    : first.value;
}

export const isClass = (value: unknown): value is new () => unknown =>
  typeof value === 'function' && /^class\b/.test(Function.prototype.toString.call(value));

/** For TypeScript that does not load, which may need a bundler or a plugin of the user's. */
export const BUILD_FIRST_HINT =
  'If it runs in its own project, build that first, and pass --module the JavaScript output.';
