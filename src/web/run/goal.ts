/** What the shortest run is asked to. */
import { promisesOf, propertiesOf as allOf } from '../../../model/properties/invariants.js';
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

/** The properties of which one is to be found: of a possibility that it holds, of any other that it is broken. */
export function propertiesOf(
  goal: Goal,
  protocol: Pick<Synod, 'profile'> = {},
): readonly Property[] {
  const named = (wanted?: string): readonly Property[] =>
    allOf(protocol).filter(({ name }) => name === wanted);
  switch (goal.kind) {
    case 'disagreement':
      return named(promisesOf(protocol).at(-1));
    case 'decision':
      return [CanChoose];
    case 'broken':
      return allOf(protocol).filter(({ kind }) => kind !== 'possibility');
    case 'property':
      return named(goal.name);
    case 'enabled':
      return [isPossible(goal.action)];
  }
}

const isPossible = (action: Action): Possibility => ({
  name: 'Enabled',
  kind: 'possibility',
  formula: `ENABLED ${showAct(action)}`,
  sentence: `Some run makes ${showAct(action)} possible.`,
  source: 'TLA+, ENABLED',
  holds: (protocol, cluster) => isEnabled(protocol, cluster, action),
});

/** States may be merged that differ in names only if the goal does not name them. */
export function symmetryOf(goal: Goal): Symmetry {
  if (goal.kind !== 'enabled') return 'full';
  return 'acceptor' in goal.action ? 'none' : 'acceptors';
}
