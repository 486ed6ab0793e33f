/**
 * Defines the goals, such as two chosen values, for which the page can search for a shortest run.
 */

import {
  safetyPropertyNames,
  propertiesOf as protocolProperties,
} from '../../../model/properties/invariants.js';
import { CanChoose } from '../../../model/properties/possibility.js';
import type { Possibility, Property } from '../../../model/properties/properties.js';
import { type Action, type Synod, isEnabled } from '../../../model/synod.js';
import type { Names } from '../../../model/types.js';
import type { Symmetry } from '../../engine/paxos/space/symmetry.js';
import { REGISTER_NAMES } from './config.js';
import { formatRunAction } from './run-action.js';

export type SearchGoal =
  | { readonly kind: 'disagreement' }
  | { readonly kind: 'decision' }
  | { readonly kind: 'broken' }
  | { readonly kind: 'property'; readonly name: string }
  | { readonly kind: 'enabled'; readonly action: Action };

export const describeGoal = (goal: SearchGoal, names?: Names): string => {
  switch (goal.kind) {
    case 'disagreement':
      return names === REGISTER_NAMES ? 'a lost update' : 'two chosen values';
    case 'decision':
      return 'a chosen value';
    case 'broken':
      return 'a violation of any invariant';
    case 'property':
      return `a violation of ${goal.name}`;
    case 'enabled':
      return `a state that allows ${formatRunAction(goal.action, names)}`;
  }
};

/**
 * Returns the properties that define a search goal. The search stops when a reachability property
 * (kind `possibility`) is satisfied or any other property is violated.
 */
export function goalProperties(
  goal: SearchGoal,
  protocol: Pick<Synod, 'profile'> = {},
): readonly Property[] {
  const propertiesNamed = (propertyName?: string): readonly Property[] =>
    protocolProperties(protocol).filter(({ name }) => name === propertyName);
  switch (goal.kind) {
    case 'disagreement':
      return propertiesNamed(safetyPropertyNames(protocol).at(-1));
    case 'decision':
      return [CanChoose];
    case 'broken':
      return protocolProperties(protocol).filter(({ kind }) => kind !== 'possibility');
    case 'property':
      return propertiesNamed(goal.name);
    case 'enabled':
      return [enabledProperty(goal.action)];
  }
}

const enabledProperty = (action: Action): Possibility => ({
  name: 'Enabled',
  kind: 'possibility',
  formula: `ENABLED ${formatRunAction(action)}`,
  sentence: `Some run makes ${formatRunAction(action)} possible.`,
  source: 'TLA+, ENABLED',
  holds: (protocol, cluster) => isEnabled(protocol, cluster, action),
});

/**
 * Returns the symmetry reduction that is sound for a search goal. If the goal names a specific
 * acceptor or value, the reduction must not permute acceptors or values, respectively.
 */
export function symmetryForGoal(goal: SearchGoal): Symmetry {
  if (goal.kind !== 'enabled') return 'full';
  return 'acceptor' in goal.action ? 'none' : 'acceptors';
}
