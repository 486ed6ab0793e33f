/** Defines plain data, the values that a state may contain, and when two states are equal. */

import { isObjectLiteral } from '../../../model/nodes/text.js';
import { ModelError } from './model-error.js';

/** Returns true for an object literal, also one from another realm or without a prototype. */
export function isPlainObject(value: object): value is Readonly<Record<string, unknown>> {
  return value.constructor === Object || isObjectLiteral(value);
}

/**
 * Returns the value as JSON with sorted keys, so that equal values have equal texts. A field that is
 * `undefined` counts as absent. Throws ModelError if the value is not plain data.
 */
export function canonicalText(value: unknown): string {
  return textAt(value, [], []);
}

/** Like `canonicalText`, but also tells apart the orders of keys, and undefined from absent fields. */
export const orderedText = (value: unknown): string => canonicalText(value) + keyOrderText(value);

/** Lists the keys of every object in `value`, each in its own order. */
function keyOrderText(value: unknown): string {
  if (typeof value !== 'object' || value === null) return '';
  const keys = Array.isArray(value) ? '' : JSON.stringify(Object.keys(value));
  return keys + Object.values(value).map(keyOrderText).join('');
}

/** The deepest nesting of arrays and objects, well below the depth at which the stack overflows. */
const MAX_NESTING = 1000;

function textAt(value: unknown, path: (string | number)[], ancestors: object[]): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'boolean' || value === null) return String(value);
  if (typeof value === 'number' && Number.isFinite(value)) return String(value);
  if (typeof value !== 'object') throw notPlainData(describePrimitive(value), path);
  if (ancestors.includes(value)) throw notPlainData('a circular reference', path);
  if (ancestors.length === MAX_NESTING)
    throw notPlainData(`more than ${MAX_NESTING} levels of nesting`, path.slice(0, 1));

  const childText = (key: string | number, child: unknown): string => {
    path.push(key);
    const text = textAt(child, path, ancestors);
    path.pop();
    return text;
  };
  ancestors.push(value);
  let text: string;
  if (Array.isArray(value)) {
    text = `[${Array.from(value, (item, index) => childText(index, item)).join()}]`;
  } else if (isPlainObject(value)) {
    const keys = Object.keys(value).filter((key) => value[key] !== undefined);
    const fields = keys.sort().map((key) => `${JSON.stringify(key)}:${childText(key, value[key])}`);
    text = `{${fields.join()}}`;
  } else {
    throw notPlainData(classNameOf(value), path);
  }
  ancestors.pop();
  const hiddenPart = hiddenPartOf(value);
  if (hiddenPart !== undefined) throw notPlainData(hiddenPart, path);
  return text;
}

/** Describes data that a model could read but the text omits, so that unequal states would merge. */
export function hiddenPartOf(value: object): string | undefined {
  const [symbol] = Object.getOwnPropertySymbols(value);
  if (symbol !== undefined) return `the key ${String(symbol)}`;
  const keys = Object.keys(value);
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (Array.isArray(value)) {
    // `Array.prototype` is itself an array in every realm; the prototype of a subclass is not.
    if (!Array.isArray(prototype)) return classNameOf(value);
    // Indices come first. The callers refuse arrays with holes.
    return keys.length > value.length ? `an array with the field ${keys.at(-1)!}` : undefined;
  }
  const names = Object.getOwnPropertyNames(value);
  if (names.length > keys.length)
    return `the non-enumerable field ${names.find((name) => !keys.includes(name))!}`;
  if (prototype === null || prototype === Object.prototype) return undefined;
  for (const key in prototype) return `the inherited field ${key}`;
  return undefined;
}

const describePrimitive = (value: unknown): string =>
  typeof value === 'number' || value === undefined ? String(value) : `a ${typeof value}`;

const classNameOf = (value: object): string =>
  (value as { constructor?: { name?: string } }).constructor?.name ?? 'a class instance';

function notPlainData(found: string, path: readonly (string | number)[]): ModelError {
  const place = path
    .map((key) => (typeof key === 'number' ? `[${key}]` : `.${key}`))
    .join('')
    .replace(/^\./, '');
  return new ModelError(
    'NOT_PLAIN_DATA',
    'A state must be plain data (finite numbers, strings, booleans, null, arrays and objects), ' +
      `not ${found}${place === '' ? '' : ` in ${place}`}.`,
    'Write a set as a sorted array, a map as an object, and a missing value as null.',
  );
}

const MAX_QUOTED_CHARACTERS = 300;

/** Shortens the text of a state for an error message. */
export const quoteText = (text: string): string =>
  text.length > MAX_QUOTED_CHARACTERS ? `${text.slice(0, MAX_QUOTED_CHARACTERS)}...` : text;

export const quoteState = (state: unknown): string => quoteText(canonicalText(state));
