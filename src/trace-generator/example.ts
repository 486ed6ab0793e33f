/** Turns a handwritten example into corpus entries. */

import type { Verdict } from '../../model/rules/rules.js';
import type { TraceHeader } from '../trace/wire/wire.js';
import type { CorpusEntry } from './corpus.js';
import { SYNOD_HEADER } from './headers.js';
import { type Step, eventsOf } from './notation.js';
import { inNodeOrder } from './rule-forms.js';

/** The number of acceptors is not needed, because the header gives it. */
export type ExampleBounds = Omit<CorpusEntry['bounds'], 'acceptors'>;

export interface Example {
  readonly id: string;
  /** A description of what happens in the trace, and why the expected verdict follows. */
  readonly about: string;
  readonly events: readonly Step[];
  readonly firstViolation?: CorpusEntry['firstViolation'];
  /** Defaults to `unsafe` if there is a violation, and otherwise to `conforms`. */
  readonly verdict?: Verdict;
  readonly header?: Partial<TraceHeader>;
  /** True if the expected result depends on the order of different nodes' events. */
  readonly needsTotalOrder?: boolean;
}

/** Builds a trace in which `event` is the first to violate `rule`. The header is line 1. */
export const violating = (
  rule: string,
  eventsBefore: readonly Step[],
  event: Step,
  eventsAfter: readonly Step[] = [],
): Pick<Example, 'events' | 'firstViolation'> => ({
  events: [...eventsBefore, event, ...eventsAfter],
  firstViolation: { line: eventsBefore.length + 2, rule },
});

/** Builds a trace whose last event is the first to violate `rule`, or a valid trace without `rule`. */
export const endingIn = (steps: readonly Step[], rule?: string): ReturnType<typeof violating> =>
  rule === undefined ? { events: steps } : violating(rule, steps.slice(0, -1), steps.at(-1)!);

export function entryOf(
  { id, about, events, firstViolation, verdict, header: headerFields }: Example,
  baseHeader: TraceHeader,
  bounds: ExampleBounds,
): CorpusEntry {
  const header = { ...baseHeader, ...headerFields, source: SYNOD_HEADER.source };
  const acceptors = header.nodes.filter(({ roles }) => roles.includes('acceptor')).length;
  return {
    id,
    about,
    lines: [
      { ...header, id, title: about, events: events.length },
      ...eventsOf(header.profile, events),
    ],
    bounds: { acceptors, ...bounds },
    expectedVerdict: verdict ?? (firstViolation === undefined ? 'conforms' : 'unsafe'),
    ...(firstViolation !== undefined && { firstViolation }),
  };
}

/**
 * Returns the example with all events in a single order and, if its result allows that, with events
 * ordered only within each node. The ids begin with the profile.
 */
export function entriesOf(
  example: Example,
  header: TraceHeader,
  bounds: ExampleBounds,
): CorpusEntry[] {
  const entry = entryOf({ ...example, id: `${header.profile}-${example.id}` }, header, bounds);
  return example.needsTotalOrder === true ? [entry] : [entry, inNodeOrder(entry)];
}
