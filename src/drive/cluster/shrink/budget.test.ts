import { expect, test } from 'vitest';
import { CLUSTER_DEFAULTS } from '../options/options.js';
import { UserShrinkBudget } from './budget.js';

const budgetWith = (options = {}) =>
  new UserShrinkBudget({ ...CLUSTER_DEFAULTS, ...options }, () => {});

test('long trials end shrinking, and raising --shrink-runs lets it continue', () => {
  const budget = budgetWith();
  expect(budget.claimRun(150_000)).toBe(false);
  expect(budget.reachedLimit).toBe('shrink-runs');
  expect(budgetWith({ shrinkRuns: 10_000 }).claimRun(150_000)).toBe(true);
});
