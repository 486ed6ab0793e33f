import { describe, expect, it } from 'vitest';
import { eventsOf } from '../../../trace-generator/notation.js';
import { registerEntries } from '../../../trace-generator/register-entries.js';
import type { Trace } from '../../../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../../../trace/wire/wire.js';
import { createChecker } from '../../checker.js';
import { checkTrace } from '../../pipeline.js';

const entries = registerEntries().filter(({ id }) => id.includes('key-deleted'));
const { events: _, ...HEADER } = entries[0]!.lines[0];
const ALL = ['a1', 'a2', 'a3'];

/** One ballot in which a1 and a2 promise with the given reports. */
const round = (ballot: number, value: string, reports: string[], voters = ALL): string[] => [
  `p1 prepare ${ballot}`,
  ...['a1', 'a2'].map((at, index) => `${at} promise ${ballot} ${reports[index] ?? ''}`.trim()),
  `p1 accept ${ballot} ${value}`,
  ...voters.map((at) => `${at} accepted ${ballot} ${value}`),
];
/** An acceptor deletes the key by logging a state with a promise and no vote. */
const deleteAll = (ballot: number | '[]'): string[] => ALL.map((at) => `${at} state ${ballot}`);

const WRITTEN = round(1, 'x', []);
const TOMBSTONE = [...WRITTEN, ...round(2, 'empty', ['1:x', '1:x'])];
const AT_MAJORITY = TOMBSTONE.slice(0, -1);
const DELETED = [...TOMBSTONE, ...deleteAll(2)];

function traceOf(lines: readonly string[], header: Partial<TraceHeader> = {}): Trace {
  const counts = new Map<string, number>();
  const events = eventsOf('register', lines).map((event, index) => {
    const i = counts.get(event.at) ?? 0;
    counts.set(event.at, i + 1);
    return { event: { ...event, i }, line: index + 2 };
  });
  const complete = ['prepare', 'promise', 'accept', 'accepted'];
  const fullHeader = { ...HEADER, complete, ...header };
  return { file: 'key', header: fullHeader, headerLine: 1, events, warnings: [] };
}

const SAFE: Record<string, string[]> = {
  'the key is created again': [...DELETED, ...round(3, 'y', [])],
  'the key is deleted twice': [
    ...DELETED,
    ...round(3, 'y', []),
    ...round(4, 'empty', ['3:y', '3:y']),
    ...deleteAll(4),
    ...round(5, 'z', []),
  ],
  'a3 deletes after the others have a new value': [
    ...TOMBSTONE,
    'a1 state 2',
    ...round(3, 'y', ['', '2:empty'], ['a1', 'a2']),
    'a3 state 2',
  ],
  'only a promise reveals the deletion': [...TOMBSTONE, ...round(3, 'y', [])],
  'a restart follows the deletion': [...DELETED, 'a1 crash', 'a1 restart 2', ...round(3, 'y', [])],
  'a majority deletes the tombstone that a read wrote back': [
    ...DELETED,
    ...round(3, 'empty', [], ['a1', 'a2']),
    'a1 state 3',
    'a2 state 3',
    ...round(4, 'y', []),
  ],
  'a delayed accept is refused': [...DELETED, 'a1 nack 1 accept', ...round(3, 'y', [])],
  'a3 stored the tombstone just before a crash': [
    ...AT_MAJORITY,
    'a3 crash',
    'a3 restart 2 2:empty',
    ...deleteAll(2),
    ...round(3, 'y', []),
  ],
};

const UNSAFE: Record<string, string[]> = {
  'only a majority holds the tombstone': [...AT_MAJORITY, 'a1 state 2', 'a2 state 2'],
  'one acceptor deletes early': [...AT_MAJORITY, 'a1 state 2'],
  'the promises are deleted too': [...TOMBSTONE, ...deleteAll('[]')],
  'the promises are deleted later': [...DELETED, ...deleteAll('[]')],
  'a delayed accept brings x back': [
    ...TOMBSTONE,
    'a1 state []',
    'a2 state 2',
    'a1 accepted 1 x',
    ...round(3, 'x', ['1:x', '']),
  ],
  'a delayed accept brings x back despite the promise': [
    ...DELETED,
    'a1 accepted 1 x',
    ...round(3, 'x', ['1:x', '']),
  ],
  'one acceptor deletes its promise': [...TOMBSTONE, 'a1 state []', 'a2 state 2'],
  'a3 votes for x after the deletion': [
    ...round(1, 'x', [], ['a1', 'a2']),
    ...round(2, 'empty', ['1:x', '1:x']),
    'a3 promise 2 2:empty',
    ...deleteAll(2),
    'a3 accepted 1 x',
  ],
  'the deleted value is not the initial value': [...WRITTEN, ...deleteAll(1)],
  'the second deletion is early': [
    ...DELETED,
    ...round(3, 'y', []),
    ...round(4, 'empty', ['3:y', '3:y'], ['a1', 'a2']),
    'a1 state 4',
  ],
  'a3 has no vote but can still vote for x': [
    ...round(1, 'x', [], ['a1', 'a2']),
    ...round(2, 'empty', ['1:x', '1:x'], ['a1', 'a2']),
    'a1 state 2',
    'a3 accepted 1 x',
  ],
  'the new value is forgotten after a deletion': [
    ...DELETED,
    ...round(3, 'y', []),
    ...deleteAll(3),
  ],
};

describe.each(['total', 'per-node'] as const)('deleting a key, in %s order', (order) => {
  it.each(Object.entries(SAFE))('conforms if %s', (_title, lines) => {
    expect(checkTrace(traceOf(lines, { order }), 'harness').verdict).toBe('conforms');
  });

  it.each(Object.entries(UNSAFE))('is unsafe if %s', (_title, lines) => {
    expect(checkTrace(traceOf(lines, { order }), 'harness').verdict).toBe('unsafe');
  });

  it('conforms if votes are not logged', () => {
    const lines = SAFE['the key is deleted twice']!.filter((line) => !line.includes('accepted'));
    const complete = ['prepare', 'promise', 'accept'];
    expect(checkTrace(traceOf(lines, { order, complete }), 'log').verdict).toBe('conforms');
  });

  it('is unsafe if votes are not logged but a3 still reports x', () => {
    const lines = [
      ...[...AT_MAJORITY, 'a2 state 2'].filter((line) => !line.includes('accepted')),
      ...['p1 prepare 3', 'a2 promise 3', 'a3 promise 3 1:x', 'p1 accept 3 x'],
    ];
    const complete = ['prepare', 'promise', 'accept'];
    expect(checkTrace(traceOf(lines, { order, complete }), 'log').verdict).toBe('unsafe');
  });

  it('is inconclusive if the last vote for the tombstone may be among lost lines', () => {
    const lines = [...AT_MAJORITY, 'a3 lost', 'a1 state 2', 'a2 state 2', ...round(3, 'y', [], [])];
    expect(checkTrace(traceOf(lines, { order }), 'log').verdict).toBe('inconclusive');
  });
});

describe('deleting a key', () => {
  it('depends on the order of the nodes only if the trace records that order', () => {
    const lines = [...AT_MAJORITY, 'a1 state 2', 'a3 accepted 2 empty'];
    expect(checkTrace(traceOf(lines), 'harness').verdict).toBe('unsafe');
    expect(checkTrace(traceOf(lines, { order: 'per-node' }), 'harness').verdict).toBe('conforms');
  });

  it("is inconclusive if a3's log file may end before its vote", () => {
    const trace = traceOf([...AT_MAJORITY, 'a1 state 2'], { order: 'per-node' });
    expect(checkTrace(trace, 'log').verdict).toBe('inconclusive');
  });

  it('lets createChecker report a violation after a deletion, and nothing before', () => {
    const { header, events } = traceOf([...DELETED, ...round(3, 'y', []), 'a1 state 3']);
    const checker = createChecker(header);
    const lines = events.flatMap(({ event }) => checker.add(event).map(({ line }) => line));
    expect(lines).toEqual([events.length]);
  });

  it.each(entries)(
    'gives $id its expected result',
    ({ lines, expectedVerdict, firstViolation }) => {
      const [header, ...events] = lines as [TraceHeader, ...TraceEvent[]];
      const tracedEvents = events.map((event, index) => ({ event, line: index + 2 }));
      const result = checkTrace({ ...traceOf([]), header, events: tracedEvents }, 'log');
      expect([result.verdict, result.first?.rule]).toEqual([expectedVerdict, firstViolation?.rule]);
    },
  );
});
