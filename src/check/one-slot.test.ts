import { describe, expect, it } from 'vitest';
import { buildHeader } from '../testing/traces.js';
import { nodesWith } from '../trace-generator/headers.js';
import { type Trace, consumeTraces } from '../trace/trace.js';
import type { BallotRule, TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import { CumulativeVotes } from './profiles/multi/slots/cumulative-votes.js';
import { type ReadTrace, createCheckingConsumer } from './read.js';
import { check, finishAll } from './testing/harness.js';

const EVENT_KINDS = ['prepare', 'promise', 'accept', 'accepted', 'decided'];
const ACCEPTORS = ['a1', 'a2', 'a3'];

const createHeader = (overrides: object = {}): TraceHeader =>
  buildHeader({
    version: '1.0',
    profile: 'multi',
    complete: EVENT_KINDS,
    nodes: [
      ...nodesWith(['acceptor'], ACCEPTORS),
      { id: 'p1', roles: ['leader'] },
      { id: 'l1', roles: ['learner'] },
    ],
    ...overrides,
  });

const toTrace = (header: TraceHeader, events: readonly object[]): Trace => ({
  file: 'log',
  header,
  headerLine: 1,
  warnings: [],
  events: events.map((event, at) => ({ event: event as TraceEvent, line: at + 2 })),
});

const phase1 = (ballot: unknown, votes: readonly object[] = []): object[] => [
  { at: 'p1', kind: 'prepare', ballot },
  ...ACCEPTORS.map((at) => ({ at, kind: 'promise', ballot, votes })),
];
const phase2 = (slot: number, ballot: unknown, value: unknown): object[] => [
  { at: 'p1', kind: 'accept', ballot, value, slot },
  ...ACCEPTORS.map((at) => ({ at, kind: 'accepted', ballot, value, slot })),
];
const decidedEvent = (slot: number, value: unknown): object => ({
  at: 'l1',
  kind: 'decided',
  value,
  slot,
});
const appliedEvent = (slot: number, value: unknown): object => ({
  at: 'l1',
  kind: 'applied',
  value,
  slot,
});

/** Removes the `slot` field from each event, which gives a single-decree trace. */
const withoutSlots = (events: readonly object[]): object[] =>
  events.map((event) =>
    Object.fromEntries(Object.entries(event).filter(([name]) => name !== 'slot')),
  );

describe('a restarted leader', () => {
  const events = [
    { at: 'p1', kind: 'propose', value: 'x', slot: 0 },
    ...phase1(1),
    { at: 'p1', kind: 'restart' },
    ...phase2(0, 1, 'x'),
    decidedEvent(0, 'x'),
  ];

  it('may propose in its ballot although earlier proposals may be unlogged', () => {
    const complete = EVENT_KINDS.filter((kind) => kind !== 'accept');
    const singleDecreeResult = check(
      toTrace(createHeader({ profile: 'synod', complete }), withoutSlots(events)),
    );
    expect(singleDecreeResult.findings).toEqual([]);
    expect(check(toTrace(createHeader({ complete }), events)).findings).toEqual([]);
  });

  it('may reuse a ballot in which the trace shows no earlier proposal', () => {
    for (const profile of ['synod', 'multi'])
      expect(
        check(
          toTrace(createHeader({ profile }), profile === 'synod' ? withoutSlots(events) : events),
        ).verdict,
      ).toBe('conforms');
  });

  it('is not mistaken for another leader when the slot sees the prepare only after the restart', () => {
    const events = [
      { at: 'p1', kind: 'prepare', ballot: 1, slot: 0 },
      ...phase1(1),
      ...phase2(5, 1, 'x'),
      { at: 'p1', kind: 'restart' },
    ];
    expect(check(toTrace(createHeader(), events)).verdict).toBe('conforms');
  });

  it('may open a new ballot that contains its name', () => {
    const ballots: BallotRule = { kind: 'pair' };
    const events = [
      ...phase1([1, 'p1']),
      ...phase2(0, [1, 'p1'], 'x'),
      { at: 'p1', kind: 'restart' },
      ...phase1([2, 'p1'], [{ ballot: [1, 'p1'], value: 'x', slot: 0 }]),
      ...phase2(0, [2, 'p1'], 'x'),
    ];
    expect(check(toTrace(createHeader({ ballots }), events)).verdict).toBe('conforms');
  });
});

describe('a decision without votes', () => {
  // No acceptor has voted, so the promises for ballot 2 would report no votes, and its leader could
  // choose another value.
  it.each(['synod', 'multi'])('is unsafe, whatever was proposed (%s)', (profile) => {
    const events = [
      ...phase1(1),
      { at: 'p1', kind: 'accept', ballot: 1, value: 'x', slot: 0 },
      decidedEvent(0, 'x'),
    ];
    const result = check(
      toTrace(createHeader({ profile }), profile === 'synod' ? withoutSlots(events) : events),
    );
    expect(result).toMatchObject({
      verdict: 'unsafe',
      first: { rule: 'decision-has-quorum' },
      consequence: { consequence: { kind: 'disagreement' } },
    });
  });
});

describe('slots that a node skips when applying', () => {
  const header = createHeader({ noop: null, complete: ['applied', 'snapshot', 'restart'] });

  it('allows a skipped slot to hold a no-op if votes are not logged', () => {
    expect(check(toTrace(header, [appliedEvent(0, 'x'), appliedEvent(2, 'z')])).findings).toEqual(
      [],
    );
  });

  it('reports a skipped slot in which another value was decided', () => {
    const events = [appliedEvent(0, 'x'), decidedEvent(1, 'y'), appliedEvent(2, 'z')];
    expect(check(toTrace(header, events))).toMatchObject({
      verdict: 'unsafe',
      first: { rule: 'applied-in-order', line: 4 },
    });
  });

  it.runIf(process.env.PAXCHECK_SLOW)('allows any number of no-op slots to be skipped', () => {
    const lastSlot = 100_002;
    const completeHeader = createHeader({
      noop: null,
      complete: [...EVENT_KINDS, 'applied', 'snapshot', 'restart'],
    });
    const accepts = Array.from({ length: lastSlot }, (_, slot) => ({
      at: 'p1',
      kind: 'accept',
      ballot: 1,
      value: slot === 0 ? 'x' : null,
      slot,
    }));
    const events = [
      ...phase1(1),
      ...accepts,
      ...ACCEPTORS.map((at) => ({ at, kind: 'accepted', ballot: 1, upto: lastSlot })),
      ...phase2(lastSlot, 1, 'z'),
      appliedEvent(0, 'x'),
      appliedEvent(lastSlot, 'z'),
    ];
    expect(check(toTrace(completeHeader, events)).verdict).toBe('conforms');
  });
});

describe('a file that changes between the two passes', () => {
  async function* bytes(...lines: readonly object[]): AsyncGenerator<Uint8Array> {
    yield Buffer.from(lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  }

  it('is inconclusive, although the second pass finds no violation', async () => {
    const violatingLines = [
      createHeader(),
      ...phase1(1),
      ...phase2(0, 1, 'x'),
      ...phase2(0, 1, 'y'),
    ];
    const firstPasses: ReadTrace[] = [];
    for await (const firstPass of consumeTraces(
      bytes(...violatingLines),
      'log',
      createCheckingConsumer('log'),
    ))
      firstPasses.push(firstPass);
    const shiftedFile = async function* (): AsyncGenerator<Uint8Array> {
      yield Buffer.from('\n');
      yield* bytes(...violatingLines);
    };
    expect((await finishAll(firstPasses, shiftedFile))[0]!.verdict).toBe('inconclusive');
  });
});

describe('cumulative votes (`upto`)', () => {
  /** Returns a proposal and cumulative votes for each of the given slots. */
  const votes = (slots: readonly number[]): object[] =>
    slots.flatMap((slot) => [
      { at: 'p1', kind: 'accept', ballot: 1, value: `v${slot}`, slot },
      ...ACCEPTORS.map((at) => ({ at, kind: 'accepted', ballot: 1, upto: slot })),
    ]);

  // At this size, rescanning the earlier slots for each vote would exceed the suite's timeout.
  it('handles gaps between slots in time linear in the number of slots', { tags: 'long' }, () => {
    const slotCount = 1_000_000;
    const cumulativeVotes = new CumulativeVotes();
    let coveredCount = 0;
    for (let slot = 0; slot < 2 * slotCount; slot += 2) {
      cumulativeVotes.propose(1, slot);
      coveredCount += [...cumulativeVotes.vote('a1', 1, slot)].length;
    }
    expect(coveredCount).toBe(slotCount);
  });

  it('covers slots that have gaps between them', () => {
    const slots = Array.from({ length: 200 }, (_, index) => 2 * index);
    expect(
      check(
        toTrace(createHeader(), [
          ...phase1(1),
          ...votes(slots),
          ...slots.map((slot) => decidedEvent(slot, `v${slot}`)),
        ]),
      ).verdict,
    ).toBe('conforms');
  });

  it('covers slots that were proposed out of order', () => {
    const events = [
      ...phase1(1),
      ...votes([8, 2, 4]),
      ...ACCEPTORS.map((at) => ({ at, kind: 'accepted', ballot: 1, upto: 9 })),
      ...[2, 4, 8].map((slot) => decidedEvent(slot, `v${slot}`)),
    ];
    expect(check(toTrace(createHeader(), events)).verdict).toBe('conforms');
  });

  it('does not cover a slot that is proposed after the vote', () => {
    const events = [
      ...phase1(1),
      ...votes([8]),
      { at: 'p1', kind: 'accept', ballot: 1, value: 'v2', slot: 2 },
      decidedEvent(2, 'v2'),
    ];
    expect(check(toTrace(createHeader(), events))).toMatchObject({
      verdict: 'unsafe',
      first: { rule: 'decision-has-quorum', slot: 2 },
    });
  });
});
