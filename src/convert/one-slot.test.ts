import { describe, expect, it } from 'vitest';
import { check } from '../check/testing/harness.js';
import { storedCorpus, traceIn } from '../testing/stored.nodejs.js';
import { buildHeader } from '../testing/traces.js';
import { nodesWith } from '../trace-generator/headers.js';
import { TraceError } from '../trace/parse/errors.js';
import type { Trace } from '../trace/trace.js';
import { writeTrace } from '../trace/write.js';
import { fromItf } from './from-itf.js';
import { projectSlotForExport, projectSlot } from './one-slot.js';
import { formatItf } from './to-itf.js';
import { formatTraceSpec } from './trace-spec.js';

it('a trace projected onto one slot has the quorums of the configuration in force in that slot', () => {
  const ids = ['a1', 'a2', 'a3', 'a4', 'a5'];
  const header = buildHeader({
    version: '1.0',
    profile: 'multi',
    nodes: [...nodesWith(['acceptor'], ids), { id: 'p1', roles: ['leader'] }],
    complete: [],
  });
  const events = [
    {
      at: 'p1',
      kind: 'configure',
      epoch: 1,
      members: ids.slice(2),
      quorums: { kind: 'majority' },
      from: 5,
    },
    { at: 'p1', kind: 'accept', slot: 5, ballot: 1, value: 'y' },
  ];
  const multiTrace = traceIn([header, ...events].map((line) => JSON.stringify(line)).join('\n'));
  const trace = traceIn(
    writeTrace(
      projectSlot(multiTrace, 5).header,
      projectSlot(multiTrace, 5).events.map(({ event }) => event),
    ),
  );
  expect(trace.header.quorums).toEqual({
    kind: 'weighted',
    weights: { a1: 0, a2: 0, a3: 1, a4: 1, a5: 1 },
    phase1: 2,
    phase2: 2,
  });
  expect(projectSlot(multiTrace, 4).header.quorums).toEqual({ kind: 'majority' });
  const spec = formatTraceSpec(trace, 'Slot', 'slot.ndjson');
  expect(spec).toContain('{"a3", "a4"}');
  expect(spec).not.toMatch(/\{"a1", "a2"\}/);
});

it('a projected slot is a single-decree trace that can be read and checked', () => {
  const header = buildHeader({
    version: '1.0',
    profile: 'multi',
    nodes: [...nodesWith(['acceptor'], ['a1', 'a2', 'a3']), { id: 'p1', roles: ['leader'] }],
    complete: ['prepare', 'promise', 'accept', 'accepted'],
  });
  const events = [
    { at: 'p1', kind: 'prepare', ballot: 1, from: 0 },
    { at: 'a1', kind: 'promise', ballot: 1, from: 0, votes: [] },
    { at: 'a2', kind: 'promise', ballot: 1, from: 0, votes: [] },
    { at: 'p1', kind: 'accept', slot: 4, ballot: 1, value: 'x' },
    { at: 'p1', kind: 'accept', slot: 5, ballot: 1, value: 'y' },
    { at: 'a1', kind: 'accepted', slot: 4, ballot: 1, value: 'x' },
    { at: 'a1', kind: 'accepted', slot: 5, ballot: 1, value: 'y' },
  ];
  const multiTrace = traceIn([header, ...events].map((line) => JSON.stringify(line)).join('\n'));
  const { header: slotHeader, events: slotEvents } = projectSlot(multiTrace, 5);
  const trace = traceIn(
    writeTrace(
      slotHeader,
      slotEvents.map(({ event }) => event),
    ),
  );
  expect(trace.header).toEqual({ ...header, profile: 'synod', events: 5 });
  expect(trace.events.map(({ event }) => event)).toEqual([
    { at: 'p1', kind: 'prepare', ballot: 1 },
    { at: 'a1', kind: 'promise', ballot: 1, votes: [] },
    { at: 'a2', kind: 'promise', ballot: 1, votes: [] },
    { at: 'p1', kind: 'accept', ballot: 1, value: 'y' },
    { at: 'a1', kind: 'accepted', ballot: 1, value: 'y' },
  ]);
  expect(check(trace).verdict).toBe('conforms');
  expect(projectSlot(multiTrace, 9).events).toHaveLength(3);
});

describe('every slot of every Multi-Paxos trace in the corpus', () => {
  const readMultiTraces = () =>
    storedCorpus().flatMap(([, trace]) =>
      trace.header.profile === 'multi' && trace.header.order === 'total' ? [trace] : [],
    );
  const slotsIn = ({ events }: Trace): number[] => [
    ...new Set(
      events
        .map(({ event }) => Number((event as { slot?: number | string }).slot))
        .filter((slot) => !Number.isNaN(slot)),
    ),
  ];

  it(
    'round-trips through NDJSON and ITF, unless an acceptor trimmed the slot',
    { tags: 'long' },
    () => {
      const outcomes = { read: 0, trimmed: 0, applied: 0 };
      for (const multiTrace of readMultiTraces()) {
        for (const slot of slotsIn(multiTrace)) {
          outcomes.applied += projectSlot(multiTrace, slot).events.filter(
            ({ event }) => event.kind === 'applied',
          ).length;
          try {
            const { header, events } = projectSlotForExport(multiTrace, slot);
            const plainEvents = events.map(({ event }) => event);
            expect(
              traceIn(writeTrace(header, plainEvents)).events.map(({ event }) => event),
            ).toEqual(plainEvents);
            expect(
              fromItf(
                JSON.parse([...formatItf({ ...multiTrace, header, events })].join('')),
                'x.itf.json',
              ).events.map(({ event }) => event),
            ).toEqual(plainEvents);
            outcomes.read++;
          } catch (error) {
            if (!(error instanceof TraceError)) throw error;
            expect(error.code).toBe('NOT_IN_PROFILE');
            expect(
              multiTrace.events.some(({ event }) => event.kind === 'trim' || 'floor' in event),
            ).toBe(true);
            outcomes.trimmed++;
          }
        }
      }
      expect(outcomes.read).toBeGreaterThan(50);
      expect(outcomes.trimmed).toBeGreaterThan(0);
      expect(outcomes.applied).toBeGreaterThan(0);
    },
  );
});

describe('a slot of a correct trace', () => {
  const traceNamed = (name: string): Trace => storedCorpus(({ id }) => id === name)[0]![1];

  it('is refused if an acceptor forgot its vote without logging a floor', () => {
    const trace = traceNamed('rule-promise-covers-slots-without-floor-kept');
    expect(() => projectSlotForExport(trace, 0)).toThrow(
      'would violate promise-reports-highest-vote',
    );
  });

  it.each([0, 1, 70])('stays correct if it holds a batch (since: %i)', (since) => {
    const trace = traceNamed('multi-reply-in-batch');
    const { header, events } = projectSlotForExport(
      { ...trace, header: { ...trace.header, since } },
      1,
    );
    const text = writeTrace(
      header,
      events.map(({ event }) => event),
    );
    expect(check(traceIn(text)).findings).toEqual([]);
    expect(header.complete.includes('accepted')).toBe(since <= 1);
  });
});
