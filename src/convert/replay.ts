/** Replays a trace to obtain the checker's view of the cluster after each event. */
import type { Cluster } from '../../model/synod.js';
import type { Value } from '../../model/words.js';
import { benchFor } from '../check/rules/context.js';
import type { Compiled } from '../check/rules/compile.js';
import { judge } from '../check/rules/judge.js';
import type { TracedEvent } from '../trace/trace.js';

export interface ReplayedState {
  /** The event that led to this state, or undefined for the initial state. */
  readonly by: TracedEvent | undefined;
  readonly cluster: Cluster;
  readonly chosen: readonly Value[];
  /** The value that each node has decided. */
  readonly decided: ReadonlyMap<string, Value>;
}

/** Yields the initial state and then the state after each event. */
export function* replay(compiled: Compiled): Generator<ReplayedState> {
  const context = benchFor(compiled);
  const snapshot = (lastEvent?: TracedEvent): ReplayedState => ({
    by: lastEvent,
    cluster: context.state.cluster,
    chosen: [...context.state.chosen],
    decided: new Map(context.state.decidedBy.map(({ node, value }) => [node, value])),
  });
  yield snapshot();
  for (const traced of compiled.trace.events) {
    judge(context, traced.event, traced.line);
    yield snapshot(traced);
  }
}
