import { expect, test } from 'vitest';
import { slotOf } from './message-format.js';

test.each([
  [{ kind: 'accept', ballot: 2, slot: 0 }, 0],
  [{ Accept: { slot_num: 7 } }, 7],
  [{ kind: 'promise', votes: [{ slot: 1 }, { slot: 2 }] }, undefined],
  ['accept 2 7', undefined],
])('the slot of the message %j is %s', (message, slot) => {
  expect(slotOf(message)).toBe(slot);
});
