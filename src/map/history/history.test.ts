import fc from 'fast-check';
import { describe, expect, it, test } from 'vitest';
import { check } from '../../check/testing/harness.js';
import { traceIn } from '../../corpus/stored-node.js';
import type { Trace } from '../../trace/trace.js';
import { writeTrace } from '../../trace/write.js';
import { EdnReader } from './edn.js';
import { registersIn } from './history.js';
import { isHistory, stepsIn } from './steps.js';

async function* pieces(text: string, ...ends: readonly number[]): AsyncGenerator<Uint8Array> {
  const bytes = Buffer.from(text);
  const cuts = [0, ...[...ends].sort((one, other) => one - other), bytes.length];
  for (let index = 1; index < cuts.length; index++)
    yield await Promise.resolve(bytes.subarray(cuts[index - 1], cuts[index]));
}

const registers = (text: string): Promise<readonly Trace[]> =>
  registersIn('history.edn', pieces(text));

/** Verdicts, and the places of the lines that are wrong. */
const judged = async (text: string): Promise<string[]> =>
  (await registers(text)).map((trace) => {
    const { verdict, first } = check(trace);
    return [
      trace.header.id,
      verdict,
      trace.events.find(({ line }) => line === first?.line)?.event.loc,
    ]
      .filter((part) => part !== undefined)
      .join(' ');
  });

/** A value that is read after it was replaced, in all the ways in which Jepsen writes it. */
const STALE = `{:process 0, :type :invoke, :f :write, :value 1, :index 0}
{:process 0, :type :ok, :f :write, :value 1, :index 1}
{:process :nemesis, :type :info, :f :start, :value {:n1 #{"n2" "n3"}}}
{:process 1, :type :invoke, :f :cas, :value [1 2]}
{:process 1, :type :ok, :f :cas, :value [1 2]}
{:process 0, :type :invoke, :f :read, :value nil}
{:process 0, :type :ok, :f :read, :value 1}
`;
const AS_TEXT = STALE.replace(
  /\{:process (\S+), :type (\S+), :f (\S+), :value (\[.*?\]|\{.*?\}\}?|[^,}]+).*/g,
  '$1\t$2\t$3\t$4',
);

describe('histories of one register', () => {
  test.each([
    ['a step a line', STALE, 7],
    ['a vector', `[${STALE}]`, 7],
    ['a list, with comments', `; from a test\n(${STALE.replace('\n', ' ; a write\n')})`, 8],
    ['records', STALE.replaceAll('{:process', '#jepsen.history.Op{:process'), 7],
    ['history.txt', AS_TEXT, 7],
    [
      'a log of Jepsen',
      `2026-01-01 INFO [main] jepsen.core - Running\n${AS_TEXT.replace(/^/gm, 'INFO  jepsen.util - ')}`,
      8,
    ],
  ])('%s', async (_, text, line) => {
    expect(isHistory(text)).toBe(true);
    expect(await judged(text)).toEqual([`unsafe history.edn:${line}`]);
    expect(await judged(text.replace(/(:ok(?:, :f)?\s+:read(?:, :value)?\s+)1/, '$12'))).toEqual([
      'conforms',
    ]);
  });

  it('what failed had no effect, and what nobody knows may have one', async () => {
    const after = (type: string): string =>
      `0 :invoke :write 3\n0 ${type} :write :timed-out\n1 :invoke :read nil\n1 :ok :read 3\n`;
    expect([await judged(after(':info')), await judged(after(':fail'))]).toEqual([
      ['conforms'],
      ['unsafe history.edn:4'],
    ]);
  });

  it('at first there is nothing, or a zero, and nothing else', async () => {
    for (const [found, verdict] of [
      ['nil', 'conforms'],
      ['0', 'conforms'],
      ['3', 'unsafe history.edn:2'],
    ])
      expect(await judged(`1 :invoke :read nil\n1 :ok :read ${found}\n`)).toEqual([verdict]);
  });

  it('is a trace that can be written and read', async () => {
    for (const { header, events } of await registers(STALE))
      expect(
        check(
          traceIn(
            writeTrace(
              header,
              events.map(({ event }) => event),
            ),
          ),
        ).verdict,
      ).toBe('unsafe');
  });
});

describe('histories of many registers', () => {
  it('have a trace for each key', async () => {
    const keyed =
      '0 :invoke :write [:x 1]\n0 :ok :write [:x 1]\n1 :invoke :cas [:y [0 1]]\n1 :ok :cas [:y [0 1]]\n0 :invoke :read [:x nil]\n0 :ok :read [:x 2]\n';
    expect(await judged(keyed)).toEqual([':x unsafe history.edn:6', ':y conforms']);
  });

  it('pairs are values where reads begin without a key', async () => {
    expect(
      await judged(
        '0 :invoke :write [1 2]\n0 :ok :write [1 2]\n1 :invoke :read nil\n1 :ok :read [1 2]\n',
      ),
    ).toEqual(['conforms']);
  });

  it('transactions of one operation are operations', async () => {
    const step = (type: string, value: string): string =>
      `{:process 0, :type ${type}, :f :txn, :value ${value}}\n`;
    expect(
      await judged(
        step(':invoke', '[[:w 5 1]]') +
          step(':ok', '[[:w 5 1]]') +
          step(':invoke', '[]') +
          step(':ok', '[]') +
          step(':invoke', '[[:r 5 nil]]') +
          step(':ok', '[[:r 5 nil]]'),
      ),
    ).toEqual(['5 unsafe history.edn:6']);
  });
});

it('without clients, nothing is put to the test', async () => {
  expect(await judged('{:process :nemesis, :type :info, :f :start, :value nil}')).toEqual([
    'inconclusive',
  ]);
});

describe('what is none', () => {
  test.each([
    ['{:valid? false, :configs ({:type :ok})}'],
    ['{"format":"paxos-trace"}'],
    ['INFO listening on :8080'],
    ['[2026-01-01 10:00:00] INFO :ok'],
    [''],
  ])('%s is not taken for a history', (text) => expect(isHistory(text)).toBe(false));

  test.each([
    ['BAD_VALUE', 1, '0 :invoke :append 3\n'],
    ['BAD_VALUE', 1, '{:process 0, :type :invoke, :f :txn, :value [[:r 1 nil] [:w 2 1]]}'],
    [
      'BAD_VALUE',
      2,
      '{:process 0, :type :invoke, :f :read, :value nil}\n{:process 1, :type :ok, :f :read, :value nil}',
    ],
    ['BAD_VALUE', 2, '{:process 0, :type :invoke, :f :read, :value nil}\n{:a}'],
    ['BAD_VALUE', 2, '{:process 0, :type :invoke, :f :read, :value nil}\n]'],
    ['BAD_VALUE', 1, `{:value ${'['.repeat(70)}`],
    [
      'TRACE_CUT',
      2,
      '{:process 0, :type :invoke, :f :read, :value nil}\n{:process 0, :type :ok, :f',
    ],
    ['TRACE_CUT', undefined, '[{:process 0, :type :invoke, :f :read, :value nil}'],
  ])('%s, line %s: %j', async (code, line, text) => {
    const error = await registers(text).then(
      () => null,
      (thrown: unknown) => thrown as { code: string; location: { line?: number } },
    );
    expect(error?.code).toBe(code);
    if (line !== undefined) expect(error!.location.line).toBe(line);
  });
});

it('EDN: equal values are equal JSON', () => {
  const read = (text: string): unknown => new EdnReader(text).value();
  expect(
    read(
      '[nil true -7 +7 1.5 9007199254740993 "a\\n\\u0041" :k/x sym \\( #_ 3 #inst "2020" (1, 2)]',
    ),
  ).toEqual([
    null,
    true,
    -7,
    7,
    1.5,
    '9007199254740993',
    'a\nA',
    ':k/x',
    'sym',
    '\\(',
    '2020',
    [1, 2],
  ]);
  for (const [one, other] of [
    ['#{1 2 :a}', '#{:a 2 1}'],
    ['{:a 1 "b" 2}', '{"b" 2, :a 1}'],
    ['#{{:a 1 :b 2}}', '#{{:b 2 :a 1}}'],
  ])
    expect(JSON.stringify(read(one!))).toBe(JSON.stringify(read(other!)));
});

it('a long one is read the same wherever its pieces end (60 ways)', async () => {
  const stepsOf = async (input: AsyncIterable<Uint8Array>): Promise<object[]> => {
    const found: object[] = [];
    for await (const some of stepsIn(input, 'history.edn')) found.push(...some);
    return found;
  };
  for (const text of [`; é\n[${STALE.repeat(250)}]`, AS_TEXT.repeat(400)]) {
    const whole = await stepsOf(pieces(text));
    expect(whole.length % 6).toBe(0);
    expect(whole.at(-1)).toMatchObject({
      line: text.trimEnd().split('\n').length - (text.endsWith(']') ? 1 : 0),
      f: ':read',
      value: 1,
    });
    await fc.assert(
      fc.asyncProperty(
        fc.array(fc.nat(Buffer.byteLength(text)), { maxLength: 4 }),
        async (ends) => {
          expect(await stepsOf(pieces(text, ...ends))).toEqual(whole);
        },
      ),
      { numRuns: 30 },
    );
  }
});
