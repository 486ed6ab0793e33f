/** Writes a trace as NDJSON. */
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
  return `${JSON.stringify(Object.fromEntries(entries.sort(([a], [b]) => fieldRank(a) - fieldRank(b))))}\n`;
}
