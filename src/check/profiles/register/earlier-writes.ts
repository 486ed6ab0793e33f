/** Checks the client history of a register whose trace starts in mid-run. */

import type { Trace, TracedEvent } from '../../../trace/trace.js';
import { canonicalJson } from '../../../trace/wire/values.js';
import type { Limits } from '../../evidence/limits.js';
import { checkLinearizability } from '../../linearizability/linearizability.js';
import { UNLOGGED_VALUE } from '../../single-decree/partial-events.js';

/** The line of an impossible response, and the lines that it contradicts. */
export interface Violation {
  readonly line: number;
  readonly because: readonly number[];
}

/**
 * Returns one unanswered write for each value that a client finds or expects before any logged
 * request writes it. Such a write began before the trace, and may take effect at any time.
 */
function earlierWritesOf({ header, events }: Trace): TracedEvent[] {
  const knownValues = new Set([canonicalJson(header.initial ?? null)]);
  const writes: TracedEvent[] = [];
  const assumeWritten = (value: unknown, at: string): void => {
    if (value === undefined || knownValues.has(canonicalJson(value))) return;
    knownValues.add(canonicalJson(value));
    writes.push({
      event: { at, kind: 'propose', op: `(earlier ${writes.length})`, value },
      line: 0,
    });
  };
  for (const { event } of events) {
    if (event.kind === 'returned') {
      const isUnnamed = event.applied === false && event.value === undefined;
      assumeWritten(isUnnamed ? UNLOGGED_VALUE : event.value, event.at);
    }
    if (event.kind !== 'propose' || event.does === 'read') continue;
    assumeWritten(event.expected, event.at);
    knownValues.add(canonicalJson(event.value));
  }
  return writes;
}

/** Returns the line of the last answer to a request that precedes the trace, or 0. */
function lastEarlierRequestEnd({ events }: Trace): number {
  const requests = new Set<string>();
  let lastLine = 0;
  for (const { event, line } of events) {
    if (event.kind === 'propose') requests.add(event.op ?? event.at);
    if (
      (event.kind === 'returned' || event.kind === 'unknown') &&
      !requests.has(event.op ?? event.at)
    )
      lastLine = line;
  }
  return lastLine;
}

/** Returns the first violation that no write from before the start of the trace explains. */
export function violationDespiteEarlierWrites(
  trace: Trace,
  limits: Limits | undefined,
): Violation | undefined {
  const history = [...earlierWritesOf(trace), ...trace.events];
  const { line, because = [] } = checkLinearizability(
    history,
    trace.header.initial ?? null,
    limits,
  );
  if (line === undefined) return undefined;
  const loggedLines = because.filter((otherLine) => otherLine > 0);
  // A request that was still running may have written any value.
  const overlapsEarlierRequest = lastEarlierRequestEnd(trace) > Math.min(line, ...loggedLines);
  return overlapsEarlierRequest ? undefined : { line, because: loggedLines };
}
