import { expect, it } from 'vitest';
import { isContradictory } from './contradictions.js';

const header = {
  profile: 'multi',
  nodes: ['n1', 'n2', 'n3'].map((id) => ({ id, roles: ['acceptor', 'leader', 'learner'] })),
};
const decision = (value: string) => ({ at: 'n1', kind: 'decided', slot: 1, value });
const emptyPromise = (ballot: number) => ({ at: 'n1', kind: 'promise', ballot, votes: [] });
const entry = { at: 'n1', kind: 'accepted', slot: 1, ballot: 2, value: 'x' };

it.each([
  ['a decided value that was stored below a promise', [decision('x'), emptyPromise(3)], false],
  ['a vote for a decided value', [decision('x'), emptyPromise(2)], true],
  ['another value than the decided one', [decision('y'), emptyPromise(3)], true],
  ['an undecided value below a promise', [emptyPromise(3)], true],
])('judges a promise that leaves out %s', (_, before, isFault) => {
  expect(isContradictory({ header, events: [...before, entry, emptyPromise(5)] })).toBe(isFault);
});
