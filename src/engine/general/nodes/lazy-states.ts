/** Builds the states that properties get, whose parts are fetched only when they are read. */
import type { Cluster } from '../../../../model/nodes/cluster.js';
import type { ClusterState } from '../../../../model/nodes/exchanges.js';
import { PLAIN, recordMaker } from './lazy-records.js';
import type { Fields } from './lazy-records.js';

/** A node is given by its index in the cluster. */
interface StateReader<C> {
  readonly plainness: (context: C) => number;
  readonly local: (node: number, context: C) => unknown;
  readonly inbox: (node: number, context: C) => unknown;
  readonly crashes: (context: C) => unknown;
}

interface LazyStates<C> {
  readonly stateOf: (context: C) => ClusterState;
  readonly inboxesOf: (context: C) => ClusterState['inboxes'];
}

export function lazyStates<C>({ groups, nodes }: Cluster, reader: StateReader<C>): LazyStates<C> {
  const record = (plainFrom: number, fields: Fields<C>): ((context: C) => unknown) => {
    const make = recordMaker(fields);
    return (context) => make(context, reader.plainness(context) >= plainFrom);
  };
  const byNode = (read: StateReader<C>['local']): Fields<C> =>
    nodes.map(({ name }, node) => [name, (context) => read(node, context)]);
  const byGroup: Fields<C> = groups.map((group) => {
    const members = byNode(reader.local).filter((_, node) => nodes[node]!.group === group);
    return [group, record(PLAIN.groups, members)];
  });
  const inboxesOf = record(PLAIN.inboxes, byNode(reader.inbox));
  const stateOf = record(PLAIN.everything, [
    ['nodes', record(PLAIN.nodes, byGroup)],
    ['inboxes', inboxesOf],
    ['crashes', reader.crashes],
  ]);
  return { stateOf, inboxesOf } as LazyStates<C>;
}
