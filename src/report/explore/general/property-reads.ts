/** Finds the parts of a run's final state that a property reads. */

import type { ProtocolProperty } from '../../../../model/protocol.js';
import type { ProtocolRun } from '../../../engine/general/protocol.js';

export interface StatePart {
  readonly path: readonly (string | number)[];
  readonly value: unknown;
}

/** A copy of a value whose getters record which fields are read. */
class WatchedValue {
  readonly copy: unknown;
  private readonly keys: string[] = [];
  private readonly readFields = new Map<string, WatchedValue>();

  constructor(
    private readonly part: StatePart,
    isIndivisible: (part: StatePart) => boolean,
  ) {
    const { path, value } = part;
    this.copy = value;
    if (typeof value !== 'object' || value === null || isIndivisible(part)) return;
    this.copy = Array.isArray(value) ? [] : {};
    for (const [key, field] of Object.entries(value as Record<string, unknown>)) {
      const fieldPath = [...path, Array.isArray(value) ? Number(key) : key];
      const watched = new WatchedValue({ path: fieldPath, value: field }, isIndivisible);
      const get = (): unknown => {
        this.readFields.set(key, watched);
        return watched.copy;
      };
      this.keys.push(key);
      Object.defineProperty(this.copy, key, { enumerable: true, get });
    }
  }

  /** If no field was read, the property used the value's keys, length or presence. */
  readParts(): StatePart[] {
    const fields = this.keys.flatMap((key) => this.readFields.get(key) ?? []);
    const parts = fields.flatMap((field) => field.readParts());
    const isAllRead =
      fields.length === this.keys.length &&
      fields.every(({ part }, index) => part === parts[index]);
    return fields.length === 0 || isAllRead ? [this.part] : parts;
  }

  get isUnread(): boolean {
    return this.keys.length > 0 && this.readFields.size === 0;
  }
}

export function partsReadBy<S, A>(
  property: ProtocolProperty<S, A>,
  { start, transitions, down = [] }: ProtocolRun<S, A>,
  isIndivisible: (part: StatePart) => boolean,
): StatePart[] {
  const states = [start, ...transitions.map(({ next }) => next)];
  const wholeState = { path: [], value: states.at(-1) };
  const watched = new WatchedValue(wholeState, isIndivisible);
  const next = watched.copy as S;
  try {
    if (property.kind === 'recoverable') property.holds(next, ...down);
    else if (property.kind !== 'step') property.holds(next);
    else property.holds(states.at(-2)!, { action: transitions.at(-1)!.action, next });
  } catch {
    // The copy is read-only, so it rejects even a harmless write, such as sorting a sorted list.
    return [wholeState];
  }
  return watched.isUnread ? [] : watched.readParts();
}
