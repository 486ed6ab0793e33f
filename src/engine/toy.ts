/** Synod as any other protocol: the model is called for everything, and nothing is optimised. The packed engine is tested against it. */
import type { Property } from '../../model/properties/properties.js';
import { propertiesOf } from '../../model/properties/invariants.js';
import type { Claim, Protocol } from '../../model/protocol.js';
import type { Action, Cluster, Synod, Transition } from '../../model/synod.js';
import { initialCluster, successors } from '../../model/synod.js';
import type { ProtocolExploration } from './protocol.js';
import { exploreClasses } from './protocol.js';

export interface ToyResult extends Pick<
  ProtocolExploration<Cluster, Action>,
  'distinct' | 'depth' | 'transitions'
> {
  /** Actions in the shortest run that breaks the property; for a possibility, in the shortest run that shows it. */
  readonly shortest: ReadonlyMap<string, number>;
}

const claimOf = (protocol: Synod, property: Property): Claim<Cluster, Action> =>
  property.kind === 'step'
    ? {
        name: property.name,
        kind: 'step',
        holds: (before, step) => property.holds(before, step as Transition),
      }
    : {
        name: property.name,
        kind: property.kind,
        holds: (cluster) => property.holds(protocol, cluster),
      };

export const synodProtocol = (
  protocol: Synod,
  properties: readonly Property[],
): Protocol<Cluster, Action> => ({
  initial: initialCluster(protocol),
  next: (cluster) => successors(protocol, cluster),
  properties: properties.map((property) => claimOf(protocol, property)),
});

/** Explores everything. `canonical` names the class of a state; by default each state is its own. */
export function explore(
  protocol: Synod,
  properties: readonly Property[] = propertiesOf(protocol),
  canonical: (cluster: Cluster) => string = JSON.stringify,
): ToyResult {
  const {
    distinct,
    depth,
    transitions,
    properties: results,
  } = exploreClasses(synodProtocol(protocol, properties), canonical, Infinity);
  return {
    distinct,
    depth,
    transitions,
    shortest: new Map(
      results.flatMap(({ name, run }) =>
        run === undefined ? [] : [[name, run.transitions.length]],
      ),
    ),
  };
}
