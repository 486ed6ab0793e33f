/** Compares a node's states before and after a step. */
import { displayOf } from '../../../model/nodes/text.js';
import { restoreExactNumbers } from '../../base/exact-json.js';
import { isObject } from '../../base/objects.js';
import type { SceneFact } from '../cluster/scene.js';
import type { StateChange } from '../playback/general-steps.js';

const fieldsOf = (value: object): Map<string, unknown> => new Map(Object.entries(value));
export const valueText = (value: unknown): string =>
  value === undefined ? '(absent)' : restoreExactNumbers(displayOf(value));

export function changesBetween(before: unknown, after: unknown, path: string): StateChange[] {
  const change = { path, before: valueText(before), after: valueText(after) };
  if (change.before === change.after) return [];
  if (Array.isArray(before) && Array.isArray(after))
    return (before.length > after.length ? before : after).flatMap((_, index) =>
      changesBetween(before[index], after[index], `${path}[${index}]`),
    );
  if (!isObject(before) || !isObject(after)) return [change];
  const [oldFields, newFields] = [fieldsOf(before), fieldsOf(after)];
  return [...new Set([...oldFields.keys(), ...newFields.keys()])].flatMap((key) =>
    changesBetween(oldFields.get(key), newFields.get(key), `${path}.${key}`),
  );
}

export function factsOf(local: unknown, oldLocal: unknown): SceneFact[] {
  if (local === null && oldLocal === null) return [];
  const partsOf = (value: unknown) => fieldsOf(isObject(value) ? value : { state: value });
  const oldParts = partsOf(oldLocal);
  return [...partsOf(local)].map(([label, value]) => ({
    label,
    text: valueText(value),
    isChanged: valueText(value) !== valueText(oldParts.get(label)),
  }));
}
