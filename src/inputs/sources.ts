/** The kinds of source that a check reads. */

import type { InputSummary } from '../report/formats/inputs.js';
import type { TraceSourceFile } from '../trace/files/files.js';
import type {
  ErrorDetails,
  TraceError,
  TraceErrorCode,
  TraceLocation,
} from '../trace/parse/errors.js';

/** An input error or internal error, as plain data that can be sent between threads. */
export interface InputFailure {
  readonly kind: 'misread';
  readonly code: TraceErrorCode;
  readonly location: TraceLocation;
  readonly finding: ErrorDetails;
  /** True if the error concerns one complete trace, so that the rest of the file is still read. */
  readonly isConfinedToTrace?: true;
}

export const toInputFailure = ({
  code,
  location,
  expected,
  got,
  hint,
}: TraceError): InputFailure => ({
  kind: 'misread',
  code,
  location,
  finding: { expected, got, hint },
});

/** A history file that has not been opened yet. */
export interface HistoryFile {
  readonly kind: 'history';
  readonly file: string;
}

/**
 * Files that were read or skipped, to be listed in the report's input summary. This kind of source
 * contains no events to check.
 */
export interface InputEntries extends Partial<InputSummary> {
  readonly kind: 'inputs';
}

export type CheckSource = TraceSourceFile | InputFailure | HistoryFile | InputEntries;
