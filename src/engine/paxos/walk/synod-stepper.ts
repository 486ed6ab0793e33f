/** What both steppers for a `Synod` record while they walk. */

import { safetyPropertyNames } from '../../../../model/properties/invariants.js';
import type { Property } from '../../../../model/properties/properties.js';
import type { Action, Synod } from '../../../../model/synod.js';
import type { RandomNumbers } from '../../../base/random.js';
import type { Stepper } from '../../general/random/walk-loop.js';

/** A walk that violates a property or, for a reachability property, satisfies it. */
export interface WalkFinding {
  readonly walk: number;
  readonly actions: readonly Action[];
}

export abstract class SynodStepper implements Stepper {
  isUnsafe = false;
  readonly firstFindings = new Map<Property, WalkFinding>();
  protected walk = 0;

  constructor(
    protected readonly protocol: Synod,
    /** The maximum number of distinct states to store and count. */
    readonly maxDistinctStates: number,
  ) {}

  abstract start(walk: number): void;
  abstract step(random: RandomNumbers): boolean;
  abstract readonly visitedStates: { readonly size: number };
  /** Returns how often the walks took each action that can change a state. */
  abstract countActions(): ReadonlyMap<Action, number>;

  protected recordFinding(property: Property, actions: readonly Action[]): void {
    this.firstFindings.set(property, { walk: this.walk, actions });
    this.isUnsafe ||= safetyPropertyNames(this.protocol).includes(property.name);
  }
}
