/**
 * Turns a handwritten example into two kinds of corpus trace: one with all events in a single
 * order, and one with events ordered only within each node.
 */
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import type { CorpusEntry } from './corpus.js';
import { inNodeOrder } from './rule-forms.js';

export interface Example {
  readonly id: string;
  /** A description of what happens in the trace, and why the expected verdict follows. */
  readonly about: string;
  readonly events: readonly TraceEvent[];
  /**
   * The line of the first violation and the rule it violates. If this field is set, the expected
   * verdict is `unsafe`; otherwise it is `conforms`.
   */
  readonly firstViolation?: CorpusEntry['firstViolation'];
  readonly header?: Partial<TraceHeader>;
  /** True if the expected result depends on the order of different nodes' events. */
  readonly needsTotalOrder?: boolean;
}

/** Builds a trace in which `event` is the first to violate `rule`. The header is line 1. */
export const violating = (
  rule: string,
  eventsBefore: readonly TraceEvent[],
  event: TraceEvent,
  eventsAfter: readonly TraceEvent[] = [],
): Pick<Example, 'events' | 'firstViolation'> => ({
  events: [...eventsBefore, event, ...eventsAfter],
  firstViolation: { line: eventsBefore.length + 2, rule },
});

export function entriesOf(
  { id: name, about, events, firstViolation, header, needsTotalOrder = false }: Example,
  baseHeader: TraceHeader,
  bounds: CorpusEntry['bounds'],
): CorpusEntry[] {
  const id = `${baseHeader.profile}-${name}`;
  const entry: CorpusEntry = {
    id,
    about,
    lines: [{ ...baseHeader, ...header, id, title: about, events: events.length }, ...events],
    bounds,
    expectedVerdict: firstViolation === undefined ? 'conforms' : 'unsafe',
    ...(firstViolation !== undefined && { firstViolation }),
  };
  return needsTotalOrder ? [entry] : [entry, inNodeOrder(entry)];
}
