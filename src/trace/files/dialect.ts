/** What the extraction of a trace from a log file needs to know about the trace's format. */

import type { RawMember } from '../parse/members.js';

/** An object, or the `name=value` pairs, found anywhere in a line. */
export interface LogRecord {
  readonly members: readonly RawMember[];
  /** The object's text. It is undefined for pairs. */
  readonly json: string | undefined;
  readonly isWholeLine: boolean;
}

export interface TraceDialect {
  /** Matches the remains of a trace line, in the text outside complete objects. */
  readonly fragment: RegExp;
  /** Matches every text whose pairs may be a trace line. */
  readonly pairName: RegExp;
  /** True once a dropped record could have been an event. */
  readonly hasStarted: boolean;
  /** Returns the record as a trace line if it is meant as one, even an invalid one. */
  read(record: LogRecord): string | undefined;
  /** Like `read`, for a record that `read` refused and that has no trace line inside. */
  readDoubtful(record: LogRecord): string | undefined;
}
