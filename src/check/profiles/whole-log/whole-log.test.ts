import { describe, expect, it } from 'vitest';
import { wholeLogAttributesOf } from '../../../../model/rules/whole-log-attributes.js';
import { WHOLE_LOG_RULES } from '../../../../model/rules/whole-log-rules.js';
import type { Stamp } from '../../../../model/whole-log/whole-log.js';
import { readTraces } from '../../../index.js';
import { sampleOf } from '../../../testing/sample.js';
import { RECONSTRUCTED_KINDS } from '../../../testing/traces.js';
import type { Trace } from '../../../trace/trace.js';
import { shrink } from '../../shrink.js';
import { check, checkNodeTraces } from '../../testing/harness.js';

type Line = Readonly<Record<string, unknown>>;
type LogEnd = readonly [ballot: number, length: number];

const header = (stamp: Stamp, overrides: Line = {}): Line => ({
  format: 'paxos-trace',
  version: '1.2',
  profile: 'whole-log',
  stamp,
  order: 'total',
  quorums: { kind: 'majority' },
  ballots: { kind: 'integer' },
  nodes: ['n1', 'n2', 'n3'].map((id) => ({ id, roles: ['acceptor', 'leader', 'learner'] })),
  complete: RECONSTRUCTED_KINDS,
  ...overrides,
});
const promise = (ballot: number, to: string, reports: Readonly<Record<string, LogEnd>>): Line[] =>
  Object.entries(reports).map(([at, last]) => ({ at, kind: 'promise', ballot, to, last }));
const accept = (at: string, ballot: number, upto: number): Line => ({
  at,
  kind: 'accept',
  ballot,
  upto,
});
const votes = (ballot: number, upto: number, ...ids: string[]): Line[] =>
  ids.map((at) => ({ at, kind: 'accepted', ballot, upto }));
const chosenEvent = (at: string, ballot: number, upto: number): Line => ({
  at,
  kind: 'chosen',
  ballot,
  upto,
});

async function parseTrace(lines: readonly Line[], name = 'log'): Promise<Trace> {
  for await (const trace of readTraces(lines.map((line) => JSON.stringify(line)).join('\n'), name))
    return trace;
  throw new Error('no trace');
}

const verdictAndFirstFinding = async (stamp: Stamp, events: readonly Line[]) => {
  const { verdict, findings } = check(await parseTrace([header(stamp), ...events]));
  return [verdict, findings[0] === undefined ? null : `${findings[0].rule} ${findings[0].line}`];
};

/** Splits the events into one trace per node. */
async function toPerNodeTraces(stamp: Stamp, events: readonly Line[]): Promise<Trace[]> {
  const ids = ['n3', 'n1', 'n2'];
  return Promise.all(
    ids.map((id) =>
      parseTrace(
        [
          header(stamp, { order: 'per-node' }),
          ...events.filter(({ at }) => at === id).map((event, i) => ({ ...event, i })),
        ],
        id,
      ),
    ),
  );
}

/** A run in which n1 leads ballot 1 and two entries are chosen. */
const FIRST_BALLOT = [
  ...promise(1, 'n1', { n1: [0, 0], n2: [0, 0] }),
  accept('n1', 1, 0),
  accept('n1', 1, 2),
  ...votes(1, 2, 'n1', 'n2'),
  chosenEvent('n1', 1, 2),
];

/**
 * A correct change of leader after `FIRST_BALLOT`. In Raft, the new leader must append an entry of
 * its own.
 */
const LEADER_CHANGE: Readonly<Record<Stamp, readonly Line[]>> = {
  entry: [
    ...FIRST_BALLOT,
    ...promise(2, 'n2', { n2: [1, 2], n3: [0, 0] }),
    accept('n2', 2, 2),
    accept('n2', 2, 3),
    ...votes(2, 3, 'n2', 'n3'),
    chosenEvent('n2', 2, 3),
    { at: 'n3', kind: 'decided', upto: 3 },
  ],
  history: [
    ...FIRST_BALLOT,
    ...promise(2, 'n3', { n2: [1, 2], n3: [0, 0] }),
    accept('n3', 2, 2),
    ...votes(2, 2, 'n3', 'n2'),
    chosenEvent('n3', 2, 2),
    { at: 'n2', kind: 'decided', upto: 2 },
  ],
};

/** The rules whose example violation in `VIOLATIONS` cannot lead to disagreement. */
const HARMLESS_RULES = ['promise-is-highest', 'vote-keeps-promise'];

/** One violating run per rule, with the line of the violation. */
const VIOLATIONS: readonly (readonly [
  rule: string,
  line: number,
  stamp: Stamp,
  events: readonly Line[],
])[] = [
  [
    'promise-is-highest',
    5,
    'entry',
    [
      ...promise(2, 'n2', { n2: [0, 0], n3: [0, 0] }),
      accept('n2', 2, 0),
      ...promise(1, 'n1', { n2: [0, 0] }),
    ],
  ],
  [
    'one-promise-per-ballot',
    4,
    'entry',
    [...promise(1, 'n1', { n1: [0, 0], n2: [0, 0] }), ...promise(1, 'n3', { n2: [0, 0] })],
  ],
  [
    'promise-reports-log',
    10,
    'history',
    [
      ...FIRST_BALLOT,
      { at: 'n3', kind: 'promise', ballot: 2, to: 'n3', last: [0, 0] },
      ...promise(2, 'n3', { n2: [0, 0] }),
    ],
  ],
  ['leader-has-quorum', 3, 'entry', [...promise(1, 'n1', { n1: [0, 0] }), accept('n1', 1, 0)]],
  [
    'adopts-most-up-to-date',
    11,
    'entry',
    [...FIRST_BALLOT, ...promise(2, 'n3', { n3: [0, 0], n2: [1, 2] }), accept('n3', 2, 0)],
  ],
  [
    'one-leader-per-ballot',
    5,
    'entry',
    [...promise(1, 'n1', { n1: [0, 0], n2: [0, 0] }), accept('n1', 1, 0), accept('n3', 1, 0)],
  ],
  ['leader-only-appends', 9, 'entry', [...FIRST_BALLOT, accept('n1', 1, 1)]],
  [
    'vote-keeps-promise',
    11,
    'entry',
    [...FIRST_BALLOT, ...promise(2, 'n2', { n2: [1, 2], n3: [0, 0] }), ...votes(1, 2, 'n3')],
  ],
  ['vote-has-accept', 9, 'entry', [...FIRST_BALLOT, ...votes(1, 3, 'n3')]],
  [
    'vote-keeps-log',
    9,
    'entry',
    [...FIRST_BALLOT, { at: 'n2', kind: 'accepted', ballot: 1, upto: 1, last: 1 }],
  ],
  [
    'vote-cuts-stale-tail',
    15,
    'history',
    [
      ...FIRST_BALLOT,
      accept('n1', 1, 4),
      ...votes(1, 4, 'n1'),
      ...promise(2, 'n2', { n2: [1, 2], n3: [0, 0] }),
      accept('n2', 2, 2),
      accept('n2', 2, 3),
      { at: 'n1', kind: 'accepted', ballot: 2, upto: 3, last: 4 },
    ],
  ],
  ['chosen-has-votes', 7, 'history', [...FIRST_BALLOT.slice(0, 5), chosenEvent('n1', 1, 2)]],
  [
    'decided-is-chosen',
    7,
    'history',
    [...FIRST_BALLOT.slice(0, 5), { at: 'n1', kind: 'decided', upto: 2 }],
  ],
  [
    'restart-remembers',
    9,
    'entry',
    [...FIRST_BALLOT, { at: 'n2', kind: 'restart', promised: 1, log: [[1, 1]] }],
  ],
];

describe('whole-log traces', () => {
  it.each(['entry', 'history'] as const)(
    'accepts a correct run, both totally ordered and per node (%s)',
    async (stamp) => {
      expect(await verdictAndFirstFinding(stamp, LEADER_CHANGE[stamp])).toEqual(['conforms', null]);
      expect(checkNodeTraces(await toPerNodeTraces(stamp, LEADER_CHANGE[stamp])).verdict).toBe(
        'conforms',
      );
    },
  );

  it.each(sampleOf(5, VIOLATIONS))(
    'reports %s at line %i (%s), and the same event in per-node traces',
    async (rule, line, stamp, events) => {
      expect(await verdictAndFirstFinding(stamp, events)).toEqual([
        HARMLESS_RULES.includes(rule) ? 'deviates' : 'unsafe',
        `${rule} ${line}`,
      ]);
      // After per-node traces are merged, the same invalid event may be reported under a different
      // rule, so compare only the event.
      const { first, trace } = checkNodeTraces(await toPerNodeTraces(stamp, events));
      const { i: _, ...event } = trace.events.find(
        (tracedEvent) => tracedEvent.line === first!.line,
      )!.event;
      expect(event).toEqual(events[line - 2]);
    },
  );

  it.each(VIOLATIONS)(
    'minimizes a violation of %s at line %i (%s) to events that are all necessary',
    { tags: 'long' },
    async (rule, line, stamp, events) => {
      // Complete promises would keep every election in the trace, whichever rule is violated.
      const complete = RECONSTRUCTED_KINDS.filter(
        (kind) => kind !== 'promise' || wholeLogAttributesOf(rule).sources.includes('promises'),
      );
      const minimizedTrace = shrink(
        await parseTrace([header(stamp, { events: events.length, complete }), ...events]),
      )!;
      expect([minimizedTrace.finding.rule, minimizedTrace.finding.line]).toEqual([rule, line]);
      const { events: _, ...first } = { ...minimizedTrace.header };
      const violatedRulesOf = async (lines: readonly unknown[]) =>
        check(await parseTrace([first as unknown as Line, ...(lines as Line[])])).findings.map(
          (finding) => finding.rule,
        );
      expect(await violatedRulesOf(minimizedTrace.events)).toContain(rule);
      for (const at of minimizedTrace.events.slice(0, -1).keys())
        expect(
          await violatedRulesOf(minimizedTrace.events.filter((__, position) => position !== at)),
        ).not.toContain(rule);
    },
  );

  it('has a violating run for every rule', () => {
    expect([...VIOLATIONS.map(([rule]) => rule), 'leader-has-chosen'].sort()).toEqual(
      WHOLE_LOG_RULES.map(({ id }): string => id)
        .concat('restart-remembers')
        .sort(),
    );
  });

  it('allows deciding entries that a node had before its first event, and no others [decided-is-chosen]', async () => {
    const initialRestarts = ['n1', 'n2', 'n3'].map((at) => ({
      at,
      kind: 'restart',
      promised: 1,
      log: [[1, 3]],
    }));
    const election = [
      ...promise(2, 'n1', { n1: [1, 3], n2: [1, 3] }),
      accept('n1', 2, 3),
      accept('n1', 2, 4),
    ];
    expect(
      await verdictAndFirstFinding('entry', [
        ...initialRestarts,
        { at: 'n2', kind: 'decided', upto: 3 },
        ...election,
        ...votes(2, 4, 'n1', 'n2'),
        { at: 'n2', kind: 'decided', upto: 4 },
      ]),
    ).toEqual(['conforms', null]);
    expect(
      await verdictAndFirstFinding('entry', [
        ...initialRestarts,
        ...election,
        ...votes(2, 4, 'n1'),
        { at: 'n1', kind: 'decided', upto: 4 },
      ]),
    ).toEqual(['unsafe', 'decided-is-chosen 10']);
  });

  it('does not count copies of an older entry as votes: figure 8 of the Raft paper [chosen-has-votes]', async () => {
    const fiveNodes = ['n1', 'n2', 'n3', 'n4', 'n5'].map((id) => ({
      id,
      roles: ['acceptor', 'leader', 'learner'],
    }));
    const events = [
      ...promise(2, 'n1', { n1: [0, 0], n2: [0, 0], n3: [0, 0] }),
      accept('n1', 2, 0),
      accept('n1', 2, 1),
      ...votes(2, 1, 'n1', 'n2'),
      ...promise(3, 'n5', { n3: [0, 0], n4: [0, 0], n5: [0, 0] }),
      accept('n5', 3, 0),
      accept('n5', 3, 1),
      ...votes(3, 1, 'n5'),
      ...promise(4, 'n1', { n1: [2, 1], n2: [2, 1], n3: [0, 0] }),
      accept('n1', 4, 1),
      ...votes(4, 1, 'n1', 'n2', 'n3'),
      chosenEvent('n1', 4, 1),
      ...promise(5, 'n5', { n5: [3, 1], n3: [2, 1], n4: [0, 0] }),
      accept('n5', 5, 1),
      accept('n5', 5, 2),
      ...votes(5, 2, 'n5', 'n3', 'n4'),
      chosenEvent('n5', 5, 2),
    ];
    const { verdict, findings } = check(
      await parseTrace([header('entry', { nodes: fiveNodes }), ...events]),
    );
    expect([verdict, findings.map(({ rule, line }) => `${rule} ${line}`)]).toEqual([
      'unsafe',
      ['chosen-has-votes 22', 'agreement 31'],
    ]);
  });

  it.each<[string, Line, Line, string]>([
    ['without a stamp', header('entry', { stamp: undefined }), {}, 'MISSING_FIELD'],
    [
      'with slots',
      header('entry'),
      { at: 'n1', kind: 'accept', ballot: 1, slot: 1, value: 'x' },
      'NOT_IN_PROFILE',
    ],
    [
      'declared as Multi-Paxos',
      {
        ...header('entry', { stamp: undefined }),
        profile: 'multi',
        complete: [],
        durable: 'before-send',
        source: { implementation: 'x' },
      },
      { at: 'n1', kind: 'promise', ballot: 1, to: 'n1', last: [0, 0] },
      'NOT_IN_PROFILE',
    ],
  ])('rejects a trace %s, with a hint about the profile', async (_, first, event, code) => {
    await expect(parseTrace([first, event])).rejects.toMatchObject({
      code,
      hint: expect.stringMatching(/"whole-log"|Raft|"upto"/) as unknown,
    });
  });
});
