/**
 * Defines the runs that `everyRun` asks to reach the goal of a `recoverable` property.
 *
 * A *calm* run starts in a reachable state, with its messages in flight, and has no further fault.
 * Deliveries and ordinary steps are *prompt*. A timer fires only if nothing prompt can happen, or if
 * prompt moves could fairly return to this state for ever. A run is *fair* unless some step of a
 * node, or the delivery of some message, stays possible for ever without happening. A timer counts
 * as possible while it waits.
 * A calm run fails if it ends, if it goes on fairly for ever, or if it exceeds the spare of a bound.
 */

import type { RecoverableProperty } from '../protocol.js';
import { type Cluster, type ClusterNode, assertFields, refuse } from './cluster.js';
import { literalOf } from './text.js';

export function timersOf({ nodes }: Cluster, property: RecoverableProperty<never>): string[] {
  const place = `"everyRun" of property ${property.name}`;
  assertFields(place, property.everyRun, ['timers']);
  const timers: unknown = property.everyRun!.timers;
  const steps = [...new Set(nodes.flatMap((node) => Object.keys(node.steps ?? {})))];
  if (!Array.isArray(timers) || !timers.every((timer: string) => steps.includes(timer)))
    refuse(place, `"timers", a list of steps among ${literalOf(steps)}`, timers);
  return timers as string[];
}

/** The local state of a node that a bound has kept from acting. */
export const BEYOND_BOUND = 'beyond the bounds';

/** A handler may test several bounds, one after the other. */
const MAX_BOUNDS_IN_CALL = 8;

function markingBounds(node: ClusterNode): ClusterNode {
  const { bounds, receive, steps = {} } = node;
  const { spare } = bounds;
  const mark =
    <Inputs extends unknown[], Outcomes>(handler: (...inputs: Inputs) => Outcomes) =>
    (...inputs: Inputs): Outcomes | { readonly state: string } => {
      bounds.neededSpare = 0;
      const outcomes = handler(...inputs);
      try {
        // A handler may test its bound first, and then find that it has nothing to do anyway.
        for (let met = 0; met < MAX_BOUNDS_IN_CALL && bounds.neededSpare > bounds.spare; met++) {
          bounds.spare = bounds.neededSpare;
          const unbounded = handler(...inputs);
          if (literalOf(unbounded ?? []) !== literalOf(outcomes ?? []))
            return { state: BEYOND_BOUND };
        }
        return outcomes;
      } finally {
        bounds.spare = spare;
      }
    };
  return {
    ...node,
    ...(receive && { receive: mark(receive) }),
    steps: Object.fromEntries(Object.entries(steps).map(([name, step]) => [name, mark(step)])),
  };
}

/** Lets each call that a bound affects lead to `BEYOND_BOUND`, so that no run just ends there. */
export const withMarkedBounds = (cluster: Cluster): Cluster => ({
  ...cluster,
  nodes: cluster.nodes.map(markingBounds),
});
