import { describe, expect, it } from 'vitest';
import { buildHeader, colocated } from '../../testing/traces.js';
import type { MapProvenance } from '../../trace/provenance.js';
import type { Trace } from '../../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { type CheckResult, checkNodeLogs, checkTrace, toNodeLogs } from '../pipeline.js';
import type { Trust } from './types.js';

const NODES = ['a', 'b', 'c'];

const headerOf = (fields: object = {}): TraceHeader =>
  buildHeader({
    version: '1.2',
    profile: 'multi',
    nodes: colocated(NODES),
    order: 'per-node',
    complete: ['promise', 'accept', 'accepted'],
    ...fields,
  });

const traceOf = (header: TraceHeader, events: readonly object[], file = 'log'): Trace => ({
  file,
  header,
  headerLine: 1,
  warnings: [],
  events: events.map((event, index) => ({ event: event as TraceEvent, line: index + 2 })),
});

/** Checks the events as one file for each node that has any. */
function checkFiles(
  events: readonly object[],
  fields: object = {},
  trust: Trust = 'log',
): Promise<CheckResult> {
  const files = NODES.map((node) => {
    const nodeEvents = events
      .filter((event) => (event as TraceEvent).at === node)
      .map((event, i) => ({ ...event, i }));
    return traceOf(headerOf(fields), nodeEvents, node);
  });
  return checkNodeLogs(toNodeLogs(files.filter((file) => file.events.length > 0)), trust);
}

const promise = (at: string, ballot: number, fields: object = { votes: [] }) => ({
  at,
  kind: 'promise',
  ballot,
  ...fields,
});
const accept = (slot: number, ballot = 1, value = `v${slot}`, at = 'a') => ({
  at,
  kind: 'accept',
  ballot,
  slot,
  value,
});
const vote = (at: string, slot: number, ballot = 1, value = `v${slot}`) => ({
  at,
  kind: 'accepted',
  ballot,
  slot,
  value,
});
const chosenEvent = (slot: number, value = `v${slot}`) => ({
  at: 'a',
  kind: 'chosen',
  ballot: 1,
  slot,
  value,
});
const decidedEvent = (at: string, slot: number, value = `v${slot}`) => ({
  at,
  kind: 'decided',
  slot,
  value,
});
const round = (slot: number, voters = NODES): object[] => [
  accept(slot),
  ...voters.map((at) => vote(at, slot)),
  chosenEvent(slot),
];
const rounds = (from: number, to: number, voters = NODES): object[] =>
  Array.from({ length: to - from + 1 }, (_, index) => round(from + index, voters)).flat();

const election = NODES.map((at) => promise(at, 1));
const roundWithOneVote = (slot: number): object[] => round(slot, ['a']);

const gapKindsOf = ({ evidence }: CheckResult): string[] =>
  evidence!.gaps.flatMap((gap) =>
    gap.kind === 'unresolved' ? gap.blindSpots.map(({ kind }) => kind) : gap.kind,
  );

const mapProvenance = (fields: Partial<MapProvenance> = {}): object => ({
  'x-log': {
    map: 'm',
    files: [],
    hasInferredMembers: false,
    isLossy: false,
    limits: [],
    neverLogged: [],
    unreadable: [],
    ...fields,
  },
});

describe('a leader that commits with its own vote only', () => {
  const initialEvents = [...election, ...rounds(1, 3)];

  it('is unresolved if the other logs end before it, and unsafe with --strict', async () => {
    const result = await checkFiles([...initialEvents, ...roundWithOneVote(4)]);
    expect([result.verdict, result.first, gapKindsOf(result)]).toEqual([
      'inconclusive',
      undefined,
      ['open-end', 'open-end'],
    ]);
    expect(
      (await checkFiles([...initialEvents, ...roundWithOneVote(4)], {}, 'strict')).verdict,
    ).toBe('unsafe');
  });

  it('is unsafe if the others vote for a later proposal, which proves that their logs go on', async () => {
    expect(await checkFiles([...initialEvents, ...roundWithOneVote(4), ...round(5)])).toMatchObject(
      {
        verdict: 'unsafe',
        first: { rule: 'decision-has-quorum', slot: 4 },
        log: { wrongSlots: 1 },
      },
    );
  });

  it('is unresolved if the later proposal came before the commit, because votes may overtake each other', async () => {
    const pipelinedEvents = [
      accept(4),
      accept(5),
      vote('a', 4),
      chosenEvent(4),
      vote('b', 5),
      vote('c', 5),
    ];
    expect((await checkFiles([...initialEvents, ...pipelinedEvents])).verdict).toBe('inconclusive');
  });

  it('is unsafe if the others have promised a higher ballot', async () => {
    const higherPromises = ['b', 'c'].map((at) => promise(at, 2, { from: 4 }));
    expect(
      (await checkFiles([...initialEvents, ...higherPromises, ...roundWithOneVote(4)])).verdict,
    ).toBe('unsafe');
  });

  it.each([
    [
      'a member has no log',
      [
        ...election.slice(0, 2),
        ...rounds(1, 3, ['a', 'b']),
        ...roundWithOneVote(4),
        ...round(5, ['a', 'b']),
      ],
      {},
      'absent-member',
    ],
    [
      'the map is lossy',
      [...initialEvents, ...roundWithOneVote(4), ...round(5)],
      mapProvenance({ isLossy: true }),
      'lossy',
    ],
    [
      'a log was rotated',
      [
        ...initialEvents,
        { at: 'b', kind: 'lost', count: 0, 'x-gap': 'join' },
        ...roundWithOneVote(4),
        ...round(5),
      ],
      {},
      'gap',
    ],
  ])('is unresolved if %s', async (_, events, fields, spot) => {
    const result = await checkFiles(events, fields);
    expect([result.verdict, new Set(gapKindsOf(result))]).toEqual([
      'inconclusive',
      new Set([spot]),
    ]);
  });

  it('is unresolved with two inferred members, which may be two of three, and unsafe with three', async () => {
    const inferredMembers = mapProvenance({ hasInferredMembers: true });
    const twoMemberEvents = [
      ...election.slice(0, 2),
      ...rounds(1, 3, ['a', 'b']),
      ...roundWithOneVote(4),
      ...round(5, ['a', 'b']),
    ];
    expect(
      gapKindsOf(
        await checkFiles(twoMemberEvents, {
          ...inferredMembers,
          nodes: headerOf().nodes.slice(0, 2),
        }),
      ),
    ).toEqual(['unknown-member']);
    expect(
      (await checkFiles([...initialEvents, ...roundWithOneVote(4), ...round(5)], inferredMembers))
        .verdict,
    ).toBe('unsafe');
  });
});

describe('two values with votes from two of three inferred members', () => {
  it('are unsafe, because two nodes also intersect every majority of four', async () => {
    const votes = [
      vote('a', 1, 1, 'x'),
      vote('b', 1, 1, 'x'),
      vote('b', 1, 2, 'y'),
      vote('c', 1, 2, 'y'),
    ];
    const header = { ...mapProvenance({ hasInferredMembers: true }), complete: ['accepted'] };
    expect((await checkFiles(votes, header)).verdict).toBe('unsafe');
  });
});

describe('a gap in total order', () => {
  const lostEvent = { at: 'b', kind: 'lost', count: 1 };
  const checkInTotalOrder = (events: readonly object[]): CheckResult =>
    checkTrace(traceOf(headerOf({ order: 'total' }), [...election, ...events]), 'log');

  it('can hold a vote for a proposal before it', () => {
    expect(
      gapKindsOf(
        checkInTotalOrder([...round(1), accept(2), lostEvent, vote('a', 2), chosenEvent(2)]),
      ),
    ).toEqual(['gap', 'lost-events']);
  });

  it('does not hide a later violation', () => {
    expect(checkInTotalOrder([lostEvent, ...round(1), ...roundWithOneVote(2)])).toMatchObject({
      verdict: 'unsafe',
      first: { slot: 2 },
    });
  });
});

describe('among thousands of unresolved slots', () => {
  const followerEvents = [...election, ...rounds(1, 2000)].filter(
    (event) => (event as TraceEvent).at !== 'a',
  );

  it('no slot is reported as a violation', async () => {
    expect(await checkFiles(followerEvents)).toMatchObject({
      verdict: 'inconclusive',
      findings: [],
      log: { wrongSlots: 0, unexplored: 0 },
      evidence: { gaps: [{ kind: 'unresolved', needs: ['accept'], count: 2000 }] },
    });
  });

  it('two different decisions are still found', async () => {
    const result = await checkFiles([
      ...followerEvents,
      decidedEvent('b', 1500),
      decidedEvent('c', 1500, 'other'),
    ]);
    expect(result.verdict).toBe('unsafe');
    expect(result.findings.find(({ rule }) => rule === 'agreement')).toMatchObject({ slot: 1500 });
  });
});

describe('blame assignment', () => {
  it('keeps one wrong decision in its slot, although later slots wait for that node', async () => {
    const events = [
      ...election,
      ...rounds(1, 99, ['a', 'b']),
      decidedEvent('b', 50, 'other'),
      ...rounds(100, 300, ['a', 'b']),
    ];
    const { findings, log } = await checkFiles(events, {}, 'harness');
    expect([new Set(findings.map(({ at, slot }) => `${at} ${slot}`)), log!.wrongSlots]).toEqual([
      new Set(['b 50']),
      1,
    ]);
  });

  it('blames a proposal without a quorum, not the promises that wait for a later prepare of its leader', async () => {
    const prepare = (ballot: number) => ({ at: 'c', kind: 'prepare', ballot });
    const events = [
      ...[prepare(1), promise('c', 1)],
      ...[prepare(2), promise('c', 2), accept(1, 2, 'x', 'c')],
      ...[prepare(3), promise('a', 3), promise('b', 3)],
    ];
    const { findings } = await checkFiles(
      events,
      { complete: ['prepare', 'promise', 'accept', 'accepted'] },
      'harness',
    );
    expect(findings.map(({ at, rule }) => `${at} ${rule}`)).toEqual(['c accept-has-quorum']);
  });

  it('blames the node that decides too early in a whole log, not the leader that waits for its votes', async () => {
    const entries = Array.from({ length: 60 }, (_, index) => index + 1).flatMap((upto) => [
      ...(upto === 40 ? [{ at: 'b', kind: 'decided', upto: 45 }] : []),
      { at: 'a', kind: 'accept', ballot: 1, upto },
      ...(upto < 5 ? ['a', 'c'] : upto < 40 ? NODES : ['a', 'b']).map((at) => ({
        at,
        kind: 'accepted',
        ballot: 1,
        upto,
      })),
      { at: 'a', kind: 'chosen', ballot: 1, upto },
    ]);
    const events = [...entries, { at: 'c', kind: 'accepted', ballot: 1, upto: 60 }];
    const { first } = await checkFiles(events, {
      profile: 'whole-log',
      stamp: 'entry',
      complete: ['accept', 'accepted'],
    });
    expect(first).toMatchObject({ at: 'b', rule: 'decided-is-chosen' });
  });
});

describe('an acceptor that promises a lower ballot after a restart', () => {
  const verdictAfterRestart = (restart: object): string =>
    checkTrace(
      traceOf(headerOf({ order: 'total', profile: 'synod' }), [
        promise('a', 5),
        { at: 'a', kind: 'crash' },
        { at: 'a', kind: 'restart', ...restart },
        promise('a', 3),
      ]),
      'log',
    ).verdict;

  it('has an unknown impact unless the restart logs the recovered promise', () => {
    expect([verdictAfterRestart({}), verdictAfterRestart({ promised: 5 })]).toEqual([
      'inconclusive',
      'deviates',
    ]);
  });
});

describe('promises that do not log their reports', () => {
  const promiseWithoutReport = (at: string, ballot: number): object => promise(at, ballot, {});
  const restart = ['crash', 'restart'].map((kind) => ({ at: 'b', kind }));
  const checkInTotalOrder = (
    events: readonly object[],
    complete = headerOf().complete,
  ): CheckResult =>
    checkTrace(
      traceOf(headerOf({ order: 'total', complete, events: events.length }), events),
      'log',
    );
  const first = NODES.map((at) => promiseWithoutReport(at, 1));

  it.each([[['promise', 'accept', 'accepted']], [['promise', 'accept']]])(
    'still count towards a quorum (%j complete)',
    (complete) => {
      const events = [
        ...first,
        ...restart,
        promiseWithoutReport('b', 2),
        accept(1, 2, 'x', 'b'),
        vote('b', 1, 2, 'x'),
      ];
      expect(checkInTotalOrder(events, complete).first).toMatchObject({
        rule: 'accept-has-quorum',
      });
    },
  );

  it('forbid a vote for a lower proposal that comes after them, even across a restart', () => {
    const events = [...first, promiseWithoutReport('b', 2), ...restart, accept(1), vote('b', 1)];
    expect(checkInTotalOrder(events).first).toMatchObject({ rule: 'promise-kept' });
  });

  it('leave such a vote unresolved if it may repeat one that the crash interrupted', () => {
    const result = checkInTotalOrder([
      ...first,
      accept(1),
      promiseWithoutReport('b', 2),
      ...restart,
      vote('b', 1),
    ]);
    expect([result.verdict, result.first, gapKindsOf(result)]).toEqual([
      'inconclusive',
      undefined,
      ['inferred-events'],
    ]);
  });
});

it('a rule that was violated counts as exercised', () => {
  const events = [
    ...election,
    ...round(1),
    promise('b', 2, { votes: [] }),
    { at: 'a', kind: 'accepted', ballot: 1, slot: 1 },
  ];
  const { first, exercised, notTested } = checkTrace(
    traceOf(headerOf({ order: 'total' }), events),
    'log',
  );
  expect(first!.rule).toBe('promise-covers-slots');
  expect(exercised[first!.rule]).toBeGreaterThan(0);
  expect(notTested).not.toContain(first!.rule);
});

describe('an open start in per-node logs', () => {
  it('does not excuse the promises of nodes that go on voting in a lower ballot', async () => {
    const ballot4Events = [10, 11, 12, 13].flatMap((slot) => [
      accept(slot, 4, `v${slot}`, 'b'),
      vote('b', slot, 4),
      vote('c', slot, 4),
    ]);
    const ballot5Events = Array.from({ length: 20 }, (_, index) => index + 14).flatMap((slot) => [
      accept(slot, 5),
      ...NODES.map((at) => vote(at, slot, 5)),
    ]);
    const contestedEvents = [accept(14, 4, 'other', 'b'), vote('b', 14, 4, 'other')];
    const events = [
      ...ballot4Events,
      ...contestedEvents,
      promise('a', 5, { votes: [], from: 14 }),
      ...ballot5Events,
    ];
    expect((await checkFiles(events)).verdict).toBe('inconclusive');
  });
});
