import { describe, expect, it } from 'vitest';
import { logHeader } from '../testing/multi-paxos-simulator.js';
import { consumeTraces } from '../trace/trace.js';
import { withCompleteLogging } from '../trace/wire/fields.js';
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import { writeTrace } from '../trace/write.js';
import { type ReadTrace, createCheckingConsumer } from './read.js';
import { checkMultiPaxos, finishAll } from './testing/harness.js';
import type { CheckResult } from './types/result.js';

const EVENT_KINDS = ['prepare', 'promise', 'accept', 'accepted', 'decided'];

const phase1: TraceEvent[] = [
  { at: 'p1', kind: 'prepare', ballot: 1 },
  ...['a1', 'a2'].map((at): TraceEvent => ({ at, kind: 'promise', ballot: 1, votes: [] })),
];
const accept = (slot: number, value: string): TraceEvent => ({
  at: 'p1',
  kind: 'accept',
  ballot: 1,
  slot,
  value,
});
const decidedEvent = (slot: number, value: string): TraceEvent => ({
  at: 'l1',
  kind: 'decided',
  slot,
  value,
});

const strictConsumer = createCheckingConsumer('strict');

/** Returns the results of the traces that precede the file's first error, if it has one. */
async function checkFile(
  text: string,
  consumer = createCheckingConsumer('log'),
  chunkBytes = 2 ** 16,
): Promise<CheckResult[]> {
  const bytes = Buffer.from(text);
  const openFile = async function* (): AsyncGenerator<Uint8Array> {
    for (let start = 0; start < bytes.length; start += chunkBytes)
      yield bytes.subarray(start, start + chunkBytes);
  };
  const firstPasses: ReadTrace[] = [];
  try {
    for await (const firstPass of consumeTraces(openFile(), 'log', consumer))
      firstPasses.push(firstPass);
  } catch {
    // Ignore the read error: other tests cover how it is reported.
  }
  expect(firstPasses.map(({ replay }) => replay !== undefined)).toContain(true);
  return finishAll(firstPasses, openFile);
}

const serialize = (header: TraceHeader, events: readonly TraceEvent[]): string =>
  writeTrace({ ...header, events: events.length }, events);

describe('the second pass over a file', () => {
  const header = logHeader('', EVENT_KINDS);
  const violatingTrace = serialize(header, [...phase1, accept(0, 'x'), accept(0, 'y')]);
  const validTrace = serialize(header, [...phase1, accept(0, 'x')]);

  it.each([
    ['a line that is not JSON', 'nonsense\n'],
    ['an invalid header', '{"format":"paxos-trace"}\n'],
    [
      'a trace with an invalid event',
      `${serialize(header, phase1).replace(/,"events":\d+/, '')}{"at":"nobody","kind":"crash"}\n`,
    ],
    ['a truncated line', '{"format"'],
    [
      'a trace with fewer events than declared',
      serialize({ ...header, events: 9 }, phase1).replace('"events":3', '"events":9'),
    ],
  ])('checks the traces that precede %s', { tags: 'long' }, async (_name, malformedTail) => {
    for (const chunkBytes of [2 ** 16, 100]) {
      const results = await checkFile(
        `${violatingTrace}${validTrace}${violatingTrace}${malformedTail}`,
        createCheckingConsumer('log'),
        chunkBytes,
      );
      expect(results.map(({ first }) => first?.rule).slice(0, 2)).toEqual([
        'one-value-per-ballot',
        undefined,
      ]);
      expect(results[0]).toMatchObject({ verdict: 'unsafe', first: { line: 6 } });
    }
  });

  it('stops after the last trace that needs it', async () => {
    const firstPasses: ReadTrace[] = [];
    const text = Buffer.from(violatingTrace);
    for await (const firstPass of consumeTraces(
      (async function* () {
        yield text;
      })(),
      'log',
      createCheckingConsumer('log'),
    ))
      firstPasses.push(firstPass);
    const [result] = await finishAll(firstPasses, async function* () {
      yield text;
      expect.unreachable();
    });
    expect(result!.verdict).toBe('unsafe');
  });

  it('uses the same strict header as the first pass', async () => {
    // Slot 0 has no votes, because it was proposed after the cumulative votes.
    const events: TraceEvent[] = [
      ...phase1,
      accept(1, 'z'),
      ...['a1', 'a2'].map((at): TraceEvent => ({ at, kind: 'accepted', ballot: 1, upto: 1 })),
      accept(0, 'x'),
      decidedEvent(0, 'x'),
    ];
    const partialHeader = logHeader('', ['prepare', 'promise']);
    const [result] = await checkFile(serialize(partialHeader, events), strictConsumer);
    const referenceResult = checkMultiPaxos({
      file: 'log',
      header: withCompleteLogging(partialHeader),
      headerLine: 1,
      warnings: [],
      events: events.map((event, at) => ({ event, line: at + 2 })),
    });
    expect(referenceResult).toMatchObject({
      verdict: 'unsafe',
      first: { rule: 'decision-has-quorum', slot: 0 },
    });
    expect([result!.verdict, result!.findings]).toEqual([
      referenceResult.verdict,
      referenceResult.findings,
    ]);
  });
});
