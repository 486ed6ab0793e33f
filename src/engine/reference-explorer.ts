/**
 * The reference model checker that the Paxos engine (engine.ts) and the general engine (protocol.ts)
 * are tested against. It calls the model for every step, without any optimisation.
 */

import { propertiesOf } from '../../model/properties/invariants.js';
import type { Property } from '../../model/properties/properties.js';
import type { ProtocolProperty, Protocol } from '../../model/protocol.js';
import {
  type Action,
  type Cluster,
  type Synod,
  type Transition,
  initialCluster,
  successors,
} from '../../model/synod.js';

export interface ReferenceResult {
  readonly distinct: number;
  /** The number of states on a shortest path to the most distant state. */
  readonly depth: number;
  /** The number of steps that change the state. */
  readonly transitions: number;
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
  return exploreNaively(toGenericProtocol(protocol, properties), stateKeyOf);
}

/** Searches any protocol breadth first, to its end. */
export function exploreNaively<S, A>(
  { initial, next, properties }: Protocol<S, A>,
  stateKeyOf: (state: S) => string = JSON.stringify,
): ReferenceResult {
  const visitedKeys = new Set([stateKeyOf(initial)]);
  const shortestLengths = new Map<string, number>();
  let depth = 0;
  let transitions = 0;
  for (let level = [initial]; level.length > 0; depth++) {
    const nextLevel: S[] = [];
    for (const state of level) {
      const steps = next(state);
      for (const property of properties) {
        if (shortestLengths.has(property.name)) continue;
        if (property.kind === 'step') {
          if (steps.some((step) => !property.holds(state, step)))
            shortestLengths.set(property.name, depth + 1);
        } else if (property.holds(state) === (property.kind === 'possibility')) {
          shortestLengths.set(property.name, depth);
        }
      }
      const stateJson = JSON.stringify(state);
      for (const step of steps) {
        if (JSON.stringify(step.next) !== stateJson) transitions++;
        const key = stateKeyOf(step.next);
        if (visitedKeys.has(key)) continue;
        visitedKeys.add(key);
        nextLevel.push(step.next);
      }
    }
    level = nextLevel;
  }
  return { distinct: visitedKeys.size, depth, transitions, shortestLengths };
}
