/** Puts a run into one order, for commands that go on from a single trace. */
import type { Place } from '../trace/parse/errors.js';
import type { Trace, TracedEvent } from '../trace/trace.js';
import type { OrderTaker } from './types/profile.js';
import { checkNodeLogs, heldLogs } from './pipeline.js';

export interface Ordered {
  readonly trace: Trace;
  /** False if no order explains all lines. */
  readonly isExplained: boolean;
}

/** Takes all traces of a run, in memory. Throws TraceError if they do not fit together. */
export async function inOneOrder(run: readonly [Trace, ...Trace[]]): Promise<Ordered> {
  const [first] = run;
  if (first.header.order === 'total') return { trace: first, isExplained: true };
  let { header } = first;
  let events: TracedEvent[] = [];
  let places: Required<Place>[] = [];
  const taker: OrderTaker = {
    begin: (ordered) => {
      header = ordered;
      events = [];
      places = [{ file: first.file, line: first.headerLine }];
    },
    event: (event, place) => events.push({ event, line: places.push(place) - 1 }),
  };
  const { trace, unexplained } = await checkNodeLogs(
    heldLogs(run),
    'log',
    { explorations: { left: 0 } },
    taker,
  );
  return {
    trace: { file: first.file, header, headerLine: 0, warnings: trace.warnings, events, places },
    isExplained: unexplained.size === 0,
  };
}
