/** The error with which a cluster test ends if a node or its adapter fails. */

import type { Schedule } from '../../schedule/schedule.js';
import { DriverError } from '../adapter/error.js';
import type { Ending } from './report/facts.js';
import type { Shrinking } from './report/finding.js';
import type { ClusterReport } from './report/report.js';

export class NodeFailure extends DriverError {
  /** The schedule that led to the failure. */
  readonly schedule: Schedule;
  /** Absent if the failure was not shrunk, or did not recur. */
  readonly shrinking: Shrinking | undefined;
  /** Present if the test has findings, such as the failed assertion itself. */
  readonly report: ClusterReport | undefined;

  constructor(
    { error, schedule, shrinking }: Ending,
    report: ClusterReport,
    advice: readonly string[] = [],
  ) {
    super(error.code, error.message, error, [error.hint, ...advice].join(' '));
    this.schedule = schedule;
    this.shrinking = shrinking;
    this.report = report.findings.length > 0 ? report : undefined;
  }
}
