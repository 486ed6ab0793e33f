/** Moves the counters of a run from a worker's harness to the harness of the main thread. */
import { increment } from '../../base/counts.js';
import { NO_COVERAGE, mergeCoverage } from './coverage.js';
import type { ClusterHarness } from './harness.js';

const SUMMED_FIELDS = [
  'lostLineCount',
  'encodedEntryCount',
  'commandlessEntryCount',
  'runCount',
  'stepCount',
  'livenessPhaseCount',
  'crashCount',
] as const;
const FIELDS = [
  ...SUMMED_FIELDS,
  'exercisedCounts',
  'skipReasons',
  'hasDecided',
  'reached',
] as const;

export type RunStatistics = Pick<ClusterHarness, (typeof FIELDS)[number]>;

export const statisticsOf = (harness: ClusterHarness): RunStatistics =>
  Object.fromEntries(FIELDS.map((field) => [field, harness[field]])) as RunStatistics;

/** Makes the harness count and behave like a new one, whose set-up would take longer than a run. */
export function resetHarness(harness: ClusterHarness): void {
  for (const field of SUMMED_FIELDS) harness[field] = 0;
  harness.exercisedCounts.clear();
  harness.skipReasons.clear();
  harness.hasDecided = false;
  harness.reached = NO_COVERAGE;
}

export function addStatistics(harness: ClusterHarness, statistics: RunStatistics): void {
  for (const field of SUMMED_FIELDS) harness[field] += statistics[field];
  for (const [rule, count] of statistics.exercisedCounts)
    increment(harness.exercisedCounts, rule, count);
  for (const reason of statistics.skipReasons) harness.skipReasons.add(reason);
  harness.hasDecided ||= statistics.hasDecided;
  harness.reached = mergeCoverage(harness.reached, statistics.reached);
}
