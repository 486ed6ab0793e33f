/**
 * Joins the separate trace files ("parts") that the nodes of one run have written. It groups the
 * files by run, and sorts each node's events by their sequence number `i`.
 */

import type { PartEvent } from './node-cursor.js';
import { type SourcePosition, traceError } from './parse/errors.js';
import { showJson } from './parse/show.js';
import { RunReader } from './run-reader.js';
import type { Trace } from './trace.js';
import { traceProfileOf } from './wire/profiles.js';
import { canonicalJson } from './wire/values.js';
import type { TraceHeader } from './wire/wire.js';

/** All events of one run, ordered within each node but not between nodes. */
export interface JoinedParts {
  readonly header: TraceHeader;
  readonly firstHeaderPosition: Required<SourcePosition>;
  /** The events of each node that logged any, in index order. */
  readonly eventsByNode: ReadonlyMap<string, readonly PartEvent[]>;
  /**
   * The event index (`i`) of each node's last line, counting lines whose kind the checker ignores.
   */
  readonly lastIndexByNode: ReadonlyMap<string, string>;
  readonly warnings: Trace['warnings'];
}

/**
 * Groups per-node traces into runs by the `id` in their headers. Traces without an `id` form one
 * run.
 */
export const groupParts = (traces: readonly Trace[]): [Trace, ...Trace[]][] => {
  const groups = new Map<string | undefined, [Trace, ...Trace[]]>();
  for (const trace of traces) {
    const group = groups.get(trace.header.id);
    if (group === undefined) groups.set(trace.header.id, [trace]);
    else group.push(trace);
  }
  return [...groups.values()];
};

/** The header fields that may differ between the trace files of one run. */
export const PER_PART_HEADER_FIELDS: ReadonlySet<string> = new Set([
  'events',
  'title',
  'note',
  'source',
]);

/**
 * Joins the per-node trace files of one run. Throws TraceSchemaError HEADERS_DIFFER, INDEX_TWICE or
 * INDEX_GAP. Throws TraceVersionError UNSUPPORTED if joining in memory is not supported for the
 * trace's protocol.
 */
export function joinParts(traces: readonly Trace[]): JoinedParts {
  const [firstTrace] = traces as [Trace, ...Trace[]];
  if (!traceProfileOf(firstTrace.header).canJoinInMemory) {
    const hint =
      'pass all per-node traces of the run to "paxcheck check", "paxcheck shrink" or "paxcheck convert"';
    throw traceError(
      'UNSUPPORTED',
      { file: firstTrace.file, line: firstTrace.headerLine, field: 'profile' },
      { expected: '"synod", or "order": "total"', got: showJson(firstTrace.header.profile), hint },
    );
  }
  for (const otherTrace of traces) assertSameRun(firstTrace, otherTrace);
  const reader = new RunReader(traces.map((trace) => ({ trace, open: null })));
  const cursors = reader.orderedCursors;
  for (const cursor of cursors) cursor.assertNoGap();
  return {
    header: firstTrace.header,
    firstHeaderPosition: { file: firstTrace.file, line: firstTrace.headerLine },
    eventsByNode: new Map(cursors.map((cursor) => [cursor.node, cursor.upcoming()])),
    lastIndexByNode: new Map(cursors.map(({ node, lineCount }) => [node, String(lineCount - 1)])),
    warnings: reader.warnings,
  };
}

/** Throws TraceSchemaError HEADERS_DIFFER unless the two headers describe the same run. */
export function assertSameRun(firstTrace: Trace, otherTrace: Trace): void {
  const fields = new Set(
    [...Object.keys(firstTrace.header), ...Object.keys(otherTrace.header)].filter(
      (name) => !PER_PART_HEADER_FIELDS.has(name) && !name.startsWith('x-'),
    ),
  );
  for (const field of fields) {
    const [firstValue, otherValue] = [firstTrace, otherTrace].map(
      ({ header }) => (header as unknown as Record<string, unknown>)[field],
    ) as [unknown, unknown];
    if (canonicalJson(firstValue ?? null) === canonicalJson(otherValue ?? null)) continue;
    throw traceError(
      'HEADERS_DIFFER',
      { file: otherTrace.file, line: otherTrace.headerLine, field },
      {
        expected: `${showJson(firstValue)}, as in ${firstTrace.file}:${firstTrace.headerLine}`,
        got: showJson(otherValue),
        hint: 'use the same header in all files of a run, and give unrelated runs different "id" fields',
      },
    );
  }
}
