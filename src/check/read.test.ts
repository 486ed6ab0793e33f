import { describe, expect, it } from 'vitest';
import { logHeader } from '../corpus/log-run.js';
import { readEach } from '../trace/trace.js';
import { asComplete } from '../trace/wire/fields.js';
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import { writeTrace } from '../trace/write.js';
import { checkLog } from './testing/harness.js';
import type { ReadTrace } from './read.js';
import { keepChecked } from './read.js';
import { finishAll } from './testing/harness.js';
import type { CheckResult } from './types/result.js';

const KINDS = ['prepare', 'promise', 'accept', 'accepted', 'decided'];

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
const decided = (slot: number, value: string): TraceEvent => ({
  at: 'l1',
  kind: 'decided',
  slot,
  value,
});

const keepComplete = keepChecked('strict');

/** Of the logs that come before what is wrong with the file, if something is. */
async function resultsOf(
  text: string,
  keep = keepChecked('log'),
  chunk = 2 ** 16,
): Promise<CheckResult[]> {
  const bytes = Buffer.from(text);
  const again = async function* (): AsyncGenerator<Uint8Array> {
    for (let start = 0; start < bytes.length; start += chunk)
      yield bytes.subarray(start, start + chunk);
  };
  const reads: ReadTrace[] = [];
  try {
    for await (const read of readEach(again(), 'log', keep)) reads.push(read);
  } catch {
    // What is told of it elsewhere.
  }
  expect(reads.map(({ replay }) => replay !== undefined)).toContain(true);
  return finishAll(reads, again);
}

const textOf = (header: TraceHeader, events: readonly TraceEvent[]): string =>
  writeTrace({ ...header, events: events.length }, events);

describe('a file that is read again', () => {
  const header = logHeader('', KINDS);
  const wrong = textOf(header, [...phase1, accept(0, 'x'), accept(0, 'y')]);
  const whole = textOf(header, [...phase1, accept(0, 'x')]);

  it.each([
    ['a line that is no JSON', 'nonsense\n'],
    ['a header that is none', '{"format":"paxos-trace"}\n'],
    [
      'a log with a line that is none',
      `${textOf(header, phase1).replace(/,"events":\d+/, '')}{"at":"nobody","kind":"crash"}\n`,
    ],
    ['a cut end', '{"format"'],
    [
      'fewer events than announced',
      textOf({ ...header, events: 9 }, phase1).replace('"events":3', '"events":9'),
    ],
  ])('is judged as far as it was understood, before %s', async (_name, rest) => {
    for (const chunk of [2 ** 16, 100]) {
      const results = await resultsOf(`${wrong}${whole}${wrong}${rest}`, keepChecked('log'), chunk);
      expect(results.map(({ first }) => first?.rule).slice(0, 2)).toEqual([
        'one-value-per-ballot',
        undefined,
      ]);
      expect(results[0]).toMatchObject({ verdict: 'unsafe', first: { line: 6 } });
    }
  });

  it('is read no further than to the last log that is looked into', async () => {
    const reads: ReadTrace[] = [];
    const text = Buffer.from(wrong);
    for await (const read of readEach(
      (async function* () {
        yield text;
      })(),
      'log',
      keepChecked('log'),
    ))
      reads.push(read);
    const [result] = await finishAll(reads, async function* () {
      yield text;
      expect.unreachable();
    });
    expect(result!.verdict).toBe('unsafe');
  });

  it('is read as it was the first time, where more is taken for complete than it says', async () => {
    // Nobody voted in slot 0, for it was proposed after the votes for all slots so far.
    const events: TraceEvent[] = [
      ...phase1,
      accept(1, 'z'),
      ...['a1', 'a2'].map((at): TraceEvent => ({ at, kind: 'accepted', ballot: 1, upto: 1 })),
      accept(0, 'x'),
      decided(0, 'x'),
    ];
    const partial = logHeader('', ['prepare', 'promise']);
    const [result] = await resultsOf(textOf(partial, events), keepComplete);
    const whole = checkLog({
      file: 'log',
      header: asComplete(partial),
      headerLine: 1,
      warnings: [],
      events: events.map((event, at) => ({ event, line: at + 2 })),
    });
    expect(whole).toMatchObject({
      verdict: 'unsafe',
      first: { rule: 'decision-has-quorum', slot: 0 },
    });
    expect([result!.verdict, result!.findings]).toEqual([whole.verdict, whole.findings]);
  });
});
