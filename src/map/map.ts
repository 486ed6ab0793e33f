/**
 * Turns existing logs into traces with a map (map-file.ts; spec/maps.md has the format). records.ts splits a log into records,
 * interpreter.ts makes events of them, reading.ts tracks what spans files, and trace-lines.ts writes the trace. The built-in
 * maps are in maps/, with synthetic logs in samples/; known-maps.ts recognises their logs, and propose/ drafts a new map.
 */
import { traceError } from '../trace/parse/errors.js';
import { show, showText } from '../trace/parse/show.js';
import { boundedWork } from './bounded-node.js';
import type { Interpreter, MappedEvent, Matches, Taken } from './interpreter.js';
import type { LineRule, LogMap } from './map-file.js';
import type { LogFile, TraceFacts } from './reading.js';
import { Reading } from './reading.js';
import type { LogRecord } from './records.js';
import { recordsOf } from './records.js';
import { traceLines } from './trace-lines.js';
import { inOrder } from './ballots.js';

export type { LogFile } from './reading.js';

/** What was made of the logs, and of how much of them. */
export interface Mapped {
  /** By their keys. */
  readonly traces: ReadonlyMap<string, readonly MappedEvent[]>;
  readonly records: number;
  readonly events: number;
  /** How many records each line of the map fitted. */
  readonly matched: ReadonlyMap<LineRule, number>;
  /** By name: how many records needed something that no line before them said. */
  readonly missing: ReadonlyMap<string, number>;
  /** By reason, the number of records that may be events and cannot be read. */
  readonly unreadable: ReadonlyMap<string, number>;
  readonly factsOf: (key: string) => TraceFacts;
}

/** More than any pattern needs that does not go back over the line again and again, for some thousand lines. */
const MOST_MILLISECONDS = 1000;
const MAX_EVENTS = 2_000_000;

/** Reads logs by a map; `tell` is told what came of each record. Throws TraceError for a log or a map that is at fault, with the place. */
export async function mapLogs(
  map: LogMap,
  logs: AsyncIterable<LogFile>,
  tell?: (file: string, record: LogRecord, taken: Taken) => void,
): Promise<Mapped> {
  const traces = new Map<string, MappedEvent[]>();
  const matched = new Map<LineRule, number>(map.lines.map((rule) => [rule, 0]));
  let records = 0;
  const reading = new Reading(map, (key, events) => {
    const trace = traces.get(key);
    if (trace === undefined) traces.set(key, [...events]);
    else trace.push(...events);
  });
  for await (const log of logs) {
    const { file, input } = log;
    const interpreter = reading.open(log);
    const take = (record: LogRecord, taken: Taken): void => {
      records++;
      tell?.(file, record, taken);
      for (const rule of taken.rules) matched.set(rule, matched.get(rule)! + 1);
      reading.take(taken);
    };
    for await (const some of recordsOf(input, map, file))
      takeAll(sorted(some, map, file), interpreter, take, map, file);
    if (reading.events > MAX_EVENTS)
      throw traceError(
        'TOO_MANY_EVENTS',
        { file },
        {
          expected: `logs of at most ${MAX_EVENTS} events`,
          got: 'more',
          hint: 'try the map with the beginning of a log; "paxcheck check --map" reads logs of any length',
        },
      );
  }
  reading.finish();
  const { events, missing, unreadable } = reading;
  const factsOf = (key: string): TraceFacts => reading.factsOf(key);
  return { traces, records, events, matched, missing, unreadable, factsOf };
}

/** Has all records taken; patterns that are not done with one of them in a second end that. */
export function takeAll(
  records: readonly LogRecord[],
  interpreter: Interpreter,
  take: (record: LogRecord, taken: Taken) => void,
  map: LogMap,
  file: string,
): void {
  const found = matchesIn(records, interpreter, map, file);
  for (const [index, record] of records.entries()) {
    try {
      take(record, interpreter.take(record, found[index]));
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      throw traceError(
        'BAD_VALUE',
        { file, line: record.line },
        {
          expected: `what ${map.name} can count with`,
          got: showText(error.message),
          hint: 'capture the number alone',
        },
      );
    }
  }
}

/** Only patterns are broken off, and what they find has no effect yet: anything else could be left half done. */
function matchesIn(
  records: readonly LogRecord[],
  interpreter: Interpreter,
  map: LogMap,
  file: string,
): readonly Matches[] {
  const found: Matches[] = [];
  const work = (upto: number) => (): void => {
    for (let next = found.length; next < upto; next++)
      found[next] = interpreter.matches(records[next]!);
  };
  while (found.length < records.length) {
    if (boundedWork(work(records.length), MOST_MILLISECONDS)) break;
    // The machine may have been busy: what was under way gets all the time for itself.
    const next = found.length;
    if (next === records.length || boundedWork(work(next + 1), MOST_MILLISECONDS)) continue;
    const { line, text } = records[next]!;
    throw traceError(
      'LIMIT',
      { file, line },
      {
        expected: `a line that the patterns of ${map.name} are done with in a second`,
        got: show(text.slice(0, 80)),
        hint: 'a pattern in which something repeated is repeated, such as (a+)+, goes over the line again and again: write it without',
      },
    );
  }
  return found;
}

/** Rows in the order that the map names. */
export function sorted(
  records: readonly LogRecord[],
  { source: { sort } }: LogMap,
  file: string,
): readonly LogRecord[] {
  // Text has no columns: its events are sorted by what was captured.
  if (sort === undefined || records.every(({ fields }) => fields[sort] === undefined))
    return records;
  const first = records.find(({ fields }) => fields[sort] === undefined);
  if (first !== undefined)
    throw traceError(
      'BAD_VALUE',
      { file, line: first.line },
      {
        expected: `something in "${sort}", by which the map sorts`,
        got: 'nothing',
        hint: 'leave "sort" out if the log is in order',
      },
    );
  const places = new Map(
    inOrder(new Set(records.map(({ fields }) => fields[sort]!)), 'moments').map((name, place) => [
      name,
      place,
    ]),
  );
  return [...records].sort(
    (one, other) => places.get(one.fields[sort]!)! - places.get(other.fields[sort]!)!,
  );
}

const ENCODER = new TextEncoder();

/** The traces, as a file of them would be. */
export async function* asTraceFile(
  { traces, factsOf }: Mapped,
  map: LogMap,
): AsyncGenerator<Uint8Array> {
  for (const [key, events] of [...traces].sort(([one], [other]) => (one < other ? -1 : 1)))
    yield* asBytes(traceLines(events, map.source, factsOf(key)));
}

/** Lines as a file has them, some at a time. */
export async function* asBytes(lines: Iterable<string>): AsyncGenerator<Uint8Array> {
  let text = '';
  for (const line of lines) {
    text += `${line}\n`;
    if (text.length < 65_536) continue;
    yield await Promise.resolve(ENCODER.encode(text));
    text = '';
  }
  yield ENCODER.encode(text);
}
