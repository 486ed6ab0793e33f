/** Turns a handwritten example into corpus entries, in total order and in per-node order. */
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import type { CorpusEntry } from './corpus.js';
import { inNodeOrder } from './rule-forms.js';

export interface Example {
  readonly id: string;
  /** What happens, and why the expected verdict follows. */
  readonly about: string;
  readonly events: readonly TraceEvent[];
  /** Makes the expected verdict `unsafe`. Without it, the example conforms. */
  readonly wrong?: CorpusEntry['wrong'];
  readonly header?: Partial<TraceHeader>;
  /** True if the expected result depends on the order of different nodes' events. */
  readonly needsTotalOrder?: boolean;
}

/** Builds a trace in which `event` is the first to violate `rule`. The header is line 1. */
export const violating = (
  rule: string,
  before: readonly TraceEvent[],
  event: TraceEvent,
  after: readonly TraceEvent[] = [],
): Pick<Example, 'events' | 'wrong'> => ({
  events: [...before, event, ...after],
  wrong: { line: before.length + 2, rule },
});

export function entriesOf(
  { id: name, about, events, wrong, header, needsTotalOrder = false }: Example,
  base: TraceHeader,
  bounds: CorpusEntry['bounds'],
): CorpusEntry[] {
  const id = `${base.profile}-${name}`;
  const entry: CorpusEntry = {
    id,
    about,
    lines: [{ ...base, ...header, id, title: about, events: events.length }, ...events],
    bounds,
    expected: wrong === undefined ? 'conforms' : 'unsafe',
    ...(wrong !== undefined && { wrong }),
  };
  return needsTotalOrder ? [entry] : [entry, inNodeOrder(entry)];
}
