import { expect, it } from 'vitest';
import { ValueIds } from './values.js';

it('gives a recurring value the id that it gives any other', () => {
  const values = [
    null,
    0,
    '0',
    [],
    {},
    [0],
    { 0: 0 },
    [0, 0],
    [[1]],
    { a: 1 },
    { a: 2 },
    { a: 1, b: 1 },
    { b: 1, a: 1 },
    { a: 1, b: undefined },
  ];
  for (const earlier of values)
    for (const value of values) {
      const ids = new ValueIds<unknown>(false);
      ids.idOfRecurring(earlier);
      expect(ids.idOfRecurring(structuredClone(value))).toBe(ids.idOf(value));
      expect(() => ids.idOfRecurring(new Set())).toThrow('plain data');
    }
});
