import { Readable } from 'node:stream';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { check } from '../check/testing/harness.js';
import { sampleOf } from '../testing/sample.js';
import { readJepsenHistory } from './history.js';

type Entry = Readonly<Record<string, string | number | null>>;

/** Two writes and then a read, which is stale unless it returns 2. */
const entriesReading = (value: number): Entry[] => [
  { process: 0, type: 'invoke', f: 'write', value: 1 },
  { process: 0, type: 'ok', f: 'write', value: 1 },
  { process: 0, type: 'invoke', f: 'write', value: 2 },
  { process: 0, type: 'ok', f: 'write', value: 2 },
  { process: 1, type: 'invoke', f: 'read', value: null },
  { process: 1, type: 'ok', f: 'read', value },
];

const toEdn = (entry: Entry): string =>
  `{${Object.entries(entry)
    .map(([key, value]) => `:${key} ${value === null ? 'nil' : JSON.stringify(value)}`)
    .join(', ')
    .replace(/(:type|:f) "(\w+)"/g, '$1 :$2')}}`;

const FORMATS: Readonly<Record<string, (entries: readonly Entry[]) => string>> = {
  EDN: (entries) => entries.map(toEdn).join('\n'),
  'a JSON array': (entries) => JSON.stringify(entries),
  'JSON lines': (entries) => entries.map((entry) => JSON.stringify(entry)).join('\n'),
  'prefixed EDN': (entries) => entries.map((entry) => `INFO ${toEdn(entry)}\n`).join(''),
};

const STAMPS: readonly ((index: number) => Entry)[] = [
  (index) => ({ index }),
  (index) => ({ time: 10 * index }),
  (index) => ({ index, time: 10 * index }),
  (index) => ({ index, time: -1 }),
  (index) => ({ time: `170000000000000000${index}` }),
  (index) => ({ time: `2024-01-01T00:00:0${index}Z` }),
  (index) => ({ time: `2024-01-01T00:00:00.00000${index}Z` }),
];

async function verdictOf(text: string): Promise<string> {
  const [trace] = await readJepsenHistory('history', Readable.from([Buffer.from(text)]));
  return check(trace!).verdict;
}

/** Returns the stale history with its read's lines before those of the second write. */
function misorderedWith(stampOf: (index: number, position: number) => Entry): string {
  const entries = entriesReading(1);
  return FORMATS.EDN!(
    [0, 1, 4, 5, 2, 3].map((index, position) => ({
      ...entries[index],
      ...stampOf(index, position),
    })),
  );
}

describe('the order of a history', () => {
  it.each(sampleOf(1, Object.entries(FORMATS)))(
    'follows the stamps, not the lines, in %s',
    async (_, format) => {
      const permutations = fc.shuffledSubarray([0, 1, 2, 3, 4, 5], { minLength: 6 });
      await fc.assert(
        fc.property(
          permutations,
          fc.constantFrom(...STAMPS),
          fc.constantFrom(1, 2),
          async (permutation, stampOf, result) => {
            const entries = entriesReading(result);
            const lines = permutation.map((index) => ({ ...entries[index], ...stampOf(index) }));
            expect(await verdictOf(format(lines))).toBe(result === 2 ? 'conforms' : 'unsafe');
          },
        ),
        { seed: 1, numRuns: 40 },
      );
    },
  );

  it.each([
    ['after the write by :index', [0, 1, 2, 3, 4, 5], true, 'unsafe'],
    ['during the write by :index', [0, 1, 2, 4, 3, 5], true, 'conforms'],
    ['during the write by :time, without :index', [0, 1, 2, 3, 4, 5], false, 'conforms'],
  ])('judges a read of the old value that starts %s', async (_, order, hasIndex, verdict) => {
    const times = [10, 20, 30, 50, 40, 60];
    const entries = order.map((step, index) => ({
      ...entriesReading(1)[step],
      ...(hasIndex && { index }),
      time: times[index]!,
    }));
    expect(await verdictOf(FORMATS.EDN!(entries))).toBe(verdict);
  });

  it.each([
    ['the stamps disagree', misorderedWith((time, index) => ({ index, time }))],
    ['an index is missing', misorderedWith((index) => (index === 0 ? {} : { index }))],
    ['a time is missing', misorderedWith((time) => (time === 0 ? {} : { time }))],
    ['an index is repeated', misorderedWith((index) => ({ index: Math.max(1, index) }))],
    ['equal times decide it', misorderedWith((time) => ({ time: [0, 1, 2, 3, 1, 5][time]! }))],
    ['an entry is cut', `${misorderedWith((index) => ({ index }))}\n{:process`],
  ])('is refused if the lines are out of order and %s', async (_, text) => {
    await expect(verdictOf(text)).rejects.toThrow(/entries in real-time order/);
  });
});
