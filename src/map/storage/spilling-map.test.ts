import { expect, it } from 'vitest';
import { randomBelow, randomSequence } from '../../base/random.js';
import { SpillingMap } from './spilling-map.js';

it.each([1, 7, 500])(
  'agrees with Map when it keeps %i recent entries in memory',
  { tags: 'long' },
  (capacity) => {
    const random = randomSequence(capacity);
    const map = new SpillingMap<{ step: number }>(capacity);
    const reference = new Map<string, number>();
    const actual: (number | undefined)[] = [];
    const expected: (number | undefined)[] = [];
    for (let step = 0; step < 8000; step++) {
      const key = `é\n${randomBelow(random, 2500)}`;
      const value = map.get(key);
      actual.push(value?.step);
      expected.push(reference.get(key));
      if (random() < 0.3) continue;
      if (value !== undefined && random() < 0.5) value.step = step;
      else map.set(key, { step });
      reference.set(key, step);
    }
    map.remove();
    expect(actual).toEqual(expected);
  },
);
