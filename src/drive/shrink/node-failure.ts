import { DriverError } from '../adapter/error.js';
import type { Schedule } from '../cluster/schedule.js';

/** A failure of a node or its adapter, with the schedule that led to it. */
export class NodeFailure extends DriverError {
  constructor(
    { code, message, command, stderr, hint }: DriverError,
    readonly schedule: Schedule,
  ) {
    super(code, message, { stderr, ...(command !== undefined && { command }) }, hint);
  }
}
