/**
 * Copies and hashes JSON data without serializing it, because a simulated cluster does both in
 * every step. json.test.ts compares each function with its counterpart on JSON text.
 */

type Fields = Record<string, unknown>;

/** Deeper data is copied as text, so that a cycle gets the error of `JSON.stringify`. */
const MAX_DIRECT_DEPTH = 32;

/** Returns true for an object literal, which `JSON.stringify` writes field by field. */
export const isPlainObject = (value: unknown): value is Readonly<Fields> =>
  typeof value === 'object' &&
  value?.constructor === Object &&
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
  if (Array.isArray(value))
    return value.constructor === Array && !('toJSON' in value)
      ? copyItems(value, depth + 1)
      : undefined;
  return isPlainObject(value) ? copyFields(value, depth + 1) : undefined;
}

const isKeptByJson = (value: unknown): boolean =>
  typeof value === 'number'
    ? Number.isFinite(value) && !Object.is(value, -0)
    : typeof value === 'string' || typeof value === 'boolean' || value === null;

// Cloning and then replacing the few nested parts is faster than building a copy part by part.
function copyItems(items: readonly unknown[], depth: number): unknown[] | undefined {
  const copy = items.slice();
  for (let index = 0; index < copy.length; index++) {
    const item = copy[index];
    if (!isKeptByJson(item) && (copy[index] = copyPlainData(item, depth)) === undefined)
      return undefined;
  }
  return copy;
}

function copyFields(fields: Readonly<Fields>, depth: number): Fields | undefined {
  const copy = { ...fields };
  for (const name in copy) {
    const field = copy[name];
    if (isKeptByJson(field)) continue;
    if (field === undefined) Reflect.deleteProperty(copy, name);
    else if ((copy[name] = copyPlainData(field, depth)) === undefined) return undefined;
  }
  return copy;
}

/** A faster `copyJson` for data that is known to be JSON, such as an earlier copy. */
export function cloneJson(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(cloneJson);
  const copy: Fields = { ...value };
  for (const name in copy) {
    const field = copy[name];
    if (typeof field === 'object' && field !== null) copy[name] = cloneJson(field);
  }
  return copy;
}

/** Returns a cheap hash of JSON data. It is equal for values for which `isSameJson` is true. */
export function fingerprintOf(value: unknown): number {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    return shallowFingerprintOf(value);
  let sum = 0;
  for (const name in value)
    sum = (sum + Math.imul(name.length, shallowFingerprintOf((value as Fields)[name]))) | 0;
  return sum;
}

function shallowFingerprintOf(value: unknown): number {
  if (typeof value === 'number') return value | 0;
  if (typeof value === 'string') return value.length << 10;
  return Array.isArray(value) ? value.length << 16 : 0;
}
