/**
 * Verifies the `symmetric` declaration of a custom property. Under symmetry reduction one state
 * stands for all its permutations, so the property is evaluated on each of them.
 */

import type { Property } from '../../../../model/properties/properties.js';
import type { Acceptor, Cluster, Synod } from '../../../../model/synod.js';
import type { Value } from '../../../../model/types.js';
import { findViolatingTransition } from '../invariants/outgoing-steps.js';
import { renameAcceptor } from '../space/rename.js';
import { valuePermutations } from '../space/symmetry.js';

/** Signals that the exploration must start again, with a weaker declaration for the property. */
export class AsymmetricPropertyError extends Error {
  constructor(
    readonly property: Property,
    readonly remainingSymmetry: false | 'acceptors',
  ) {
    super(`${property.name} is not symmetric.`);
  }
}

/** Yields each distinct order of the acceptors that moves them only among equal machines. */
function* acceptorOrders(
  machines: Synod['machines'],
  acceptors: readonly Acceptor[],
  position = 0,
): Generator<readonly Acceptor[]> {
  if (position === acceptors.length) yield acceptors;
  const triedAcceptors = new Set<Acceptor>();
  for (let source = position; source < acceptors.length; source++) {
    const acceptor = acceptors[source]!;
    if (machines[source] !== machines[position] || triedAcceptors.has(acceptor)) continue;
    triedAcceptors.add(acceptor);
    const swapped = [...acceptors];
    [swapped[position], swapped[source]] = [acceptor, acceptors[position]!];
    yield* acceptorOrders(machines, swapped, position + 1);
  }
}

function renameCluster(cluster: Cluster, permutation: readonly Value[]): Cluster {
  // Equal acceptors remain one object, so that `acceptorOrders` skips duplicates.
  const images = new Map(
    cluster.acceptors.map((acceptor) => [acceptor, renameAcceptor(acceptor, permutation)]),
  );
  return {
    prepares: cluster.prepares,
    accepts: cluster.accepts
      .map(({ ballot, value }) => ({ ballot, value: permutation[value]! }))
      .sort((a, b) => a.ballot - b.ballot || a.value - b.value),
    acceptors: cluster.acceptors.map((acceptor) => images.get(acceptor)!),
  };
}

/**
 * Returns a function that throws AsymmetricPropertyError unless the property has the given outcome
 * in every state that symmetry reduction merges with `cluster`.
 */
export function createSymmetryCheck(
  protocol: Synod,
  merged: { readonly acceptors: boolean; readonly values: boolean },
  property: Property,
): (cluster: Cluster, outcome: boolean) => void {
  const holdsIn = (cluster: Cluster): boolean =>
    property.kind === 'step'
      ? findViolatingTransition(protocol, cluster, property) === undefined
      : property.holds(protocol, cluster);
  const renamings = merged.values ? valuePermutations(protocol).slice(1) : [];
  const differsInSomeOrder = (cluster: Cluster, outcome: boolean): boolean =>
    [
      ...(merged.acceptors
        ? acceptorOrders(protocol.machines, cluster.acceptors)
        : [cluster.acceptors]),
    ].some((acceptors) => holdsIn({ ...cluster, acceptors }) !== outcome);
  return (cluster, outcome) => {
    if (differsInSomeOrder(cluster, outcome)) throw new AsymmetricPropertyError(property, false);
    if (renamings.some((renaming) => differsInSomeOrder(renameCluster(cluster, renaming), outcome)))
      throw new AsymmetricPropertyError(property, 'acceptors');
  };
}
