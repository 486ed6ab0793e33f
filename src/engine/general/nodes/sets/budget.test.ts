import { expect, it } from 'vitest';
import { budgetFor, type Standing } from './budget.js';
import { COSTS } from './work.js';

/** The work of sets that are far ahead, as a share of the ordinary search's. */
function shareAfter(states: number, changes: Partial<Standing> = {}): number {
  const ordinaryWork = states * COSTS.state;
  const standing = { ordinaryWork, lead: 1e6, callsOfSets: 0, limitUsed: 0, ...changes };
  const { free, earned } = budgetFor(standing);
  return Math.max(free, earned) / ordinaryWork;
}

it('adds a quarter to a long search, however far ahead the sets are', () => {
  expect(shareAfter(5e6)).toBe(0.25);
  expect(shareAfter(1e9, { callsOfSets: 1e9, limitUsed: 0.9 })).toBe(0.25);
});

it('adds a tenth if the sets are behind', () => {
  for (const states of [2e4, 2e5, 2e7]) expect(shareAfter(states, { lead: 0.1 })).toBeCloseTo(0.1);
});

it('gives a head start once no shallow violation is found, or at the state limit', () => {
  expect(shareAfter(20_000)).toBeLessThan(0.5);
  expect(shareAfter(150_000)).toBe(8);
  for (const states of [2e4, 2e7]) expect(shareAfter(states, { limitUsed: 1 })).toBe(8);
});
