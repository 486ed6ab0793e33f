import { expect, test } from 'vitest';
import { nearestMessage } from './similarity.js';

test.each([
  ['objects', (kind: string, slot: number): unknown => ({ kind, ballot: 1, slot })],
  ['text', (kind: string, slot: number): unknown => `${kind} ballot 1 slot ${slot}`],
])('prefers an equal message, then the same kind with other numbers (%s)', (_, encode) => {
  const wanted = { message: encode('accept', 7) };
  const [otherKind, otherSlot, equal] = [
    { message: encode('commit', 7) },
    { message: encode('accept', 3) },
    { ...wanted },
  ];
  expect(nearestMessage(wanted, [otherKind, otherSlot, equal], 0)).toBe(equal);
  expect(nearestMessage(wanted, [otherKind, otherSlot], 0)).toBe(otherSlot);
  expect(nearestMessage(wanted, [{ message: 'ping' }], 0.6)).toBeUndefined();
});
