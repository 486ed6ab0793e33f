/**
 * The reference model checker that the optimised engine (engine.ts) is tested against. It wraps a
 * Paxos model as a generic protocol and calls the model for every step, without any optimisation.
 */
import type { Property } from '../../model/properties/properties.js';
import { propertiesOf } from '../../model/properties/invariants.js';
import type { ProtocolProperty, Protocol } from '../../model/protocol.js';
import type { Action, Cluster, Synod, Transition } from '../../model/synod.js';
import { initialCluster, successors } from '../../model/synod.js';
import type { ProtocolExploration } from './protocol.js';
import { exploreByKey } from './protocol.js';

export interface ReferenceResult extends Pick<
  ProtocolExploration<Cluster, Action>,
  'distinct' | 'depth' | 'transitions'
> {
  /**
   * Maps each property name to the length of its shortest counterexample or, for a reachability
   * property, of its shortest witness run.
   */
  readonly shortestLengths: ReadonlyMap<string, number>;
}

const toGenericProperty = (
  protocol: Synod,
  property: Property,
): ProtocolProperty<Cluster, Action> =>
  property.kind === 'step'
    ? {
        name: property.name,
        kind: 'step',
        holds: (stateBefore, step) => property.holds(stateBefore, step as Transition),
      }
    : {
        name: property.name,
        kind: property.kind,
        holds: (cluster) => property.holds(protocol, cluster),
      };

export const toGenericProtocol = (
  protocol: Synod,
  properties: readonly Property[],
): Protocol<Cluster, Action> => ({
  initial: initialCluster(protocol),
  next: (cluster) => successors(protocol, cluster),
  properties: properties.map((property) => toGenericProperty(protocol, property)),
});

/**
 * Explores the whole state space. States with the same `stateKeyOf` result count as one; by default
 * all states are distinct.
 */
export function explore(
  protocol: Synod,
  properties: readonly Property[] = propertiesOf(protocol),
  stateKeyOf: (cluster: Cluster) => string = JSON.stringify,
): ReferenceResult {
  const {
    distinct,
    depth,
    transitions,
    properties: results,
  } = exploreByKey(toGenericProtocol(protocol, properties), stateKeyOf, Infinity);
  return {
    distinct,
    depth,
    transitions,
    shortestLengths: new Map(
      results.flatMap(({ name, run }) =>
        run === undefined ? [] : [[name, run.transitions.length]],
      ),
    ),
  };
}
