import { expect, test } from 'vitest';
import type { TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import { check } from '../../../testing/harness.js';

test("keeps the source location of a cumulative vote in the slot's trace", () => {
  const header: TraceHeader = {
    format: 'paxos-trace',
    version: '1.0',
    profile: 'multi',
    nodes: ['a', 'b', 'c'].map((id) => ({ id, roles: ['acceptor', 'leader'] })),
    quorums: { kind: 'majority' },
    ballots: { kind: 'integer' },
    order: 'total',
    complete: ['accept', 'accepted'],
    durable: 'before-send',
    source: { implementation: 'by hand' },
  };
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
