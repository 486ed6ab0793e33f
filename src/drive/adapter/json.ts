/**
 * Copies and compares JSON data without serializing it, because a simulated cluster does both in
 * every step. json.test.ts compares each function with its counterpart on JSON text.
 */

type Fields = Record<string, unknown>;

/** Deeper data is copied as text, so that a cycle gets the error of `JSON.stringify`. */
const MAX_DIRECT_DEPTH = 32;

/** Returns true for an object literal, which `JSON.stringify` writes field by field. */
export const isPlainObject = (value: unknown): value is Readonly<Fields> =>
  typeof value === 'object' &&
  value !== null &&
  Object.getPrototypeOf(value) === Object.prototype &&
  (value as Fields).toJSON === undefined;

/**
 * Returns what `JSON.parse(JSON.stringify(value))` returns, and throws what it throws. Returns
 * undefined for a value that JSON omits, such as a function.
 */
export function copyJson(value: unknown): unknown {
  const copy = copyPlainData(value, 0);
  if (copy !== undefined) return copy;
  const text = JSON.stringify(value) as string | undefined;
  return text === undefined ? undefined : JSON.parse(text);
}

/** Returns undefined if the value contains anything that JSON would convert or reject. */
function copyPlainData(value: unknown, depth: number): unknown {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return value;
  // Adding 0 turns -0 into 0.
  if (typeof value === 'number') return Number.isFinite(value) ? value + 0 : null;
  if (depth === MAX_DIRECT_DEPTH) return undefined;
  if (Array.isArray(value)) return 'toJSON' in value ? undefined : copyItems(value, depth + 1);
  return isPlainObject(value) ? copyFields(value, depth + 1) : undefined;
}

function copyItems(items: readonly unknown[], depth: number): unknown[] | undefined {
  const copy = new Array<unknown>(items.length);
  for (let index = 0; index < items.length; index++) {
    const item = items[index];
    const itemCopy = typeof item === 'string' ? item : copyPlainData(item, depth);
    if (itemCopy === undefined) return undefined;
    copy[index] = itemCopy;
  }
  return copy;
}

function copyFields(fields: Readonly<Fields>, depth: number): Fields | undefined {
  const copy: Fields = {};
  for (const name in fields) {
    const field = fields[name];
    if (field === undefined) continue;
    const fieldCopy = typeof field === 'string' ? field : copyPlainData(field, depth);
    if (fieldCopy === undefined || name === '__proto__') return undefined;
    copy[name] = fieldCopy;
  }
  return copy;
}

/** Returns true if two JSON values have the same canonical JSON. */
export function isSameJson(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  if (Array.isArray(a))
    return (
      Array.isArray(b) &&
      a.length === b.length &&
      a.every((item, index) => isSameJson(item, b[index]))
    );
  if (Array.isArray(b)) return false;
  for (const name in a) if (!isSameJson((a as Fields)[name], (b as Fields)[name])) return false;
  const names = Object.keys(b);
  return names.length === Object.keys(a).length && names.every((name) => Object.hasOwn(a, name));
}
