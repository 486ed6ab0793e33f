/** Compares a node's states before and after a step. */

import { displayOf } from '../../../model/nodes/text.js';
import { restoreExactNumbers } from '../../base/exact-json.js';
import { isObject } from '../../base/objects.js';
import { listChanges } from '../../report/schedule/json-changes.js';
import type { SceneFact } from '../cluster/scene.js';
import type { StateChange } from '../playback/general-steps.js';

const fieldsOf = (value: object): Map<string, unknown> => new Map(Object.entries(value));
export const valueText = (value: unknown): string =>
  value === undefined ? '(absent)' : restoreExactNumbers(displayOf(value));

export const changesBetween = (oldState: unknown, state: unknown, name: string): StateChange[] =>
  listChanges(name, oldState, state).map(({ path, before, after }) => ({
    path,
    before: valueText(before),
    after: valueText(after),
  }));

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
