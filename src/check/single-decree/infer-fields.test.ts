import { describe, expect, it } from 'vitest';
import { buildHeader, colocated } from '../../testing/traces.js';
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { type CheckResult, checkWithBlindSpots } from '../testing/harness.js';

const HEADER = buildHeader({
  version: '1.1',
  nodes: colocated(['a', 'b', 'c']),
  complete: ['promise', 'accept', 'accepted'],
});

const check = (events: readonly TraceEvent[], header: Partial<TraceHeader> = {}): CheckResult =>
  checkWithBlindSpots({
    file: 'log',
    header: { ...HEADER, ...header },
    headerLine: 1,
    warnings: [],
    events: events.map((event, index) => ({ event, line: index + 2 })),
  });

const blamedRules = (events: readonly TraceEvent[], header?: Partial<TraceHeader>): string[] =>
  check(events, header).findings.map(({ rule }) => rule);

const promise = (at: string, ballot: number): TraceEvent => ({ at, kind: 'promise', ballot });

describe('a promise that omits its votes', () => {
  it('must be remembered across a restart [restart-remembers]', () => {
    const events: TraceEvent[] = [
      ...['a', 'b', 'c'].map((at) => promise(at, 2)),
      { at: 'a', kind: 'restart', promised: [] },
    ];
    expect(blamedRules(events)).toContain('restart-remembers');
    expect(blamedRules(events, { complete: [] })).toContain('restart-remembers');
  });

  it('reports a vote that only a restart shows', () => {
    const events: TraceEvent[] = [
      { at: 'c', kind: 'accept', ballot: 1, value: 'x' },
      { at: 'a', kind: 'restart', promised: 1, votes: [{ ballot: 1, value: 'x' }] },
      promise('a', 2),
      { at: 'a', kind: 'accept', ballot: 2, value: 'x' },
    ];
    expect(blamedRules(events)).toEqual([]);
  });
});

describe('a run with too many ballots of unknown value to try every guess', () => {
  const VALUES = ['u', 'v', 'w', 'x', 'y', 'z'];
  const ballotOf = (
    ballot: number,
    voters: string[],
    value?: string,
    promisers = ['b', 'c'],
  ): TraceEvent[] => [
    ...promisers.map((at) => promise(at, ballot)),
    { at: 'a', kind: 'accept', ballot, ...(value !== undefined && { value }) },
    ...voters.map((at): TraceEvent => ({ at, kind: 'accepted', ballot })),
  ];
  const requests = VALUES.map((value): TraceEvent => ({ at: 'a', kind: 'propose', value }));

  it('is not blamed for a wrong guess', { tags: 'long' }, () => {
    // Ballots 1 to 4 had "y", which ballot 5 adopts. Ballot 6 misses those votes and chooses "x".
    const events: TraceEvent[] = [
      ...requests,
      ...[1, 2, 3, 4].flatMap((ballot) => ballotOf(ballot, ['c'])),
      ...ballotOf(5, [], 'y'),
      ...[6, 7, 8, 9].flatMap((ballot) => ballotOf(ballot, ['a', 'b'], undefined, ['a', 'b'])),
      { at: 'a', kind: 'decided', value: 'x' },
    ];
    expect(blamedRules(events)).toEqual([]);
  });

  it('is still unsafe if two logged decisions differ [agreement]', { tags: 'long' }, () => {
    const events: TraceEvent[] = [
      ...requests,
      ...[1, 2, 3, 4, 5].flatMap((ballot) => ballotOf(ballot, ['b', 'c'])),
      { at: 'a', kind: 'decided', value: 'x' },
      { at: 'b', kind: 'decided', value: 'y' },
    ];
    expect(check(events).verdict).toBe('unsafe');
  });
});
