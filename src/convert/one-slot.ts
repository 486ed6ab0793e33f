/** Projects a Multi-Paxos trace onto one slot, which yields a single-decree trace. */

import { checkTrace } from '../check/pipeline.js';
import { Configurations } from '../check/profiles/multi/configurations/configurations.js';
import { onlySlotOf } from '../check/profiles/multi/slots/projection.js';
import { SlotProjector } from '../check/profiles/multi/slots/slot-traces.js';
import { type Finding, isSafetyFinding } from '../check/rules/finding.js';
import { traceError } from '../trace/parse/errors.js';
import type { Trace } from '../trace/trace.js';
import type { EpochConfigureEvent } from '../trace/wire/slots.js';
import { isCommandKind } from '../trace/wire/versions.js';
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';

/** Returns the single-decree trace of one slot, with the quorums in force in that slot. */
export function projectSlot(
  { header, events, warnings, ...traceSource }: Trace,
  slot: number,
): Trace {
  const projector = new SlotProjector(header, [slot], undefined, Infinity);
  const configurations = new Configurations(header);
  for (const { event, line } of events) {
    projector.feed(event, line);
    if (event.kind === 'configure') configurations.record(event as EpochConfigureEvent);
  }
  const [projection] = projector.traces(traceSource);
  const slotEvents = projection?.trace.events ?? [];
  return {
    ...traceSource,
    header: { ...configurations.headerForSlot(slot), profile: 'synod', events: slotEvents.length },
    events: slotEvents,
    warnings,
  };
}

/**
 * Projects a trace onto one slot like `projectSlot`, but also drops the events that a single-decree
 * trace cannot contain, so that the exported trace can be parsed again. Throws TraceSchemaError
 * NOT_IN_PROFILE if the slot relies on something that only Multi-Paxos allows, such as compaction.
 */
export function projectSlotForExport(trace: Trace, slot: number): Trace {
  const slotTrace = projectSlot(trace, slot);
  const slotEvents = slotTrace.events
    .filter(({ event }) => event.kind !== 'applied' && !isCommandKind(event.kind))
    .map(({ event, line }) => ({ event: withoutRequests(event), line }));
  const trimmedPromise = slotEvents.find(
    ({ event }) => event.kind === 'promise' && event.floor !== undefined,
  );
  if (trimmedPromise !== undefined) {
    throw traceError(
      'NOT_IN_PROFILE',
      { file: trace.file, line: trimmedPromise.line, field: 'floor' },
      {
        expected: `promises that report the votes in slot ${slot}`,
        got: `a promise from ${trimmedPromise.event.at}, which had trimmed that slot`,
        hint: 'select an untrimmed slot with --slot, or use --to shiviz or --to mermaid',
      },
    );
  }
  const header = { ...singleDecreeHeader(slotTrace, slot), events: slotEvents.length };
  const exported = { ...slotTrace, header, events: slotEvents };
  rejectInventedViolation(trace, exported, slot);
  return exported;
}

/** Withdraws the header's claims of completeness that do not hold for the slot alone. */
function singleDecreeHeader({ header, events }: Trace, slot: number): TraceHeader {
  const { since = 0, ...headerWithoutSince } = header;
  // The value of a batch is not one that a client proposed.
  const hasBatches = events.some(({ event }) => 'ops' in event);
  const complete = header.complete.filter((kind) => kind !== 'propose' || !hasBatches);
  if (Number(since) === 0) return { ...header, complete };
  return { ...headerWithoutSince, complete: slot < Number(since) ? [] : complete };
}

const safetyViolationsIn = (trace: Trace): Finding[] =>
  checkTrace(trace, 'log', { explorations: { left: 0 } }).findings.filter(isSafetyFinding);

function rejectInventedViolation(original: Trace, exported: Trace, slot: number): void {
  const [violation] = safetyViolationsIn(exported);
  if (violation === undefined) return;
  // A report has only the first few faulty slots, so the others' events must not crowd this one out.
  const events = original.events.filter(({ event }) => Number(onlySlotOf(event) ?? slot) === slot);
  const isOwn = (finding: Finding): boolean =>
    finding.slot === slot || (finding.line === violation.line && finding.rule === violation.rule);
  const findings = safetyViolationsIn(original);
  if (
    findings.some(isOwn) ||
    (findings.length > 0 &&
      safetyViolationsIn({ ...original, events }).some((finding) => finding.slot === slot))
  )
    return;
  throw traceError(
    'NOT_IN_PROFILE',
    { file: original.file, line: violation.line },
    {
      expected: `events that are valid in slot ${slot} without the rest of the trace`,
      got: `an event that Multi-Paxos allows, but that would violate ${violation.rule} in single-decree Paxos`,
      hint: 'select another slot with --slot, or use --to shiviz or --to mermaid',
    },
  );
}

/** Copying by name also drops the marks that the checker attaches to a slot's events. */
function withoutRequests(event: TraceEvent): TraceEvent {
  const fields = Object.entries(event).filter(([name]) => name !== 'ops');
  return Object.fromEntries(fields) as unknown as TraceEvent;
}
