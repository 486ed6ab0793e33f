import { expect, test } from 'vitest';
import { type Simulate, medianStepsToDetection } from './detection.js';

/** Each run has ten steps, and seed s fails in run number `failingRuns[s - 1]`. */
const failingIn =
  (failingRuns: readonly number[]): Simulate =>
  (seed, runNumber) =>
    Promise.resolve({ steps: 10, hasFailed: runNumber === failingRuns[seed - 1] });

test.each([
  [[4, 0, Infinity], 50],
  [[Infinity, 2, 7, 0], 55],
  [[Infinity, 2, Infinity, 0], Infinity],
])('with failures in the runs %j, the median is %d steps', async (failingRuns, expected) => {
  expect(await medianStepsToDetection(failingIn(failingRuns), failingRuns.length, 1000)).toBe(
    expected,
  );
});
