import { describe, expect, it } from 'vitest';
import { buildHeader, colocated } from '../../../testing/traces.js';
import type { TraceEvent, TraceHeader } from '../../../trace/wire/wire.js';
import { checkWithBlindSpots } from '../../testing/harness.js';

const HEADER = buildHeader({
  version: '1.1',
  profile: 'register',
  nodes: colocated(['a', 'b', 'c']),
  complete: ['propose', 'promise', 'accept', 'accepted'],
  initial: null,
});

function blamedRules(events: readonly TraceEvent[], header: Partial<TraceHeader> = {}): string[] {
  const { findings } = checkWithBlindSpots({
    file: 'log',
    header: { ...HEADER, ...header },
    headerLine: 1,
    warnings: [],
    events: events.map((event, index) => ({ event, line: index + 2 })),
  });
  return findings.map(({ rule }) => rule);
}

/** Returns a ballot in which `a` leads, and the `voters` promise and vote. */
function ballotOf(
  ballot: number,
  value: string | undefined,
  previous: { ballot: number; value?: string } | undefined,
  voters = ['a', 'b', 'c'],
): TraceEvent[] {
  const fields = { ballot, ...(value !== undefined && { value }) };
  const votes = previous === undefined ? [] : [previous];
  return [
    ...voters.map((at): TraceEvent => ({ at, kind: 'promise', ballot, votes })),
    { at: 'a', kind: 'accept', ...fields },
    ...voters.map((at): TraceEvent => ({ at, kind: 'accepted', ...fields })),
  ];
}

const read = (op: string, value: string): TraceEvent[] => [
  { at: 'a', kind: 'propose', does: 'read', value: null, op },
  { at: 'a', kind: 'returned', value, op },
];

const write = (op: string, value: string, expected?: string): TraceEvent[] => [
  {
    at: 'a',
    kind: 'propose',
    value,
    op,
    ...(expected !== undefined && { does: 'compare-and-set', expected }),
  },
  { at: 'a', kind: 'returned', op },
];

const decision: TraceEvent = { at: 'b', kind: 'decided', value: 'x' };
const midRun = ballotOf(50, 'x', { ballot: 49, value: 'x' });

describe('a register decision without a ballot', () => {
  it('may be that of a ballot whose value is omitted', () => {
    const first = [...ballotOf(1, undefined, undefined), decision];
    expect(blamedRules(first)).toEqual([]);
    expect(blamedRules([...first, ...ballotOf(2, 'x', { ballot: 1 })])).toEqual([]);
  });

  it('may be that of a ballot before the trace, although a later ballot has its value', () => {
    expect(blamedRules([decision, ...midRun])).toEqual([]);
  });

  it('is blamed if the only ballot with its value has no quorum', () => {
    const unchosen = ballotOf(1, 'x', undefined).slice(0, -2);
    expect(blamedRules([...unchosen, decision])).toEqual(['decision-has-quorum']);
  });
});

describe('a prepare near the start of a register trace', () => {
  it('may be a resend, although its leader first answers a lower ballot', () => {
    const events: TraceEvent[] = [
      { at: 'a', kind: 'accepted', ballot: 12, value: 'x' },
      { at: 'a', kind: 'promise', ballot: 15, votes: [{ ballot: 12, value: 'x' }] },
      { at: 'a', kind: 'prepare', ballot: 15 },
    ];
    expect(blamedRules(events, { complete: ['prepare', 'promise', 'accepted'] })).toEqual([]);
  });
});

describe('the client history of a register', () => {
  it('may compare with a value that was written before the trace', () => {
    expect(blamedRules([...midRun, ...write('1', 'y', 'x')])).toEqual([]);
  });

  it('may read a value that is written both before the trace and later in it', () => {
    expect(blamedRules([...midRun, ...read('1', 'x'), ...write('2', 'x')])).toEqual([]);
  });

  it('still shows a stale read after a read of an earlier value', () => {
    const history = [...read('1', 'x'), ...write('2', 'y'), ...read('3', 'x')];
    expect(blamedRules([...midRun, ...history])).toEqual(['linearizable']);
  });

  it('may read the write of a node only if its log file is missing', () => {
    const historyAt = (voters: string[]): TraceEvent[] => [
      ...ballotOf(1, 'x', undefined, voters),
      ...read('1', 'x'),
    ];
    expect(blamedRules(historyAt(['a', 'b']))).toEqual([]);
    expect(blamedRules(historyAt(['a', 'b', 'c']))).toEqual(['linearizable']);
  });
});

describe('a promise without a vote, if votes are not logged', () => {
  it('implies no deleted vote for a tombstone that is proposed later', () => {
    const promise = (at: string, ballot: number): TraceEvent => ({
      at,
      kind: 'promise',
      ballot,
      votes: [],
    });
    const events: TraceEvent[] = [
      ...['a', 'b', 'c'].map((at) => promise(at, 1)),
      ...['b', 'c'].map((at) => promise(at, 2)),
      { at: 'b', kind: 'accept', ballot: 2, value: 'x' },
      promise('a', 2),
      { at: 'a', kind: 'accept', ballot: 1, value: null },
    ];
    expect(blamedRules(events, { complete: ['promise', 'accept'] })).toEqual([]);
  });
});
