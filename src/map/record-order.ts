/** Reads the records that a map matches, in the order in which its rules must see them. */

import { type TraceError, traceError } from '../trace/parse/errors.js';
import { momentSortKey } from './fields/ballots.js';
import { MapInterpreter } from './interpreter.js';
import type { JoinTable } from './joins.js';
import type { LogMap } from './map-file.js';
import type { LogFile } from './mapping-pass.js';
import { type MatchedRecord, matchRecords } from './matcher.js';
import type { LogRecord } from './records.js';
import { EventStore } from './storage/event-store.js';
import type { MemoryLimits } from './storage/memory-limits.js';
import { Sorter } from './storage/sorter.js';
import { isInRanges } from './timeline/plan.js';

export interface RecordSource {
  /** Yields a log file's records in batches. It may omit records that no rule can match. */
  readonly read: (log: LogFile) => AsyncIterable<readonly LogRecord[]>;
  /** Receives each record that no rule matches. */
  readonly onUnmatched?: (file: string, record: LogRecord) => void;
}

export interface MatchedLog {
  readonly log: Omit<LogFile, 'input'>;
  readonly batches: AsyncIterable<Iterable<MatchedRecord>> | readonly Iterable<MatchedRecord>[];
}

/** Yields each log file with its matched records, which must be read before the next file. */
export async function* matchLogs(
  map: LogMap,
  logs: AsyncIterable<LogFile>,
  source: RecordSource,
  limits: MemoryLimits,
): AsyncGenerator<MatchedLog> {
  const { sort } = map.source;
  for await (const log of logs) {
    const batches = matchLog(map, log, source);
    yield {
      log,
      batches: sort === undefined ? batches : sortByField(batches, sort, log.file, limits),
    };
  }
}

async function* matchLog(
  map: LogMap,
  log: LogFile,
  { read, onUnmatched }: RecordSource,
): AsyncGenerator<readonly MatchedRecord[]> {
  const { copies } = log;
  for await (const batch of read(log)) {
    const records =
      copies === undefined ? batch : batch.filter(({ line }) => !isInRanges(line, copies));
    const matchedRecords: MatchedRecord[] = [];
    for (const [index, matched] of matchRecords(records, map, log.file).entries())
      if (matched === undefined) onUnmatched?.(log.file, records[index]!);
      else matchedRecords.push(matched);
    yield matchedRecords;
  }
}

/**
 * Sorts a log file's records by a field or column. Records without that field, such as plain lines,
 * keep their order; their events are sorted later, by a capture. A damaged record stays after the
 * record that precedes it.
 */
async function* sortByField(
  batches: AsyncIterable<readonly MatchedRecord[]>,
  field: string,
  file: string,
  limits: MemoryLimits,
): AsyncGenerator<Iterable<MatchedRecord>> {
  const sorter = new Sorter<MatchedRecord>(limits.characters);
  let key: string | undefined;
  let lineWithoutField: number | undefined;
  for await (const batch of batches) {
    const unsortedRecords: MatchedRecord[] = [];
    for (const matched of batch) {
      const { fields, line, parseFailure } = matched.record;
      if (fields[field] !== undefined) key = momentSortKey(fields[field]);
      else if (parseFailure === undefined) lineWithoutField ??= line;
      if (key === undefined) unsortedRecords.push(matched);
      else if (lineWithoutField === undefined) sorter.add(key, matched);
      else throw missingFieldError(field, file, lineWithoutField);
    }
    yield unsortedRecords;
  }
  yield recordsOf(sorter);
}

function* recordsOf(sorter: Sorter<MatchedRecord>): Generator<MatchedRecord> {
  for (const [, matched] of sorter.drain()) yield matched;
}

const missingFieldError = (field: string, file: string, line: number): TraceError =>
  traceError(
    'BAD_VALUE',
    { file, line },
    {
      expected: `a value in the map's sort field "${field}"`,
      got: 'no value',
      hint: 'Remove "sort" from the map if the log file is already in order.',
    },
  );

/**
 * Reads all log files to fill `joins`, and only then yields them. The records wait in a temporary
 * file, because a pipe cannot be read twice.
 */
export async function* afterCollectingJoins(
  map: LogMap,
  matchedLogs: AsyncIterable<MatchedLog>,
  joins: JoinTable,
  limits: MemoryLimits,
): AsyncGenerator<MatchedLog> {
  const store = new EventStore<MatchedRecord>(limits.characters);
  const interpreter = new MapInterpreter(map, joins, limits);
  const logs: MatchedLog['log'][] = [];
  try {
    for await (const { log, batches } of matchedLogs) {
      const list = String(logs.length);
      logs.push(log);
      interpreter.openFile(log);
      for await (const batch of batches)
        for (const matched of batch) {
          interpreter.collectJoins(matched);
          store.add(list, matched);
        }
    }
    for (const [index, log] of logs.entries())
      yield { log, batches: [store.itemsOf(String(index))] };
  } finally {
    interpreter.close();
    store.remove();
  }
}
