import { describe, expect, it } from 'vitest';
import { clientEntries } from '../../trace-generator/client-entries.js';
import { type Trace, consumeTraces } from '../../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { createChecker } from '../checker.js';
import { type CheckResult, checkNodeLogs, checkTrace, toNodeLogs } from '../pipeline.js';
import { createCheckingConsumer } from '../read.js';
import { shrink } from '../shrink.js';
import { finishAll } from '../testing/harness.js';
import { Random } from '../testing/random.js';

const ENTRIES = clientEntries({ withPerNodeLogs: true });
const { events: _, ...HEADER } = ENTRIES[0]!.lines[0];
const ELECTION = ENTRIES[0]!.lines.slice(1, 4) as TraceEvent[];

const traceOf = (header: TraceHeader, events: readonly TraceEvent[]): Trace => ({
  file: 'run',
  header,
  headerLine: 1,
  events: events.map((event, index) => ({ event, line: index + 2 })),
  warnings: [],
});

const check = (events: readonly TraceEvent[], header: Partial<TraceHeader> = {}): CheckResult =>
  checkTrace(traceOf({ ...HEADER, ...header }, [...ELECTION, ...events]), 'log');

const choose = (slot: number, value: string, ops?: string[]): TraceEvent[] => [
  { at: 'p1', kind: 'accept', ballot: 1, slot, value, ...(ops && { ops }) },
  { at: 'a1', kind: 'accepted', ballot: 1, slot, value },
  { at: 'a2', kind: 'accepted', ballot: 1, slot, value },
];
const propose = (value: string, op?: string, at = 'c1'): TraceEvent => ({
  at,
  kind: 'propose',
  value,
  ...(op !== undefined && { op }),
});
const failed = (op?: string, at = 'c1'): TraceEvent => ({
  at,
  kind: 'failed',
  ...(op !== undefined && { op }),
});
const reply = (slot: number, op?: string, at = 'c1'): TraceEvent => ({
  at,
  kind: 'returned',
  slot,
  ...(op !== undefined && { op }),
});
const command = (kind: 'executed' | 'skipped', slot: number, op: string): TraceEvent => ({
  at: 'p1',
  kind,
  slot,
  op,
});

/** Returns the first violated rule or else the verdict, followed by the reasons for unjudged lines. */
const outcomeOf = ({ first, verdict, evidence }: CheckResult): string =>
  [first?.rule ?? verdict, ...(evidence!.passedOver ?? []).map(({ reason }) => reason)].join(' ');

describe('the corpus entries on clients', () => {
  it.each(ENTRIES)(
    '$id',
    async ({ lines: [header, ...events], expectedVerdict, firstViolation }) => {
      const trace = traceOf(header, events);
      const result =
        header.order === 'total'
          ? checkTrace(trace, 'log')
          : await checkNodeLogs(toNodeLogs([trace]), 'log');
      expect([result.verdict, result.first?.rule]).toEqual([expectedVerdict, firstViolation?.rule]);
      if (header.order !== 'total' || firstViolation === undefined) return;
      expect(result.first!.line).toBe(firstViolation.line);
      const minimized = shrink(trace)!;
      const minimizedResult = checkTrace(traceOf(minimized.header, minimized.events), 'log');
      expect([minimizedResult.verdict, minimizedResult.first?.rule]).toEqual([
        'unsafe',
        firstViolation.rule,
      ]);
      if (header.profile === 'register') return;
      const checker = createChecker(header);
      expect(events.flatMap(checker.add).map(({ rule }) => rule)).toContain(firstViolation.rule);
    },
  );
});

describe('what clients are told', () => {
  it.each([
    ['conforms', [propose('x', 'w1')], failed('w1', 'p1')],
    ['unsafe', [], propose('x', 'w1', 'p1')],
  ])(
    'counts once what a leader and its client log in per-node order: %s',
    async (verdict, retries, copy) => {
      const events = [copy, ...ELECTION, ...choose(1, 'x'), X, failed('w1'), ...retries].map(
        (event, index, all) => ({
          ...event,
          i: all.slice(0, index).filter(({ at }) => at === event.at).length,
        }),
      );
      const trace = traceOf({ ...HEADER, order: 'per-node' }, events);
      expect((await checkNodeLogs(toNodeLogs([trace]), 'strict')).verdict).toBe(verdict);
    },
  );

  const [X, Y] = [propose('x', 'w1'), propose('y', 'w2', 'c2')];
  const CASES: readonly (readonly [string, string, TraceEvent[], Partial<TraceHeader>?])[] = [
    [
      'a reply without op answers the latest request',
      'reply-is-chosen',
      [propose('x'), Y, ...choose(1, 'y'), reply(1)],
    ],
    [
      'ops refute a reply whose request is not logged',
      'reply-is-chosen',
      [Y, ...choose(1, 'y', ['w2']), reply(1, 'w1')],
    ],
    [
      'the commands that a replica logged refute a reply',
      'reply-is-chosen',
      [
        ...choose(1, 'batch'),
        ...choose(2, 'next'),
        command('executed', 1, 'w2'),
        command('executed', 2, 'w1'),
        reply(1, 'w1'),
      ],
      { complete: ['accept', 'accepted', 'executed', 'skipped'] },
    ],
    [
      "a replica may not execute a request in another request's slot",
      'applied-is-decided',
      [X, Y, ...choose(1, 'x'), command('executed', 1, 'w2')],
    ],
    [
      'a batch may have an op of its own',
      'conforms',
      [X, Y, propose('xy', 'b1', 'p1'), ...choose(1, 'xy'), command('executed', 1, 'w1')],
    ],
    [
      'failed counts after unknown',
      'failed-has-no-effect no-claim',
      [X, { at: 'c1', kind: 'unknown', op: 'w1' }, failed('w1'), ...choose(1, 'x')],
    ],
    [
      "failed counts after the leader's reply",
      'failed-has-no-effect',
      [X, ...choose(1, 'x'), reply(1, 'w1', 'p1'), failed('w1')],
    ],
    [
      'pipelined requests without op are not guessed',
      'conforms no-request',
      [propose('x'), propose('y'), ...choose(1, 'x'), reply(1)],
    ],
    [
      'two clients may use the same op',
      'conforms',
      [X, propose('y', 'w1', 'c2'), ...choose(1, 'x'), reply(1, 'w1'), failed('w1', 'c2')],
    ],
    [
      'a value that a leader proposed may be a batch',
      'conforms possible-batch',
      [X, propose('xy', undefined, 'p1'), ...choose(1, 'xy'), reply(1, 'w1')],
    ],
    [
      'two replies may name a batch whose ops are not logged',
      'inconclusive possible-batch',
      [
        X,
        Y,
        ...choose(1, 'xy'),
        reply(1, 'w1'),
        reply(1, 'w2', 'c2'),
        ...choose(2, 'x'),
        command('skipped', 2, 'w1'),
      ],
      { since: 0 },
    ],
    [
      'two replies cannot both name a single request',
      'reply-is-chosen',
      [X, Y, ...choose(1, 'x'), reply(1, 'w1'), reply(1, 'w2', 'c2')],
    ],
    [
      'a no-op holds no request',
      'reply-is-chosen',
      [X, ...choose(1, 'noop'), reply(1, 'w1')],
      { noop: 'noop' },
    ],
    [
      'a reply with a value must name its own request',
      'reply-is-chosen',
      [X, Y, ...choose(1, 'y'), { at: 'c1', kind: 'returned', op: 'w1', slot: 1, value: 'y' }],
    ],
    [
      'a client that competes for a slot is told the winner',
      'conforms',
      [
        { at: 'c1', kind: 'propose', op: 'w1', slot: 1, value: 'x' },
        Y,
        ...choose(1, 'y'),
        { at: 'c1', kind: 'returned', op: 'w1', slot: 1, value: 'y' },
      ],
    ],
    [
      'a reply needs a proposal if votes are not logged',
      'decision-has-quorum no-chosen-value',
      [X, choose(1, 'x')[0]!, reply(2, 'w1')],
      { complete: ['propose', 'accept'] },
    ],
    [
      'lost lines may hold the missing vote',
      'inconclusive no-chosen-value',
      [X, ...choose(1, 'x').slice(0, 2), { at: 'a2', kind: 'lost' }, reply(1, 'w1')],
    ],
    [
      'a retry may name the slot of either copy',
      'conforms',
      [
        X,
        ...choose(1, 'x', ['w1']),
        command('executed', 1, 'w1'),
        X,
        ...choose(2, 'x', ['w1']),
        command('skipped', 2, 'w1'),
        reply(2, 'w1'),
        X,
        reply(1, 'w1'),
      ],
    ],
    [
      'a retry does not excuse an earlier effect',
      'failed-has-no-effect',
      [X, ...choose(1, 'x'), failed('w1'), X, reply(1, 'w1')],
    ],
    [
      'an earlier attempt without an answer may take effect',
      'conforms',
      [X, X, failed('w1'), ...choose(1, 'x')],
    ],
    [
      'a forwarded request is one attempt',
      'failed-has-no-effect',
      [X, propose('x', 'w1', 'p1'), failed('w1', 'p1'), failed('w1'), ...choose(1, 'x')],
    ],
    [
      'an equal value leaves the failure unjudged',
      'conforms same-value',
      [X, propose('x', 'w2', 'c2'), failed('w1'), ...choose(1, 'x')],
    ],
    [
      'ops tell equal values apart',
      'failed-has-no-effect',
      [X, propose('x', 'w2', 'c2'), failed('w1'), ...choose(1, 'x', ['w1'])],
    ],
    [
      'a skipped command has no effect',
      'conforms',
      [X, failed('w1'), ...choose(1, 'x', ['w1']), command('skipped', 1, 'w1')],
    ],
    [
      'an executed command has an effect',
      'failed-has-no-effect',
      [X, failed('w1'), ...choose(1, 'x', ['w1']), command('executed', 1, 'w1')],
    ],
    [
      'an unlogged retry may explain the effect',
      'inconclusive',
      [X, failed('w1'), ...choose(1, 'x')],
      { complete: ['accept', 'accepted'] },
    ],
    [
      'a retry may be among lost lines',
      'inconclusive',
      [X, failed('w1'), { at: 'c1', kind: 'lost' }, ...choose(1, 'x')],
    ],
    [
      'other client lines are listed',
      'conforms no-slot no-claim no-start no-request',
      [
        X,
        ...choose(1, 'x'),
        { at: 'c1', kind: 'returned', op: 'w1' },
        { at: 'c1', kind: 'unknown' },
        { at: 'p1', kind: 'read', upto: 1 },
        failed('w9'),
      ],
    ],
  ];
  it.each(CASES.map(([title, outcome, events, header]) => ({ title, outcome, events, header })))(
    '$title',
    ({ outcome, events, header }) => expect(outcomeOf(check(events, header))).toBe(outcome),
  );

  it('accepts a reply whose votes are not logged', () => {
    const events = [X, choose(1, 'x')[0]!, reply(1, 'w1')];
    const result = check(events, { complete: ['propose', 'accept'] });
    expect(outcomeOf(result)).toBe('conforms no-chosen-value');
  });

  it('rejects two requests in one slot even if no vote is logged', () => {
    const events = [X, Y, reply(1, 'w1'), reply(1, 'w2', 'c2')];
    expect(check(events, { complete: ['propose'] }).first?.rule).toBe('reply-is-chosen');
  });

  it('lists an answer that comes after the window', () => {
    const later = [2, 3, 4, 5, 6].flatMap((slot) => [
      propose(`v${slot}`, undefined, 'c2'),
      ...choose(slot, `v${slot}`),
    ]);
    const trace = traceOf(HEADER, [...ELECTION, X, ...choose(1, 'x'), ...later, failed('w1')]);
    expect(outcomeOf(checkTrace(trace, 'log'))).toBe('failed-has-no-effect');
    const limits = { 'client-window': 2 };
    expect(outcomeOf(checkTrace(trace, 'log', { limits }))).toBe('conforms too-old');
  });
});

/** A correct leader, and clients that get arbitrary answers. `lieChance` is in percent. */
function simulate(seed: number, steps: number, namesOps: boolean, lieChance: number): TraceEvent[] {
  const random = new Random(seed);
  const requests: { op: string; value: string; isOpen: boolean; slot?: number }[] = [];
  const events = [...ELECTION];
  let slotCount = 0;
  for (let step = 0; step < steps; step++) {
    const request = random.pick([undefined, ...requests.slice(-3)]);
    if (request === undefined) {
      const value = random.percentChance(30) ? 'same' : `v${step}`;
      requests.push({ op: `w${step}`, value, isOpen: true });
      events.push(propose(value, `w${step}`));
    } else if (!request.isOpen) {
      if (request.slot !== undefined && !random.percentChance(lieChance)) continue;
      request.isOpen = true;
      events.push(propose(request.value, request.op));
    } else if (request.slot === undefined && random.percentChance(60)) {
      request.slot = ++slotCount;
      events.push(...choose(slotCount, request.value, namesOps ? [request.op] : undefined));
    } else {
      request.isOpen = false;
      const isLie = random.percentChance(lieChance);
      const lie = random.pick([
        failed(request.op),
        reply(1 + random.intBelow(slotCount + 1), request.op),
      ]);
      const truth =
        request.slot === undefined ? failed(request.op) : reply(request.slot, request.op);
      events.push(isLie ? lie : truth);
    }
  }
  return events;
}

/** The rules as the specification states them, applied to the whole history. */
function isUnsafe(events: readonly TraceEvent[]): boolean {
  const choices = events.flatMap((event, index) =>
    event.kind === 'accept' ? { ...event, index } : [],
  );
  const attempts = events.flatMap((event, index) => {
    if (event.kind !== 'propose') return [];
    const answer = events.slice(index + 1).find((later) => 'op' in later && later.op === event.op);
    return { ...event, index, hasFailed: answer?.kind === 'failed' };
  });
  const holds = (
    choice: (typeof choices)[number],
    { op, value }: (typeof attempts)[number],
  ): boolean => choice.ops?.includes(op!) ?? choice.value === value;
  const isFalseReply = (event: TraceEvent, index: number): boolean =>
    event.kind === 'returned' &&
    !choices.some(
      (choice) =>
        choice.index < index &&
        choice.slot === event.slot &&
        holds(
          choice,
          attempts.find(({ op }) => op === event.op)!,
        ),
    );
  return (
    events.some(isFalseReply) ||
    choices.some((choice) =>
      attempts.every(
        (attempt) => attempt.index > choice.index || !holds(choice, attempt) || attempt.hasFailed,
      ),
    )
  );
}

/** Reads the trace as bytes, so that long traces take the fast path. */
async function checkAsFile(events: readonly TraceEvent[]): Promise<CheckResult> {
  const text = [HEADER, ...events].map((line) => `${JSON.stringify(line)}\n`).join('');
  async function* open(): AsyncGenerator<Uint8Array> {
    yield await Promise.resolve(new TextEncoder().encode(text));
  }
  const traces = [];
  for await (const trace of consumeTraces(open(), 'run', createCheckingConsumer('log')))
    traces.push(trace);
  return (await finishAll(traces, open))[0]!;
}

describe('compared with a reference on seeded runs', () => {
  it.each([false, true])('finds the same violations (ops: %s)', (namesOps) => {
    const outcomes = new Set<string | undefined>();
    for (let seed = 0; seed < 80; seed++) {
      const events = simulate(seed, 20, namesOps, 25);
      const result = checkTrace(traceOf(HEADER, events), 'harness', { explorations: { left: 0 } });
      expect(result.verdict === 'unsafe', `seed ${seed}`).toBe(isUnsafe(events));
      outcomes.add(result.first?.rule);
    }
    expect(outcomes.size).toBe(4);
  });

  it.each([
    ['conforms', reply(1100, 'z')],
    ['reply-is-chosen', reply(1101, 'z')],
    ['failed-has-no-effect', failed('z')],
  ])('judges a late answer about a compactly stored slot: %s', async (outcome, answer) => {
    const slots = Array.from({ length: 2200 }, (_unused, index) => index + 1).flatMap((slot) => [
      slot === 1100 ? propose('v1100', 'z') : propose(`v${slot}`, undefined, 'c2'),
      ...choose(slot, `v${slot}`),
    ]);
    expect(outcomeOf(await checkAsFile([...ELECTION, ...slots, answer]))).toBe(outcome);
  });

  it('finds the same violations on the fast path', async () => {
    for (let seed = 0; seed < 4; seed++) {
      const ending = [
        [],
        [propose('z', 'z'), failed('z'), ...choose(900, 'z')],
        [propose('z', 'z'), ...choose(900, 'z'), failed('z')],
        [propose('z', 'z'), propose('u', 'u'), ...choose(900, 'u'), reply(900, 'z')],
      ][seed]!;
      const events = [...simulate(seed, 700, false, 0), ...ending];
      expect(isUnsafe(events)).toBe(seed > 0);
      expect((await checkAsFile(events)).verdict).toBe(seed > 0 ? 'unsafe' : 'conforms');
    }
  });
});
