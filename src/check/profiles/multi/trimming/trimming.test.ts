import { describe, expect, it } from 'vitest';
import { randomNumbers } from '../../../../base/random.js';
import { LOG_BUGS, logHeader, logRun } from '../../../../testing/multi-paxos-simulator.js';
import { sampleOf } from '../../../../testing/sample.js';
import { ACCEPTORS } from '../../../../trace-generator/headers.js';
import type { Trace } from '../../../../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import { type CheckResult, checkNodeLogs } from '../../../pipeline.js';
import { checkMultiPaxos, checkWithBlindSpots } from '../../../testing/harness.js';

const NODES = ['n1', 'n2', 'n3'];
const HEADER: TraceHeader = {
  ...logHeader('a test', ['prepare', 'promise', 'accept', 'accepted', 'applied', 'snapshot']),
  nodes: [...NODES, 'r1'].map((id) => ({
    id,
    roles: id === 'r1' ? ['learner'] : ['acceptor', 'leader', 'learner'],
  })),
  noop: 'noop',
};

const traceOf = (events: readonly object[], header: Partial<TraceHeader> = {}): Trace => ({
  file: 'log',
  header: { ...HEADER, ...header },
  headerLine: 1,
  warnings: [],
  events: events.map((event, index) => ({ event: event as TraceEvent, line: index + 2 })),
});

function checkPerNode(events: readonly object[], trust: 'log' | 'strict'): Promise<CheckResult> {
  const counts = new Map<string, number>();
  const indexedEvents = (events as TraceEvent[]).map((event) => {
    const i = counts.get(event.at) ?? 0;
    counts.set(event.at, i + 1);
    return { ...event, i };
  });
  return checkNodeLogs(
    [{ trace: traceOf(indexedEvents, { order: 'per-node' }), open: null }],
    trust,
  );
}

const summarize = ({ verdict, first }: CheckResult): string =>
  first === undefined ? verdict : `${verdict} ${first.rule}`;

const elect = (at: string, ballot: number, fields: object = {}): object[] => [
  { at, kind: 'prepare', ballot },
  ...['n2', 'n3'].map((node) => ({ at: node, kind: 'promise', ballot, votes: [], ...fields })),
];
const choose = (slot: number, value = `v${slot}`, at = 'n1', ballot = 1): object[] => [
  { at, kind: 'accept', ballot, slot, value },
  ...['n2', 'n3'].map((node) => ({ at: node, kind: 'accepted', ballot, slot, value })),
];
const trim = (upto: number): object[] => NODES.map((at) => ({ at, kind: 'trim', upto }));
const late = (kind: string, slot: number, value: string, fields: object = {}): object => ({
  at: 'r1',
  kind,
  slot,
  value,
  ...fields,
});

describe('trimming without a floor [promise-covers-slots]', () => {
  const apply = (slot: number, nodes = NODES): object[] =>
    nodes.map((at) => late('applied', slot, `v${slot}`, { at }));
  const start = [...elect('n1', 1), ...choose(1)];
  const byMajority = [...apply(1, ['n2', 'n3']), ...trim(1).slice(1)];
  const election = elect('n3', 2);
  const unsafe = 'unsafe promise-covers-slots';

  it.each<[string, object[], string]>(
    sampleOf(5, [
      ['all decide and trim', [...apply(1), ...trim(1), ...election], 'conforms'],
      ['no trim is logged', [...apply(1), ...election], 'conforms'],
      ['the promises name the slot', [...apply(1), ...elect('n3', 2, { slot: 1 })], 'conforms'],
      ['a node restarts', [...apply(1), { at: 'n2', kind: 'restart' }, ...election], 'conforms'],
      [
        'the last leader has a snapshot',
        [...byMajority, { at: 'n1', kind: 'snapshot', upto: 1 }, ...election],
        'conforms',
      ],
      [
        'the leader repeats the value',
        [...apply(1), ...election, ...choose(1, 'v1', 'n3', 2)],
        'conforms',
      ],
      ['only a majority decides', [...byMajority, ...election], unsafe],
      [
        'a majority decides and gives a floor',
        [...byMajority, ...elect('n3', 2, { floor: 2 })],
        'conforms',
      ],
      [
        'all trim an unchosen slot',
        [...choose(2).slice(0, 2), ...choose(3), ...trim(3), ...election],
        unsafe,
      ],
      [
        'a restarted leader reuses the slot',
        [...apply(1), { at: 'n3', kind: 'restart' }, ...election, ...choose(1, 'z', 'n3', 2)],
        unsafe,
      ],
    ]),
  )('judges both orders if %s', async (_, rest, expected) => {
    const events = [...start, ...rest];
    expect(summarize(checkMultiPaxos(traceOf(events)))).toBe(expected);
    expect(summarize(await checkPerNode(events, 'strict'))).toBe(expected);
  });

  it('names the trim, the floor and the leader that has not decided', () => {
    const { first } = checkMultiPaxos(traceOf([...start, ...byMajority, ...election]));
    expect(first?.expected).toMatch(/"floor".*trim.*n1 had not/);
  });

  it('does not take an election after a trim for the start of the run', async () => {
    const slots = Array.from({ length: 20 }, (_, index) => choose(index + 51, 'w', 'n3', 8));
    const events = [late('decided', 50, 'v', { at: 'n1' }), ...elect('n3', 8), ...slots.flat()];
    expect(summarize(checkWithBlindSpots(traceOf(events)))).toBe('conforms');
    expect(summarize(await checkPerNode(events, 'log'))).toBe('conforms');
  });

  it('takes no trim for a decision if all decisions are logged', () => {
    const check = (deciders: string[]): string => {
      const decisions = deciders.map((at) => late('decided', 1, 'v1', { at }));
      const events = [...start, ...decisions, ...trim(1), ...election];
      return summarize(
        checkMultiPaxos(traceOf(events, { complete: [...HEADER.complete, 'decided'] })),
      );
    };
    expect(check(NODES)).toBe('conforms');
    expect(check(['n2', 'n3'])).toBe(unsafe);
  });

  it('waits for a leader that is no learner', () => {
    const header: Partial<TraceHeader> = {
      nodes: [...HEADER.nodes, { id: 'p1', roles: ['leader'] }],
    };
    const check = (events: object[]): string =>
      summarize(checkMultiPaxos(traceOf([...start, ...trim(1), ...events, ...election], header)));
    expect(check([])).toBe(unsafe);
    expect(check([{ at: 'p1', kind: 'trim', upto: 1 }])).toBe('conforms');
  });

  it('is inconclusive if the last decision may follow the end of a file', async () => {
    const result = await checkPerNode([...start, ...byMajority, ...election], 'log');
    expect(result.verdict).toBe('inconclusive');
  });

  it.each(sampleOf(2, [0, 1, 2, 3, 4, 5]))(
    'passes a trace that starts %i events into a slot',
    async (cut) => {
      const slots = Array.from({ length: 20 }, (_, index) => [
        ...choose(index + 50),
        ...apply(index + 50),
      ]);
      const events = [...slots.flat().slice(cut), ...election, ...choose(70, 'w', 'n3', 2)];
      expect(summarize(checkWithBlindSpots(traceOf(events)))).toBe('conforms');
      expect(summarize(await checkPerNode(events, 'log'))).toBe('conforms');
    },
  );
});

describe('late events in trimmed slots', () => {
  const prefix = [
    ...elect('n1', 1),
    ...Array.from({ length: 200 }, (_, index) =>
      choose(index + 1, index === 3 ? 'noop' : undefined),
    ).flat(),
    ...trim(200),
  ];
  const snapshots = NODES.map((at) => ({ at, kind: 'snapshot', upto: 200 }));

  it.each<[string, object[], string]>(
    sampleOf(1, [
      ['the chosen value', [late('applied', 1, 'v1'), late('decided', 2, 'v2')], 'conforms'],
      ['another applied value', [late('applied', 1, 'v3')], 'unsafe applied-is-decided'],
      ['another decided value', [late('decided', 2, 'z')], 'unsafe decision-has-quorum'],
      [
        'a skipped no-op',
        [1, 2, 3, 5].map((slot) => late('applied', slot, `v${slot}`)),
        'conforms',
      ],
      ['a skipped first value', [late('applied', 2, 'v2')], 'unsafe applied-in-order'],
      [
        'a skipped value',
        [late('applied', 1, 'v1'), late('applied', 3, 'v3')],
        'unsafe applied-in-order',
      ],
      ['a slow vote', [late('accepted', 2, 'v2', { at: 'n1', ballot: 1 })], 'conforms'],
      [
        'a second proposal',
        [late('accept', 2, 'z', { at: 'n1', ballot: 1 })],
        'unsafe one-value-per-ballot',
      ],
      ['promises with a floor', elect('n3', 2, { floor: 201 }), 'conforms'],
      ['promises without a floor', [...snapshots, ...elect('n3', 2)], 'conforms'],
      ['promises with a low floor', [...snapshots, ...elect('n3', 2, { floor: 200 })], 'conforms'],
      [
        'a reused slot',
        [...elect('n3', 2), ...choose(99, 'z', 'n3', 2)],
        'unsafe promise-covers-slots',
      ],
      [
        'a proposal below the floor',
        [...elect('n3', 2, { floor: 201 }), ...choose(99, 'z', 'n3', 2)],
        'unsafe accept-has-quorum',
      ],
      [
        'a restart without the trimmed votes',
        [
          { at: 'n2', kind: 'restart', votes: [] },
          late('chosen', 2, 'v2', { at: 'n1', ballot: 1 }),
        ],
        'conforms',
      ],
    ]),
  )('judges %s', async (_, events, expected) => {
    const trace = traceOf([...prefix, ...events]);
    expect(summarize(checkMultiPaxos(trace))).toBe(expected);
    expect(summarize(checkMultiPaxos(trace, { maxTrimmedStates: 0 }))).toBe(expected);
    if (expected === 'conforms')
      expect(summarize(await checkPerNode([...prefix, ...events], 'strict'))).toBe(expected);
  });

  it('reports a floor above a slot that was trimmed before a value was chosen', () => {
    const events = [
      ...elect('n1', 1),
      ...choose(1).slice(0, 2),
      ...trim(1),
      ...elect('n3', 2, { floor: 2 }),
    ];
    expect(checkMultiPaxos(traceOf(events)).first?.rule).toBe('promise-covers-slots');
  });

  it('is inconclusive for a slot beyond the limit', () => {
    const trace = traceOf([...prefix, late('applied', 2, 'v2')]);
    expect(checkMultiPaxos(trace, { limits: { 'trimmed-slots': 100 } })).toMatchObject({
      verdict: 'inconclusive',
      log: { notJudged: 1 },
    });
  });

  it('finds the same first violation as a check that keeps every slot', { tags: 'long' }, () => {
    for (let seed = 0; seed < 22; seed++) {
      const nextRandom = randomNumbers(seed, 1);
      const bug = [undefined, ...LOG_BUGS][seed % 11];
      const events = logRun({
        steps: 200,
        slots: 4,
        random: () => nextRandom() / 2 ** 32,
        ...(bug && { bug }),
      });
      // A trim event only changes how slots are stored, so it can be inserted anywhere.
      const trimmedEvents = events.flatMap((event, index) =>
        index % 9 === 0
          ? [event, ...ACCEPTORS.map((at) => ({ at, kind: 'trim', upto: Math.floor(index / 30) }))]
          : [event],
      );
      const trace = {
        ...traceOf(trimmedEvents),
        header: logHeader('a run', ['prepare', 'promise', 'accept', 'accepted', 'applied']),
      };
      const [compact, reference] = [10_000, null].map((maxTrimmedStates) => {
        const { first, log } = checkMultiPaxos(trace, {
          maxTrimmedStates,
          explorations: { left: 0 },
        });
        return [seed, first?.rule, first?.line, log?.slots];
      });
      expect(compact).toEqual(reference);
    }
  });
});

describe('a restart without votes [restart-remembers]', () => {
  const restart = { at: 'n2', kind: 'restart', promised: 1, votes: [] };
  const snapshot = { at: 'n2', kind: 'snapshot', upto: 1 };
  const start = [...elect('n1', 1), ...choose(1)];

  it.each<[string, object[], string[], string]>([
    ['may follow an unlogged trim', [restart, snapshot], [], 'inconclusive'],
    ['is a violation if trims are complete', [restart, snapshot], ['trim'], 'unsafe'],
    ['is a violation if no node shows a snapshot or a trim', [restart], [], 'unsafe'],
    [
      'is a violation if it loses the promise',
      [{ ...restart, promised: [] }, snapshot],
      [],
      'unsafe',
    ],
  ])('%s', (_, events, kinds, expected) => {
    const trace = traceOf([...start, ...events], { complete: [...HEADER.complete, ...kinds] });
    expect(summarize(checkWithBlindSpots(trace))).toBe(
      expected === 'unsafe' ? 'unsafe restart-remembers' : expected,
    );
  });
});

describe('the states of snapshots [snapshots-agree]', () => {
  const start = [...elect('n1', 1), ...choose(1), ...choose(2)];
  const snapshot = (at: string, upto: number, value?: unknown): object => ({
    at,
    kind: 'snapshot',
    upto,
    ...(value !== undefined && { value }),
  });
  const longState = 'x'.repeat(1000);

  it.each<[string, object[], string]>([
    [
      'equal states',
      [snapshot('n1', 2, { a: 1, b: 2 }), snapshot('r1', 2, { b: 2, a: 1 })],
      'conforms',
    ],
    ['other prefixes', [snapshot('n1', 1, 7), snapshot('r1', 2, 8)], 'conforms'],
    ['an omitted state', [snapshot('n1', 2), snapshot('r1', 2, 8)], 'conforms'],
    ['different states', [snapshot('n1', 2, 7), snapshot('r1', 2, 8)], 'unsafe snapshots-agree'],
    [
      'two states of one node',
      [snapshot('n1', 2, 7), snapshot('n1', 2, '7')],
      'unsafe snapshots-agree',
    ],
    [
      'long states that differ at the end',
      [snapshot('n1', 2, `${longState}a`), snapshot('r1', 2, `${longState}b`)],
      'unsafe snapshots-agree',
    ],
  ])('judges %s in both orders', async (_, snapshots, expected) => {
    const events = [...start, ...snapshots];
    expect(summarize(checkWithBlindSpots(traceOf(events)))).toBe(expected);
    expect(summarize(await checkPerNode(events, 'log'))).toBe(expected);
  });

  it('lists a snapshot as unjudged if its prefix is forgotten', () => {
    const slots = [3, 4, 5, 6];
    const events = [
      ...start,
      snapshot('n1', 2, 7),
      ...slots.flatMap((slot) => [...choose(slot), snapshot('n1', slot, slot)]),
      snapshot('r1', 2, 8),
    ];
    const { evidence } = checkWithBlindSpots(traceOf(events), { limits: { 'client-window': 2 } });
    expect(evidence?.passedOver).toMatchObject([{ eventKind: 'snapshot', reason: 'too-old' }]);
  });
});

describe('snapshots and reads [snapshot-is-chosen]', () => {
  const UNSAFE = 'unsafe snapshot-is-chosen';
  const start = [...elect('n1', 1), ...choose(1)];
  const snapshot = (upto: number, at = 'r1'): object => ({ at, kind: 'snapshot', upto });

  it.each<[string, object[], string, Partial<TraceHeader>?]>([
    ['chosen slots', [...start, ...choose(2), snapshot(2)], 'conforms'],
    ['trimmed slots', [...start, ...choose(2), ...trim(2), snapshot(2)], 'conforms'],
    ['no slot', [snapshot(0), ...start], 'conforms'],
    ['a slot that is chosen later', [...start, snapshot(2), ...choose(2)], UNSAFE],
    ['slots that are all chosen later', [snapshot(2), ...start, ...choose(2)], UNSAFE],
    ['a slot with one vote', [...start, ...choose(2).slice(0, 2), snapshot(2)], UNSAFE],
    ['an unused slot', [...start, ...choose(3), snapshot(3)], UNSAFE],
    ['a distant slot in a read', [...start, { at: 'r1', kind: 'read', upto: 1e15 }], UNSAFE],
    [
      'a proposal, if votes are not all logged',
      [...start, choose(2)[0]!, snapshot(2)],
      'conforms',
      { complete: ['accept'] },
    ],
    [
      'no proposal, if votes are not all logged',
      [...start, snapshot(2)],
      UNSAFE,
      { complete: ['accept'] },
    ],
    ['slots before an open start', [...elect('n1', 1), ...choose(50), snapshot(50)], 'conforms'],
    [
      'slots below since',
      [...elect('n1', 1), ...choose(1).slice(0, 2), ...choose(2), snapshot(2)],
      'conforms',
      { since: 2 },
    ],
    [
      'a vote that may be lost',
      [...start, ...choose(2).slice(0, 2), { at: 'n3', kind: 'lost', count: 1 }, snapshot(2)],
      'inconclusive',
    ],
  ])('judges one that covers %s', (_, events, expected, header = {}) => {
    expect(summarize(checkWithBlindSpots(traceOf(events, header)))).toBe(expected);
  });

  it.each<[string, object[], 'log' | 'strict', string]>([
    ['can follow the votes', [snapshot(2), ...start, ...choose(2)], 'strict', 'conforms'],
    ["precedes its node's proposal", [...start, snapshot(2, 'n1'), ...choose(2)], 'log', UNSAFE],
    [
      "precedes its node's needed vote",
      [...start, snapshot(2, 'n2'), ...choose(2)],
      'strict',
      UNSAFE,
    ],
    ['covers a slot that is never chosen', [...start, snapshot(2)], 'strict', UNSAFE],
    ['may follow the end of the other traces', [...start, snapshot(2)], 'log', 'inconclusive'],
  ])('judges one in per-node traces that %s', async (_, events, trust, expected) => {
    expect(summarize(await checkPerNode(events, trust))).toBe(expected);
  });
});
