/**
 * Checks step invariants that the transition tables cannot represent. The tables know only one
 * acceptor's history and replies, which is all that the built-in step invariants read. Any other
 * step invariant is checked as a state invariant, on the model's own steps from each state.
 */

import { propertiesOf } from '../../../../model/properties/invariants.js';
import type { Property, StepInvariant } from '../../../../model/properties/properties.js';
import type { Cluster, Synod, Transition } from '../../../../model/synod.js';
import { ModelSteps } from '../space/model-steps.js';

const stepsByProtocol = new WeakMap<Synod, ModelSteps>();

export const isCustomStepInvariant = (
  protocol: Synod,
  property: Property,
): property is StepInvariant =>
  property.kind === 'step' && !propertiesOf(protocol).includes(property);

/** Returns an enabled step that violates the invariant. Steps that change nothing count too. */
export function findViolatingTransition(
  protocol: Synod,
  cluster: Cluster,
  invariant: StepInvariant,
): Transition | undefined {
  let steps = stepsByProtocol.get(protocol);
  if (steps === undefined) stepsByProtocol.set(protocol, (steps = new ModelSteps(protocol)));
  return steps.from(cluster).find((transition) => !invariant.holds(cluster, transition));
}

/**
 * Returns the property in the form that the engine checks. A custom step invariant becomes a state
 * invariant of the same name, whose counterexample lacks only the violating step.
 */
export const toCheckedForm = (protocol: Synod, property: Property): Property =>
  isCustomStepInvariant(protocol, property)
    ? {
        ...property,
        kind: 'state',
        holds: (_, cluster) => findViolatingTransition(protocol, cluster, property) === undefined,
        because: () => '',
      }
    : property;
