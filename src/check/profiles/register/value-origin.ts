/** Explains a value that no order of operations allows, because the test itself is often the cause. */

import { showJson } from '../../../trace/parse/show.js';
import { historyProvenanceOf } from '../../../trace/provenance.js';
import type { Trace, TracedEvent } from '../../../trace/trace.js';
import { canonicalJson } from '../../../trace/wire/values.js';

const EMPTY_READ_NOTE =
  ', so the register was empty (Knossos accepts a read of nil in any state; record a read ' +
  'without a result as :fail)';

/** Returns a clause about the value that the response has read or compared, or ''. */
export function describeOrigin(
  { event: response, line }: TracedEvent,
  { header, events }: Trace,
): string {
  if (response.kind !== 'returned' || response.applied === false) return '';
  const requests = events.flatMap(({ event, line: at }) =>
    event.kind === 'propose' ? [{ event, at }] : [],
  );
  const request = requests
    .filter(({ event, at }) => at < line && event.at === response.at && event.op === response.op)
    .at(-1)?.event;
  const isCompared = request?.does === 'compare-and-set';
  const value = isCompared ? request.expected : response.value;
  if (value === undefined || (!isCompared && request?.does !== 'read')) return '';
  const isHistory = historyProvenanceOf(header) !== undefined;
  if (value === null && isHistory && !isCompared) return EMPTY_READ_NOTE;
  const isValue = (other: unknown): boolean =>
    other !== undefined && canonicalJson(other) === canonicalJson(value);
  if (
    isValue(header.initial) ||
    requests.some(({ event }) => event.does !== 'read' && isValue(event.value))
  )
    return '';
  const advice = isHistory ? ' (if the register started with it, pass --initial-value)' : '';
  return `${isCompared ? `, although it expected ${showJson(value)}` : ''}, which no operation writes${advice}`;
}
