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
import { ModelError } from '../../../engine/general/model-error.js';
import { canonicalText } from '../../../engine/general/plain-data.js';
import { evaluate, stepTo } from '../../../engine/general/properties.js';
import { indent } from '../../text/lines.js';
import { fieldLines } from '../layout.js';
import { runLines } from './module-run.js';
import { formatValue } from './state-text.js';

/** Returns true if the call throws the error that ended the search. */
type Reproduces = (call: () => unknown) => boolean;

const isDataError = (error: unknown): boolean =>
  error instanceof ModelError && error.code === 'NOT_PLAIN_DATA';

const textOf = (thrown: unknown): string =>
  thrown instanceof Error ? thrown.message : formatValue(thrown);

function throwsAgain(call: () => unknown, error: unknown): boolean {
  try {
    call();
    return false;
  } catch (thrown) {
    // The text of a data error includes a path, which depends on the value that was checked.
    return isDataError(error) ? isDataError(thrown) : textOf(thrown) === textOf(error);
  }
}

/** The search refuses a value such as NaN only after the handler returns. This node throws at once. */
function withDataChecks(node: ClusterNode): ClusterNode {
  const checked =
    <P extends unknown[], T>(handler: (...parameters: P) => T) =>
    (...parameters: P): T => {
      const result = handler(...parameters);
      canonicalText({ result });
      return result;
    };
  const { receive, restart, steps = {} } = node;
  return {
    ...node,
    ...(receive && { receive: checked(receive) }),
    ...(restart && { restart: checked(restart) }),
    steps: Object.fromEntries(Object.entries(steps).map(([name, step]) => [name, checked(step)])),
  };
}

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
  error: unknown,
): string[] {
  const reproduces: Reproduces = (call) => throwsAgain(call, error);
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
    const suspect = isDataError(error) ? withDataChecks(node) : node;
    const lines = failingHandlerLines(cluster!, suspect, state as ClusterState, reproduces);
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
  try {
    return contextLines(protocol, stepIndices, error);
  } catch {
    // A model that modifies its states cannot be replayed. The first error is the one to report.
    return [];
  }
}
