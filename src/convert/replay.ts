/** Replays a trace to obtain the checker's view of the cluster after each event. */

import type { Cluster } from '../../model/synod.js';
import type { Value } from '../../model/types.js';
import { checkEvent } from '../check/rules/check-event.js';
import type { CompiledTrace } from '../check/rules/compile.js';
import { createCheckerContext } from '../check/rules/context.js';
import type { TracedEvent } from '../trace/trace.js';

export interface ReplayedState {
  /** The event that led to this state, or undefined for the initial state. */
  readonly lastEvent: TracedEvent | undefined;
  readonly cluster: Cluster;
  readonly chosenValues: readonly Value[];
  /** The value that each node has decided. */
  readonly decidedValueByNode: ReadonlyMap<string, Value>;
}

/** Yields the initial state and then the state after each event. */
export function* replayTrace(compiledTrace: CompiledTrace): Generator<ReplayedState> {
  const context = createCheckerContext(compiledTrace);
  const snapshot = (lastEvent?: TracedEvent): ReplayedState => ({
    lastEvent,
    cluster: context.state.cluster,
    chosenValues: [...context.state.chosen],
    decidedValueByNode: new Map(
      context.state.decisionsByNode.map(({ node, value }) => [node, value]),
    ),
  });
  yield snapshot();
  for (const tracedEvent of compiledTrace.trace.events) {
    checkEvent(context, tracedEvent.event, tracedEvent.line);
    yield snapshot(tracedEvent);
  }
}
