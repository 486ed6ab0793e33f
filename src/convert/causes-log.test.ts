import { expect, it } from 'vitest';
import { inOneOrder } from '../check/run-in-order.js';
import { logHeader } from '../corpus/log-run.js';
import type { Trace } from '../trace/trace.js';
import type { TraceEvent } from '../trace/wire/wire.js';
import { causesIn } from './causes-log.js';
import { slotOf } from './one-slot.js';
import { mermaidText } from './to-mermaid.js';
import { shivizText } from './to-shiviz.js';

const NODES: Readonly<Record<string, readonly object[]>> = {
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

const parts = Object.entries(NODES).map(([at, events]): Trace => ({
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

const ordered = async (): Promise<Trace> => (await inOneOrder(parts)).trace;
const nameOf = ({ at, i }: TraceEvent): string => `${at}:${i}`;

it('what an event follows from, slot by slot, in an order that was found', async () => {
  const trace = await ordered();
  const causes = causesIn(trace);
  const found = Object.fromEntries(
    trace.events.map(({ event }, place) => [
      nameOf(event),
      causes[place]!.map((cause) => nameOf(trace.events[cause]!.event)).sort(),
    ]),
  );
  expect(found).toEqual({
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

it('the whole log as a diagram, and for ShiViz: each line says which slot it is of', async () => {
  const trace = await ordered();
  const diagram = [...mermaidText(trace)].join('');
  expect(diagram).toContain(
    '  p1->>a2: accept 1 "y" in slot 4\n  a2-->>p1: accepted 1 "y" in slot 4\n',
  );
  expect(diagram).toContain(
    'p2->>a1: prepare 2 in slot 9\n  a1-->>p2: promise 2 in slot 9, no vote\n',
  );
  expect(diagram).toContain('promise 3, "x" in ballot 1 in slot 3, "y" in ballot 1 in slot 4\n');
  expect(diagram).toContain('accepted 1 up to slot 4\n');
  expect([...shivizText(trace)].join('')).toContain('decided "y" in slot 4\nl1 {');
});

it('one slot of it is a single decision', async () => {
  const { header, events } = slotOf(await ordered(), 3);
  expect([
    header.profile,
    header.order,
    events
      .filter(({ event }) => event.kind === 'accept' || event.kind === 'accepted')
      .map(({ event }) => event.at),
  ]).toEqual(['synod', 'total', ['p1', 'a1', 'a1']]);
});

it('refuses what nobody could look at, and says what to do', async () => {
  const trace = await ordered();
  expect(() => causesIn(trace, 10)).toThrow(
    expect.objectContaining({ code: 'LIMIT', hint: 'choose one of its slots: --slot' }) as Error,
  );
});
