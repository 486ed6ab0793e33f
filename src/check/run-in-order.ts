/** Merges the traces of a run into one total order, for commands that need a single trace. */

import type { SourcePosition } from '../trace/parse/errors.js';
import type { Trace, TracedEvent } from '../trace/trace.js';
import { checkNodeLogs, toNodeLogs } from './pipeline.js';
import type { OrderedEventConsumer } from './types/profile.js';

export interface OrderedRun {
  readonly trace: Trace;
  /** False if no interleaving of the per-node traces makes every event valid. */
  readonly isExplained: boolean;
}

/** Merges all traces of a run in memory. Throws TraceError if they do not belong to one run. */
export async function mergeIntoTotalOrder(run: readonly [Trace, ...Trace[]]): Promise<OrderedRun> {
  const [firstTrace] = run;
  if (firstTrace.header.order === 'total') return { trace: firstTrace, isExplained: true };
  let { header } = firstTrace;
  let events: TracedEvent[] = [];
  let sourcePositions: Required<SourcePosition>[] = [];
  const orderConsumer: OrderedEventConsumer = {
    begin: (orderedHeader) => {
      header = orderedHeader;
      events = [];
      sourcePositions = [{ file: firstTrace.file, line: firstTrace.headerLine }];
    },
    event: (event, sourcePosition) =>
      events.push({ event, line: sourcePositions.push(sourcePosition) - 1 }),
  };
  const { trace, unexplained } = await checkNodeLogs(
    toNodeLogs(run),
    'log',
    { explorations: { left: 0 } },
    orderConsumer,
  );
  return {
    trace: {
      file: firstTrace.file,
      header,
      headerLine: 0,
      warnings: trace.warnings,
      events,
      places: sourcePositions,
    },
    isExplained: unexplained.size === 0,
  };
}
