/**
 * Defines equality of values. A value is any JSON, and two values are equal if their canonical JSON
 * is.
 */

import { exactNumberText, isExactNumber } from '../../base/exact-json.js';

const cachedJson = new WeakMap<object, string>();

/** Speeds up `canonicalJson` for a value that many events share, and that will never change. */
export function cacheCanonicalJson(value: unknown): void {
  if (typeof value === 'object' && value !== null) cachedJson.set(value, canonicalJson(value));
}

/**
 * Serializes a parsed JSON value without white space and with keys sorted by UTF-16 code units, as
 * in RFC 8785, so that equal values give equal strings. -0 becomes 0.
 */
export function canonicalJson(value: unknown): string {
  if (isExactNumber(value)) return exactNumberText(value);
  if (typeof value === 'string') return quote(value);
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const json = cachedJson.get(value);
  if (json !== undefined) return json;
  if (Array.isArray(value)) return `[${value.map(canonicalJson).join(',')}]`;
  const members = Object.keys(value)
    .sort()
    .map((key) => `${quote(key)}:${canonicalJson((value as Record<string, unknown>)[key])}`);
  return `{${members.join(',')}}`;
}

/** Most strings need no escapes, and testing for that is faster than JSON.stringify. */
const quote = (text: string): string =>
  /[^ !#-[\]-\ud7ff]/.test(text) ? JSON.stringify(text) : `"${text}"`;

/** Lists the scalars in a value, at any depth and without the keys of objects. */
export const scalarsIn = (value: unknown): unknown[] =>
  typeof value === 'object' && value !== null ? Object.values(value).flatMap(scalarsIn) : [value];
