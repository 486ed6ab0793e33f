import { expect, it } from 'vitest';
import { RandomChoices } from '../../base/random-choices.js';
import { Keys } from './keys.js';

it('retires a key only after a read that began once the last fault had healed', () => {
  let keyCount = 0;
  const keys = new Keys(1, () => keyCount++);
  const random = new RandomChoices(1, 0);
  const key = keys.pick(random);
  while (keys.pick(random) === key) key.operationCount++;
  expect(keys.takeFinishedKeys(false)).toEqual([]);
  key.readEpoch = keys.epoch;
  expect(keys.takeFinishedKeys(true)).toEqual([]);
  keys.epoch++;
  expect(keys.takeFinishedKeys(false)).toEqual([]);
  key.readEpoch = keys.epoch;
  expect(keys.takeFinishedKeys(false)).toEqual([key]);
  expect(keys.allKeys()).not.toContain(key);
});
