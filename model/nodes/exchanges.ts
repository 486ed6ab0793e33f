/** The symmetries of a node model. The search verifies them like any that a user declares. */

import type { Cluster, ClusterNode } from './cluster.js';
import { withEnvelope, type Inbox } from './network.js';
import { isObjectLiteral } from './text.js';
import type { NodeEnvelope, NodeState } from './types.js';

/** A `NodeState` of any model. */
export interface ClusterState extends Omit<NodeState<unknown, unknown>, 'nodes'> {
  readonly nodes: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
}

/** Two neighbours in a symmetric group. Exchanges of neighbours generate all its permutations. */
export interface NodePair {
  /** The index of `first` in the cluster. `second` is the next node. */
  readonly index: number;
  readonly first: ClusterNode;
  readonly second: ClusterNode;
}

export const symmetricPairsOf = ({ nodes }: Cluster): NodePair[] =>
  nodes.flatMap((first, index) => {
    const second = nodes[index + 1];
    return first.symmetric === true && second?.group === first.group
      ? [{ index, first, second }]
      : [];
  });

const swapName = ({ first, second }: NodePair, text: string): string =>
  text === first.name ? second.name : text === second.name ? first.name : text;

/**
 * If both names are keys, they keep their places and trade values. Moving the keys would make
 * `Object.values(record)[0]` look symmetric, although it always reads the same node.
 */
function renameKeys<T, U>(
  pair: NodePair,
  record: Readonly<Record<string, T>>,
  convert: (value: T) => U,
): Record<string, U> {
  return Object.fromEntries(
    Object.entries(record).map(([key, value]) => {
      const otherKey = swapName(pair, key);
      return Object.hasOwn(record, otherKey)
        ? [key, convert(record[otherKey]!)]
        : [otherKey, convert(value)];
    }),
  );
}

/** Exchanges the two names in every string and object key of a local state or message. */
export function renameValue(pair: NodePair, value: unknown): unknown {
  if (typeof value === 'string') return swapName(pair, value);
  const rename = (part: unknown): unknown => renameValue(pair, part);
  if (Array.isArray(value)) return value.map(rename);
  if (!isObjectLiteral(value)) return value;
  return renameKeys(pair, value as Record<string, unknown>, rename);
}

export const renameEnvelope = (
  pair: NodePair,
  { from, message }: NodeEnvelope<unknown>,
): NodeEnvelope<unknown> => ({ from: swapName(pair, from), message: renameValue(pair, message) });

type Exchange = (state: ClusterState) => ClusterState;

const pairByExchange = new WeakMap<object, NodePair>();

/** Returns the nodes that a function exchanges, if `nodeProtocol` made the function. */
export const pairBehind = (exchange: object): NodePair | undefined => pairByExchange.get(exchange);

function exchangeOf({ network }: Cluster, pair: NodePair): Exchange {
  const renameLocals = (locals: Readonly<Record<string, unknown>>): Record<string, unknown> =>
    renameKeys(pair, locals, (local) => renameValue(pair, local));
  const renameInbox = (inbox: Inbox): Inbox =>
    inbox.reduce<Inbox>(
      (sorted, envelope) => withEnvelope(network, sorted, renameEnvelope(pair, envelope)),
      [],
    );
  const exchange: Exchange = ({ nodes, inboxes, crashes }) => ({
    nodes: Object.fromEntries(
      Object.entries(nodes).map(([group, locals]) => [group, renameLocals(locals)]),
    ),
    inboxes: renameKeys(pair, inboxes, renameInbox),
    crashes,
  });
  pairByExchange.set(exchange, pair);
  return exchange;
}

export const exchangesOf = (cluster: Cluster): Exchange[] =>
  symmetricPairsOf(cluster).map((pair) => exchangeOf(cluster, pair));

/** True if `exchanges` are those that `symmetric: true` declares, and the user has edited none. */
export function areExchangesOf(cluster: Cluster, exchanges: readonly object[]): boolean {
  const pairs = symmetricPairsOf(cluster);
  return (
    exchanges.length === pairs.length &&
    exchanges.every((exchange, index) => pairBehind(exchange)?.first === pairs[index]!.first)
  );
}
