import { expect, test } from 'vitest';
import { sampleOf } from '../../testing/sample.js';
import type { TracedEvent } from '../../trace/trace.js';
import type { TraceEvent } from '../../trace/wire/wire.js';
import { checkLinearizability } from './linearizability.js';
import { ValueIds, effectOf, parseOperations } from './operations.js';
import { hasPlainLinearization } from './unique-writes.js';

/** Returns six overlapping requests with arbitrary answers. Some get no answer. */
function randomHistory(seed: number, hasUniqueValues: boolean): TracedEvent[] {
  let state = seed * 7919 + 1;
  const below = (bound: number): number => (state = (state * 48271) % 2147483647) % bound;
  const values: (string | null)[] = [null];
  const recentValue = (): string | null => values[Math.max(0, values.length - 1 - below(2))]!;
  const events: object[] = [];
  const pendingAnswers: (() => object)[] = [];
  for (let index = 0; index < 6; index++) {
    const op = String(index);
    const does = ['read', 'write', 'compare-and-set'][below(3)];
    const value = does === 'read' ? null : `v${hasUniqueValues ? index : below(2)}`;
    events.push({ kind: 'propose', op, does, value, expected: recentValue() });
    if (does !== 'read') values.push(value);
    const isRefused = does === 'compare-and-set' && below(2) === 0;
    pendingAnswers.push(() => ({
      kind: 'returned',
      op,
      ...((does === 'read' || isRefused) && { value: recentValue() }),
      ...(isRefused && { applied: false }),
    }));
    while (pendingAnswers.length > 0 && below(3) > 0)
      events.push(pendingAnswers.splice(below(pendingAnswers.length), 1)[0]!());
  }
  return events.map((event, index) => ({
    event: { at: 'n1', ...event } as TraceEvent,
    line: index + 1,
  }));
}

test.each(sampleOf(1, [true, false]))(
  'agrees with the search (unique values: %s)',
  (hasUniqueValues) => {
    const outcomes = new Set<string>();
    for (let seed = 1; seed <= 600; seed++) {
      const history = randomHistory(seed, hasUniqueValues);
      const ids = new ValueIds();
      const effects = parseOperations(history, ids).flatMap((op) => effectOf(op, true) ?? []);
      const isFound = hasPlainLinearization(effects, ids.idOf(null));
      const { isLinearizable } = checkLinearizability(history, null);
      outcomes.add(isFound === isLinearizable ? String(isFound) : isFound ? 'wrong' : 'missed');
    }
    if (!hasUniqueValues) outcomes.delete('missed');
    expect([...outcomes].sort()).toEqual(['false', 'true']);
  },
);
