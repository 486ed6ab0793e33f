/** One decision of a log of many, as a trace of its own. */
import { Configurations } from '../check/profiles/multi/configurations/configurations.js';
import { LogProjector } from '../check/profiles/multi/slots/slot-traces.js';
import { traceError } from '../trace/parse/errors.js';
import type { Trace } from '../trace/trace.js';

/** What the log says of this slot, in the profile of a single decision, with the quorums in force there. */
export function slotOf({ header, events, warnings, ...where }: Trace, slot: number): Trace {
  const projector = new LogProjector(header, [slot], undefined, Infinity);
  const configurations = new Configurations(header);
  for (const { event, line } of events) {
    projector.feed(event, line);
    if (event.kind === 'configure') configurations.learn(event);
  }
  const [found] = projector.traces(where);
  const own = found?.trace.events ?? [];
  return {
    ...where,
    header: { ...configurations.headerIn(slot), profile: 'synod', events: own.length },
    events: own,
    warnings,
  };
}

/**
 * The same without what the profile of a single decision has no use for, so that it can be read again. Throws TraceSchemaError
 * NOT_IN_PROFILE if an acceptor has trimmed the slot: what its promise leaves out cannot be said there.
 */
export function singleOf(trace: Trace, slot: number): Trace {
  const { header, events, ...rest } = slotOf(trace, slot);
  const own = events.filter(({ event }) => event.kind !== 'applied');
  const trimmed = own.find(({ event }) => event.kind === 'promise' && event.floor !== undefined);
  if (trimmed !== undefined) {
    throw traceError(
      'NOT_IN_PROFILE',
      { file: trace.file, line: trimmed.line, field: 'floor' },
      {
        expected: `promises that say what was voted in slot ${slot}`,
        got: `one of ${trimmed.event.at} that begins above it`,
        hint: 'name a slot that was not trimmed: --slot; or show this one with --to shiviz or --to mermaid',
      },
    );
  }
  return { ...rest, header: { ...header, events: own.length }, events: own };
}
