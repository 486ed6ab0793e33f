import { createReadStream, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { describeCheck } from '../report/check/check.js';
import type { Trace } from '../trace/trace.js';
import { readTraces } from '../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import type { CheckResult } from './pipeline.js';
import { check } from './testing/harness.js';
import { checkAsLog } from './testing/harness.js';
import { checkLogParts } from './testing/harness.js';
import { shrink } from './shrink.js';

const ACCEPTORS = ['a1', 'a2', 'a3'];

const traceOf = (rest: Partial<TraceHeader>, events: readonly object[]): Trace => ({
  file: 'log',
  headerLine: 1,
  warnings: [],
  events: events.map((event, at) => ({ event: event as TraceEvent, line: at + 2 })),
  header: {
    format: 'paxos-trace',
    version: '1.0',
    profile: 'multi',
    order: 'total',
    durable: 'before-send',
    complete: ['accepted'],
    source: { implementation: 'by hand' },
    quorums: { kind: 'majority' },
    ballots: { kind: 'integer' },
    nodes: [
      ...ACCEPTORS.map((id) => ({ id, roles: ['acceptor' as const, 'learner' as const] })),
      { id: 'p1', roles: ['leader' as const] },
      { id: 'c1', roles: ['client' as const] },
    ],
    ...rest,
  },
});

const votes = (slot: number, value: unknown, by: readonly string[] = ACCEPTORS): object[] =>
  by.map((at) => ({ at, kind: 'accepted', ballot: 1, value, slot }));
const proposes = (value: unknown): object => ({ at: 'c1', kind: 'propose', value });
const alone = (events: readonly object[]): object[] =>
  events.map((event) =>
    Object.fromEntries(Object.entries(event).filter(([name]) => name !== 'slot')),
  );
const inBoth = (
  complete: TraceHeader['complete'],
  events: readonly object[],
  rest: Partial<TraceHeader> = {},
  checkWith = check,
): CheckResult[] => [
  checkWith(traceOf({ complete, profile: 'synod', ...rest }, alone(events))),
  checkWith(traceOf({ complete, ...rest }, events)),
];

describe('a value that nobody put forward [validity]', () => {
  it('is voted for, and not chosen yet: it can be', () => {
    for (const result of inBoth(
      ['propose', 'accepted'],
      [proposes('x'), ...votes(1, 'y', ['a1'])],
    )) {
      expect(result).toMatchObject({
        verdict: 'unsafe',
        first: { rule: 'validity', line: 3 },
        consequence: { consequence: { breaks: 'validity' } },
      });
    }
  });

  it('is proposed by a leader: the same', () => {
    const events = [
      proposes('x'),
      { at: 'p1', kind: 'accept', ballot: 1, value: 'y', slot: 1 },
      ...votes(1, 'y', ['a1']),
    ];
    for (const result of inBoth(['propose', 'accept', 'accepted'], events))
      expect(result).toMatchObject({ verdict: 'unsafe', first: { rule: 'validity', line: 3 } });
  });

  it('is one that does nothing, or was put forward a line too late: nothing is wrong', () => {
    for (const result of inBoth(
      ['propose', 'accepted'],
      [proposes('x'), ...votes(1, null, ['a1'])],
      { noop: null },
    ))
      expect(result.findings).toEqual([]);
    for (const result of inBoth(
      ['propose', 'accepted'],
      [...votes(1, 'x', ['a1']), proposes('x'), ...votes(1, 'x', ['a2'])],
    ))
      expect(result.findings).toEqual([]);
  });
});

describe('a kind that the header calls complete, and of which there is no line', () => {
  const decided = { at: 'a1', kind: 'decided', value: 'x', slot: 1 };

  it.each([
    ['propose', ['propose', 'accepted'], votes(1, 'x')],
    ['accept', ['accept', 'accepted'], votes(1, 'x')],
    ['accepted', ['accepted', 'decided'], [decided]],
    [
      'prepare',
      ['prepare', 'promise'],
      [{ at: 'a1', kind: 'promise', ballot: 1, votes: [], slot: 1 }],
    ],
  ] as const)('%s: is told, and nothing is called broken', (kind, complete, events) => {
    for (const result of inBoth([...complete], events, {}, checkAsLog)) {
      expect(result).toMatchObject({ verdict: 'inconclusive', findings: [], missed: [kind] });
      expect(describeCheck(result)[0]).toContain(`the input has no ${kind} events`);
    }
  });

  it('does not excuse what is wrong without it', () => {
    for (const result of inBoth(
      ['propose', 'accepted'],
      [...votes(1, 'x'), ...votes(1, 'y')],
      {},
      checkAsLog,
    ))
      expect(result.verdict).toBe('unsafe');
  });

  it('is called broken where there are such lines', () => {
    for (const result of inBoth(
      ['propose', 'accepted'],
      [proposes('y'), ...votes(1, 'x')],
      { events: 3 },
      checkAsLog,
    ))
      expect(result.verdict).toBe('unsafe');
  });
});

describe('a rule that was not put to the test for lack of a kind', () => {
  const applied = (slot: number): object => ({
    at: 'a1',
    kind: 'applied',
    slot,
    value: `v${slot}`,
  });
  const events = [1, 2, 3]
    .flatMap((slot) => votes(slot, `v${slot}`))
    .concat([applied(1), applied(3)]);

  it('is listed with the kind, in a pass too', () => {
    const result = check(traceOf({ complete: ['accepted', 'applied'] }, events));
    expect(result.lacking).toContainEqual({ rule: 'applied-in-order', kinds: ['snapshot'] });
    expect(describeCheck(result).join('\n')).toContain(
      'applied-in-order (needs snapshot in "complete")',
    );
  });

  it('is broken where the kind is complete', () => {
    expect(check(traceOf({ complete: ['accepted', 'applied', 'snapshot'] }, events))).toMatchObject(
      { verdict: 'unsafe', first: { rule: 'applied-in-order' } },
    );
  });
});

describe('slots that were trimmed', () => {
  const late = [
    ...ACCEPTORS.map((at) => ({ at, kind: 'trim', upto: 4 })),
    ...votes(4, 'x', ['a3']),
    { at: 'a3', kind: 'decided', slot: 4, value: 'x' },
    ...votes(5, 'y'),
    { at: 'a3', kind: 'decided', slot: 5, value: 'y' },
  ];
  const complete: TraceHeader['complete'] = ['accepted', 'decided'];

  it('are not judged any more, in logs of single nodes as in others', async () => {
    const counted = late.map((event, at) => ({
      ...event,
      i: late
        .slice(0, at)
        .filter((other) => (other as { at: string }).at === (event as { at: string }).at).length,
    }));
    const apart = await checkLogParts([
      { trace: traceOf({ complete, order: 'per-node' }, counted), open: null },
    ]);
    const whole = check(traceOf({ complete }, late));
    expect([apart.verdict, apart.findings, whole.verdict]).toEqual([
      'inconclusive',
      [],
      'inconclusive',
    ]);
  });

  it('are counted', () => {
    const events = [1, 2, 3]
      .flatMap((slot) => votes(slot, 'x'))
      .concat(ACCEPTORS.map((at) => ({ at, kind: 'trim', upto: 2 })));
    expect(check(traceOf({}, events)).log?.slots).toBe(3);
  });
});

describe('the headline', () => {
  it('names the worst, and then what came first', () => {
    const result = check(
      traceOf({ complete: ['accepted', 'promise'] }, [...votes(1, 'x'), ...votes(1, 'y')]),
    );
    expect(describeCheck(result)[0]).toContain(
      'line 6 breaks agreement in slot 1; consensus is broken in this very log, and line 5 breaks',
    );
  });
});

describe('what is missed', () => {
  it('is named if it comes later: too late, or in another order than things happened', () => {
    const votedLate = [
      { at: 'a1', kind: 'decided', value: 'x', slot: 1 },
      ...votes(1, 'x', ['a1', 'a2']),
    ];
    for (const result of inBoth(['accepted', 'decided'], votedLate)) {
      expect(result.findings[0]).toMatchObject({
        line: 2,
        rule: 'decision-has-quorum',
        later: [3, 4],
      });
      expect(describeCheck(result).join('\n')).toContain('too late  line 3: a1 accepted 1 "x"');
    }
    for (const result of inBoth(['accepted', 'decided'], votedLate.slice(0, 2)))
      expect(result.findings[0]).not.toHaveProperty('later');
  });

  it('is a promise that says nothing of the slot: it is named, and shrinking keeps it', () => {
    const promise = (at: string, floor: number): object => ({
      at,
      kind: 'promise',
      ballot: 2,
      votes: [],
      floor,
    });
    const trace = traceOf({ complete: ['promise', 'accept', 'accepted'] }, [
      ...[1, 2].map((ballot) => ({ at: 'p1', kind: 'prepare', ballot })),
      { at: 'p1', kind: 'accept', ballot: 1, value: 'x', slot: 1 },
      ...votes(1, 'x', ['a1', 'a2']),
      promise('a2', 2),
      promise('a3', 0),
      { at: 'p1', kind: 'accept', ballot: 2, value: 'y', slot: 1 },
    ]);
    expect(check(trace).first).toMatchObject({
      rule: 'accept-has-quorum',
      line: 9,
      because: [7, 8],
      expected: expect.stringContaining('that of a2 says nothing of this slot') as unknown,
    });
    expect(shrink(trace)!.events.filter(({ kind }) => kind === 'promise')).toHaveLength(2);
  });
});

describe('what a client gets', () => {
  const decided = [{ at: 'c1', kind: 'propose', value: 'x' }, ...votes(1, 'x')];
  const returned = (value: unknown): object => ({ at: 'c1', kind: 'returned', value, slot: 1 });

  it('is nothing where it reads null, which nobody put forward', () => {
    for (const result of inBoth(['propose', 'accepted'], [...decided, returned(null)]))
      expect(result.verdict).toBe('conforms');
  });

  it('is a decision otherwise, null included', () => {
    for (const result of inBoth(['propose', 'accepted'], [...decided, returned('y')]))
      expect(result.verdict).toBe('unsafe');
    for (const result of inBoth(
      ['propose', 'accepted'],
      [{ at: 'c1', kind: 'propose', value: null }, ...decided, returned(null)],
    ))
      expect(result.verdict).toBe('unsafe');
  });
});

describe('the corpus', () => {
  const folder = new URL('../../traces/', import.meta.url);
  const { traces } = JSON.parse(readFileSync(new URL('manifest.json', folder), 'utf8')) as {
    traces: { file: string; verdict: string }[];
  };

  it.runIf(process.env.PAXCHECK_SLOW)(
    'is believed: what the rejected traces lack is no excuse for what is wrong in them',
    async () => {
      const different: string[] = [];
      for (const { file, verdict } of traces.filter(({ file }) => file.startsWith('rejected/'))) {
        for await (const trace of readTraces(createReadStream(new URL(file, folder)), file)) {
          const found = checkAsLog(trace).verdict;
          if (found !== verdict) different.push(`${file}: ${found}, not ${verdict}`);
        }
      }
      expect(different).toEqual([]);
    },
  );
});
