/**
 * Converts an implementation's existing log files to traces, using a log map: a set of rules that
 * turn log lines into events (parsed by map-file.ts; see docs/reference/maps.md).
 *
 * records.ts splits a log file into records, matcher.ts matches them, record-order.ts sorts and
 * joins them, and interpreter.ts turns them into events. mapping-pass.ts tracks what all traces
 * share, trace-collector.ts gathers one trace, file-order.ts groups its files, and trace-lines.ts
 * writes it. The built-in maps are in maps/, with sample log files in samples/, and propose/ drafts
 * a new map. time-order.ts repeats the mapping if timeline/ finds files out of order or lines twice.
 */

import { traceError } from '../trace/parse/errors.js';
import {
  type MappedEvent,
  type RecordResult,
  EMPTY_RESULT,
  MapInterpreter,
} from './interpreter.js';
import { JoinTable } from './joins.js';
import type { LineRule, LogMap } from './map-file.js';
import { type LogFile, type TraceFacts, MappingPass } from './mapping-pass.js';
import { type RecordSource, afterCollectingJoins, matchLogs } from './record-order.js';
import { type LogRecord, readRecords } from './records.js';
import { type MemoryLimits, NO_MEMORY_LIMITS } from './storage/memory-limits.js';
import { readInTimeOrder } from './time-order.js';
import type { StepBackLookup } from './timeline/plan.js';
import type { Survey } from './timeline/survey.js';
import { TraceCollector } from './trace-collector.js';
import { mappedTraceLines } from './trace-lines.js';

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
  /** The position of each event's log file in reading order. */
  readonly fileIndexByEvent: ReadonlyMap<MappedEvent, number>;
}

type RecordListener = (file: string, record: LogRecord, result: RecordResult) => void;

const MAX_EVENTS = 2_000_000;

/**
 * Converts log files to events in memory. `onRecord` is called with the result of each log record.
 * Throws a TraceError with the file and line if a log file or the log map is invalid.
 */
export const mapLogs = (
  map: LogMap,
  logs: AsyncIterable<LogFile>,
  onRecord?: RecordListener,
): Promise<MappingResult> =>
  // Only the first reading has a survey, and the listener must see each record once.
  readInTimeOrder(logs, (files, stepBackIn, survey) =>
    mapAsGiven(map, files, stepBackIn, survey, survey && onRecord),
  );

async function mapAsGiven(
  map: LogMap,
  logs: AsyncIterable<LogFile>,
  stepBackIn: StepBackLookup,
  survey: Survey | undefined,
  onRecord: RecordListener | undefined,
): Promise<MappingResult> {
  const traces = new Map<string, MappedEvent[]>();
  const matchCounts = new Map<LineRule, number>(map.lines.map((rule) => [rule, 0]));
  let recordCount = 0;
  const collectors = new Map<string, TraceCollector>();
  const fileIndexByEvent = new Map<MappedEvent, number>();
  const createCollector = (key: string): TraceCollector =>
    new TraceCollector(pass.logFiles, (fileIndex, events) => {
      for (const event of events) fileIndexByEvent.set(event, fileIndex);
      const trace = traces.get(key);
      if (trace === undefined) traces.set(key, [...events]);
      else trace.push(...events);
    });
  const pass: MappingPass = new MappingPass(map, stepBackIn, (key, entry) => {
    if (!collectors.has(key)) collectors.set(key, createCollector(key));
    collectors.get(key)!.add(entry);
  });
  const onResult = (file: string, record: LogRecord, result: RecordResult): void => {
    recordCount++;
    onRecord?.(file, record, result);
    for (const rule of result.rules) matchCounts.set(rule, matchCounts.get(rule)! + 1);
    pass.addResult(record, result);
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
  };
  await interpretLogs(map, logs, NO_MEMORY_LIMITS, {
    read: ({ input, file }) => readRecords(input, map, file),
    onUnmatched: (file, record) => onResult(file, record, EMPTY_RESULT),
    keepsLines: () => true,
    onFile: (log) => pass.openFile(log),
    onResult,
    survey,
  });
  pass.finish();
  for (const collector of collectors.values()) collector.finish();
  const { events, missingCaptureCounts, unreadableCountByReason } = pass;
  const traceSummaryOf = (key: string): TraceFacts => pass.factsOf(key, collectors.get(key)!);
  return {
    traces,
    recordCount,
    events,
    matchCounts,
    missingCaptureCounts,
    unreadableCountByReason,
    traceSummaryOf,
    fileIndexByEvent,
  };
}

interface MappingHandlers extends RecordSource {
  /** Returns true if the file's events must include the text of their source lines. */
  readonly keepsLines: (log: Omit<LogFile, 'input'>) => boolean;
  /** Is called before the results of each file. */
  readonly onFile: (log: Omit<LogFile, 'input'>) => void;
  readonly onResult: RecordListener;
  readonly survey: Survey | undefined;
}

/** Applies the map's rules to each record that they match. */
export async function interpretLogs(
  map: LogMap,
  logs: AsyncIterable<LogFile>,
  limits: MemoryLimits,
  handlers: MappingHandlers,
): Promise<void> {
  const joins = map.source.join && new JoinTable(map.source.join, limits.entries);
  const interpreter = new MapInterpreter(map, joins, limits);
  let matchedLogs = matchLogs(map, logs, handlers, limits);
  if (joins !== undefined) matchedLogs = afterCollectingJoins(map, matchedLogs, joins, limits);
  try {
    for await (const { log, batches } of matchedLogs) {
      handlers.onFile(log);
      handlers.survey?.openFile(log.file, log.rotationPredecessor !== undefined);
      interpreter.openFile(log, handlers.keepsLines(log));
      for await (const batch of batches)
        for (const matched of batch) {
          const result = interpreter.interpret(matched);
          handlers.survey?.add(matched.record, result.events, result.trace);
          handlers.onResult(log.file, matched.record, result);
        }
    }
  } finally {
    interpreter.close();
    joins?.remove();
  }
}

const ENCODER = new TextEncoder();

/** Yields the mapped traces as the bytes of one trace file. */
export async function* asTraceFile(
  { traces, traceSummaryOf, fileIndexByEvent }: MappingResult,
  map: LogMap,
): AsyncGenerator<Uint8Array> {
  for (const key of [...traces.keys()].sort()) {
    const facts = traceSummaryOf(key);
    const events = facts.groups
      .flat()
      .flatMap((fileIndex) =>
        traces.get(key)!.filter((event) => fileIndexByEvent.get(event) === fileIndex),
      );
    yield* encodeLines(mappedTraceLines(events, map.source, facts));
  }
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
