import { expect, test } from 'vitest';
import { repliesIn } from '../../../model/slots.js';
import { liftReplyFromSlot } from './slot-projection.js';

test.each([0, 1, 2])("lifting a reply from slot %i undoes the model's projection", (slot) => {
  const bounds = { values: 6, slots: 3 };
  for (const value of [0, 1])
    for (const reply of [
      { kind: 'accepted', ballot: 1, value },
      { kind: 'promise', ballot: 2, vote: { ballot: 1, value } },
    ] as const)
      expect(repliesIn(bounds, [liftReplyFromSlot(bounds, reply, slot)], slot)).toEqual([reply]);
});
