import { describe, expect, it } from 'vitest';
import { logHeader } from '../../../../testing/multi-paxos-simulator.js';
import type { Trace } from '../../../../trace/trace.js';
import type { TraceEvent } from '../../../../trace/wire/wire.js';
import { checkMultiPaxos } from '../../../testing/harness.js';

const returnedEvent = (at: string, slot: number): TraceEvent => ({
  at,
  kind: 'returned',
  slot,
  value: 'x',
});
const readStart = (at: string, op?: string): TraceEvent => ({
  at,
  kind: 'read',
  ...(op !== undefined && { op }),
});
const readEnd = (at: string, upto: number, op?: string): TraceEvent =>
  ({ ...readStart(at, op), upto }) as TraceEvent;

function findStaleReads(
  events: readonly TraceEvent[],
  isInOrder = true,
): { line: number; because: readonly number[] }[] {
  const trace: Trace = {
    file: 'run',
    header: { ...logHeader('reads', []), version: '1.1', linearized: !isInOrder, noop: 'none' },
    headerLine: 1,
    events: events.map((event, at) => ({ event, line: at + 2 })),
    warnings: [],
  };
  return checkMultiPaxos(trace)
    .findings.filter(({ rule }) => rule === 'read-is-fresh')
    .map(({ line, because }) => ({ line, because }));
}

describe('local reads [read-is-fresh]', () => {
  it('reports a read that misses a slot which a client observed before it began', () => {
    expect(findStaleReads([returnedEvent('p1', 7), readStart('l1'), readEnd('l1', 6)])).toEqual([
      { line: 4, because: [2, 3] },
    ]);
    expect(findStaleReads([returnedEvent('p1', 7), readStart('l1'), readEnd('l1', 7)])).toEqual([]);
  });

  it('allows a read to miss slots that were observed after it began, or only decided', () => {
    expect(findStaleReads([readStart('l1'), returnedEvent('p1', 7), readEnd('l1', 6)])).toEqual([]);
    expect(
      findStaleReads([
        { at: 'l2', kind: 'decided', slot: 7, value: 'x' },
        readStart('l1'),
        readEnd('l1', 6),
      ]),
    ).toEqual([]);
  });

  it('reports a read that returns an older state than an earlier read', () => {
    expect(
      findStaleReads([readStart('l1'), readEnd('l1', 7), readStart('l2'), readEnd('l2', 6)]),
    ).toEqual([{ line: 5, because: [3, 4] }]);
  });

  it.each([
    [['none', 'none'], []],
    [['x', 'none'], [7]],
    [['none', 'x'], [7]],
  ])(
    'a read that lacks the entries %j of an earlier read is stale on lines %j',
    (values, lines) => {
      const stale = findStaleReads([
        ...values.map((value, index): TraceEvent => ({
          at: 'l1',
          kind: 'decided',
          slot: 6 + index,
          value,
        })),
        ...[readStart('l1'), readEnd('l1', 7), readStart('l2'), readEnd('l2', 5)],
      ]);
      expect(stale.map(({ line }) => line)).toEqual(lines);
    },
  );

  it('remembers a write after a read that has seen only further no-ops', () => {
    expect(
      findStaleReads([
        readEnd('l1', 6),
        { at: 'l1', kind: 'decided', slot: 7, value: 'none' },
        readEnd('l1', 7),
        ...[readStart('l2'), readEnd('l2', 6), readStart('l2'), readEnd('l2', 5)],
      ]),
    ).toEqual([{ line: 8, because: [2, 7] }]);
  });

  it('matches the start and end of a read by operation id, and skips reads without a start', () => {
    expect(
      findStaleReads([
        readStart('l1', 'a'),
        returnedEvent('p1', 7),
        readStart('p2', 'b'),
        readEnd('l1', 6, 'a'),
        readEnd('l1', 6, 'b'),
      ]),
    ).toEqual([{ line: 6, because: [3, 4] }]);
    expect(findStaleReads([returnedEvent('p1', 7), readEnd('l1', 6)])).toEqual([]);
  });

  it("compares a read only with its own node's responses in per-node traces", () => {
    expect(
      findStaleReads([returnedEvent('p1', 7), readStart('l1'), readEnd('l1', 6)], false),
    ).toEqual([]);
    expect(
      findStaleReads([returnedEvent('p1', 7), readStart('p1'), readEnd('p1', 6)], false),
    ).toEqual([{ line: 4, because: [2, 3] }]);
  });
});
