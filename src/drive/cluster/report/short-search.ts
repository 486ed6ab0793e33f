/** Says so if nodes whose bugs show only in rare disagreements pass after few runs. */

import type { Verdict } from '../../../../model/rules/rules.js';
import type { ClusterCoverage } from '../progress/coverage.js';
import { comparesOnlyDecisions, summarizeRules } from './rules.js';
import type { ClusterSuiteResults } from './suite-results.js';

/** So many runs find about nine in ten of such bugs (docs/reference/measurements.md). */
export const ENOUGH_RUNS = 300;

export const SHORT_SEARCH = '; so short a search misses many bugs';

export function isShortPass(
  { harness, failures, replayed, shardCount = 1, isSingleRun }: ClusterSuiteResults,
  { simulatedRuns }: ClusterCoverage,
  verdict: Verdict,
): boolean {
  if (verdict !== 'conforms' || replayed !== undefined || isSingleRun === true) return false;
  if (simulatedRuns >= Math.floor(ENOUGH_RUNS / shardCount)) return false;
  return (
    harness.hosts.caps.sockets === true || comparesOnlyDecisions(summarizeRules(harness, failures))
  );
}
