/** Formats the states and actions of any model, and the difference between two states. */

import { inspect, isDeepStrictEqual } from 'node:util';
import { displayOf, literalOf } from '../../../../model/nodes/text.js';
import type { Protocol } from '../../../../model/protocol.js';
import { isObject } from '../../../base/objects.js';

/** Returns false for a value that JSON would change or reject, such as a Set or a cycle. */
function survivesJson(value: unknown): boolean {
  try {
    return literalOf(JSON.parse(JSON.stringify(value))) === literalOf(value);
  } catch {
    return false;
  }
}

/** Formats a value on one line in JavaScript syntax, without omitting any part. */
export const formatValue = (value: unknown): string =>
  survivesJson(value)
    ? displayOf(value)
    : inspect(value, {
        depth: null,
        breakLength: Infinity,
        compact: true,
        maxArrayLength: null,
        maxStringLength: null,
      });

const formatSorted = (value: unknown): string =>
  survivesJson(value) ? literalOf(value) : formatValue(value);

/** By default the keys are sorted, as in JSON reports and graph files. */
export function formatAction<S, A>(
  protocol: Protocol<S, A>,
  action: A,
  format: (value: unknown) => string = formatSorted,
): string {
  // A JavaScript model can return anything from `describeAction`.
  const description = protocol.describeAction?.(action) ?? action;
  return typeof description === 'string' ? description : format(description);
}

/** Returns the value, or its text if JSON cannot express it. Actions need not be plain data. */
export const toJsonValue = (value: unknown): unknown =>
  survivesJson(value) ? value : formatValue(value);

const isList = (value: unknown): value is readonly unknown[] => Array.isArray(value);

export function fieldPath(path: string, key: string): string {
  if (!/^[A-Za-z_$][\w$]*$/.test(key)) return `${path}[${formatValue(key)}]`;
  return path === '' ? key : `${path}.${key}`;
}

/** A part of a state up to this length is shown on one line. */
const MAX_INLINE_LENGTH = 60;

/** Returns `path = value` lines. A long object, or a long list of objects, takes several lines. */
export function stateLines(state: unknown, path = ''): string[] {
  const text = formatValue(state);
  const isLong = text.length > MAX_INLINE_LENGTH;
  if (isObject(state) && (isLong || (path === '' && Object.keys(state).length > 0)))
    return Object.entries(state).flatMap(([key, value]) => stateLines(value, fieldPath(path, key)));
  if (isList(state) && isLong && state.some((item) => typeof item === 'object'))
    return state.flatMap((item, index) => stateLines(item, `${path || 'state'}[${index}]`));
  return [`${path || 'state'} = ${text}`];
}

/** Splits `items` into those that have a counterpart in `others`, and the rest. */
function matchItems(items: readonly unknown[], others: readonly unknown[]) {
  const unusedOthers = [...others];
  const [matched, unmatched]: [unknown[], unknown[]] = [[], []];
  for (const item of items) {
    const index = unusedOthers.findIndex((other) => isDeepStrictEqual(item, other));
    if (index < 0) unmatched.push(item);
    else matched.push(...unusedOthers.splice(index, 1));
  }
  return { matched, unmatched };
}

const replacementLine = (before: unknown, after: unknown, path: string): string =>
  `${path || 'state'}: ${formatValue(before)} -> ${formatValue(after)}`;

/**
 * A list can be indexed by node, or be a set or a queue. Compares by index, unless that would
 * report items that were only shifted by an insertion or a removal.
 */
function listChangeLines(
  before: readonly unknown[],
  after: readonly unknown[],
  path: string,
): string[] {
  const [oldItems, newItems] = [matchItems(before, after), matchItems(after, before)];
  const keepsOrder = isDeepStrictEqual(oldItems.matched, newItems.matched);
  if (before.length === after.length) {
    const changedCount = before.filter(
      (item, index) => !isDeepStrictEqual(item, after[index]),
    ).length;
    if (!keepsOrder || changedCount === oldItems.unmatched.length)
      return before.flatMap((item, index) =>
        stateChangeLines(item, after[index], `${path}[${index}]`),
      );
  }
  if (!keepsOrder || formatValue([before, after]).length <= MAX_INLINE_LENGTH)
    return [replacementLine(before, after, path)];
  return [
    ...oldItems.unmatched.map((item) => `${path}: removed ${formatValue(item)}`),
    ...newItems.unmatched.map((item) => `${path}: added ${formatValue(item)}`),
  ];
}

/** Returns one line for each part of the state that changed. */
export function stateChangeLines(before: unknown, after: unknown, path = ''): string[] {
  if (isDeepStrictEqual(before, after)) return [];
  if (before === undefined) return [`${path} = ${formatValue(after)}`];
  if (after === undefined) return [`${path} is removed`];
  if (isList(before) && isList(after)) return listChangeLines(before, after, path || 'state');
  if (!isObject(before) || !isObject(after)) return [replacementLine(before, after, path)];
  const [oldFields, newFields] = [new Map(Object.entries(before)), new Map(Object.entries(after))];
  return [...new Set([...oldFields.keys(), ...newFields.keys()])].flatMap((key) =>
    stateChangeLines(oldFields.get(key), newFields.get(key), fieldPath(path, key)),
  );
}
