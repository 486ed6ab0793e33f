/** Ends a cluster test: records the runs of its findings, and returns its report or throws its error. */

import { DriverError } from '../adapter/error.js';
import { NodeFailure } from './node-failure.js';
import type { TestFacts } from './report/facts.js';
import type { ClusterFinding } from './report/finding.js';
import { adviseOnEdgeValue } from './report/next-steps.js';
import { recordedScheduleOf } from './report/recorded-schedule.js';
import { type ClusterReport, composeClusterReport } from './report/report.js';
import { listFindings, selectSuites } from './report/selection.js';
import { adviseOnFailingSize } from './report/sizes.js';

export const findingsOf = (test: TestFacts): ClusterFinding[] => listFindings(selectSuites(test));

/** `recorded` has the first findings of the test, after their final replays. */
export function withRecordings(test: TestFacts, recorded: readonly ClusterFinding[]): TestFacts {
  const findings = findingsOf(test);
  return { ...test, recordings: new Map(recorded.map((each, index) => [findings[index]!, each])) };
}

/** Throws NodeFailure if the error of a node or its adapter has ended the test. */
export function conclude(test: TestFacts): ClusterReport {
  const report = composeClusterReport(test);
  const { failed } = selectSuites(test);
  if (failed === undefined) return report;
  const ending = failed.suite.ending!;
  // The error of a further size may have no finding, under which its advice would stand.
  const needsSizeAdvice = failed.suite !== test.endedBy && failed.findings.length === 0;
  throw new NodeFailure(ending, report, [
    ...adviseOnEdgeValue(ending),
    ...(needsSizeAdvice ? [adviseOnFailingSize(ending.schedule.nodes, test.sizes!)] : []),
  ]);
}

/** Adds the findings so far, if there are any, to an adapter's error outside the suites. */
export function withFindingsSoFar(error: unknown, test: TestFacts): unknown {
  if (!(error instanceof DriverError) || test.suites.length === 0) return error;
  const report = composeClusterReport({ ...test, isAborted: true });
  const [first] = report.findings;
  if (first === undefined) return error;
  // An error between two runs has no actions that led to it.
  const schedule = { ...recordedScheduleOf(first, report), actions: [] };
  return new NodeFailure({ error, schedule }, report);
}
