/** Finds the fields of a node's state that a step changed. */

import { isObject } from '../../base/objects.js';

export interface JsonChange {
  /** Such as `state.log[2]`. */
  readonly path: string;
  /** Undefined if the field is new. */
  readonly before: unknown;
  /** Undefined if the field is removed. */
  readonly after: unknown;
}

const fieldsOf = (value: object): Map<string, unknown> => new Map(Object.entries(value));

export function listChanges(path: string, before: unknown, after: unknown): JsonChange[] {
  if (Array.isArray(before) && Array.isArray(after))
    return (before.length > after.length ? before : after).flatMap((_, index) =>
      listChanges(`${path}[${index}]`, before[index], after[index]),
    );
  if (!isObject(before) || !isObject(after))
    return Object.is(before, after) ? [] : [{ path, before, after }];
  const [oldFields, newFields] = [fieldsOf(before), fieldsOf(after)];
  return [...new Set([...oldFields.keys(), ...newFields.keys()])].flatMap((key) =>
    listChanges(`${path}.${key}`, oldFields.get(key), newFields.get(key)),
  );
}
