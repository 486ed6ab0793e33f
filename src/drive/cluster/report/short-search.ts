/** Says so if nodes whose bugs show only in rare disagreements pass after few runs. */

import type { Verdict } from '../../../../model/rules/rules.js';
import type { SuiteFacts } from './facts.js';
import { comparesOnlyDecisions, summarizeRules } from './rules.js';

/** So many runs find about nine in ten of such bugs (docs/reference/measurements.md). */
export const ENOUGH_RUNS = 300;

export const SHORT_SEARCH = '; so short a search misses many bugs';

export function isShortPass(suite: SuiteFacts, verdict: Verdict): boolean {
  const { hello, reached, replayed, shardCount = 1, isSingleRun } = suite;
  if (verdict !== 'conforms' || replayed !== undefined || isSingleRun === true) return false;
  if (reached.simulatedRuns >= Math.floor(ENOUGH_RUNS / shardCount)) return false;
  return hello.caps?.sockets === true || comparesOnlyDecisions(summarizeRules(suite));
}
