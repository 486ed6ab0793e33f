/**
 * Linearizes a register history in which each value is written once, without a search. Each read
 * then names its write, so only the order of the writes is open (Gibbons and Korach 1997).
 */

import { type RegisterEffect, ANY_VALUE, UNCHANGED } from './effect.js';

/**
 * Returns true if it finds a linearization. The order is verified, so true is right for any history,
 * but false proves nothing.
 */
export function hasPlainLinearization(
  effects: readonly RegisterEffect[],
  initialValue: number,
): boolean {
  const operations = withoutUnobservedWrites(effects);
  const order = guessOrder(operations, initialValue);
  return order.length === operations.length && isLinearization(order, initialValue);
}

/** An unanswered write need not take effect, unless an operation that did depends on its value. */
function withoutUnobservedWrites(effects: readonly RegisterEffect[]): RegisterEffect[] {
  const writers = new Map(effects.map((effect) => [effect.writtenValue, effect]));
  const needed = new Set(effects.filter(({ isCertain }) => isCertain));
  // The loop also visits the writes that it adds.
  for (const { requiredValue } of needed) {
    const writer = requiredValue === ANY_VALUE ? undefined : writers.get(requiredValue);
    if (writer !== undefined) needed.add(writer);
  }
  return [...needed];
}

/**
 * Groups the operations into blocks that nothing can interrupt: a write, its reads, the
 * compare-and-set that replaces its value, that one's reads, and so on. No operation is listed twice.
 */
function guessOrder(operations: readonly RegisterEffect[], initialValue: number): RegisterEffect[] {
  const observersByValue = new Map<number, RegisterEffect[]>();
  for (const operation of [...operations].sort((a, b) => a.startLine - b.startLine)) {
    const observers = observersByValue.get(operation.requiredValue);
    if (observers === undefined) observersByValue.set(operation.requiredValue, [operation]);
    else observers.push(operation);
  }
  const takeObservers = (value: number): RegisterEffect[] => {
    const observers = observersByValue.get(value) ?? [];
    observersByValue.delete(value);
    return observers;
  };
  const extend = (block: RegisterEffect[], firstValue: number): RegisterEffect[] => {
    for (let value = firstValue; value !== UNCHANGED;) {
      let update: RegisterEffect | undefined;
      for (const observer of takeObservers(value))
        if (observer.writtenValue === UNCHANGED) block.push(observer);
        else update = observer;
      if (update !== undefined) block.push(update);
      value = update?.writtenValue ?? UNCHANGED;
    }
    return block;
  };
  const writes = takeObservers(ANY_VALUE);
  const order = extend([], initialValue);
  const blocks = writes
    .map((write) => extend([write], write.writtenValue))
    .map((block) => ({ block, position: positionOf(block) }))
    .sort((a, b) => a.position - b.position);
  for (const { block } of blocks) for (const operation of block) order.push(operation);
  return order;
}

/**
 * Block A must precede block B if A's first end is before B's last start. Unless the reverse holds
 * too, A then has the smaller sum of the two.
 */
function positionOf(block: readonly RegisterEffect[]): number {
  let firstEnd = Infinity;
  let lastStart = 0;
  for (const { startLine, endLine } of block) {
    firstEnd = Math.min(firstEnd, endLine);
    lastStart = Math.max(lastStart, startLine);
  }
  return firstEnd + lastStart;
}

function isLinearization(order: readonly RegisterEffect[], initialValue: number): boolean {
  let value = initialValue;
  let lastStart = 0;
  for (const { requiredValue, forbiddenValue, writtenValue, startLine, endLine } of order) {
    if (endLine < lastStart || value === forbiddenValue) return false;
    if (requiredValue !== ANY_VALUE && requiredValue !== value) return false;
    if (writtenValue !== UNCHANGED) value = writtenValue;
    lastStart = Math.max(lastStart, startLine);
  }
  return true;
}
