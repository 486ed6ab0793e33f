/** Turns nodes and messages into a `Protocol`. This code defines what a node model means. */

import type { Protocol, ProtocolStep } from '../protocol.js';
import { clusterOf, type Cluster, type ClusterNode } from './cluster.js';
import { exchangesOf, type ClusterState } from './exchanges.js';
import { crashSteps, localSteps, type LocalStep } from './local-steps.js';
import { withEnvelope } from './network.js';
import { describeNodeAction } from './text.js';
import type { NodeAction, NodeContext, NodeModel, NodeState } from './types.js';

/** The containers are frozen, so that the initial state always has exactly the cluster's nodes. */
function initialStateOf({ groups, nodes }: Cluster): ClusterState {
  const recordOf = <T>(entries: (readonly [string, T])[]) =>
    Object.freeze(Object.fromEntries(entries));
  const localsOf = (group: string) =>
    recordOf(nodes.filter((node) => node.group === group).map((node) => [node.name, node.initial]));
  return Object.freeze({
    nodes: recordOf(groups.map((group) => [group, localsOf(group)])),
    inboxes: recordOf(nodes.map(({ name }) => [name, []])),
    crashes: 0,
  });
}

export function stateAfter(
  { network }: Cluster,
  state: ClusterState,
  { name, group }: ClusterNode,
  { action, local, inbox }: LocalStep,
): ClusterState {
  const locals = { ...state.nodes[group] };
  const nodes = { ...state.nodes };
  const inboxes = { ...state.inboxes };
  locals[name] = local;
  nodes[group] = locals;
  inboxes[name] = inbox;
  for (const { to, message } of action.sent)
    for (const receiver of to)
      inboxes[receiver] = withEnvelope(network, inboxes[receiver]!, { from: name, message });
  return { nodes, inboxes, crashes: state.crashes + (action.kind === 'crash' ? 1 : 0) };
}

function stepsOf(
  cluster: Cluster,
  state: ClusterState,
): ProtocolStep<ClusterState, NodeAction<unknown>>[] {
  return cluster.nodes.flatMap((node) => {
    const local = state.nodes[node.group]![node.name];
    const inbox = state.inboxes[node.name]!;
    const steps = localSteps(cluster, node, local, inbox);
    if (state.crashes < cluster.maxCrashes) steps.push(...crashSteps(node, local, inbox));
    return steps.map((step) => ({
      action: step.action,
      next: stateAfter(cluster, state, node, step),
    }));
  });
}

const originByNext = new WeakMap<object, { cluster: Cluster; initial: ClusterState }>();

/** Returns the cluster behind a protocol whose `initial` and `next` are those of a node model. */
export function clusterBehind<S, A>({ initial, next }: Protocol<S, A>): Cluster | undefined {
  const origin = originByNext.get(next);
  if (origin === undefined || origin.initial !== initial) return undefined;
  const isUntouched = Object.values(origin.initial.inboxes).every(({ length }) => length === 0);
  return isUntouched ? origin.cluster : undefined;
}

/**
 * Builds a protocol from nodes that exchange messages. The model checker explores such a protocol
 * several times faster than a hand-written one, because it memoises each node's steps.
 *
 * @example
 * const ping = nodeProtocol({
 *   nodes: {
 *     clients: {
 *       names: ['c'],
 *       initial: null,
 *       steps: { ping: () => ({ send: { to: 's', message: 'ping' } }) },
 *     },
 *     servers: { names: ['s'], initial: false, receive: () => ({ state: true }) },
 *   },
 *   properties: [{ name: 'Pinged', kind: 'possibility', holds: ({ nodes }) => nodes.servers.s }],
 * });
 */
export function nodeProtocol<Locals, M>(
  model: NodeModel<Locals, M, NodeContext<M>>,
): Protocol<NodeState<Locals, M>, NodeAction<M>> {
  const cluster = clusterOf(model);
  const initial = initialStateOf(cluster);
  const next = (state: ClusterState) => stepsOf(cluster, state);
  const exchanges = exchangesOf(cluster);
  originByNext.set(next, { cluster, initial });
  const protocol = {
    initial,
    next,
    properties: model.properties,
    describeAction: describeNodeAction,
    ...(exchanges.length > 0 ? { exchanges } : {}),
  };
  return protocol as unknown as Protocol<NodeState<Locals, M>, NodeAction<M>>;
}
