import { expect, it } from 'vitest';
import { randomBelow, randomSequence } from '../../base/random.js';
import { sampleOf } from '../../testing/sample.js';
import { Sorter } from './sorter.js';

it.each(
  sampleOf(1, [
    [0, 100],
    [50, 1],
    [3000, 500],
    [8000, 40_000],
    [3000, Infinity],
  ]),
)('sorts %i items stably with a buffer of %d characters', (count, bufferLength) => {
  const random = randomSequence(count);
  const entries = Array.from(
    { length: count },
    (_, index) => [`é\n${randomBelow(random, 40)}`, index] as const,
  );
  const sorter = new Sorter<number>(bufferLength);
  for (const [key, item] of entries) sorter.add(key, item);
  expect([...sorter.drain()]).toEqual(entries.sort(([a], [b]) => Number(a > b) - Number(a < b)));
});
