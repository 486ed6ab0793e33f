import { describe, expect, it } from 'vitest';
import { buildHeader, colocated } from '../../../testing/traces.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import { type CheckResult, checkTrace } from '../../pipeline.js';

const NODES = ['a', 'b', 'c'];

function check(events: readonly object[], fields: object = {}): CheckResult {
  const header = buildHeader({
    version: '1.3',
    profile: 'whole-log',
    stamp: 'entry',
    nodes: colocated(NODES),
    complete: [],
    ...fields,
  });
  const tracedEvents = events.map((event, index) => ({
    event: event as TraceEvent,
    line: index + 2,
  }));
  return checkTrace(
    { file: 'log', header, headerLine: 1, warnings: [], events: tracedEvents },
    'log',
  );
}

const promise = (at: string, ballot: number, to: string, logEnd: number[]) => ({
  at,
  kind: 'promise',
  ballot,
  to,
  last: logEnd,
});
const accept = (at: string, ballot: number, upto: number) => ({ at, kind: 'accept', ballot, upto });
const vote = (at: string, ballot: number, upto: number) => ({ at, kind: 'accepted', ballot, upto });
const chosenEvent = (at: string, ballot: number, upto: number) => ({
  at,
  kind: 'chosen',
  ballot,
  upto,
});

/**
 * Returns the events in which the leader appends and commits the entries `from` to `to`, one at a
 * time.
 */
const commits = (
  leader: string,
  ballot: number,
  from: number,
  to: number,
  voters = NODES,
): object[] =>
  Array.from({ length: to - from + 1 }, (_, index) => from + index).flatMap((upto) => [
    accept(leader, ballot, upto),
    ...voters.map((at) => vote(at, ballot, upto)),
    chosenEvent(leader, ballot, upto),
  ]);

const election = ['a', 'b'].map((at) => promise(at, 1, 'a', [0, 0]));
const gaps = NODES.map((at) => ({ at, kind: 'lost' }));

describe('a leader whose log is shorter than a chosen one', () => {
  const checkAfterGap = (upto: number): CheckResult =>
    check([
      ...election,
      ...commits('a', 1, 1, 1, ['a', 'b']),
      ...gaps,
      promise('b', 2, 'c', [1, 1]),
      accept('c', 2, upto),
    ]);

  it('is a definite violation after a gap', () => {
    expect(checkAfterGap(0).first).toMatchObject({ at: 'c', rule: 'leader-has-chosen' });
    expect(checkAfterGap(1).first).toBeUndefined();
  });

  it('is a definite violation after an open start', () => {
    const { first } = check([
      chosenEvent('b', 4, 12),
      accept('a', 5, 9),
      ...commits('a', 5, 10, 40),
    ]);
    expect(first).toMatchObject({ at: 'a', rule: 'leader-has-chosen' });
  });

  it('is unsafe if promises are not logged', () => {
    const events = [...commits('b', 1, 1, 5), ...commits('a', 2, 3, 7)];
    expect(check(events, { events: events.length }).verdict).toBe('unsafe');
  });
});

it('does not let an open start excuse a stale leader whose promises are all logged', () => {
  const events = [
    promise('a', 5, 'a', [3, 9]),
    promise('b', 5, 'a', [4, 12]),
    promise('c', 5, 'a', [4, 12]),
    { ...accept('a', 5, 9), last: [3, 9] },
    ...commits('a', 5, 10, 40),
  ];
  expect(check(events).verdict).not.toBe('conforms');
});

it.each([chosenEvent('a', 1, 1), { at: 'b', kind: 'decided', upto: 1 }])(
  'does not call a healthy trace unsafe that begins at its first $kind event',
  (decision) => {
    const laterElection = [...NODES.map((at) => promise(at, 2, 'a', [1, 1])), accept('a', 2, 1)];
    for (const laterEvents of [commits('a', 1, 2, 4), [...laterElection, ...commits('a', 2, 2, 4)]])
      expect(check([decision, ...laterEvents]).verdict).toBe('inconclusive');
  },
);

it('does not call a healthy trace unsafe that begins with reports of the first entry', () => {
  const events = [
    ...['a', 'b'].map((at) => promise(at, 2, 'a', [1, 1])),
    accept('a', 2, 1),
    ...commits('a', 2, 2, 4),
  ];
  expect(check(events).verdict).not.toBe('unsafe');
});

it('allows a gap to hide a vote, although the other nodes vote after it', () => {
  const events = [
    ...election,
    ...commits('a', 1, 1, 2),
    accept('a', 1, 3),
    ...gaps,
    vote('a', 1, 3),
    promise('c', 2, 'b', [1, 3]),
  ];
  expect(check(events)).toMatchObject({ verdict: 'inconclusive', findings: [] });
});

it('does not let a gap excuse a restart with a lower promise', () => {
  const restart = { at: 'b', kind: 'restart', promised: [], log: [] };
  const { first } = check([...election, ...gaps, { at: 'b', kind: 'crash' }, restart]);
  expect(first).toMatchObject({ at: 'b', rule: 'restart-remembers' });
});

it('assumes that a deposed leader followed its successor if votes are not logged', () => {
  const events = [
    ...election,
    ...commits('a', 1, 1, 2, []),
    accept('a', 1, 3),
    promise('b', 2, 'b', [1, 2]),
    promise('c', 2, 'b', [0, 0]),
    accept('b', 2, 2),
    ...commits('b', 2, 3, 4, []),
    { at: 'a', kind: 'decided', upto: 4 },
  ];
  expect(check(events).verdict).toBe('conforms');
});
