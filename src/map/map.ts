/**
 * Converts an implementation's existing log files to traces, using a log map: a set of rules that
 * turn log lines into events (parsed by map-file.ts; see docs/reference/maps.md).
 *
 * records.ts splits a log file into records, interpreter.ts turns the records into events,
 * mapping-pass.ts tracks state across files, and trace-lines.ts writes the trace. The built-in maps
 * are in maps/, with synthetic log files in samples/. built-in-maps.ts detects which built-in map
 * fits a log file, and propose/ drafts a new map.
 */
import { traceError } from '../trace/parse/errors.js';
import { showJson, showText } from '../trace/parse/show.js';
import { runWithTimeout } from './timeout-node.js';
import type { MapInterpreter, MappedEvent, RecordMatches, RecordResult } from './interpreter.js';
import type { LineRule, LogMap } from './map-file.js';
import type { LogFile, TraceFacts } from './mapping-pass.js';
import { MappingPass } from './mapping-pass.js';
import type { LogRecord } from './records.js';
import { readRecords } from './records.js';
import { mappedTraceLines } from './trace-lines.js';
import { sortBallotNames } from './ballots.js';

export type { LogFile } from './mapping-pass.js';

/** The traces produced from the log files, with statistics about the mapping. */
export interface MappingResult {
  /** The events of each trace, by trace key. */
  readonly traces: ReadonlyMap<string, readonly MappedEvent[]>;
  readonly recordCount: number;
  readonly events: number;
  /** The number of log records that each rule of the map matched. */
  readonly matchCounts: ReadonlyMap<LineRule, number>;
  /**
   * For each capture group name, the number of log records that could not be converted to events
   * because no line had yet supplied a value for that name.
   */
  readonly missingCaptureCounts: ReadonlyMap<string, number>;
  /** The number of log records that might be events but cannot be read, grouped by the reason. */
  readonly unreadableCountByReason: ReadonlyMap<string, number>;
  readonly traceSummaryOf: (key: string) => TraceFacts;
}

/**
 * The time limit for matching a batch of log records against a map's patterns. Patterns without
 * catastrophic backtracking handle thousands of lines in this time.
 */
const MATCH_TIMEOUT_MS = 1000;
const MAX_EVENTS = 2_000_000;

/**
 * Converts log files to events in memory. `onRecord` is called with the result of each log record.
 * Throws a TraceError with the file and line if a log file or the log map is invalid.
 */
export async function mapLogs(
  map: LogMap,
  logs: AsyncIterable<LogFile>,
  onRecord?: (file: string, record: LogRecord, result: RecordResult) => void,
): Promise<MappingResult> {
  const traces = new Map<string, MappedEvent[]>();
  const matchCounts = new Map<LineRule, number>(map.lines.map((rule) => [rule, 0]));
  let recordCount = 0;
  const pass = new MappingPass(map, (key, events) => {
    const trace = traces.get(key);
    if (trace === undefined) traces.set(key, [...events]);
    else trace.push(...events);
  });
  for await (const log of logs) {
    const { file, input } = log;
    const interpreter = pass.openFile(log);
    const onResult = (record: LogRecord, result: RecordResult): void => {
      recordCount++;
      onRecord?.(file, record, result);
      for (const rule of result.rules) matchCounts.set(rule, matchCounts.get(rule)! + 1);
      pass.addResult(result);
    };
    for await (const batch of readRecords(input, map, file))
      interpretRecords(sortRecords(batch, map, file), interpreter, onResult, map, file);
    if (pass.events > MAX_EVENTS)
      throw traceError(
        'TOO_MANY_EVENTS',
        { file },
        {
          expected: `log files with at most ${MAX_EVENTS} events`,
          got: 'more',
          hint: 'Try the map on the start of the log file. "paxcheck check --map" can read longer log files.',
        },
      );
  }
  pass.finish();
  const { events, missingCaptureCounts, unreadableCountByReason } = pass;
  const traceSummaryOf = (key: string): TraceFacts => pass.traceSummaryOf(key);
  return {
    traces,
    recordCount,
    events,
    matchCounts,
    missingCaptureCounts,
    unreadableCountByReason,
    traceSummaryOf,
  };
}

/**
 * Interprets the records and passes each result to `onResult`. Throws a TraceError if matching one
 * record takes more than a second.
 */
export function interpretRecords(
  records: readonly LogRecord[],
  interpreter: MapInterpreter,
  onResult: (record: LogRecord, result: RecordResult) => void,
  map: LogMap,
  file: string,
): void {
  const matches = matchWithTimeout(records, interpreter, map, file);
  for (const [index, record] of records.entries()) {
    try {
      onResult(record, interpreter.interpret(record, matches[index]));
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      throw traceError(
        'BAD_VALUE',
        { file, line: record.line },
        {
          expected: `an integer for the arithmetic in the map ${map.name}`,
          got: showText(error.message),
          hint: 'Capture only the number, as in %{int:slot}.',
        },
      );
    }
  }
}

/**
 * Matches the records against the map's patterns under a timeout. Only this matching step is safe
 * to interrupt, because it has no side effects.
 */
function matchWithTimeout(
  records: readonly LogRecord[],
  interpreter: MapInterpreter,
  map: LogMap,
  file: string,
): readonly RecordMatches[] {
  const matches: RecordMatches[] = [];
  const matchUpTo = (endIndex: number) => (): void => {
    for (let recordIndex = matches.length; recordIndex < endIndex; recordIndex++)
      matches[recordIndex] = interpreter.matchRecord(records[recordIndex]!);
  };
  while (matches.length < records.length) {
    if (runWithTimeout(matchUpTo(records.length), MATCH_TIMEOUT_MS)) break;
    // The machine may just have been busy, so retry the interrupted record with the full time
    // limit.
    const recordIndex = matches.length;
    if (
      recordIndex === records.length ||
      runWithTimeout(matchUpTo(recordIndex + 1), MATCH_TIMEOUT_MS)
    )
      continue;
    const { line, text } = records[recordIndex]!;
    throw traceError(
      'LIMIT',
      { file, line },
      {
        expected: `a line that the map ${map.name} can match within one second`,
        got: showJson(text.slice(0, 80)),
        hint:
          'Nested repetition, such as (a+)+, causes catastrophic backtracking. ' +
          'Rewrite the pattern without it.',
      },
    );
  }
  return matches;
}

/** Returns the records sorted by the field that the map names in `sort`. */
export function sortRecords(
  records: readonly LogRecord[],
  { source: { sort } }: LogMap,
  file: string,
): readonly LogRecord[] {
  // Plain-text records have no fields to sort by. Their events are sorted later, by a captured
  // value.
  if (sort === undefined || records.every(({ fields }) => fields[sort] === undefined))
    return records;
  const recordWithoutKey = records.find(({ fields }) => fields[sort] === undefined);
  if (recordWithoutKey !== undefined)
    throw traceError(
      'BAD_VALUE',
      { file, line: recordWithoutKey.line },
      {
        expected: `a value in the map's sort field "${sort}"`,
        got: 'no value',
        hint: 'Remove "sort" from the map if the log file is already in order.',
      },
    );
  const ranks = new Map(
    sortBallotNames(new Set(records.map(({ fields }) => fields[sort]!)), 'moments').map(
      (name, rank) => [name, rank],
    ),
  );
  return [...records].sort((a, b) => ranks.get(a.fields[sort]!)! - ranks.get(b.fields[sort]!)!);
}

const ENCODER = new TextEncoder();

/** Yields the mapped traces as the bytes of one trace file. */
export async function* asTraceFile(
  { traces, traceSummaryOf }: MappingResult,
  map: LogMap,
): AsyncGenerator<Uint8Array> {
  for (const [key, events] of [...traces].sort(([a], [b]) => (a < b ? -1 : 1)))
    yield* encodeLines(mappedTraceLines(events, map.source, traceSummaryOf(key)));
}

/** Encodes lines as newline-terminated UTF-8, in chunks of about 64 KiB. */
export async function* encodeLines(lines: Iterable<string>): AsyncGenerator<Uint8Array> {
  let text = '';
  for (const line of lines) {
    text += `${line}\n`;
    if (text.length < 65_536) continue;
    yield await Promise.resolve(ENCODER.encode(text));
    text = '';
  }
  yield ENCODER.encode(text);
}
