/**
 * Says where a user's model threw. The search only reports the run to the state that it was
 * expanding; this file repeats that expansion and watches each call.
 */
import type { Cluster, ClusterNode } from '../../../../model/nodes/cluster.js';
import type { ClusterState } from '../../../../model/nodes/exchanges.js';
import { crashSteps, localSteps } from '../../../../model/nodes/local-steps.js';
import { clusterBehind } from '../../../../model/nodes/node-protocol.js';
import type { Protocol, ProtocolStep } from '../../../../model/protocol.js';
import { plural } from '../../../base/base.js';
import { evaluate, stepTo } from '../../../engine/general/properties.js';
import { indent } from '../../text/lines.js';
import { fieldLines } from '../layout.js';
import { runLines } from './module-run.js';
import { formatValue } from './state-text.js';

/** Returns true if the call throws the error that ended the search. */
type Reproduces = (call: () => unknown) => boolean;

/** Returns the lines that describe the node's failing handler call, if it has one. */
function failingHandlerLines(
  cluster: Cluster,
  node: ClusterNode,
  state: ClusterState,
  reproduces: Reproduces,
): string[] | undefined {
  const { receive, steps = {}, ...bareNode } = node;
  const local = state.nodes[node.group]![node.name];
  const inbox = state.inboxes[node.name]!;
  const linesFor = (handler: string): string[] => [
    ...fieldLines('Node', `${node.name} of ${node.group}, in ${handler}`),
    ...fieldLines('State', formatValue(local)),
  ];
  for (const [name, step] of Object.entries(steps))
    if (
      reproduces(() => localSteps(cluster, { ...bareNode, steps: { [name]: step } }, local, inbox))
    )
      return [...linesFor(`step ${name}`), ...fieldLines('Inbox', formatValue(inbox))];
  let delivery = '';
  const watchedNode: ClusterNode = {
    ...bareNode,
    receive(before, message, context) {
      delivery = `${formatValue(message)} from ${context.from}`;
      return receive?.(before, message, context);
    },
  };
  if (reproduces(() => localSteps(cluster, watchedNode, local, inbox)))
    return [...linesFor('receive'), ...fieldLines('Message', delivery)];
  const canCrash = state.crashes < cluster.maxCrashes;
  return canCrash && reproduces(() => crashSteps(node, local, inbox))
    ? linesFor('restart')
    : undefined;
}

function contextLines<S, A>(
  protocol: Protocol<S, A>,
  stepIndices: readonly number[],
  reproduces: Reproduces,
): string[] {
  const transitions: ProtocolStep<S, A>[] = [];
  let state = protocol.initial;
  for (const index of stepIndices) {
    transitions.push(protocol.next(state)[index]!);
    state = transitions.at(-1)!.next;
  }
  const withRun = (lines: readonly string[]): string[] => [
    ...lines,
    `Reached in ${plural(transitions.length, 'step')}:`,
    ...indent(runLines(protocol, { start: protocol.initial, transitions }, false)),
  ];
  for (const property of protocol.properties)
    if (property.kind !== 'step' && reproduces(() => evaluate(property, state, stepTo(state))))
      return withRun(fieldLines('Property', property.name));
  const cluster = clusterBehind(protocol);
  for (const node of cluster?.nodes ?? []) {
    const lines = failingHandlerLines(cluster!, node, state as ClusterState, reproduces);
    if (lines !== undefined) return withRun(lines);
  }
  if (reproduces(() => protocol.next(state)))
    return withRun(fieldLines('State', formatValue(state)));
  for (const step of protocol.next(state))
    for (const property of protocol.properties) {
      if (!reproduces(() => evaluate(property, state, step))) continue;
      transitions.push(step);
      return withRun(fieldLines('Property', property.name));
    }
  return [];
}

/** Returns no lines if the error does not recur at the end of the run. */
export function failureContextLines<S, A>(
  protocol: Protocol<S, A>,
  stepIndices: readonly number[],
  error: unknown,
): string[] {
  const textOf = (thrown: unknown): string =>
    thrown instanceof Error ? thrown.message : formatValue(thrown);
  const reproduces: Reproduces = (call) => {
    try {
      call();
      return false;
    } catch (thrown) {
      return textOf(thrown) === textOf(error);
    }
  };
  try {
    return contextLines(protocol, stepIndices, reproduces);
  } catch {
    // A model that modifies its states cannot be replayed. The first error is the one to report.
    return [];
  }
}
