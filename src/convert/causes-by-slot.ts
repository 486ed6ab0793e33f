/**
 * Computes, for a trace of any protocol, which earlier events caused each event. A Multi-Paxos
 * trace is split into one single-decree trace per slot, and the results for all slots are merged.
 */

import { Configurations } from '../check/profiles/multi/configurations/configurations.js';
import { namedSlotsOf } from '../check/profiles/multi/slots/projection.js';
import { SlotProjector } from '../check/profiles/multi/slots/slot-traces.js';
import { compileTrace } from '../check/rules/compile.js';
import { traceError } from '../trace/parse/errors.js';
import type { Trace } from '../trace/trace.js';
import { isMultiPaxos } from '../trace/wire/profiles.js';
import type { EpochConfigureEvent } from '../trace/wire/slots.js';
import { findSingleDecreeCauses } from './causes.js';

/**
 * The largest allowed product of a trace's event count and slot count. A larger sequence diagram
 * would be unreadable anyway.
 */
const MAX_EVENT_SLOT_PRODUCT = 2 ** 24;

/**
 * Returns, for each event, the ascending indices of the events that caused it. Throws
 * TraceSchemaError LIMIT if the event count multiplied by the slot count exceeds `maxWork`.
 */
export function findCauses(trace: Trace, maxWork = MAX_EVENT_SLOT_PRODUCT): number[][] {
  if (!isMultiPaxos(trace.header)) return findSingleDecreeCauses(compileTrace(trace));
  const { events, file, headerLine, header } = trace;
  const slots = [...new Set([0, ...events.flatMap(({ event }) => namedSlotsOf(event))])];
  if (slots.length * events.length > maxWork) {
    throw traceError(
      'LIMIT',
      { file, line: headerLine },
      {
        expected: `a trace whose event count times its slot count is at most ${maxWork}`,
        got: `${events.length} events in ${slots.length} slots`,
        hint: 'select one slot with --slot',
      },
    );
  }
  const configurations = new Configurations(header);
  const projector = new SlotProjector(
    header,
    slots,
    (slot) => configurations.headerForSlot(slot),
    Infinity,
  );
  for (const [eventIndex, { event }] of events.entries()) {
    projector.feed(event, eventIndex);
    if (event.kind === 'configure') configurations.record(event as EpochConfigureEvent);
  }
  const causes = events.map(() => new Set<number>());
  for (const {
    trace: { events: slotEvents, ...slotTrace },
  } of projector.traces(trace)) {
    const slotCauses = findSingleDecreeCauses(compileTrace({ ...slotTrace, events: slotEvents }));
    for (const [index, { line }] of slotEvents.entries())
      for (const cause of slotCauses[index]!) causes[line]!.add(slotEvents[cause]!.line);
  }
  addExplicitCauses(trace, causes);
  return causes.map((eventCauses) => [...eventCauses].sort((a, b) => a - b));
}

/**
 * Adds the causal edges that events declare explicitly in their `cause` field. The causing event
 * may belong to any slot.
 */
function addExplicitCauses({ events }: Trace, causes: readonly Set<number>[]): void {
  const key = (at: string, i: number | string): string => `${i} ${at}`;
  const indexByKey = new Map<string, number>();
  for (const [
    eventIndex,
    {
      event: { at, i, cause },
    },
  ] of events.entries()) {
    const causeIndex = cause === undefined ? undefined : indexByKey.get(key(cause.at, cause.i));
    if (causeIndex !== undefined) causes[eventIndex]!.add(causeIndex);
    if (i !== undefined && !indexByKey.has(key(at, i))) indexByKey.set(key(at, i), eventIndex);
  }
}
