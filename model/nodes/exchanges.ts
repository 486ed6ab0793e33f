/** The symmetries of a node model. The search verifies them like any that a user declares. */
import type { Cluster } from './cluster.js';
import { withEnvelope } from './network.js';
import type { Inbox } from './network.js';
import { isObjectLiteral } from './text.js';
import type { NodeState } from './types.js';

/** A `NodeState` of any model. */
export interface ClusterState extends Omit<NodeState<unknown, unknown>, 'nodes'> {
  readonly nodes: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
}

const mapValues = <T, U>(
  record: Readonly<Record<string, T>>,
  convert: (value: T) => U,
  convertKey = (key: string): string => key,
): Record<string, U> =>
  Object.fromEntries(
    Object.entries(record).map(([key, value]) => [convertKey(key), convert(value)]),
  );

function exchangeOf({ network }: Cluster, first: string, second: string) {
  const swap = (text: string): string => (text === first ? second : text === second ? first : text);
  const rename = (value: unknown): unknown => {
    if (typeof value === 'string') return swap(value);
    if (Array.isArray(value)) return value.map(rename);
    if (!isObjectLiteral(value)) return value;
    return mapValues(value as Record<string, unknown>, rename, swap);
  };
  const renameInbox = (inbox: Inbox): Inbox =>
    inbox.reduce<Inbox>(
      (sorted, { from, message }) =>
        withEnvelope(network, sorted, { from: swap(from), message: rename(message) }),
      [],
    );
  return ({ nodes, inboxes, crashes }: ClusterState): ClusterState => ({
    nodes: mapValues(nodes, (locals) => mapValues(locals, rename, swap)),
    inboxes: mapValues(inboxes, renameInbox, swap),
    crashes,
  });
}

/** Exchanges each pair of neighbours in a symmetric group; these generate all its permutations. */
export const exchangesOf = (cluster: Cluster): ((state: ClusterState) => ClusterState)[] =>
  cluster.nodes.flatMap(({ name, group, symmetric }, index) => {
    const neighbour = cluster.nodes[index + 1];
    return symmetric === true && neighbour?.group === group
      ? [exchangeOf(cluster, name, neighbour.name)]
      : [];
  });
