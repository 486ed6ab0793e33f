import { describe, expect, it } from 'vitest';
import { projectSlotForExport } from '../convert/one-slot.js';
import { formatItf } from '../convert/to-itf.js';
import type { Trace } from '../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import { check, createChecker, shrink } from './check.js';
import { readTraces, writeTrace } from './traces.js';

const newChecker = () =>
  createChecker({
    profile: 'multi',
    nodes: [{ id: 'n1', roles: ['acceptor', 'leader', 'learner'] }],
    complete: ['accept', 'accepted'],
  });

const choose = (slot: number, ops: string[]): TraceEvent[] => [
  { at: 'n1', kind: 'accept', ballot: 1, slot, value: ops.join(), ops },
  { at: 'n1', kind: 'accepted', ballot: 1, slot, value: ops.join() },
  { at: 'n1', kind: 'decided', slot, value: ops.join() },
];

/** Returns a checker that has seen request `a` executed in slot 0 and chosen again in slot 2. */
function checkerBeforeRetry() {
  const checker = newChecker();
  const events: TraceEvent[] = [
    ...choose(0, ['a']),
    { at: 'n1', kind: 'executed', slot: 0, op: 'a' },
    ...choose(1, ['b']),
    { at: 'n1', kind: 'executed', slot: 1, op: 'b' },
    ...choose(2, ['a']),
  ];
  expect(events.flatMap(checker.add)).toEqual([]);
  return checker;
}

async function reread(header: TraceHeader, events: readonly TraceEvent[]): Promise<Trace> {
  for await (const trace of readTraces(writeTrace(header, events), 'run.ndjson')) return trace;
  throw new Error('no trace');
}

describe('commands in the library', () => {
  it('accepts a skipped retry', () => {
    const checker = checkerBeforeRetry();
    expect(checker.add({ at: 'n1', kind: 'skipped', slot: 2, op: 'a' })).toEqual([]);
    expect(checker.result().verdict).toBe('conforms');
  });

  it.each([
    ['skipped', [], []],
    ['not skipped', ['executed-once'], ['executed-once']],
  ])('judges an applied retry that is %s only when the replica moves on', (name, added, final) => {
    const checker = newChecker();
    const applied = (slot: number, op: string): TraceEvent[] => [
      ...choose(slot, [op]),
      { at: 'n1', kind: 'applied', slot, value: op, ops: [op] },
    ];
    const rulesOf = (findings: readonly { rule: string }[]) =>
      findings.map(({ rule }) => rule).filter((rule) => rule !== 'needless-refusal');
    // The needless refusal makes `add` diagnose the trace while the `skipped` event is outstanding.
    const refusal: TraceEvent = { at: 'n1', kind: 'nack', ballot: 1, of: 'accept', slot: 5 };
    expect(rulesOf([...applied(0, 'a'), ...applied(1, 'a'), refusal].flatMap(checker.add))).toEqual(
      [],
    );
    if (name === 'skipped') checker.add({ at: 'n1', kind: 'skipped', slot: 1, op: 'a' });
    expect(rulesOf(applied(2, 'b').flatMap(checker.add))).toEqual(added);
    expect(rulesOf(checker.result().findings)).toEqual(final);
  });

  it('awaits the skip of a duplicate whose first attempt failed', () => {
    const checker = createChecker({
      profile: 'multi',
      nodes: [{ id: 'n1', roles: ['acceptor', 'leader', 'learner'] }],
      complete: ['skipped'],
    });
    const request: TraceEvent = { at: 'n1', kind: 'propose', value: 'a', op: 'a' };
    const events: TraceEvent[] = [
      request,
      { at: 'n1', kind: 'failed', op: 'a' },
      request,
      { at: 'n1', kind: 'decided', slot: 1, value: 'a', ops: ['a'] },
      { at: 'n1', kind: 'applied', slot: 1, value: 'a', ops: ['a'] },
      { at: 'n1', kind: 'decided', slot: 2, value: 'a', ops: ['a'] },
      { at: 'n1', kind: 'applied', slot: 2, value: 'a', ops: ['a'] },
      { at: 'n1', kind: 'skipped', slot: 2, op: 'a' },
    ];
    expect(events.flatMap(checker.add)).toEqual([]);
    expect(checker.result().findings).toEqual([]);
  });

  it('reports an executed retry at once, and shrinks to a trace that still shows it', async () => {
    const checker = checkerBeforeRetry();
    const findings = checker.add({ at: 'n1', kind: 'executed', slot: 2, op: 'a' });
    expect(findings.map(({ rule }) => rule)).toEqual(['executed-once']);
    const { header, events } = (await shrink(checker.result().trace))!;
    expect(events.length).toBeLessThan(12);
    const result = check(await reread(header, events));
    expect([result.verdict, result.first?.rule]).toEqual(['unsafe', 'executed-once']);
  });

  it('declares version 1.4 only once an event needs it', () => {
    const checker = newChecker();
    checker.add({ at: 'n1', kind: 'prepare', ballot: 1 });
    expect(checker.result().trace.header.version).toBe('1.0');
    checker.add(choose(0, ['a'])[0]!);
    expect(checker.result().trace.header.version).toBe('1.4');
  });

  it('exports one slot as a valid single-decree trace', async () => {
    const slot = projectSlotForExport(checkerBeforeRetry().result().trace, 0);
    const trace = await reread(
      slot.header,
      slot.events.map(({ event }) => event),
    );
    expect(check(trace).verdict).toBe('conforms');
    expect([...formatItf(trace)].join('')).not.toContain('"ops"');
  });
});
