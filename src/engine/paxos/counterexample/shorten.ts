/** Shortens a counterexample by removing the actions that it does not need. */

import type { StateInvariant, StepInvariant } from '../../../../model/properties/properties.js';
import { type Action, type Cluster, type Synod, blockers, take } from '../../../../model/synod.js';
import { minimizeList } from '../../../base/minimize.js';

type Invariant = StateInvariant | StepInvariant;

/**
 * The maximum number of actions to replay while shortening one counterexample. Replaying this many
 * takes a second or two.
 */
const MAX_REPLAYED_ACTIONS = 200_000;

/**
 * Removes the actions that are not needed to violate the property, and returns the remaining
 * actions. A very long run may keep some unneeded actions.
 */
export function shortenCounterexample(
  protocol: Synod,
  start: Cluster,
  actions: readonly Action[],
  property: Invariant,
): readonly Action[] {
  const violationLength = lengthToViolation(protocol, start, actions, property);
  if (violationLength === null)
    throw new Error(`The transition tables violate ${property.name}, but the model does not.`);
  const violatingPrefix = (candidate: readonly Action[]): readonly Action[] | null => {
    const length = lengthToViolation(protocol, start, candidate, property);
    return length === null ? null : candidate.slice(0, length);
  };
  return minimizeList(actions.slice(0, violationLength), violatingPrefix, MAX_REPLAYED_ACTIONS);
}

/**
 * Returns the number of actions after which the property is first violated. Returns null if the
 * property is never violated, or if an action before the violation is not enabled.
 */
function lengthToViolation(
  protocol: Synod,
  start: Cluster,
  actions: readonly Action[],
  property: Invariant,
): number | null {
  let cluster = start;
  if (property.kind === 'state' && !property.holds(protocol, cluster)) return 0;
  for (const [index, action] of actions.entries()) {
    if (blockers(protocol, cluster, action).length > 0) return null;
    const transition = take(protocol, cluster, action);
    if (
      !(property.kind === 'state'
        ? property.holds(protocol, transition.next)
        : property.holds(cluster, transition))
    )
      return index + 1;
    cluster = transition.next;
  }
  return null;
}
