/** The error with which a cluster test ends if a node or its adapter fails. */

import type { Schedule } from '../../../schedule/schedule.js';
import { DriverError } from '../../adapter/error.js';
import type { Shrinking } from '../shrink/shrink.js';
import type { ClusterReport } from './report.js';

export class NodeFailure extends DriverError {
  constructor(
    error: DriverError,
    /** The schedule that led to the failure. */
    readonly schedule: Schedule,
    /** Absent if the failure was not shrunk, or did not recur. */
    readonly shrinking?: Shrinking,
    /** Present if the test has findings, such as the failed assertion itself. */
    readonly report?: ClusterReport,
  ) {
    super(error.code, error.message, error, error.hint);
  }
}

export function endingIn(
  error: DriverError,
  schedule: Schedule,
  report: ClusterReport,
  shrinking?: Shrinking,
): NodeFailure {
  return new NodeFailure(
    error,
    schedule,
    shrinking,
    report.findings.length > 0 ? report : undefined,
  );
}
