import { expect, test } from 'vitest';
import { buildHeader } from '../../../../testing/traces.js';
import type { TraceEvent } from '../../../../trace/wire/wire.js';
import { check } from '../../../testing/harness.js';

test("keeps the source location of a cumulative vote in the slot's trace", () => {
  const header = buildHeader({
    version: '1.0',
    profile: 'multi',
    nodes: ['a', 'b', 'c'].map((id) => ({ id, roles: ['acceptor', 'leader'] })),
    complete: ['accept', 'accepted'],
  });
  const events: TraceEvent[] = [
    { at: 'a', kind: 'accept', slot: 7, ballot: 1, value: 'x' },
    { at: 'a', kind: 'accepted', slot: 7, ballot: 1, value: 'x' },
    { at: 'b', kind: 'accepted', upto: 7, ballot: 1, loc: 'b.log:1' },
    { at: 'c', kind: 'accept', slot: 7, ballot: 2, value: 'y' },
  ];
  const { slots } = check({
    file: 'log',
    header,
    headerLine: 1,
    warnings: [],
    events: events.map((event, index) => ({ event, line: index + 2 })),
  });
  expect(slots?.get(7)?.events.map(({ event }) => event)).toContainEqual({
    at: 'b',
    kind: 'accepted',
    ballot: 1,
    value: 'x',
    loc: 'b.log:1',
  });
});
