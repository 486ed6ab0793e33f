import { Readable } from 'node:stream';
import { expect, it, test } from 'vitest';
import { randomNumbers } from '../base/random.js';
import { checkTrace } from '../check/pipeline.js';
import { readJepsenHistory } from './history.js';
import type { HistoryOptions } from './options.js';

const call = (request: string, type = 'ok', reply = request): string =>
  `1 :invoke :${request}\n1 :${type} :${reply}\n`;
const read = (value: string): string => call('read nil', 'ok', `read ${value}`);
const failure = (request: string, error: string): string =>
  call(request, 'fail', `${request} ${error}`);

/** Returns each key's verdict, with the line of its violation or the value that a pass assumed. */
async function judge(entries: readonly string[], options: HistoryOptions = {}): Promise<string[]> {
  const input = Readable.from([Buffer.from(entries.join(''))]);
  return (await readJepsenHistory('history.txt', input, options)).map((trace) => {
    const { verdict, first, evidence } = checkTrace(trace, 'log', { limits: options.limits });
    if (first !== undefined) return `${verdict} at ${first.line - 1}`;
    const assumption = evidence?.assumptions.find(({ kind }) => kind === 'initial-value');
    return assumption?.kind === 'initial-value' ? `${verdict} from ${assumption.value}` : verdict;
  });
}

const OBSERVED_WRITE = call('write 1') + read('1');

test.each([
  ':not-found',
  '[:not-found "no such session"]',
  '20',
  '[:precondition-failed "412"]',
  '[:temporarily-unavailable "no leader"]',
  ':key-does-not-exist',
])('takes the error %s for a sign of nil only before the first write', async (error) => {
  const refusal = failure('cas [7 8]', error);
  expect([
    await judge([read('0'), OBSERVED_WRITE, refusal, read('1')]),
    await judge([read('0'), OBSERVED_WRITE, refusal, read('0')]),
    await judge([read('0'), OBSERVED_WRITE, refusal], { initialValue: { value: null } }),
    await judge([refusal, read('0'), OBSERVED_WRITE]),
  ]).toEqual([['conforms from 0'], ['unsafe at 10'], ['unsafe at 2'], ['unsafe at 4']]);
});

test.each([
  ['a lost write', [read('0'), OBSERVED_WRITE, read('nil')], 'unsafe at 8'],
  [
    'a missing key',
    [read('0'), OBSERVED_WRITE, failure('read nil', ':key-does-not-exist')],
    'unsafe at 8',
  ],
  ['a late 0', [call('cas [nil 1]'), read('1'), read('0')], 'unsafe at 6'],
  ['0 after nil', [read('nil'), read('0'), OBSERVED_WRITE], 'unsafe at 4'],
])('reports the later of the two violations for %s', async (_, entries, result) => {
  expect(await judge(entries)).toEqual([result]);
});

test.each([
  ['nil', 'conforms from null'],
  ['0', 'conforms from 0'],
  ['5', 'unsafe at 4'],
])('judges a read of %s that overlaps the first write: %s', async (value, result) => {
  const overlap = `2 :invoke :read nil\n${call('write 1')}2 :ok :read ${value}\n`;
  const deletion = [call('write nil'), read('nil'), call('write 0'), read('0')];
  expect(await judge([overlap, ...deletion])).toEqual([result]);
});

test.each([
  ['nil', 'conforms from null'],
  ['0', 'conforms from 0'],
])('names the value %s if only an update of unknown outcome needs it', async (value, result) => {
  expect(await judge([call(`cas [${value} 1]`, 'info'), read('1')])).toEqual([result]);
});

it("infers each key's value from its own beginning", async () => {
  const key = (name: string, value: string): string[] => [
    call(`read [${name} nil]`, 'ok', `read [${name} ${value}]`),
    call(`write [${name} 1]`),
    call(`read [${name} nil]`, 'ok', `read [${name} 1]`),
    failure(`cas [${name} [7 8]]`, ':not-found'),
  ];
  const entries = [...key(':a', '0'), ...key(':b', 'nil')];
  expect(await judge(entries)).toEqual(['conforms from 0', 'conforms from null']);
  const missingKey = failure('cas [:c [7 8]]', ':key-does-not-exist');
  expect((await judge([...entries, missingKey]))[0]).toBe('unsafe at 2');
});

it('lets a register with versions start at 0', async () => {
  const entries = [
    call('read [nil nil]', 'ok', 'read [0 0]'),
    call('write [nil 1]', 'ok', 'write [1 1]'),
    failure('cas [nil [7 8]]', ':not-found'),
  ];
  expect([
    await judge([...entries, call('read [nil nil]', 'ok', 'read [1 1]')]),
    await judge([...entries, call('read [nil nil]', 'ok', 'read [nil nil]')]),
  ]).toEqual([['conforms from 0'], ['unsafe at 8']]);
});

/** Three clients make overlapping calls with arbitrary results. */
function generateHistory(seed: number): string[] {
  const nextRandom = randomNumbers(seed, 0);
  const pick = (...items: string[]): string => items[nextRandom() % items.length]!;
  const value = (): string => pick('nil', '0', '1');
  const requests = new Map<string, string>();
  return Array.from({ length: 10 }, () => {
    const client = pick('1', '2', '3');
    const request = requests.get(client);
    if (request === undefined) {
      requests.set(client, pick('read nil', `write ${value()}`, `cas [${value()} ${value()}]`));
      return `${client} :invoke :${requests.get(client)}\n`;
    }
    requests.delete(client);
    const reply = request === 'read nil' ? `read ${value()}` : request;
    return `${client} :${pick('ok', 'ok', 'ok', 'fail', 'info')} :${reply}\n`;
  });
}

it('explains as much as the better of nil and 0, unless it begins with nil (300 histories)', async () => {
  const lineOf = ([result]: string[]): number => Number(/at (\d+)/.exec(result!)?.[1] ?? Infinity);
  let zeroCount = 0;
  for (let seed = 1; seed <= 300; seed++) {
    const entries = generateHistory(seed);
    const withNil = lineOf(await judge(entries, { initialValue: { value: null } }));
    const withZero = lineOf(await judge(entries, { initialValue: { value: 0 } }));
    const firstUpdate = entries.findIndex((entry) => /:ok :(write|cas)/.test(entry));
    const beginning = firstUpdate === -1 ? entries : entries.slice(0, firstUpdate);
    const best = Math.max(withNil, withZero);
    const allowed = beginning.join('').includes(':ok :read nil') ? [withNil, best] : [best];
    expect(allowed, `seed ${seed}`).toContain(lineOf(await judge(entries)));
    if (withZero > withNil) zeroCount++;
  }
  expect(zeroCount).toBeGreaterThan(20);
});
