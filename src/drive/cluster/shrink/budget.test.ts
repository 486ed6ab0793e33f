import { expect, onTestFinished, test, vi } from 'vitest';
import { CLUSTER_DEFAULTS } from '../options.js';
import { UserShrinkBudget } from './budget.js';

const budgetWith = (options = {}) =>
  new UserShrinkBudget({ ...CLUSTER_DEFAULTS, ...options }, () => {});

test('time ends shrinking only if the user has limited it', () => {
  const clock = vi.spyOn(performance, 'now').mockReturnValue(0);
  onTestFinished(() => clock.mockRestore());
  const budgets = [budgetWith(), budgetWith({ shrinkSeconds: 60 })];
  clock.mockReturnValue(600_000);
  expect(budgets.map((budget) => budget.claimRun(0))).toEqual([true, false]);
});

test('long trials end shrinking, and raising --shrink-runs lets it continue', () => {
  const budget = budgetWith();
  expect(budget.claimRun(150_000)).toBe(false);
  expect(budget.reachedLimit).toBe('shrink-runs');
  expect(budgetWith({ shrinkRuns: 10_000 }).claimRun(150_000)).toBe(true);
});
