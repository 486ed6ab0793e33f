import fc from 'fast-check';
import { describe, expect, it, test } from 'vitest';
import { check } from '../../check/testing/harness.js';
import { traceIn } from '../../corpus/testing/stored-node.js';
import type { Trace } from '../../trace/trace.js';
import { writeTrace } from '../../trace/write.js';
import { EdnReader } from './edn.js';
import { readJepsenHistory } from './history.js';
import { isJepsenHistory, readSteps } from './steps.js';

async function* splitIntoChunks(
  text: string,
  ...chunkEnds: readonly number[]
): AsyncGenerator<Uint8Array> {
  const bytes = Buffer.from(text);
  const chunkBoundaries = [0, ...[...chunkEnds].sort((a, b) => a - b), bytes.length];
  for (let index = 1; index < chunkBoundaries.length; index++)
    yield await Promise.resolve(bytes.subarray(chunkBoundaries[index - 1], chunkBoundaries[index]));
}

const readRegisters = (text: string): Promise<readonly Trace[]> =>
  readJepsenHistory('history.edn', splitIntoChunks(text));

/** Returns, for each register, its key, its verdict and the location of its first violation. */
const checkHistory = async (text: string): Promise<string[]> =>
  (await readRegisters(text)).map((trace) => {
    const { verdict, first } = check(trace);
    return [
      trace.header.id,
      verdict,
      trace.events.find(({ line }) => line === first?.line)?.event.loc,
    ]
      .filter((part) => part !== undefined)
      .join(' ');
  });

/** A history with a stale read. The tests convert it to each format that Jepsen writes. */
const STALE_READ_EDN = `{:process 0, :type :invoke, :f :write, :value 1, :index 0}
{:process 0, :type :ok, :f :write, :value 1, :index 1}
{:process :nemesis, :type :info, :f :start, :value {:n1 #{"n2" "n3"}}}
{:process 1, :type :invoke, :f :cas, :value [1 2]}
{:process 1, :type :ok, :f :cas, :value [1 2]}
{:process 0, :type :invoke, :f :read, :value nil}
{:process 0, :type :ok, :f :read, :value 1}
`;
const STALE_READ_TEXT = STALE_READ_EDN.replace(
  /\{:process (\S+), :type (\S+), :f (\S+), :value (\[.*?\]|\{.*?\}\}?|[^,}]+).*/g,
  '$1\t$2\t$3\t$4',
);

describe('histories of one register', () => {
  test.each([
    ['a step a line', STALE_READ_EDN, 7],
    ['a vector', `[${STALE_READ_EDN}]`, 7],
    [
      'a list, with comments',
      `; from a test\n(${STALE_READ_EDN.replace('\n', ' ; a write\n')})`,
      8,
    ],
    ['records', STALE_READ_EDN.replaceAll('{:process', '#jepsen.history.Op{:process'), 7],
    ['history.txt', STALE_READ_TEXT, 7],
    [
      'a log of Jepsen',
      `2026-01-01 INFO [main] jepsen.core - Running\n${STALE_READ_TEXT.replace(/^/gm, 'INFO  jepsen.util - ')}`,
      8,
    ],
  ])('finds a stale read in this format: %s', async (_, text, line) => {
    expect(isJepsenHistory(text)).toBe(true);
    expect(await checkHistory(text)).toEqual([`unsafe history.edn:${line}`]);
    expect(
      await checkHistory(text.replace(/(:ok(?:, :f)?\s+:read(?:, :value)?\s+)1/, '$12')),
    ).toEqual(['conforms']);
  });

  it('treats a failed write as having no effect, and an indeterminate one as possibly applied', async () => {
    const historyWithOutcome = (type: string): string =>
      `0 :invoke :write 3\n0 ${type} :write :timed-out\n1 :invoke :read nil\n1 :ok :read 3\n`;
    expect([
      await checkHistory(historyWithOutcome(':info')),
      await checkHistory(historyWithOutcome(':fail')),
    ]).toEqual([['conforms'], ['unsafe history.edn:4']]);
  });

  it('accepts only nil or 0 as the initial value', async () => {
    for (const [readValue, verdict] of [
      ['nil', 'conforms'],
      ['0', 'conforms'],
      ['3', 'unsafe history.edn:2'],
    ])
      expect(await checkHistory(`1 :invoke :read nil\n1 :ok :read ${readValue}\n`)).toEqual([
        verdict,
      ]);
  });

  it('yields a trace that can be written and read back', async () => {
    for (const { header, events } of await readRegisters(STALE_READ_EDN))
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
  it('yields one trace for each key', async () => {
    const keyedHistory =
      '0 :invoke :write [:x 1]\n0 :ok :write [:x 1]\n1 :invoke :cas [:y [0 1]]\n1 :ok ' +
      ':cas [:y [0 1]]\n0 :invoke :read [:x nil]\n0 :ok :read [:x 2]\n';
    expect(await checkHistory(keyedHistory)).toEqual([':x unsafe history.edn:6', ':y conforms']);
  });

  it('treats pairs as values if reads are invoked without a key', async () => {
    expect(
      await checkHistory(
        '0 :invoke :write [1 2]\n0 :ok :write [1 2]\n1 :invoke :read nil\n1 :ok :read [1 2]\n',
      ),
    ).toEqual(['conforms']);
  });

  it('treats a transaction with one operation as that operation', async () => {
    const step = (type: string, value: string): string =>
      `{:process 0, :type ${type}, :f :txn, :value ${value}}\n`;
    expect(
      await checkHistory(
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

it('a history without clients is inconclusive', async () => {
  expect(await checkHistory('{:process :nemesis, :type :info, :f :start, :value nil}')).toEqual([
    'inconclusive',
  ]);
});

describe('invalid histories', () => {
  test.each([
    ['{:valid? false, :configs ({:type :ok})}'],
    ['{"format":"paxos-trace"}'],
    ['INFO listening on :8080'],
    ['[2026-01-01 10:00:00] INFO :ok'],
    [''],
  ])('%s is not detected as a history', (text) => expect(isJepsenHistory(text)).toBe(false));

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
  ])('reports %s at line %s for %j', async (code, line, text) => {
    const error = await readRegisters(text).then(
      () => null,
      (thrownError: unknown) => thrownError as { code: string; location: { line?: number } },
    );
    expect(error?.code).toBe(code);
    if (line !== undefined) expect(error!.location.line).toBe(line);
  });
});

it('parses equal EDN values to equal JSON', () => {
  const parseEdn = (text: string): unknown => new EdnReader(text).readValue();
  expect(
    parseEdn(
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
  for (const [a, b] of [
    ['#{1 2 :a}', '#{:a 2 1}'],
    ['{:a 1 "b" 2}', '{"b" 2, :a 1}'],
    ['#{{:a 1 :b 2}}', '#{{:b 2 :a 1}}'],
  ])
    expect(JSON.stringify(parseEdn(a!))).toBe(JSON.stringify(parseEdn(b!)));
});

it('reads a long history identically for any chunk boundaries (60 splits)', async () => {
  const stepsOf = async (input: AsyncIterable<Uint8Array>): Promise<object[]> => {
    const steps: object[] = [];
    for await (const batch of readSteps(input, 'history.edn')) steps.push(...batch);
    return steps;
  };
  for (const text of [`; é\n[${STALE_READ_EDN.repeat(250)}]`, STALE_READ_TEXT.repeat(400)]) {
    const unsplitSteps = await stepsOf(splitIntoChunks(text));
    expect(unsplitSteps.length % 6).toBe(0);
    expect(unsplitSteps.at(-1)).toMatchObject({
      line: text.trimEnd().split('\n').length - (text.endsWith(']') ? 1 : 0),
      f: ':read',
      value: 1,
    });
    await fc.assert(
      fc.asyncProperty(
        fc.array(fc.nat(Buffer.byteLength(text)), { maxLength: 4 }),
        async (chunkEnds) => {
          expect(await stepsOf(splitIntoChunks(text, ...chunkEnds))).toEqual(unsplitSteps);
        },
      ),
      { numRuns: 30 },
    );
  }
});
