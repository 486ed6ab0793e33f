/** Each excuse has a whole run that conforms, a part of it that is excused, and a near miss that is not. */

import { describe, expect, test } from 'vitest';
import { checkAll } from '../library/check.js';
import { sampleOf } from '../testing/sample.js';
import { buildHeader, buildNodeTraces, buildTrace, colocated } from '../testing/traces.js';
import { eventsOf } from '../trace-generator/notation.js';
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import { checkNodeLogs, toNodeLogs } from './pipeline.js';
import { createPrecheckFactory } from './precheck/precheck.js';

const NODES = ['a', 'b', 'c'];
type Event = { at: string; kind: string; slot?: number; value?: string } & Record<string, unknown>;

async function check(events: readonly object[], fields: Partial<TraceHeader>, strict = false) {
  const complete = ['propose', 'promise', 'accept', 'accepted'];
  const runHeader = buildHeader({
    nodes: colocated(NODES),
    version: '1.7',
    profile: 'multi',
    complete,
    ...fields,
  });
  const traces =
    fields.order === 'total'
      ? [buildTrace(runHeader, events as TraceEvent[], 'log')]
      : buildNodeTraces(runHeader, events as TraceEvent[]);
  if (strict) return checkNodeLogs(toNodeLogs(traces), 'strict', {});
  return (await checkAll(traces))[0]!;
}

const vote = (slot: number) => ({ slot, ballot: 1, value: `v${slot}` });
const RUN: Event[] = [
  ...NODES.map((at) => ({ at, kind: 'promise', ballot: 1, votes: [] })),
  ...Array.from({ length: 40 }, (_, index) => vote(index + 1)).flatMap((each) => [
    { at: 'a', kind: 'propose', value: each.value },
    { at: 'a', kind: 'accept', ...each },
    ...NODES.map((at) => ({ at, kind: 'accepted', ...each })),
    ...NODES.map((at) => ({ at, kind: 'decided', slot: each.slot, value: each.value })),
  ]),
];

const startingAt = (kind: string, slot: number) =>
  RUN.slice(RUN.findIndex((event) => event.kind === kind && event.slot === slot));
const promise = (at: string, from: number, ...slots: number[]) => ({
  at,
  kind: 'promise',
  ballot: 2,
  from,
  votes: slots.map(vote),
});
const LATE_VOTE = { at: 'b', kind: 'accepted', ...vote(38) };
const repeats = (...slots: number[]) => slots.map((slot) => ({ ...LATE_VOTE, ...vote(slot) }));
const votesUpTo = (upto: number) => ({ at: 'b', kind: 'accepted', ballot: 1, upto });
const FIRST_PAGE = { ...promise('b', 38, 38), upto: 38 };
const SHORT_FOLLOWERS = RUN.filter(({ at, slot = 0 }) => at === 'a' || slot < 39);
/** The lowest ballot of a slot needs no phase 1, so a deposed leader still proposes in slot 30. */
const SECOND_BALLOT = RUN.flatMap((event) => [
  ...(event.kind === 'accept' && event.slot === 30 ? [{ ...event, at: 'b' }] : []),
  'ballot' in event ? { ...event, ballot: 2 } : event,
]);
const WINDOW = SECOND_BALLOT.slice(SECOND_BALLOT.findIndex(({ value }) => value === 'v10'));

const TRIMMED_VOTE = { kind: 'exception', id: 'trimmed-vote' };

const EXCUSES = {
  'an early slot': {
    whole: RUN,
    excused: startingAt('decided', 10),
    assumption: { kind: 'excused-start', since: '11' },
    miss: startingAt('decided', 10).filter(
      ({ at, kind, slot }) => at === 'a' || kind !== 'accepted' || slot !== 15,
    ),
  },
  'phase 1': {
    whole: SECOND_BALLOT,
    excused: WINDOW,
    assumption: { kind: 'excused-start', lacksPhase1: true },
    miss: [...WINDOW, { at: 'b', kind: 'accept', ...vote(30), ballot: 3, value: 'v31' }],
  },
  'a waiting request': {
    whole: RUN,
    excused: startingAt('accept', 10),
    assumption: { kind: 'excused-start', lacksRequests: true },
    miss: startingAt('accept', 10).filter(
      ({ kind, value }) => kind !== 'propose' || value !== 'v30',
    ),
  },
  'the tail': {
    whole: RUN,
    excused: SHORT_FOLLOWERS,
    assumption: { kind: 'excused-end', upto: '38' },
    miss: [...SHORT_FOLLOWERS, { at: 'b', kind: 'crash' }, { at: 'c', kind: 'crash' }],
  },
  'an unlogged trim': {
    whole: [...RUN, { at: 'b', kind: 'trim', upto: 38 }, promise('b', 38, 39, 40)],
    excused: [...RUN, promise('b', 38, 39, 40)],
    assumption: { kind: 'unlogged-trim', node: 'b', slot: 38 },
    miss: [...RUN, promise('b', 38, 38, 40)],
  },
  'an unlogged trim before a late vote': {
    whole: [...RUN, { at: 'b', kind: 'trim', upto: 39 }, LATE_VOTE, promise('b', 38, 38, 40)],
    excused: [...RUN, LATE_VOTE, promise('b', 38, 38, 40)],
    assumption: { kind: 'unlogged-trim', node: 'b', slot: 39 },
    miss: [...RUN, LATE_VOTE, promise('b', 37, 37, 38, 40)],
  },
  'an unlogged trim between two pages': {
    whole: [...RUN, FIRST_PAGE, { at: 'b', kind: 'trim', upto: 40 }, promise('b', 40)],
    excused: [...RUN, FIRST_PAGE, promise('b', 40)],
    assumption: { kind: 'unlogged-trim', node: 'b', slot: 40 },
    miss: [...RUN, promise('b', 40), FIRST_PAGE],
  },
};

describe.each(sampleOf(2, Object.entries(EXCUSES)))(
  'the excuse of %s',
  (name, { whole, excused, assumption, miss }) => {
    const orders = name === 'the tail' ? (['per-node'] as const) : (['per-node', 'total'] as const);
    const trims = assumption.kind === 'unlogged-trim' ? [TRIMMED_VOTE] : [];

    test.each(sampleOf(1, orders))('fits a whole run, in %s order', async (order) => {
      const showsDeposal = whole === SECOND_BALLOT;
      const deposals = showsDeposal ? [{ kind: 'exception', id: 'lowest-ballot' }] : [];
      expect(await check(whole, { order, since: 0 })).toMatchObject({
        verdict: 'conforms',
        evidence: { assumptions: [...trims, ...deposals] },
      });
      expect(await check(excused, { order })).toMatchObject({
        verdict: 'conforms',
        evidence: { assumptions: [assumption, ...trims] },
      });
    });

    test.each(orders)('does not cover a near miss, in %s order', async (order) =>
      expect((await check(miss, { order })).verdict).not.toBe('conforms'),
    );
  },
);

const AFTER_39 = RUN.findIndex(({ value }) => value === 'v40');
const FALSE_TRIMS = {
  'a hole between repeated votes': [...RUN, ...repeats(36, 39), promise('b', 36, 36, 37, 39, 40)],
  'a hole among repeated votes': [...RUN, ...repeats(38, 39, 40), promise('b', 38, 38, 40)],
  'a hole within a cumulative vote': [...RUN, votesUpTo(38), promise('b', 36, 36, 38, 39, 40)],
  'a hole that a cumulative vote does not reach': [
    ...RUN,
    votesUpTo(37),
    promise('b', 37, 37, 38, 40),
  ],
  'a hole that is newer than one vote': [
    ...RUN,
    ...repeats(37, 39, 38),
    promise('b', 37, 37, 38, 40),
  ],
  'a hole that was decided after the repeated vote': [
    ...RUN.slice(0, AFTER_39),
    LATE_VOTE,
    ...RUN.slice(AFTER_39),
    ...repeats(39),
    promise('b', 38, 38, 39),
  ],
  'a page that was voted on before the trim': [
    ...RUN.slice(0, AFTER_39),
    LATE_VOTE,
    ...RUN.slice(AFTER_39),
    promise('b', 40),
    FIRST_PAGE,
  ],
  'a hole above a vote below `from`': [...RUN, promise('b', 39, 38, 40)],
  'a vote that returns': [...RUN, promise('b', 40), promise('b', 40, 40)],
  'a repeated vote that returns': [...RUN, ...repeats(39), promise('b', 39), promise('b', 39, 39)],
  'a vote that returns after a second trim': [
    ...RUN,
    promise('b', 38, 39, 40),
    promise('b', 38),
    promise('b', 38, 39, 40),
  ],
  'a vote that a restart recovers': [
    ...RUN,
    promise('b', 40),
    { at: 'b', kind: 'crash' },
    { at: 'b', kind: 'restart', votes: [vote(40)] },
  ],
};

const NEW_VOTE = { ...vote(39), ballot: 2 };
const REPROPOSAL = [
  promise('a', 39, 39, 40),
  promise('c', 39, 39, 40),
  { at: 'a', kind: 'accept', ...NEW_VOTE },
  { at: 'b', kind: 'accepted', ...NEW_VOTE },
];
const TRUE_TRIMS = {
  'a growing prefix': [...RUN, promise('b', 38, 39, 40), promise('b', 38, 40), promise('b', 38)],
  'a trim between repeated votes': [...RUN, ...repeats(38, 39, 37), promise('b', 37, 37, 39)],
  'a trim before a cumulative vote': [...RUN, votesUpTo(38), promise('b', 37, 37, 38, 40)],
  'a trim before reordered cumulative votes': [
    ...RUN,
    votesUpTo(38),
    votesUpTo(37),
    promise('b', 37, 37, 38, 40),
  ],
  'a vote that a cumulative one restores': [
    ...RUN,
    promise('b', 39),
    votesUpTo(39),
    promise('b', 39, 39),
  ],
  'a vote that is cast anew': [
    ...RUN,
    promise('b', 39, 40),
    ...REPROPOSAL,
    { ...promise('b', 39), ballot: 3, votes: [NEW_VOTE, vote(40)] },
  ],
  'a stored copy of a promise': [
    ...RUN,
    LATE_VOTE,
    promise('b', 38, 38, 40),
    ...REPROPOSAL,
    promise('b', 38, 38, 40),
  ],
};

describe.each(['per-node', 'total'] as const)('in %s order, an assumed trim', (order) => {
  test.each(sampleOf(2, Object.entries(FALSE_TRIMS)))('does not explain %s', async (_, events) => {
    const { verdict, first, evidence } = await check(events, { order, since: 0 });
    expect(verdict).not.toBe('conforms');
    expect(['promise-covers-slots', 'dropped-vote']).toContain(
      first?.rule ?? evidence!.gaps[0]!.kind,
    );
  });

  test('may be followed by votes that the trace lacks', { tags: 'long' }, async () => {
    const hole = promise('b', 37, 37, 38, 40);
    const fields = { order, since: 0 };
    const afterGap = await check([...RUN, { at: 'b', kind: 'lost' }, hole], fields);
    expect(afterGap).toMatchObject({ verdict: 'inconclusive', findings: [] });
    const complete = ['propose', 'promise', 'accept'];
    expect((await check([...RUN, ...repeats(37), hole], { ...fields, complete })).findings).toEqual(
      [],
    );
  });

  test('may be followed by votes that a lossy map lacks', async () => {
    const lists = { files: [], limits: [], neverLogged: [], unreadable: [] };
    const fields = { order, since: 0, 'x-log': { map: 'map', isLossy: true, ...lists } };
    const result = await check([...RUN, promise('b', 38, 38, 40)], fields);
    expect(result).toMatchObject({
      verdict: 'inconclusive',
      evidence: { gaps: [{ kind: 'unresolved', blindSpots: [{ kind: 'lossy' }] }] },
    });
  });

  test.each(sampleOf(3, Object.entries(TRUE_TRIMS)))('explains %s', async (_, events) =>
    expect((await check(events, { order, since: 0 })).verdict).toBe('conforms'),
  );
});

describe('the precheck', () => {
  async function isAccepted(events: readonly object[]): Promise<boolean> {
    const { trace, exercised } = await check([], { order: 'total', since: 0 });
    const precheck = createPrecheckFactory(trace.header, exercised)!();
    return events.every((event) => precheck.accepts(event as TraceEvent));
  }

  test.each(Object.entries(FALSE_TRIMS))('leaves %s to the checker', async (_, events) =>
    expect(await isAccepted(events)).toBe(false),
  );

  test('accepts an unlogged trim', async () =>
    expect(await isAccepted(EXCUSES['an unlogged trim'].excused)).toBe(true));

  test.each(Object.entries(EXCUSES))(
    'leaves the near miss of %s to the checker',
    async (_, { miss }) => expect(await isAccepted(miss)).toBe(false),
  );
});

test.each(['per-node', 'total'] as const)(
  'no trim is assumed if all are logged, in %s order',
  async (order) => {
    const fields = {
      order,
      since: 0,
      complete: ['propose', 'promise', 'accept', 'accepted', 'trim'],
    };
    const { whole, excused } = EXCUSES['an unlogged trim'];
    expect((await check(whole, fields)).verdict).toBe('conforms');
    expect(await check(excused, fields)).toMatchObject({
      verdict: 'inconclusive',
      evidence: {
        gaps: [{ kind: 'dropped-vote', node: 'b', slot: 38 }],
        assumptions: [TRIMMED_VOTE],
      },
    });
  },
);

test.each(['a promise 2 to="a" last=[1,1];', ''])(
  'a stale candidate has one cause, whatever else is logged: %j',
  async (rival) => {
    const events = eventsOf(
      'whole-log',
      `
    c promise 1 to="c" last=[0,0]; b promise 1 to="c" last=[0,0]; c accept 1 1; a accepted 1 1;
    b accepted 1 1; c accept 1 2; c accepted 1 2; ${rival} b promise 2 to="b" last=[1,1];
    c promise 2 to="b" last=[1,2]; b accept 2 1; b accept 2 2; c accepted 2 2;`,
    );
    for (const strict of [false, true]) {
      const { first, evidence } = await check(
        events,
        { profile: 'whole-log', stamp: 'entry', since: 0 },
        strict,
      );
      expect(first ?? evidence!.gaps[0]).toMatchObject({ rule: 'adopts-most-up-to-date' });
    }
  },
);

test.each([
  ['', 'c snapshot upto=6 installed=true ballot=2 last=6;', false],
  ['', '', false],
  ['installed=true', '', true],
])(
  'a late start that opens with a snapshot %j, then %j, is unsafe: %s',
  async (first, second, isUnsafe) => {
    const events = eventsOf(
      'whole-log',
      `
    c snapshot upto=1 ${first}; c accepted 2 5 last=6; c decided upto=5; a accepted 2 6 last=6;
    b accept 2 7; b accepted 2 7; ${second} c accepted 2 7; c applied slot=7 value="y";
    a applied slot=2 value="x";`,
    );
    const complete = ['promise', 'accept', 'accepted', 'restart', 'snapshot', 'applied'];
    const { verdict } = await check(events, {
      profile: 'whole-log',
      stamp: 'entry',
      order: 'total',
      complete,
    });
    expect(verdict === 'unsafe').toBe(isUnsafe);
  },
);

describe.each([
  ['some', 'c executed slot=1 op="r1"; c applied slot=1 value="r1";'],
  ['all', ''],
])('after %s of its executions are lost, a replica applies entry 3', (_, beforeLoss) => {
  const apply = (at: string, slot: number): string =>
    `${at} executed slot=${slot} op="r${slot}"; ${at} applied slot=${slot} value="r${slot}";`;

  test.each([
    ['', 4, undefined],
    ['', 2, undefined],
    ['', 5, 'applied-in-order'],
    ['c crash; c restart;', 4, 'applied-in-order'],
  ])('then %j, an older snapshot and entry %i violate: %s', async (restart, slot, rule) => {
    const events = eventsOf(
      'whole-log',
      `
    a promise 1 to="a" last=[0,0]; c promise 1 to="a" last=[0,0]; a accept 1 5; a accepted 1 5;
    c accepted 1 5; ${[1, 2, 3, 4, 5].map((each) => apply('a', each)).join(' ')}
    ${beforeLoss} c lost; c applied slot=3 value="r3"; ${restart}
    c snapshot upto=1 installed=true ballot=1 last=5; ${apply('c', slot)}`,
    );
    const complete = [
      'promise',
      'accept',
      'accepted',
      'restart',
      'snapshot',
      'applied',
      'executed',
    ];
    const { first } = await check(events, {
      profile: 'whole-log',
      stamp: 'entry',
      order: 'total',
      complete,
    });
    expect(first?.rule).toBe(rule);
  });
});
