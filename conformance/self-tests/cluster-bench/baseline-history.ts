/** The baseline simulator's linearizability check, for a register whose written values are unique. */

import type { ClientDeed } from '../../../src/trace/wire/wire.js';

export interface Operation {
  readonly does: ClientDeed;
  readonly value: unknown;
  readonly expected: unknown;
  readonly start: number;
  /** Infinity until the operation is answered. */
  end: number;
  /** The value that a read or a failed compare-and-set returned. */
  observed: unknown;
}

export function isLinearizable(history: readonly Operation[]): boolean {
  const deadEnds = new Set<string>();

  function canOrder(remaining: readonly Operation[], current: unknown): boolean {
    const firstEnd = Math.min(...remaining.map(({ end }) => end));
    if (firstEnd === Infinity) return true;
    const key = `${String(current)} ${remaining.map(({ start }) => start).join()}`;
    if (deadEnds.has(key)) return false;
    const ready = remaining.filter(({ start }) => start < firstEnd);
    const without = (taken: Operation): Operation[] => remaining.filter((other) => other !== taken);

    const reader = ready.find(({ observed }) => observed === current);
    if (reader !== undefined) return canOrder(without(reader), current);
    // A value never returns, so it must stay until its last reader.
    if (remaining.every(({ observed }) => observed !== current))
      for (const writer of ready) {
        const applies =
          writer.observed === undefined && (writer.does === 'write' || writer.expected === current);
        if (applies && canOrder(without(writer), writer.value)) return true;
      }
    deadEnds.add(key);
    return false;
  }

  // An unanswered change matters only if another operation observed its value.
  const observedValues = new Set(history.map(({ observed }) => observed));
  return canOrder(
    history.filter(
      ({ does, end, value }) => end < Infinity || (does !== 'read' && observedValues.has(value)),
    ),
    null,
  );
}
