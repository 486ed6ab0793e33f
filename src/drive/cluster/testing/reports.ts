/** Reports on single suites, for tests that run a part of the cluster test by themselves. */

import { conclude } from '../conclusion.js';
import type { ClusterHarness } from '../harness/harness.js';
import { type SuiteFacts, type SuiteWork, NO_SEARCH } from '../report/facts.js';
import type { ClusterReport } from '../report/report.js';
import type { ReportedFailure } from '../triage/failures.js';
import { gatherFacts } from '../triage/suite-facts.js';

/** Throws NodeFailure. */
export const reportOnSuite = (suite: SuiteFacts): ClusterReport =>
  conclude({ options: suite.options, suites: [suite], endedBy: suite.ending && suite });

/** The facts of a search that has made one simulated run. */
export const factsOfFailures = (
  harness: ClusterHarness,
  failures: readonly ReportedFailure[],
  work: Partial<SuiteWork> = {},
): SuiteFacts =>
  gatherFacts(harness, failures, { coverage: { ...NO_SEARCH, randomRuns: 1 }, ...work });

export const reportOnFailures = (...search: Parameters<typeof factsOfFailures>): ClusterReport =>
  reportOnSuite(factsOfFailures(...search));

/** Reports on a test that tells failures apart, and has a whole second suite with one more node. */
export const reportOnTwoSuites = (main: SuiteFacts, second: SuiteFacts): ClusterReport =>
  conclude({
    options: main.options,
    suites: [main, { ...second, purpose: 'second' }],
    sizes: {
      usual: main.options.nodes,
      hasExtraNode: true,
      hasSecondSuite: true,
      errors: new Map(),
    },
  });
