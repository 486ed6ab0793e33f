/** Turns a history into an equivalent one that is cheaper to search. */

import {
  type RegisterEffect,
  ANY_VALUE,
  NO_VALUE,
  UNOBSERVED_VALUE,
  isReadOnly,
} from './effect.js';
import type { WriteGroup } from './unanswered-writes.js';

export interface SimplifiedHistory {
  /** Ordered by start. Exactly the writes in `groups` have no end. */
  readonly effects: readonly RegisterEffect[];
  /** Ordered by their first start. */
  readonly groups: readonly WriteGroup[];
  readonly initialValues: ReadonlySet<number>;
}

/**
 * Drops the uncertain writes on which no response can depend, numbers the values consecutively, and
 * groups the unanswered writes. `allEffects` must be ordered by start.
 */
export function simplifyHistory(
  allEffects: readonly RegisterEffect[],
  initialValues: Iterable<number>,
): SimplifiedHistory {
  const lastUsefulLineOf = findLastUsefulLines(allEffects);
  const usefulEffects = allEffects.filter(
    ({ isCertain, startLine, writtenValue }) =>
      isCertain || startLine < lastUsefulLineOf(writtenValue),
  );
  const ids = numberObservedValues(usefulEffects);
  const idOf = (value: number): number => (value < 0 ? value : (ids.get(value) ?? ids.size));
  const writerCounts = new Int32Array(ids.size + 1);
  for (const effect of usefulEffects)
    if (!isReadOnly(effect)) writerCounts[idOf(effect.writtenValue)]!++;
  const hasRefusals = usefulEffects.some(({ forbiddenValue }) => forbiddenValue !== NO_VALUE);
  const groups = new Map<string, WriteGroup & { startLines: number[] }>();
  const effects = usefulEffects.map((original) => {
    const effect = {
      requiredValue: idOf(original.requiredValue),
      forbiddenValue: idOf(original.forbiddenValue),
      writtenValue: idOf(original.writtenValue),
      startLine: original.startLine,
      endLine: original.endLine,
      isCertain: original.isCertain,
    };
    if (effect.endLine !== Infinity) return effect;
    const lastUsefulLine = lastUsefulLineOf(original.writtenValue);
    // No other write can replace the only write of a value, so there is no reason to save it.
    if (!hasRefusals && writerCounts[effect.writtenValue] === 1) {
      effect.endLine = lastUsefulLine;
      return effect;
    }
    const key = `${effect.requiredValue} ${effect.writtenValue}`;
    if (!groups.has(key)) groups.set(key, { effect, startLines: [], lastUsefulLine });
    groups.get(key)!.startLines.push(effect.startLine);
    return effect;
  });
  return {
    effects,
    groups: [...groups.values()],
    initialValues: new Set([...initialValues].map((value) => ids.get(value) ?? UNOBSERVED_VALUE)),
  };
}

function numberObservedValues(effects: readonly RegisterEffect[]): Map<number, number> {
  const ids = new Map<number, number>();
  for (const { requiredValue, forbiddenValue } of effects) {
    if (requiredValue !== ANY_VALUE && !ids.has(requiredValue)) ids.set(requiredValue, ids.size);
    if (forbiddenValue !== NO_VALUE && !ids.has(forbiddenValue)) ids.set(forbiddenValue, ids.size);
  }
  return ids;
}

/**
 * Returns a function that gives, for a value, the last response that can depend on a write of it:
 * directly, or through uncertain compare-and-sets. A refused compare-and-set can depend on any write.
 */
function findLastUsefulLines(effects: readonly RegisterEffect[]): (value: number) => number {
  const lastLines = new Map<number, number>();
  const uncertainUpdates = new Map<number, RegisterEffect[]>();
  let lastRefusalLine = -Infinity;
  const lastLineOf = (value: number): number =>
    Math.max(lastLines.get(value) ?? -Infinity, lastRefusalLine);
  for (const effect of effects) {
    const { requiredValue, forbiddenValue, writtenValue, endLine, isCertain } = effect;
    if (forbiddenValue !== NO_VALUE) lastRefusalLine = Math.max(lastRefusalLine, endLine);
    if (requiredValue === ANY_VALUE) continue;
    if (isCertain) lastLines.set(requiredValue, Math.max(lastLineOf(requiredValue), endLine));
    else if (uncertainUpdates.has(writtenValue)) uncertainUpdates.get(writtenValue)!.push(effect);
    else uncertainUpdates.set(writtenValue, [effect]);
  }
  // Taking the latest line first means that a value is rarely visited more than twice.
  const values = [...uncertainUpdates.keys()]
    .filter((value) => lastLineOf(value) !== -Infinity)
    .sort((a, b) => lastLineOf(a) - lastLineOf(b));
  for (let value = values.pop(); value !== undefined; value = values.pop()) {
    const line = lastLineOf(value);
    for (const { requiredValue, startLine } of uncertainUpdates.get(value) ?? [])
      if (startLine < line && lastLineOf(requiredValue) < line) {
        lastLines.set(requiredValue, line);
        values.push(requiredValue);
      }
  }
  return lastLineOf;
}
