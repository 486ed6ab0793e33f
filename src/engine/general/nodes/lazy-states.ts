/** Builds the arguments of properties, whose parts are fetched only when they are read. */

import type { Cluster } from '../../../../model/nodes/cluster.js';
import { LazyRecord, type Field } from './lazy-records.js';

/** Nodes and groups are given by their indices in the cluster. */
interface StateReader<C> {
  readonly local: (node: number, context: C) => unknown;
  readonly inbox: (node: number, context: C) => unknown;
  readonly crashes: (context: C) => unknown;
  /** Getters are slow to create, so a reader can supply the parts whose reads it need not learn. */
  readonly wholeGroup?: (group: number, context: C) => unknown;
  readonly watchesCrashes?: () => boolean;
  /** In a cut trace, a local state may be unknown. See `Field`. */
  readonly areLocalsCostly?: boolean;
}

export const always = (): boolean => true;

export function lazyState<C>({ groups, nodes }: Cluster, reader: StateReader<C>): LazyRecord<C> {
  const byNode = (part: 'local' | 'inbox'): Field<C>[] =>
    nodes.map(({ name }, node) => ({
      key: name,
      read: (context) => reader[part](node, context),
      isCostly: part === 'local' && reader.areLocalsCostly === true,
    }));
  const byGroup = new LazyRecord<C>(
    groups.map((key, index) => {
      const members = new LazyRecord(
        byNode('local').filter((_, node) => nodes[node]!.group === key),
      );
      const read = (context: C): unknown =>
        reader.wholeGroup?.(index, context) ?? members.reset(context);
      return { key, read, isEager: always };
    }),
  );
  const inboxes = new LazyRecord(byNode('inbox'));
  return new LazyRecord<C>([
    { key: 'nodes', read: (context) => byGroup.reset(context), isEager: always },
    { key: 'inboxes', read: (context) => inboxes.reset(context), isEager: always },
    { key: 'crashes', read: reader.crashes, isEager: () => reader.watchesCrashes?.() !== true },
  ]);
}

/** Its context is the next state. */
export const lazyStep = (action: Omit<Field<object>, 'key'>): LazyRecord<object> =>
  new LazyRecord<object>([
    { key: 'action', ...action },
    { key: 'next', read: (next) => next, isEager: always },
  ]);
