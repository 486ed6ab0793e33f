/**
 * Errors in the format of a trace file. A protocol violation in the recorded run is reported as a
 * finding, never as one of these errors. The error codes are part of the format and are listed in
 * spec/trace-format.md.
 */
import { showText } from './show.js';

export const TRACE_ERROR_CODES = {
  TraceError: ['FILE_NOT_READABLE', 'NO_FILES'],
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
}

/** The base class of errors about trace files. `expected`, `got` and `hint` are safe to print. */
export class TraceError extends Error {
  override readonly name: ErrorName = 'TraceError';
  readonly expected: string;
  readonly got: string;
  readonly hint: string;

  constructor(
    readonly code: TraceErrorCode,
    readonly location: TraceLocation,
    { expected, got, hint }: ErrorDetails,
  ) {
    super(
      `${location.field === undefined ? '' : `field "${location.field}": `}expected ${expected}, got ${got}`,
    );
    this.expected = expected;
    this.got = got;
    this.hint = hint;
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

/**
 * Formats an error as two lines: `log.ndjson:17: TraceSchemaError BALLOT_NOT_ALLOWED: field
 * "ballot": expected ..., got ...`, then the hint.
 */
export function describeError(error: TraceError): string {
  const { file, line, column } = error.location;
  const position = [showText(file), line, column].filter((part) => part !== undefined).join(':');
  return `${position}: ${error.name} ${error.code}: ${error.message}\n  hint: ${error.hint}`;
}
