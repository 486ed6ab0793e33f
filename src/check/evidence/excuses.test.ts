import { describe, expect, test } from 'vitest';
import { checkAll } from '../../library/check.js';
import { buildHeader, colocated } from '../../testing/traces.js';
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';

const NODES = ['a', 'b', 'c', 'd', 'e'];
const QUORUM = ['a', 'b', 'c'];

/** Returns the verdict of a pass, or else the rule that prevents one. */
async function outcomeOf(
  events: readonly TraceEvent[],
  fields: Partial<TraceHeader>,
  limits = {},
): Promise<string> {
  const header = buildHeader({
    version: '1.6',
    profile: 'multi',
    nodes: colocated(NODES),
    complete: ['promise', 'accept', 'accepted', 'applied', 'snapshot'],
    noop: 'no-op',
    ...fields,
  });
  const lines =
    header.order === 'total'
      ? events
      : NODES.flatMap((node) =>
          events.filter(({ at }) => at === node).map((event, i) => ({ ...event, i })),
        );
  const tracedEvents = lines.map((event, index) => ({ event, line: index + 2 }));
  const [result] = await checkAll(
    [{ file: 'log', header, headerLine: 1, warnings: [], events: tracedEvents }],
    { limits },
  );
  const { first, verdict, evidence } = result!;
  if (first !== undefined) return `violates ${first.rule} (${verdict})`;
  const [rule] = evidence!.gaps.flatMap((gap) => ('rule' in gap ? gap.rule : []));
  return rule === undefined ? verdict : `may violate ${rule}`;
}

const vote = (at: string, slot: number, ballot: number): TraceEvent => ({
  at,
  kind: 'accepted',
  slot,
  ballot,
  value: `v${slot}`,
});
const decision = (at: string, slot: number): TraceEvent => ({
  at,
  kind: 'decided',
  slot,
  value: `v${slot}`,
});
const applied = (at: string, slot: number): TraceEvent => ({
  at,
  kind: 'applied',
  slot,
  value: `v${slot}`,
});
const emptyPromises = (nodes: readonly string[], ballot: number, from: number): TraceEvent[] =>
  nodes.map((at) => ({ at, kind: 'promise', ballot, from, votes: [] }));

/** Node a leads ballot 1, and b leads ballot 2. */
const leaderOf = (ballot: number): string => NODES[ballot - 1]!;
const phase2 = (slot: number, ballot: number, voters: readonly string[]): TraceEvent[] => [
  { at: leaderOf(ballot), kind: 'accept', slot, ballot, value: `v${slot}` },
  ...voters.map((at) => vote(at, slot, ballot)),
];
const rounds = (from: number, upto: number, ballot: number, voters = NODES): TraceEvent[] =>
  Array.from({ length: upto - from + 1 }, (_, index) => from + index).flatMap((slot) => [
    ...phase2(slot, ballot, voters),
    decision(leaderOf(ballot), slot),
  ]);

test(
  'a search for contradictions that reaches its limit grants no excuse',
  { tags: 'long' },
  async () => {
    const events: TraceEvent[] = [
      { at: 'a', kind: 'accepted', slot: 20, ballot: 2, value: 'other' },
      { at: 'e', kind: 'chosen', slot: 20, ballot: 1, value: 'v20' },
      ...rounds(21, 40, 2),
    ];
    const fields = { order: 'per-node', since: 21 } as const;
    expect(await outcomeOf(events, fields)).toMatch(/^violates/);
    expect(await outcomeOf(events, fields, { 'unlogged-steps': 1 })).toBe('inconclusive');
  },
);

test.each(['total', 'per-node'] as const)(
  'a denied decision below `since` does not pass if votes are never logged (%s)',
  { tags: 'long' },
  async (order) => {
    const check = (from: number): Promise<string> =>
      outcomeOf(
        [
          ...phase2(20, 1, []),
          { at: 'a', kind: 'chosen', slot: 20, ballot: 1, value: 'v20' },
          { at: 'b', kind: 'prepare', ballot: 2, from },
          ...emptyPromises(['b', 'c', 'd'], 2, from),
          ...rounds(21, 40, 2, []),
        ],
        { order, since: 22, complete: ['promise', 'accept'] },
      );
    expect(await check(21)).toBe('conforms');
    expect(await check(20)).toMatch(/violate/);
  },
);

test(
  'a promise is not blamed for a prepare that may have been sent before the trace',
  { tags: 'long' },
  async () => {
    const events: TraceEvent[] = [
      ...emptyPromises(['a'], 1, 0),
      { at: 'a', kind: 'prepare', ballot: 1, from: 0 },
      ...emptyPromises(['b', 'c', 'd', 'e'], 1, 0),
      ...rounds(0, 20, 1),
    ];
    const fields: Partial<TraceHeader> = {
      order: 'per-node',
      complete: ['prepare', 'promise', 'accept', 'accepted'],
    };
    expect(await outcomeOf(events, fields)).not.toMatch(/^violates/);
    expect(await outcomeOf(events, { ...fields, since: 0 })).toBe('conforms');
    const withoutPrepare = events.filter(({ kind }) => kind !== 'prepare');
    expect(await outcomeOf(withoutPrepare, fields)).not.toMatch(/^violates/);
    expect(await outcomeOf(withoutPrepare, { ...fields, since: 0 })).toContain(
      'promise-has-prepare',
    );
  },
);

describe.each<Partial<TraceHeader>>([
  { order: 'total' },
  { order: 'total', since: 22 },
  { order: 'per-node' },
  { order: 'per-node', since: 22 },
])('slot 20, below the boundary (%j)', (fields) => {
  const election = emptyPromises(['b', 'c', 'd'], 2, 20);
  const check = (...events: TraceEvent[]): Promise<string> =>
    outcomeOf(
      [...NODES.map((at) => decision(at, 21)), vote('a', 20, 1), ...events, ...rounds(22, 40, 2)],
      fields,
    );

  test('has no vote below a promise that reported none [promise-kept]', async () => {
    expect(await check(...election, vote('c', 20, 1))).toContain('violates promise-kept');
  });

  test(
    'is not unsafe merely because the proposal of such a vote precedes the trace',
    { tags: 'long' },
    async () => {
      const events = [
        ...NODES.map((at) => decision(at, 21)),
        ...emptyPromises(['c'], 2, 20),
        vote('c', 20, 1),
      ];
      expect(await outcomeOf([...events, ...phase2(22, 1, ['a'])], fields)).toBe(
        'violates promise-kept (inconclusive)',
      );
    },
  );

  test('may store such an entry if the acceptor knows the decision', async () => {
    expect(await check(decision('c', 20), ...election, vote('c', 20, 1))).not.toMatch(
      /^violates|promise-kept/,
    );
  });

  test('may have a vote that is resent after the promise that reported it', async () => {
    const votes = [{ slot: 20, ballot: 1, value: 'v20' }];
    const promise: TraceEvent = { at: 'e', kind: 'promise', ballot: 2, from: 20, votes };
    expect(await check(...election, promise, vote('e', 20, 1))).toBe('conforms');
  });

  test('does not pass if the promises that recover it deny its decision', async () => {
    expect(await check(decision('a', 20), ...election, ...phase2(20, 2, ['b']))).toBe(
      'may violate decision-has-quorum',
    );
  });

  test('does not pass if a promise omits a vote before its acceptor decides', async () => {
    expect(await check(vote('c', 20, 1), ...election, decision('c', 20))).toBe(
      'may violate promise-covers-slots',
    );
  });

  test('may have been trimmed silently after its last decision', async () => {
    expect(await check(vote('c', 20, 1), decision('c', 20), ...election)).toBe('conforms');
  });

  test('does not pass if a quorum reports another value than its decision', async () => {
    const votes = [{ slot: 20, ballot: 0, value: 'older' }];
    const promises = election.map((promise) => ({ ...promise, votes }));
    expect(await check(decision('a', 20), ...promises)).toContain('decision-has-quorum');
  });

  test('does not pass if a quorum denies its decision without knowing it', async () => {
    expect(await check(decision('a', 20), ...election)).toBe('may violate decision-has-quorum');
  });

  test('does not pass if a voter that the decision names denies it', async () => {
    const chosen = { ...vote('a', 20, 1), kind: 'chosen', quorum: QUORUM } as TraceEvent;
    expect(await check(chosen, ...emptyPromises(['b'], 2, 20))).toMatch(/^may violate/);
  });

  test('was not trimmed if a leader that has not decided it still prepares it', async () => {
    const decisions = [decision('a', 20), decision('c', 20)];
    const prepare: TraceEvent = { at: 'b', kind: 'prepare', ballot: 2, from: 20 };
    expect(await check(...decisions, ...election)).toBe('conforms');
    expect(await check(...decisions, prepare, ...election)).toBe('may violate decision-has-quorum');
  });

  test('may be decided and trimmed silently by all, just after a cut in ballot 1', async () => {
    const events = [
      vote('a', 20, 1),
      ...NODES.map((at) => decision(at, 20)),
      ...emptyPromises(NODES, 2, 0),
      ...rounds(21, 40, 2),
    ];
    expect(await outcomeOf(events, fields)).toBe('conforms');
  });

  test('passes if only a minority denies its decision', async () => {
    const votes = [{ slot: 20, ballot: 1, value: 'v20' }];
    const promises = election.map((promise) =>
      promise.at === 'd' ? { ...promise, votes } : promise,
    );
    expect(await check(decision('a', 20), ...promises, ...phase2(20, 2, ['b']))).toBe('conforms');
  });
});

test.each([{}, { since: 22 }])(
  'a later proposal excuses no denied decision (%j)',
  async (fields) => {
    const events = [
      decision('a', 20),
      ...emptyPromises(['b', 'c', 'd'], 2, 20),
      ...phase2(20, 2, ['b']),
      ...rounds(21, 40, 2),
    ];
    expect(await outcomeOf(events, fields)).toContain('decision-has-quorum');
  },
);

describe.each<[string, TraceEvent[]]>([
  ['decision-has-quorum', [decision('a', 10)]],
  ['applied-is-decided', [applied('a', 10)]],
  ['snapshot-is-chosen', [{ at: 'a', kind: 'snapshot', upto: 10 }]],
  ['applied-in-order', [applied('a', 11)]],
])('one file that starts late [%s]', (rule, dependentEvents) => {
  const withVotesOf = (voters: readonly string[]): Promise<string> =>
    outcomeOf(
      [
        ...emptyPromises(['a', 'b', 'c', 'd'], 1, 1),
        ...rounds(1, 9, 1, [...QUORUM, 'd']),
        ...Array.from({ length: 9 }, (_, index) => applied('a', index + 1)),
        ...phase2(10, 1, voters),
        ...rounds(11, 11, 1, QUORUM),
        ...dependentEvents,
        ...rounds(12, 40, 1),
      ].map((event) =>
        'slot' in event && event.slot === 10 ? { ...event, value: 'no-op' } : event,
      ),
      { order: 'per-node' },
    );

  test('may hold the last vote of a quorum', async () => {
    expect(await withVotesOf(['a', 'b'])).toBe('conforms');
  });

  test('cannot hold two votes', async () => {
    expect(await withVotesOf(['a'])).toContain(rule);
  });
});

const commit = (
  leader: string,
  voters: readonly string[],
  ballot: number,
  upto: number,
): TraceEvent[] => [
  { at: leader, kind: 'accept', ballot, upto },
  ...voters.map((at): TraceEvent => ({ at, kind: 'accepted', ballot, upto })),
  { at: leader, kind: 'chosen', ballot, upto },
];

describe.each<[string, string, TraceEvent[], Partial<TraceHeader>]>([
  [
    "only the leader's election and first proposals",
    'vote-has-proposal',
    [
      ...emptyPromises(['b', 'c', 'd'], 1, 1),
      ...['b', 'c', 'd'].map((node) => vote(node, 1, 1)),
      decision('a', 1),
      vote('a', 2, 1),
      ...rounds(2, 12, 1),
    ],
    { order: 'per-node' },
  ],
  [
    'the prepare and a proposal, but no empty promise',
    'vote-has-proposal',
    [
      ...emptyPromises(NODES, 1, 1),
      vote('b', 1, 1),
      ...rounds(1, 12, 1),
      { at: 'b', kind: 'prepare', ballot: 2 },
    ],
    { complete: ['prepare', 'promise', 'accept', 'accepted'] },
  ],
  [
    "a leader's own promise before it resends the prepare",
    'accept-has-quorum',
    [
      { at: 'a', kind: 'prepare', ballot: 1 },
      ...emptyPromises(['a', 'b', 'c', 'd'], 1, 1),
      { at: 'e', kind: 'prepare', ballot: 5 },
      ...emptyPromises(['b', 'c'], 5, 1),
      ...rounds(1, 12, 5),
    ],
    { order: 'per-node', complete: ['prepare', 'promise', 'accept', 'accepted'] },
  ],
  [
    'many elections in the first slot',
    'promise-has-prepare',
    [
      { at: 'a', kind: 'prepare', ballot: 42 },
      ...emptyPromises(['b', 'd'], 40, 1),
      vote('c', 1, 36),
    ],
    { complete: ['prepare', 'promise'], events: 4 },
  ],
  [
    "only the leader's initial configuration",
    'leader-has-quorum',
    [
      { at: 'b', kind: 'configure', members: QUORUM },
      { at: 'c', kind: 'configure', members: QUORUM },
      { at: 'a', kind: 'promise', ballot: 1, to: 'a', last: [0, 0] },
      { at: 'b', kind: 'promise', ballot: 1, to: 'a', last: [0, 0] },
      { at: 'a', kind: 'accept', ballot: 1, upto: 1 },
      { at: 'a', kind: 'accepted', ballot: 1, upto: 1 },
      { at: 'b', kind: 'accepted', ballot: 1, upto: 1 },
      { at: 'a', kind: 'chosen', ballot: 1, upto: 1 },
    ],
    {
      profile: 'whole-log',
      stamp: 'history',
      activation: 'stop-sign',
      complete: ['promise', 'accept', 'accepted', 'configure'],
      since: 1,
      events: 8,
    },
  ],
  [
    'every vote of the next leader, which then looks stale',
    'adopts-most-up-to-date',
    [
      ...QUORUM.map((at): TraceEvent => ({ at, kind: 'promise', ballot: 1, to: 'a' })),
      ...commit('a', QUORUM, 1, 1),
      ...['c', 'd', 'e'].map((at): TraceEvent => ({ at, kind: 'promise', ballot: 2, to: 'e' })),
      { at: 'e', kind: 'accept', ballot: 2, upto: 1 },
      { at: 'e', kind: 'accepted', ballot: 2, upto: 1 },
      ...[2, 3, 4, 5, 6, 7, 8, 9].flatMap((upto) => commit('e', NODES, 2, upto)),
    ],
    {
      profile: 'whole-log',
      stamp: 'entry',
      order: 'per-node',
      complete: ['promise', 'accept', 'accepted', 'chosen'],
    },
  ],
])('a cut that removes %s', (_, rule, events, fields) => {
  test('blames nobody, and does not pass', { tags: 'long' }, async () => {
    expect(await outcomeOf(events, fields)).toMatch(/^may violate/);
  });

  test(
    'is a violation if the trace declares that it begins with the run',
    { tags: 'long' },
    async () => {
      expect(await outcomeOf(events, { ...fields, since: 0 })).toContain(`violates ${rule}`);
    },
  );
});
