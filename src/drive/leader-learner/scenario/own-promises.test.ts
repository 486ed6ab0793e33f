import { expect, test } from 'vitest';
import { promiseReporting } from './own-promises.js';
import { VALUES_IN_SLOT } from './values.js';

test('a promise reports the highest vote of each slot, wherever it stands in the list', () => {
  const highest = { ballot: 3, value: 1 };
  const inNextSlot = { ballot: 1, value: VALUES_IN_SLOT };
  const votes = [{ ballot: 1, value: 0 }, highest, inNextSlot, { ballot: 2, value: 0 }];
  expect(promiseReporting(4, votes).map(({ vote }) => vote)).toEqual([highest, inNextSlot]);
});
