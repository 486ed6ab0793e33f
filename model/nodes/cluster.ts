/** Validates a node model. A misspelt field would otherwise remove behaviour, and hide its bugs. */

import { SearchBounds } from './search-bounds.js';
import { isObjectLiteral, literalOf } from './text.js';
import type { NodeContext, NodeGroup, NodeModel, NodeNetwork } from './types.js';

export interface ClusterNode extends Omit<NodeGroup<unknown, unknown, NodeContext>, 'names'> {
  readonly name: string;
  readonly group: string;
  readonly bounds: SearchBounds;
}

/** A validated copy of a node model, without its properties and type parameters. */
export interface Cluster {
  readonly groups: readonly string[];
  readonly nodes: readonly ClusterNode[];
  readonly indexByName: ReadonlyMap<string, number>;
  readonly network: NodeNetwork;
  readonly maxCrashes: number;
}

export function refuse(place: string, expected: string, actual: unknown): never {
  throw new TypeError(`${place}: expected ${expected}, got ${literalOf(actual)}.`);
}

const objectWithOnly = (fields: readonly string[]): string =>
  `an object with only the fields ${fields.join(', ')}`;

/** Throws unless `value` is a plain object whose fields are all among `fields`. */
export function assertFields(place: string, value: unknown, fields: readonly string[]): void {
  if (!isObjectLiteral(value)) refuse(place, objectWithOnly(fields), value);
  for (const key of Object.keys(value as object))
    if (!fields.includes(key)) refuse(place, objectWithOnly(fields), `field ${key}`);
}

const GROUP_FIELDS = ['names', 'initial', 'receive', 'steps', 'restart', 'symmetric'];

function nodesOf(
  group: string,
  definition: NodeGroup<unknown, unknown, NodeContext>,
): ClusterNode[] {
  const place = `nodes.${group}`;
  assertFields(place, definition, GROUP_FIELDS);
  const { names, steps = {}, ...rest } = definition;
  const givenNames: unknown = names;
  if (!Array.isArray(givenNames) || givenNames.some((name) => typeof name !== 'string'))
    refuse(`${place}.names`, 'a list of strings', names);
  if (rest.initial === undefined) refuse(`${place}.initial`, 'a local state or null', undefined);
  if (!isObjectLiteral(steps)) refuse(`${place}.steps`, 'an object of functions', steps);
  const { receive, restart, symmetric = false } = rest;
  for (const [field, handler] of Object.entries<unknown>({ receive, restart }))
    if (handler !== undefined && typeof handler !== 'function')
      refuse(`${place}.${field}`, 'a function', handler);
  for (const [name, step] of Object.entries<unknown>(steps))
    if (typeof step !== 'function') refuse(`${place}.steps.${name}`, 'a function', step);
  if (typeof (symmetric as unknown) !== 'boolean')
    refuse(`${place}.symmetric`, 'true or false', symmetric);
  return names.map((name) => ({
    ...rest,
    steps: { ...steps },
    name,
    group,
    bounds: new SearchBounds(0),
  }));
}

function networkOf(network: NodeNetwork): NodeNetwork {
  if (network === 'persistent') return network;
  assertFields('network (unless "persistent")', network, ['loss', 'duplication', 'reordering']);
  for (const [fault, isOn] of Object.entries<unknown>(network))
    if (isOn !== undefined && typeof isOn !== 'boolean')
      refuse(`network.${fault}`, 'true or false', isOn);
  return { ...network };
}

/** Returns the same cluster, with every limit of `within` exceeded by up to `spare`. */
export const withSpare = (cluster: Cluster, spare: number): Cluster => ({
  ...cluster,
  nodes: cluster.nodes.map((node) => ({ ...node, bounds: new SearchBounds(spare) })),
});

export function clusterOf<Locals, M>(model: NodeModel<Locals, M, NodeContext<M>>): Cluster {
  assertFields('nodeProtocol', model, ['nodes', 'network', 'crashes', 'properties']);
  const { network = 'persistent', crashes = 0 } = model;
  if (!isObjectLiteral(model.nodes)) refuse('nodes', 'an object of groups', model.nodes);
  const groups = model.nodes as unknown as Record<string, NodeGroup<unknown, unknown, NodeContext>>;
  const nodes = Object.entries(groups).flatMap(([group, definition]) => nodesOf(group, definition));
  const indexByName = new Map(nodes.map(({ name }, index) => [name, index]));
  for (const [index, { name, group }] of nodes.entries())
    if (indexByName.get(name) !== index)
      refuse(`nodes.${group}.names`, 'a name that no other node has', name);
  if (!Number.isSafeInteger(crashes) || crashes < 0) refuse('crashes', 'a whole number', crashes);
  if (crashes > 0 && nodes.every(({ restart }) => restart === undefined))
    refuse('crashes', '0, because no group has a restart handler', crashes);
  return {
    groups: Object.keys(groups),
    nodes,
    indexByName,
    network: networkOf(network),
    maxCrashes: crashes,
  };
}
