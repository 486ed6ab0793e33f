import { expect, it } from 'vitest';
import { randomBelow, randomSequence } from '../../base/random.js';
import { ABSENT, RowMap } from './tables.js';

it.each([2, 4, 8] as const)(
  'a RowMap with %i slots per row agrees with a Map',
  { tags: 'long' },
  (slotsPerRow) => {
    const random = randomSequence(slotsPerRow);
    const map = new RowMap(slotsPerRow);
    const reference = new Map<string, number>();
    for (let value = 0; value < 2000; value++) {
      // The cubes leave gaps that take several doublings.
      const row = randomBelow(random, 30) ** 3;
      const key = randomBelow(random, 20);
      const expected = reference.get(`${row} ${key}`) ?? ABSENT;
      expect(map.get(row, key)).toBe(expected);
      if (expected !== ABSENT) continue;
      expect(map.add(row, key, value)).toBe(value);
      reference.set(`${row} ${key}`, value);
    }
  },
);
