/** Reads the traces in a file one after another, as a stream of bytes. */

import { plural } from '../base/base.js';
import { FastPathReader } from './fast-path-reader.js';
import { type SourcePosition, TraceError, TraceSyntaxError, traceError } from './parse/errors.js';
import { type Line, type LineSkipper, LineSplitter, MAX_LINE_BYTES } from './parse/lines.js';
import { type JsonObject, CONVERT_HINT, isPlainText, parseLine } from './parse/parse.js';
import { showJson } from './parse/show.js';
import { resemblesTraceLine, unrecognisedFormatError } from './parse/unrecognised.js';
import { fieldOf } from './wire/field-names.js';
import {
  isExtensionKind,
  isUnknownKind,
  rejectMisspelledKind,
  describeUnknownKind,
} from './wire/kinds.js';
import { isMultiPaxos, isWholeLog } from './wire/profiles.js';
import {
  type TraceContext,
  LATEST_VERSION,
  TRACE_FORMAT,
  isKnownVersion,
  validateEvent,
  validateHeader,
  TRACE_VERSION,
} from './wire/validate.js';
import { COMMANDS_VERSION, isCommandKind, predatesCommands } from './wire/versions.js';
import type { TraceEvent, TraceHeader } from './wire/wire.js';

export interface TracedEvent {
  readonly line: number;
  readonly event: TraceEvent;
}

/**
 * An irregularity that does not prevent reading the rest of the trace. Strict mode treats it as an
 * error.
 */
export interface TraceWarning {
  /** Set only if the trace was joined from several files. */
  readonly file?: string;
  readonly line: number;
  readonly code: 'NEWER_VERSION' | 'UNKNOWN_KIND';
  /** Set if the warning is about lines of an unknown kind. */
  readonly ignored?: { readonly eventKind: string; readonly count: number };
  readonly message: string;
}

export interface Trace {
  readonly file: string;
  readonly header: TraceHeader;
  readonly headerLine: number;
  /** Set if the reader sees a cluster's schedule instead of a file: each event's step, or 0 at the start. */
  readonly steps?: readonly number[];
  /** The events in file order, excluding those of unknown kinds. */
  readonly events: readonly TracedEvent[];
  readonly warnings: readonly TraceWarning[];
  /**
   * In a per-node trace, the lines whose kind the checker ignores. Each still counts in its node's
   * event numbering (`i`).
   */
  readonly ignored?: readonly {
    readonly at: string;
    readonly i: number | string;
    readonly line: number;
  }[];
  /**
   * The original file and line of the header and of each event, if the trace was joined from
   * several files. The trace's line numbers are then indices into this list. For a long trace, the
   * list has holes at the lines that no report cites.
   */
  readonly places?: readonly Required<SourcePosition>[];
  /**
   * Set if the trace spans several rotated files, whose lines are numbered consecutively across the
   * files. In that case, the field `places` lists only the file names.
   */
  readonly segments?: readonly Segment[];
  /**
   * Set if the trace logged some events only partially and the checker inferred the omitted fields.
   */
  readonly supposed?: TraceAssumptions;
}

/** The assumptions that were made to complete partially logged events. */
export interface TraceAssumptions {
  /** True if the trace has a ballot whose proposed value no line states. */
  readonly values: boolean;
  /**
   * True if the checker dropped some promise events, because they may have reported votes that are
   * missing from the trace.
   */
  readonly promises: boolean;
  /** True if a guessed value may be all that lets a proposal end phase 1 without a quorum. */
  readonly earlyEnd?: boolean;
  /**
   * True if a different guess for the fields that the trace omits might let more of its events pass
   * the check.
   */
  readonly isOpen: boolean;
}

/**
 * The portion of a rotated trace that comes from one file: line `start` of the trace is line `line`
 * of `file`, and the following lines correspond one to one.
 */
export interface Segment extends Required<SourcePosition> {
  readonly start: number;
  /**
   * Set if paxcheck inserted this segment's lines to mark possibly missing events. The lines do not
   * exist in the file, so reports cite all of them at `line`.
   */
  readonly isInserted?: true;
}

export function positionInSegments(
  segments: readonly Segment[],
  lineNumber: number,
): Required<SourcePosition> {
  const { start, file, line, isInserted } =
    segments.filter((segment) => segment.start <= lineNumber).at(-1) ?? segments[0]!;
  return { file, line: isInserted ? line : line + lineNumber - start };
}

/** Returns the file and line that a line number of the trace refers to. */
export const positionInTrace = (
  { file, places, segments }: Pick<Trace, 'file' | 'places' | 'segments'>,
  line: number,
): Required<SourcePosition> =>
  segments === undefined ? (places?.[line] ?? { file, line }) : positionInSegments(segments, line);

export interface ReadLimits {
  /** The maximum length of a line in bytes, excluding its newline. Defaults to 1 MiB. */
  readonly lineBytes?: number;
  /** The maximum number of events in a trace that is held in memory. Defaults to 2,000,000. */
  readonly events?: number;
  /**
   * True if the input is still being written. It is then not an error if the last line is
   * incomplete, or if there are fewer events than the header declares.
   */
  readonly live?: boolean;
}

/** The default limit on the events of a trace that is held in memory. */
export const MAX_EVENTS = 2_000_000;

/**
 * The warnings and ignored lines of a trace, which are known once the whole trace has been read.
 */
export type TraceEnd = Pick<Trace, 'warnings' | 'ignored'>;

/** Receives the events of one trace as they are read. */
export interface TraceConsumer {
  readonly event: (event: TraceEvent, line: number) => void;
  readonly end: (end: TraceEnd) => void;
  /** True if each event needs its own copy of its values, which rules out the fast path. */
  readonly mayChangeEvents?: boolean;
  /** Skips lines without validating them. It must never skip a header. */
  readonly skip?: LineSkipper;
  /** Returns true to pause reading after the current event. */
  readonly shouldPause?: () => boolean;
  /**
   * Receives each line of an ignored kind in a per-node trace, because such a line still counts in
   * its node's event numbering (`i`).
   */
  readonly onIgnoredLine?: (at: string, i: number | string, line: number) => void;
}

/** Creates the consumer for a trace when its header has been read. */
export type TraceOpener = (
  context: TraceContext,
  position: Required<SourcePosition>,
) => TraceConsumer;

/**
 * Parses traces incrementally and passes their events on without storing them. Every method throws
 * a TraceError at the first invalid line.
 */
export class TraceReader {
  /** Describes what a live input still lacked at its end. */
  readonly unfinishedParts: string[] = [];
  private readonly splitter: LineSplitter;
  private readonly isLive: boolean;
  private trace: OpenTrace | undefined;

  constructor(
    private readonly file: string,
    private readonly openConsumer: TraceOpener,
    { lineBytes = MAX_LINE_BYTES, live = false }: ReadLimits = {},
  ) {
    this.isLive = live;
    const tryFastPath = (bytes: Uint8Array, start: number, lineNumber: number): number => {
      const { trace } = this;
      if (trace === undefined || trace.lineCount === trace.context.header.events) return 0;
      const event = trace.fastPath.read(bytes, start, lineNumber);
      if (event === null || trace.fastPath.nextLineStart - 1 - start > lineBytes) return 0;
      trace.lineCount += 1;
      trace.lastLine = lineNumber;
      trace.consumer.event(event, lineNumber);
      return trace.fastPath.nextLineStart;
    };
    this.splitter = new LineSplitter(
      {
        tryFastPath,
        skip: (...skipArguments) => this.trace?.consumer.skip?.(...skipArguments),
        shouldPause: () => this.trace?.consumer.shouldPause?.() === true,
        line: (line) => this.readLine(line),
      },
      file,
      lineBytes,
    );
  }

  /**
   * Returns the number of bytes consumed, which is the whole chunk unless the consumer pauses
   * reading.
   */
  push(chunk: Uint8Array): number {
    return this.splitter.push(chunk);
  }

  /** Signals the end of the input and closes the last trace. */
  end(): void {
    try {
      this.splitter.end();
    } catch (error) {
      // The writer may be in the middle of the last line.
      if (!this.isLive || !(error instanceof TraceSyntaxError)) throw error;
      this.unfinishedParts.push(`line ${error.location.line}, which is incomplete`);
    }
    if (this.trace === undefined)
      throw traceError(
        'EMPTY_FILE',
        { file: this.file, line: 1 },
        { expected: 'a header', got: 'an empty file', hint: HEADER_HINT },
      );
    closeTrace(this.trace, this.isLive);
    const missingCount = (this.trace.context.header.events ?? 0) - this.trace.lineCount;
    if (missingCount > 0)
      this.unfinishedParts.push(`${plural(missingCount, 'more event')} that the header declares`);
  }

  private parseFirstLine(line: Line): JsonObject {
    try {
      return parseLine(line, this.file);
    } catch (error) {
      if (!(error instanceof TraceError) || !isPlainText(line.text)) throw error;
      if (resemblesTraceLine(line.text)) throw error;
      throw unrecognisedFormatError('UNKNOWN_FORMAT', error.location, line.text);
    }
  }

  private readLine(line: Line): void {
    const data = this.trace === undefined ? this.parseFirstLine(line) : parseLine(line, this.file);
    const position = { file: this.file, line: line.number };
    if (fieldOf(data, 'format') !== undefined) {
      if (this.trace !== undefined) closeTrace(this.trace);
      this.trace = undefined;
      this.trace = openTrace(data, position, this.openConsumer);
    } else if (this.trace === undefined) {
      const isModelCheckerRun = 'states' in data || 'state' in data;
      if (!isModelCheckerRun && !resemblesTraceLine(line.text))
        throw unrecognisedFormatError('NO_HEADER', position, line.text);
      throw traceError('NO_HEADER', position, {
        expected: 'a header as the first line',
        got: showJson(data),
        hint: isModelCheckerRun ? CONVERT_HINT : HEADER_HINT,
      });
    } else {
      addEventLine(this.trace, line.text, data, position);
    }
  }
}

/**
 * Creates the consumer for a trace when its header has been read. The consumer passes its result to
 * `onDone`.
 */
export type TraceConsumerFactory<T> = (
  context: TraceContext,
  position: Required<SourcePosition>,
  onDone: (item: T) => void,
) => TraceConsumer;

/**
 * Yields the consumer's result for each trace of the input as soon as that trace ends. The input
 * must hold at least one trace. `file` names the input in error messages. Throws a TraceError at
 * the first invalid line, and rethrows errors of the input.
 */
export async function* consumeTraces<T>(
  input: AsyncIterable<Uint8Array>,
  file: string,
  createConsumer: TraceConsumerFactory<T>,
  limits: ReadLimits = {},
): AsyncGenerator<T> {
  const completedItems: T[] = [];
  const reader = new TraceReader(
    file,
    (context, position) => createConsumer(context, position, (item) => completedItems.push(item)),
    limits,
  );
  try {
    for await (const chunk of input) {
      reader.push(chunk);
      yield* completedItems.splice(0);
    }
    reader.end();
  } catch (error) {
    yield* completedItems.splice(0);
    throw error;
  }
  yield* completedItems;
}

/** Yields each trace of the input with all its events in memory. */
export const readTraces = (
  input: AsyncIterable<Uint8Array>,
  file: string,
  limits: ReadLimits = {},
): AsyncGenerator<Trace> =>
  consumeTraces<Trace>(
    input,
    file,
    (context, position, onDone) => ({
      ...collectTrace(context, position, limits.events ?? MAX_EVENTS, onDone),
      mayChangeEvents: true,
    }),
    limits,
  );

const USE_SLOTS_HINT =
  'if the trace has many decisions, use "profile": "multi" and add a "slot" ' +
  'to each event. "paxcheck check" reads such traces at any length; for others, raise --limit events=N';
const USE_FILES_HINT =
  'pass the files to "paxcheck check", which has no limit on the number of events';

/** Returns a consumer that collects a trace's events in memory and passes the trace to `onDone`. */
export function collectTrace(
  { header }: TraceContext,
  position: Required<SourcePosition>,
  maxEvents: number,
  onDone: (trace: Trace) => void,
): TraceConsumer {
  const events: TracedEvent[] = [];
  return {
    event: (event, line) => {
      if (events.length >= maxEvents) {
        const details = { expected: `at most ${maxEvents} events in a trace`, got: 'more' };
        throw traceError(
          'TOO_MANY_EVENTS',
          { ...position, line },
          {
            ...details,
            hint: isMultiPaxos(header) || isWholeLog(header) ? USE_FILES_HINT : USE_SLOTS_HINT,
          },
        );
      }
      events.push({ line, event });
    },
    end: ({ warnings, ignored = [] }) =>
      onDone({
        file: position.file,
        header,
        headerLine: position.line,
        events,
        warnings,
        ...(ignored.length > 0 && { ignored }),
      }),
  };
}

const HEADER_HINT =
  `start the file with a header line, {"format":"${TRACE_FORMAT}","version":"${TRACE_VERSION}",...}. ` +
  'spec/trace-format.md has an example';

interface KindOccurrences {
  readonly line: number;
  count: number;
}

interface OpenTrace {
  readonly context: TraceContext;
  readonly headerPosition: Required<SourcePosition>;
  readonly consumer: TraceConsumer;
  readonly fastPath: FastPathReader;
  readonly warnings: TraceWarning[];
  readonly ignored: { readonly at: string; readonly i: number | string; readonly line: number }[];
  /** For each unknown kind, the line of its first occurrence and the number of occurrences. */
  readonly unknownKinds: Map<string, KindOccurrences>;
  /** The number of lines after the header, including those of unknown kinds. */
  lineCount: number;
  lastLine: number;
}

function openTrace(
  data: JsonObject,
  position: Required<SourcePosition>,
  openConsumer: TraceOpener,
): OpenTrace {
  const context = validateHeader(data, position);
  const { version, complete } = context.header;
  const warnings: TraceWarning[] = [];
  if (!isKnownVersion(version)) {
    const message =
      `The trace has format version ${showJson(version)}, but this paxcheck supports ` +
      `versions up to "${LATEST_VERSION}". Newer features are not checked.`;
    warnings.push({ line: position.line, code: 'NEWER_VERSION', message });
  }
  for (const kind of complete) {
    if (!isUnknownKind(kind)) continue;
    rejectMisspelledKind(kind, version, { ...position, field: 'complete' });
    warnings.push({
      line: position.line,
      code: 'UNKNOWN_KIND',
      message: `The header field "complete" lists ${describeUnknownKind(kind)}.`,
    });
  }
  return {
    context,
    headerPosition: position,
    consumer: openConsumer(context, position),
    fastPath: new FastPathReader(),
    warnings,
    ignored: [],
    unknownKinds: new Map(),
    lineCount: 0,
    lastLine: position.line,
  };
}

function addEventLine(
  trace: OpenTrace,
  text: string,
  data: JsonObject,
  position: Required<SourcePosition>,
): void {
  const { events: announcedEvents } = trace.context.header;
  if (trace.lineCount === announcedEvents) {
    const details = {
      expected: `a header, or the end of the file, after ${announcedEvents} events`,
      got: showJson(data),
    };
    throw traceError('EVENTS_AFTER_END', position, {
      ...details,
      hint: 'correct or remove the "events" count in the header',
    });
  }
  trace.lineCount += 1;
  trace.lastLine = position.line;
  const kind = fieldOf(data, 'kind');
  if (
    typeof kind !== 'string' ||
    !(isUnknownKind(kind) || isCustomEvent(kind, data, trace, position))
  ) {
    if (isExtensionKind(kind)) recordIgnoredLine(trace, data, position);
    else {
      const event = validateEvent(data, trace.context, position);
      if (trace.consumer.mayChangeEvents !== true) trace.fastPath.learn(text, position.line, event);
      trace.consumer.event(event, position.line);
    }
    return;
  }
  recordIgnoredLine(trace, data, position);
  const occurrences = trace.unknownKinds.get(kind);
  if (occurrences !== undefined) {
    occurrences.count += 1;
    return;
  }
  rejectMisspelledKind(kind, trace.context.header.version, { ...position, field: 'kind' });
  trace.unknownKinds.set(kind, { line: position.line, count: 1 });
}

/**
 * Returns true if an older trace uses the name of a newer kind for an event of its own. That was
 * valid, and must stay so.
 */
function isCustomEvent(
  kind: string,
  data: JsonObject,
  { context }: OpenTrace,
  position: SourcePosition,
): boolean {
  if (!isCommandKind(kind) || !predatesCommands(context.header.version)) return false;
  try {
    validateEvent(data, context, position);
    return false;
  } catch (error) {
    if (!(error instanceof TraceError)) throw error;
    return true;
  }
}

/** Records only the node and sequence number of a line whose event kind the checker ignores. */
function recordIgnoredLine(
  { ignored, context, consumer }: OpenTrace,
  data: JsonObject,
  { line }: Required<SourcePosition>,
): void {
  const [at, i] = [fieldOf(data, 'at'), fieldOf(data, 'i')];
  const isIndex =
    (typeof i === 'number' && Number.isInteger(i) && i >= 0) ||
    (typeof i === 'string' && /^(0|[1-9][0-9]{0,127})$/.test(i));
  if (context.header.order !== 'per-node' || typeof at !== 'string' || !isIndex) return;
  if (consumer.onIgnoredLine === undefined) ignored.push({ at, i, line });
  else consumer.onIgnoredLine(at, i, line);
}

/** Ends the trace. Throws EVENTS_MISSING if it has fewer events than its header announces. */
function closeTrace(
  {
    context,
    headerPosition: position,
    consumer,
    warnings,
    ignored,
    unknownKinds,
    lineCount,
    lastLine,
  }: OpenTrace,
  isLive = false,
): void {
  const { header } = context;
  if (
    !isLive &&
    consumer.skip === undefined &&
    header.events !== undefined &&
    lineCount < header.events
  ) {
    const details = {
      expected: `${header.events} events after the header on line ${position.line}`,
      got: String(lineCount),
    };
    throw traceError(
      'EVENTS_MISSING',
      { ...position, line: lastLine },
      { ...details, hint: 'the file seems to be truncated after this line; copy it again' },
    );
  }
  const unknownKindWarnings = [...unknownKinds].map(
    ([kind, { line, count: occurrenceCount }]): TraceWarning => {
      const description = isCommandKind(kind)
        ? `an invalid ${showJson(kind)} event (write "version": "${COMMANDS_VERSION}" in the header to see the error)`
        : describeUnknownKind(kind);
      const message = `Ignored ${plural(occurrenceCount, 'line')} with ${description}.`;
      return {
        line,
        code: 'UNKNOWN_KIND',
        message,
        ignored: { eventKind: kind, count: occurrenceCount },
      };
    },
  );
  consumer.end({
    warnings: [...warnings, ...unknownKindWarnings],
    ...(ignored.length > 0 && { ignored }),
  });
}
