import { expect, it } from 'vitest';
import { mergeIntoTotalOrder } from '../check/run-in-order.js';
import { logHeader } from '../testing/multi-paxos-simulator.js';
import type { Trace } from '../trace/trace.js';
import type { TraceEvent } from '../trace/wire/wire.js';
import { findCauses } from './causes-by-slot.js';
import { projectSlot } from './one-slot.js';
import { formatMermaid } from './to-mermaid.js';
import { formatShiviz } from './to-shiviz.js';

const EVENTS_BY_NODE: Readonly<Record<string, readonly object[]>> = {
  a1: [
    { kind: 'promise', ballot: 1, votes: [] },
    { kind: 'accepted', slot: 3, ballot: 1, value: 'x' },
    { kind: 'accepted', ballot: 1, upto: 4 },
    { kind: 'promise', ballot: 2, slot: 9, votes: [] },
    {
      kind: 'promise',
      ballot: 3,
      votes: [
        { slot: 3, ballot: 1, value: 'x' },
        { slot: 4, ballot: 1, value: 'y' },
      ],
      cause: { at: 'l1', i: 0 },
    },
  ],
  a2: [
    { kind: 'promise', ballot: 1, votes: [] },
    { kind: 'accepted', slot: 4, ballot: 1, value: 'y' },
  ],
  p1: [
    { kind: 'prepare', ballot: 1 },
    { kind: 'accept', slot: 3, ballot: 1, value: 'x' },
    { kind: 'accept', slot: 4, ballot: 1, value: 'y' },
  ],
  p2: [
    { kind: 'prepare', ballot: 2, slot: 9 },
    { kind: 'prepare', ballot: 3 },
  ],
  l1: [{ kind: 'decided', slot: 4, value: 'y' }],
};

const perNodeTraces = Object.entries(EVENTS_BY_NODE).map(([at, events]): Trace => ({
  file: `${at}.ndjson`,
  header: {
    ...logHeader('', ['prepare', 'promise', 'accept', 'accepted', 'decided']),
    order: 'per-node',
  },
  headerLine: 1,
  warnings: [],
  events: events.map((event, i) => ({
    line: i + 2,
    event: { at, ...event, i } as unknown as TraceEvent,
  })),
})) as [Trace, ...Trace[]];

const mergedTrace = async (): Promise<Trace> => (await mergeIntoTotalOrder(perNodeTraces)).trace;
const nameOf = ({ at, i }: TraceEvent): string => `${at}:${i}`;

it('finds the causes of events slot by slot after per-node traces are merged', async () => {
  const trace = await mergedTrace();
  const causes = findCauses(trace);
  const causesByEvent = Object.fromEntries(
    trace.events.map(({ event }, eventIndex) => [
      nameOf(event),
      causes[eventIndex]!.map((cause) => nameOf(trace.events[cause]!.event)).sort(),
    ]),
  );
  expect(causesByEvent).toEqual({
    'p1:0': [],
    'a1:0': ['p1:0'],
    'a2:0': ['p1:0'],
    'p1:1': ['a1:0', 'a2:0'],
    'p1:2': ['a1:0', 'a2:0'],
    'a1:1': ['p1:1'],
    'a1:2': ['p1:1', 'p1:2'],
    'a2:1': ['p1:2'],
    'l1:0': ['a1:2', 'a2:1'],
    'p2:0': [],
    'a1:3': ['p2:0'],
    'p2:1': [],
    'a1:4': ['l1:0', 'p2:1'],
  });
});

it('names the slot of each event in Mermaid and ShiViz output', async () => {
  const trace = await mergedTrace();
  const diagram = [...formatMermaid(trace)].join('');
  expect(diagram).toContain(
    '  p1->>a2: accept 1 "y" in slot 4\n  a2-->>p1: accepted 1 "y" in slot 4\n',
  );
  expect(diagram).toContain(
    'p2->>a1: prepare 2 in slot 9\n  a1-->>p2: promise 2 in slot 9, no vote\n',
  );
  expect(diagram).toContain('promise 3, "x" in ballot 1 in slot 3, "y" in ballot 1 in slot 4\n');
  expect(diagram).toContain('accepted 1 up to slot 4\n');
  expect([...formatShiviz(trace)].join('')).toContain('decided "y" in slot 4\nl1 {');
});

it('projects one slot to a single-decree trace', async () => {
  const { header, events } = projectSlot(await mergedTrace(), 3);
  expect([
    header.profile,
    header.order,
    events
      .filter(({ event }) => event.kind === 'accept' || event.kind === 'accepted')
      .map(({ event }) => event.at),
  ]).toEqual(['synod', 'total', ['p1', 'a1', 'a1']]);
});

it('rejects a trace that is too large to draw and suggests --slot', async () => {
  const trace = await mergedTrace();
  expect(() => findCauses(trace, 10)).toThrow(
    expect.objectContaining({ code: 'LIMIT', hint: 'select one slot with --slot' }) as Error,
  );
});
