/**
 * Reads TLA+ values from the JSON that tools write. ITF marks sets, functions and large integers
 * with keys that start with "#". TLC uses arrays for both sets and sequences, and objects for both
 * records and functions, so the caller must know which type to expect.
 */

import { isObject } from '../base/objects.js';
import { canonicalJson } from '../trace/wire/values.js';

const ownProperty = (value: unknown, key: string): unknown =>
  isObject(value) && Object.hasOwn(value, key) ? value[key] : undefined;

/** Returns the members of a set, sequence or tuple, or undefined for any other value. */
export function tlaMembersOf(value: unknown): readonly unknown[] | undefined {
  const members = Array.isArray(value)
    ? (value as unknown[])
    : (ownProperty(value, '#set') ?? ownProperty(value, '#tup'));
  return Array.isArray(members) ? (members as unknown[]) : undefined;
}

/**
 * Returns the argument-result pairs of a function. A function that TLC wrote as a sequence has the
 * domain 1, 2, ...
 */
export function tlaEntriesOf(value: unknown): readonly (readonly [unknown, unknown])[] | undefined {
  const sequence = ownProperty(value, '#tup') ?? value;
  if (Array.isArray(sequence)) return sequence.map((member: unknown, index) => [index + 1, member]);
  if (!isObject(value)) return undefined;
  const pairs = value['#map'];
  if (pairs === undefined)
    return Object.keys(value).some((key) => key.startsWith('#'))
      ? undefined
      : Object.entries(value);
  if (!Array.isArray(pairs)) return undefined;
  const entries = pairs.map((pair) => tlaMembersOf(pair));
  return entries.every((pair): pair is [unknown, unknown] => pair?.length === 2)
    ? entries
    : undefined;
}

/**
 * Returns an integer as a decimal string with an optional minus sign, or undefined for any other
 * value.
 */
export function tlaIntegerOf(value: unknown): string | undefined {
  if (typeof value === 'number' && Number.isInteger(value)) return String(value === 0 ? 0 : value);
  const bigintText = ownProperty(value, '#bigint');
  const match = typeof bigintText === 'string' ? /^(-?)0*([0-9]{1,128})$/.exec(bigintText) : null;
  return match === null ? undefined : match[2] === '0' ? '0' : `${match[1]!}${match[2]!}`;
}

/** Returns a string or model value unchanged, and an integer as a decimal string. */
export const tlaNameOf = (value: unknown): string | undefined =>
  typeof value === 'string' ? value : tlaIntegerOf(value);

/**
 * Returns the fields of a TLA+ record. For a tagged variant `{tag, value}`, returns the fields of
 * `value` plus a `type` field that holds the tag.
 */
export function tlaFieldsOf(value: unknown): Readonly<Record<string, unknown>> | undefined {
  if (!isObject(value) || Object.keys(value).some((key) => key.startsWith('#'))) return undefined;
  const { tag, value: variantValue } = value;
  return typeof tag === 'string' && isObject(variantValue) && !('type' in value)
    ? { ...variantValue, type: tag }
    : value;
}

const sortByKey = (members: readonly unknown[]): unknown[] =>
  members
    .map((member) => ({ member, key: tlaKeyOf(member) }))
    .sort((a, b) => (a.key < b.key ? -1 : 1))
    .map(({ member }) => member);

/**
 * Sorts the members of sets and functions recursively, because tools write them in arbitrary order.
 */
function canonicalize(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(canonicalize);
  if (!isObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, member]) => [
      key,
      (key === '#set' || key === '#map') && Array.isArray(member)
        ? sortByKey(member).map(canonicalize)
        : canonicalize(member),
    ]),
  );
}

/**
 * Converts a TLA+ value to a trace value: a string, a number, or otherwise its JSON with sorted
 * sets.
 */
export function toTraceValue(value: unknown): unknown {
  const digits = tlaIntegerOf(value);
  if (digits === undefined) return canonicalize(value);
  return Number.isSafeInteger(Number(digits)) ? Number(digits) : digits;
}

/**
 * Returns a canonical string for a TLA+ value. Two values get the same string if and only if they
 * are equal.
 */
export function tlaKeyOf(value: unknown): string {
  const digits = tlaIntegerOf(value);
  if (digits !== undefined) return digits;
  const set = ownProperty(value, '#set') ?? ownProperty(value, '#map');
  if (Array.isArray(set)) return `{${set.map(tlaKeyOf).sort().join()}}`;
  if (Array.isArray(value)) return `[${value.map(tlaKeyOf).join()}]`;
  if (!isObject(value)) return canonicalJson(value);
  return `{${Object.entries(value)
    .map(([key, member]) => `${JSON.stringify(key)}:${tlaKeyOf(member)}`)
    .sort()
    .join()}}`;
}
