/**
 * Converts log files of any length to traces. Events are sorted by trace on disk, so that only the
 * traces being checked are in memory. Lines that cannot match any map rule are discarded before
 * decoding. map.ts is the simple in-memory implementation, and stored-logs.slow.test.ts compares
 * the two.
 */

import { Spool } from '../trace/files/spool.js';
import type { MappedEvent } from './interpreter.js';
import type { LineRule, LogMap } from './map-file.js';
import { type LogFile, interpretLogs } from './map.js';
import { MappingPass } from './mapping-pass.js';
import { type LogRecord, readRecords } from './records.js';
import { EventStore } from './storage/event-store.js';
import { type MemoryLimits, DEFAULT_MEMORY_LIMITS } from './storage/memory-limits.js';
import { Sorter } from './storage/sorter.js';
import { type StoredPart, StoredTrace } from './stored-trace.js';
import { requiredLiterals } from './syntax/literals.js';
import { readInTimeOrder } from './time-order.js';
import type { StepBackLookup } from './timeline/plan.js';
import type { Survey } from './timeline/survey.js';
import type { TraceEntry } from './trace-collector.js';

export interface StoredLogs {
  /** The parts of all traces, in the order of the traces' keys. They can be iterated only once. */
  readonly parts: Iterable<StoredPart>;
  /** The number of lines or CSV rows read. */
  readonly recordCount: number;
  readonly events: number;
  /** The number of log records that might be events but cannot be read, grouped by the reason. */
  readonly unreadableCountByReason: ReadonlyMap<string, number>;
  readonly firstUnreadablePlace: string | undefined;
}

/**
 * Maps log files to stored traces. Throws a TraceError with the position if a log file or the map
 * is invalid.
 */
export const storeLogs = (
  map: LogMap,
  logs: AsyncIterable<LogFile>,
  limits: MemoryLimits = DEFAULT_MEMORY_LIMITS,
): Promise<StoredLogs> =>
  readInTimeOrder(logs, (files, stepBackIn, survey) =>
    storeAsGiven(map, files, limits, stepBackIn, survey),
  );

async function storeAsGiven(
  map: LogMap,
  logs: AsyncIterable<LogFile>,
  limits: MemoryLimits,
  stepBackIn: StepBackLookup,
  survey: Survey | undefined,
): Promise<StoredLogs> {
  let recordCount = 0;
  const pass: MappingPass = new MappingPass(map, stepBackIn, (key, entry) => {
    if (onlyTrace === undefined) entriesByTrace.add(key, entry);
    else onlyTrace.add(entry);
  });
  // One temporary file serves all traces, because a process can open only so many files.
  const spool = new Spool();
  const createTrace = (key: string): StoredTrace =>
    new StoredTrace(key, map, pass, new EventStore<MappedEvent>(limits.characters, spool));
  const onlyTrace = map.source.trace === undefined ? createTrace('') : undefined;
  const entriesByTrace = new Sorter<TraceEntry>(limits.characters);
  await interpretLogs(map, logs, limits, {
    read: (log) =>
      readCandidateRecords(log.input, map, log.file, (lines) => (recordCount += lines)),
    keepsLines: ({ isPipe }) => isPipe === true || !hasPlainLines(map),
    onFile: (log) => pass.openFile(log),
    onResult: (_file, record, result) => pass.addResult(record, result),
    survey,
  });
  pass.finish();
  const { events, unreadableCountByReason, firstUnreadablePlace } = pass;
  return {
    parts: onlyTrace ? partsOfTrace(onlyTrace) : partsOfTraces(entriesByTrace, createTrace),
    recordCount,
    events,
    unreadableCountByReason,
    firstUnreadablePlace,
  };
}

/** Is lazy, because files that cannot be ordered as given may yet be read in time order. */
function* partsOfTrace(trace: StoredTrace): Generator<StoredPart> {
  yield* trace.finish();
}

function* partsOfTraces(
  entriesByTrace: Sorter<TraceEntry>,
  createTrace: (key: string) => StoredTrace,
): Generator<StoredPart> {
  let trace: StoredTrace | undefined;
  for (const [key, entry] of entriesByTrace.drain()) {
    if (trace?.key !== key) {
      yield* trace?.finish() ?? [];
      trace = createTrace(key);
    }
    trace.add(entry);
  }
  yield* trace?.finish() ?? [];
}

/**
 * Yields batches of the log records that may match the map. `countLines` receives the number of
 * lines read, including lines that were filtered out.
 */
async function* readCandidateRecords(
  input: AsyncIterable<Uint8Array>,
  map: LogMap,
  file: string,
  countLines: (filter: number) => void,
): AsyncGenerator<readonly LogRecord[]> {
  const literals = filterLiteralsOf(map);
  if (literals === null) {
    for await (const records of readRecords(input, map, file)) {
      countLines(records.length);
      yield records;
    }
    return;
  }
  yield* readRecords(input, map, file, { literals, countLines });
}

/**
 * Returns true if each record is one plain line, so that its source text can be read from the file
 * again.
 */
const hasPlainLines = ({ source: { input = 'lines' }, recordStartPattern }: LogMap): boolean =>
  input === 'lines' && recordStartPattern === undefined;

/**
 * Returns a set of strings such that every log line relevant to the map contains at least one of
 * them. Returns null if the map's lines cannot be prefiltered by literal strings.
 */
function filterLiteralsOf({
  source: { input = 'lines', sort },
  recordStartPattern,
  lines,
}: LogMap): readonly string[] | null {
  if (recordStartPattern !== undefined || sort !== undefined || input === 'csv') return null;
  const literalsByRule = lines.filter(hasEffect).map(({ pattern }) => requiredLiterals(pattern));
  if (literalsByRule.some((literals) => literals === null)) return null;
  const literals = [...new Set(literalsByRule.flatMap((ruleLiterals) => ruleLiterals!))];
  if (input === 'lines') return literals;
  // JSON escaping can hide a required string from the byte search, so the prefilter also keeps
  // lines that have escapes or a null message. Skip prefiltering if a required string could be part
  // of a number, because JSON can write one number in several ways.
  return literals.every((text) => /[^-+.0-9a-z]/i.test(text)) ? [...literals, '\\', 'null'] : null;
}

/**
 * Returns true if a map rule produces events or changes any state. Any other rule merely stops
 * later rules from matching a line, so lines that match only such a rule can be discarded unread.
 */
const hasEffect = ({
  pattern,
  events,
  members,
  set,
  forget,
  refuse,
  unreadable,
}: LineRule): boolean =>
  (events ?? members ?? set ?? forget ?? refuse ?? unreadable) !== undefined ||
  /\(\?<[^=!]/.test(pattern.source);
