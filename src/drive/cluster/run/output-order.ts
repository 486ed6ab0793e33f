/**
 * A node that iterates over a hash table of its peers sends the same messages in varying order.
 * Links are independent, and so are timers, so this is no nondeterminism.
 */

import type { RecordedStep } from '../../../schedule/schedule.js';

const sortedBy = <Item>(items: readonly Item[], keyOf: (item: Item) => string): Item[] =>
  [...items].sort((a, b) => Number(keyOf(a) > keyOf(b)) - Number(keyOf(a) < keyOf(b)));

/** Sorts a step's messages by recipient, keeping the order within each link, and its timers by id. */
export function withSortedOutput<Step extends object>(step: Step): Step {
  const { out, timers } = step as RecordedStep;
  return {
    ...step,
    ...(out && { out: sortedBy(out, ({ to }) => to) }),
    ...(timers && { timers: sortedBy(timers, ({ id }) => id) }),
  };
}
