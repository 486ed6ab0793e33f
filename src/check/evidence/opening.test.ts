import { expect, it } from 'vitest';
import { Opening } from './opening.js';

it.each([
  ['n1', 2, false],
  ['n2', 2, true],
  ['n1', 9, true],
])('a vote of n1 before the proposal of %s in slot %i skips ahead: %s', (at, slot, skips) => {
  const opening = new Opening({ beginningKinds: ['accept'], hasVotes: () => false });
  const entry = { ballot: 1, value: 'x', slot };
  opening.recordEvent({ ...entry, at, kind: 'accept', slot: 1 }, 1);
  opening.recordEvent({ ...entry, at: 'n1', kind: 'accepted' }, slot);
  opening.recordEvent({ ...entry, at, kind: 'accept' }, slot);
  expect(opening.skipsAhead).toBe(skips);
});
