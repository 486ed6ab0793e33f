/** Examines the part that `within` plays in a run to a stuck state. */

import { withSpare, type Cluster, type ClusterNode } from '../../../../../model/nodes/cluster.js';
import type { ClusterState } from '../../../../../model/nodes/exchanges.js';
import { crashSteps, localSteps, type LocalStep } from '../../../../../model/nodes/local-steps.js';
import { spareOf } from '../../../../../model/nodes/recovery.js';
import { displayNodeAction } from '../../../../../model/nodes/text.js';
import type { NodeAction } from '../../../../../model/nodes/types.js';
import type { RecoverableProperty } from '../../../../../model/protocol.js';
import { ModelError } from '../../model-error.js';
import { canonicalText } from '../../plain-data.js';
import type { ProtocolRun } from '../../types.js';

export type ClusterRun = ProtocolRun<ClusterState, NodeAction<unknown>>;

const localOf = ({ nodes }: ClusterState, { group, name }: ClusterNode): unknown =>
  nodes[group]![name];

function stepsOf(cluster: Cluster, node: ClusterNode, state: ClusterState): LocalStep[] {
  const local = localOf(state, node);
  const inbox = state.inboxes[node.name]!;
  const crashes = state.crashes < cluster.maxCrashes ? crashSteps(node, local, inbox) : [];
  return [...localSteps(cluster, node, local, inbox), ...crashes];
}

/** Leaves out the kind of action, because losing a message has the same effect as ignoring it. */
const effectText = (action: NodeAction<unknown>, local: unknown): string =>
  canonicalText([local, action.sent, 'from' in action ? [action.from, action.message] : null]);

/** A node that gives up at a bound is stuck only in the model, so such a run is no counterexample. */
export function assertPossibleWithSpare(
  cluster: Cluster,
  property: RecoverableProperty<never>,
  { start, transitions }: ClusterRun,
): void {
  const raised = withSpare(cluster, spareOf(cluster, property));
  for (const [index, { action, next }] of transitions.entries()) {
    const node = raised.nodes[raised.indexByName.get(action.node)!]!;
    const effect = effectText(action, localOf(next, node));
    const steps = stepsOf(raised, node, transitions[index - 1]?.next ?? start);
    if (steps.some((step) => effectText(step.action, step.local) === effect)) continue;
    throw new ModelError(
      'BOUND_HAS_EFFECT',
      `${property.name} cannot be checked, because the model gets stuck after a step that has ` +
        `another effect at a bound than below it: ${displayNodeAction(action)}.`,
      'Call "within" in one of the node\'s steps, and return undefined if it is false. ' +
        'A receive handler can set a flag that enables that step.',
    );
  }
}

/** True if some handler calls `within` in some state of the run. */
export function marksBound(cluster: Cluster, { start, transitions }: ClusterRun): boolean {
  // With this spare, every call meets its bound, and so is counted.
  const lowered = withSpare(cluster, -Infinity);
  return [start, ...transitions.map(({ next }) => next)].some((state) =>
    lowered.nodes.some((node) => {
      try {
        stepsOf(lowered, node, state);
      } catch {
        // A handler need not expect a bound here, and the count is still right.
      }
      return node.bounds.timesMet > 0;
    }),
  );
}
