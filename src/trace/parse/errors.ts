/**
 * Errors that leave a trace file without a verdict. A protocol violation in the recorded run is reported as a
 * finding, never as one of these errors. The error codes are part of the format and are listed in
 * spec/trace-format.md.
 */

import { toPrintable } from './show.js';

export const TRACE_ERROR_CODES = {
  TraceError: ['FILE_NOT_READABLE', 'NO_FILES', 'INTERNAL_ERROR'],
  TraceSyntaxError: [
    'INVALID_UTF8',
    'LINE_TOO_LONG',
    'TRACE_CUT',
    'INVALID_JSON',
    'NOT_AN_OBJECT',
    'TOO_DEEP',
    'FORBIDDEN_KEY',
    'DUPLICATE_KEY',
    'NUMBER_TOO_LARGE',
    'DAMAGED_ARCHIVE',
    'RECORD_DROPPED',
  ],
  TraceVersionError: ['UNKNOWN_VERSION', 'UNSUPPORTED'],
  TraceSchemaError: [
    'EMPTY_FILE',
    'NO_HEADER',
    'UNKNOWN_FORMAT',
    'MISSING_FIELD',
    'UNKNOWN_FIELD',
    'BAD_VALUE',
    'NOT_IN_PROFILE',
    'NO_ACCEPTOR',
    'LIMIT',
    'DUPLICATE_NODE',
    'DUPLICATE_MEMBER',
    'QUORUM_SIZE',
    'UNKNOWN_NODE',
    'WRONG_ROLE',
    'BALLOT_NOT_ALLOWED',
    'EVENTS_MISSING',
    'EVENTS_AFTER_END',
    'TOO_MANY_EVENTS',
    'HEADERS_DIFFER',
    'HEADER_AGAIN',
    'INDEX_TWICE',
    'INDEX_GAP',
  ],
} as const;

type ErrorName = keyof typeof TRACE_ERROR_CODES;
export type TraceErrorCode = (typeof TRACE_ERROR_CODES)[ErrorName][number];

/**
 * A position in the input. Lines and columns count from 1, and columns are in UTF-16 code units.
 * Without a line, it means the whole file.
 */
export interface SourcePosition {
  readonly file: string;
  readonly line?: number;
}

export interface TraceLocation extends SourcePosition {
  readonly column?: number;
  /** The path to the field, such as `votes[0].ballot`. */
  readonly field?: string;
}

/** The parts of an error message. Any text from the input must have been sanitized by show.ts. */
export interface ErrorDetails {
  readonly expected: string;
  readonly got: string;
  /** Tells the user how to fix the error. */
  readonly hint: string;
  /** Replaces `hint` for the author of an adapter, who writes no trace header. */
  readonly adapterHint?: string | undefined;
}

type Hints = Pick<ErrorDetails, 'hint' | 'adapterHint'>;

/** Returns hints that end `advice` with the place of a declaration. */
export const headerHints = (advice: string, adapterAdvice = advice): Hints => ({
  hint: `${advice} in the header`,
  adapterHint: `${adapterAdvice} among the declarations, which are a module's exports or a host's options`,
});

/** Returns hints that continue `start` with the declaration of a profile. */
export const profileHints = (start: string, profile: string): Hints =>
  headerHints(`${start} "profile": "${profile}"`, `${start} "profiles": ["${profile}"]`);

/** The base class of errors about trace files. `expected`, `got` and `hint` are safe to print. */
export class TraceError extends Error {
  override readonly name: ErrorName = 'TraceError';
  readonly expected: string;
  readonly got: string;
  readonly hint: string;
  readonly adapterHint?: string | undefined;

  constructor(
    readonly code: TraceErrorCode,
    readonly location: TraceLocation,
    { expected, got, hint, adapterHint }: ErrorDetails,
  ) {
    super(
      `${location.field === undefined ? '' : `field "${location.field}": `}expected ${expected}, got ${got}`,
    );
    this.expected = expected;
    this.got = got;
    this.hint = hint;
    this.adapterHint = adapterHint;
  }
}

/** The input is not well-formed lines of JSON. */
export class TraceSyntaxError extends TraceError {
  override readonly name = 'TraceSyntaxError';
}

/** The input is JSON but not a valid trace. */
export class TraceSchemaError extends TraceError {
  override readonly name = 'TraceSchemaError';
}

/** The input is a trace that this version of paxcheck cannot read. */
export class TraceVersionError extends TraceError {
  override readonly name = 'TraceVersionError';
}

const ERROR_CLASSES = {
  TraceError,
  TraceSyntaxError,
  TraceSchemaError,
  TraceVersionError,
} as const;

/** Creates an error of the class that the code belongs to. */
export function traceError(
  code: TraceErrorCode,
  location: TraceLocation,
  details: ErrorDetails,
): TraceError {
  const name = (Object.keys(ERROR_CLASSES) as ErrorName[]).find((candidate) =>
    (TRACE_ERROR_CODES[candidate] as readonly string[]).includes(code),
  )!;
  return new ERROR_CLASSES[name](code, location, details);
}

/** Returns true if the error is paxcheck's fault, and not the input's. */
export const isInternalError = ({ code }: { readonly code?: unknown }): boolean =>
  code === 'INTERNAL_ERROR';

/** The first sentence of each error. Maps, histories and imports share these codes with traces. */
const SUMMARIES: Readonly<Record<TraceErrorCode, string>> = {
  FILE_NOT_READABLE: 'The file cannot be read',
  NO_FILES: 'The folder contains no file in a known format',
  INTERNAL_ERROR: 'An internal error occurred',
  INVALID_UTF8: 'The file cannot be read as text',
  LINE_TOO_LONG: 'The line is too long',
  TRACE_CUT: 'The file ends in the middle of a line',
  INVALID_JSON: 'The syntax is invalid',
  NOT_AN_OBJECT: 'The input is not an object',
  TOO_DEEP: 'A value is nested too deeply',
  FORBIDDEN_KEY: 'An object has a forbidden key',
  DUPLICATE_KEY: 'An object has the same key twice',
  NUMBER_TOO_LARGE: 'A number is too large',
  DAMAGED_ARCHIVE: 'The compressed file is damaged',
  RECORD_DROPPED: 'The logging system dropped a record',
  UNKNOWN_VERSION: 'The format version is not supported',
  UNSUPPORTED: 'This input is not supported',
  EMPTY_FILE: 'The input contains no events',
  NO_HEADER: 'The header is missing',
  UNKNOWN_FORMAT: 'The file is not in the expected format',
  MISSING_FIELD: 'A required field is missing',
  UNKNOWN_FIELD: 'A field is unknown',
  BAD_VALUE: 'A value is invalid',
  NOT_IN_PROFILE: "The trace's profile does not allow this line",
  NO_ACCEPTOR: 'No node is an acceptor',
  LIMIT: 'The input exceeds a limit',
  DUPLICATE_NODE: 'Two nodes have the same id',
  DUPLICATE_MEMBER: 'A list has the same entry twice',
  QUORUM_SIZE: 'A quorum has an invalid size',
  UNKNOWN_NODE: 'The header does not declare this node',
  WRONG_ROLE: 'The node lacks the required role',
  BALLOT_NOT_ALLOWED: 'The ballot does not match the header',
  EVENTS_MISSING: 'The trace has fewer events than its header declares',
  EVENTS_AFTER_END: 'The trace has more events than its header declares',
  TOO_MANY_EVENTS: 'The input has too many events',
  HEADERS_DIFFER: 'The files of one run have different headers',
  HEADER_AGAIN: 'The header is repeated',
  INDEX_TWICE: 'Two events of a node have the same index',
  INDEX_GAP: 'An event of a node is missing',
};

/**
 * The `expected` text that marks an error about a file in an unknown format. Such an error has a
 * code for programs, but the code would not help people.
 */
export const EXPECTED_KNOWN_FORMAT = 'a trace or a log file in a known format';

const formatPosition = ({ file, line, column }: TraceLocation): string =>
  [toPrintable(file), line, column].filter((part) => part !== undefined).join(':');

/** Formats an error as three lines: position, summary and code; expected and actual; the hint. */
export function describeError({ code, location, expected, message, hint }: TraceError): string {
  const summary =
    expected === EXPECTED_KNOWN_FORMAT
      ? 'The format of this file is not recognised.'
      : `${SUMMARIES[code]}. [${code}]`;
  return `${formatPosition(location)}: ${summary}\n  ${message}\n  hint: ${hint}`;
}

/** Formats a parser warning as one line. */
export const describeWarning = (
  warning: SourcePosition & { readonly code: string; readonly message: string },
): string => `${formatPosition(warning)}: ${warning.message} [${warning.code}]`;
