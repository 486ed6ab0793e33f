/** The goals that the search for a shortest run can target. */
import {
  promisesOf,
  propertiesOf as protocolProperties,
} from '../../../model/properties/invariants.js';
import { CanChoose } from '../../../model/properties/possibility.js';
import type { Possibility, Property } from '../../../model/properties/properties.js';
import type { Action, Synod } from '../../../model/synod.js';
import { isEnabled } from '../../../model/synod.js';
import type { Symmetry } from '../../engine/space/symmetry.js';
import { REGISTER_NAMES } from '../../../model/register.js';
import type { Names } from '../../../model/words.js';
import { showAct } from './act.js';

export type Goal =
  | { readonly kind: 'disagreement' }
  | { readonly kind: 'decision' }
  | { readonly kind: 'broken' }
  | { readonly kind: 'property'; readonly name: string }
  | { readonly kind: 'enabled'; readonly action: Action };

export const goalText = (goal: Goal, names?: Names): string => {
  switch (goal.kind) {
    case 'disagreement':
      return names === REGISTER_NAMES ? 'a lost update' : 'two chosen values';
    case 'decision':
      return 'a decision';
    case 'broken':
      return 'any invariant broken';
    case 'property':
      return `${goal.name} broken`;
    case 'enabled':
      return `${showAct(goal.action, names)} possible`;
  }
};

/**
 * Returns the properties that end the search: it stops when a possibility holds or any other
 * property is violated.
 */
export function propertiesOf(
  goal: Goal,
  protocol: Pick<Synod, 'profile'> = {},
): readonly Property[] {
  const propertiesNamed = (propertyName?: string): readonly Property[] =>
    protocolProperties(protocol).filter(({ name }) => name === propertyName);
  switch (goal.kind) {
    case 'disagreement':
      return propertiesNamed(promisesOf(protocol).at(-1));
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
  formula: `ENABLED ${showAct(action)}`,
  sentence: `Some run makes ${showAct(action)} possible.`,
  source: 'TLA+, ENABLED',
  holds: (protocol, cluster) => isEnabled(protocol, cluster, action),
});

/**
 * Returns the symmetry reduction for a goal. Acceptors or values that the goal names must not be
 * renamed.
 */
export function symmetryOf(goal: Goal): Symmetry {
  if (goal.kind !== 'enabled') return 'full';
  return 'acceptor' in goal.action ? 'none' : 'acceptors';
}
