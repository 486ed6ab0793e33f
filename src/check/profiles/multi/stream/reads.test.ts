import { describe, expect, it } from 'vitest';
import { logHeader } from '../../../../corpus/log-run.js';
import type { Trace } from '../../../../trace/trace.js';
import type { TraceEvent } from '../../../../trace/wire/wire.js';
import { checkLog } from '../../../testing/harness.js';

const returned = (at: string, slot: number): TraceEvent => ({
  at,
  kind: 'returned',
  slot,
  value: 'x',
});
const begins = (at: string, op?: string): TraceEvent => ({
  at,
  kind: 'read',
  ...(op !== undefined && { op }),
});
const finds = (at: string, upto: number, op?: string): TraceEvent =>
  ({ ...begins(at, op), upto }) as TraceEvent;

function staleIn(
  events: readonly TraceEvent[],
  isInOrder = true,
): { line: number; because: readonly number[] }[] {
  const trace: Trace = {
    file: 'run',
    header: { ...logHeader('reads', []), version: '1.1', linearized: !isInOrder },
    headerLine: 1,
    events: events.map((event, at) => ({ event, line: at + 2 })),
    warnings: [],
  };
  return checkLog(trace)
    .findings.filter(({ rule }) => rule === 'read-is-fresh')
    .map(({ line, because }) => ({ line, because }));
}

describe('reads from the state of a node [read-is-fresh]', () => {
  it('are stale without a slot of which a client had been told before', () => {
    expect(staleIn([returned('p1', 7), begins('l1'), finds('l1', 6)])).toEqual([
      { line: 4, because: [2, 3] },
    ]);
    expect(staleIn([returned('p1', 7), begins('l1'), finds('l1', 7)])).toEqual([]);
  });

  it('may lack what was told after they began, or only decided', () => {
    expect(staleIn([begins('l1'), returned('p1', 7), finds('l1', 6)])).toEqual([]);
    expect(
      staleIn([{ at: 'l2', kind: 'decided', slot: 7, value: 'x' }, begins('l1'), finds('l1', 6)]),
    ).toEqual([]);
  });

  it('may not find less than a read before them', () => {
    expect(staleIn([begins('l1'), finds('l1', 7), begins('l2'), finds('l2', 6)])).toEqual([
      { line: 5, because: [3, 4] },
    ]);
  });

  it('are told apart by their names, and begin where a client or a node says so', () => {
    expect(
      staleIn([
        begins('l1', 'a'),
        returned('p1', 7),
        begins('p2', 'b'),
        finds('l1', 6, 'a'),
        finds('l1', 6, 'b'),
      ]),
    ).toEqual([{ line: 6, because: [3, 4] }]);
    expect(staleIn([returned('p1', 7), finds('l1', 6)])).toEqual([]);
  });

  it('are held against what their own node had told, where there is no order between nodes', () => {
    expect(staleIn([returned('p1', 7), begins('l1'), finds('l1', 6)], false)).toEqual([]);
    expect(staleIn([returned('p1', 7), begins('p1'), finds('p1', 6)], false)).toEqual([
      { line: 4, because: [2, 3] },
    ]);
  });
});
