/** Writes a trace as NDJSON. */

import { stringifyExactJson } from '../base/exact-json.js';
import type { Trace } from './trace.js';
import { EVENT_FIELDS, HEADER_FIELDS } from './wire/fields.js';
import type { TraceEvent, TraceHeader } from './wire/wire.js';

/**
 * Yields one newline-terminated line for the header and one for each event. Top-level fields follow
 * the schema's order, with unknown fields last; nested objects are not reordered. Reading and
 * rewriting the output therefore reproduces it byte for byte. The trace is not validated.
 */
export function* traceLines(header: TraceHeader, events: Iterable<TraceEvent>): Generator<string> {
  yield headerLine(header);
  for (const event of events) yield eventLine(event);
}

/** Serializes a header as one line, including its newline. */
export const headerLine = (header: TraceHeader): string => serializeLine(header, HEADER_FIELDS);

/** Serializes an event as one line, including its newline. */
export const eventLine = (event: TraceEvent): string =>
  serializeLine(event, EVENT_FIELDS.get(event.kind)!);

/** Serializes the whole trace as one string. */
export const writeTrace = (header: TraceHeader, events: Iterable<TraceEvent>): string =>
  [...traceLines(header, events)].join('');

function serializeLine(data: TraceHeader | TraceEvent, fields: readonly string[]): string {
  const entries = Object.entries(data);
  const fieldRank = (name: string): number =>
    fields.includes(name) ? fields.indexOf(name) : fields.length;
  return `${stringifyExactJson(Object.fromEntries(entries.sort(([a], [b]) => fieldRank(a) - fieldRank(b))))}\n`;
}

/**
 * Yields the traces of one file, padded with blank lines so that events keep their line numbers
 * where possible. An ignored line of a per-node trace becomes a placeholder, because the node's
 * event indices must have no gaps.
 */
export function* tracesOnOriginalLines(traces: readonly Trace[]): Generator<string> {
  let nextLine = 1;
  for (const trace of traces)
    for (const { line, text } of numberedLines(trace)) {
      yield '\n'.repeat(Math.max(0, line - nextLine)) + text;
      nextLine = Math.max(line, nextLine) + 1;
    }
}

/** Yields the lines of a trace that was read from a file, with placeholders for ignored lines. */
export function* numberedLines(trace: Trace): Generator<{ line: number; text: string }> {
  const { header, events, ignored = [] } = trace;
  const entries = [...events, ...ignored].sort((a, b) => a.line - b.line);
  yield {
    line: trace.headerLine,
    text: headerLine(header.events === undefined ? header : { ...header, events: entries.length }),
  };
  for (const entry of entries)
    yield {
      line: entry.line,
      text:
        'event' in entry
          ? eventLine(entry.event)
          : `${JSON.stringify({ at: entry.at, i: entry.i, kind: 'x-ignored' })}\n`,
    };
}
