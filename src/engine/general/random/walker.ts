/** The interface between random runs and a representation of states, and its plainest form. */

import type { Protocol } from '../../../../model/protocol.js';
import type { RandomNumbers } from '../../../base/random.js';
import type { FieldOptions } from '../fields/field-watch.js';
import { HashFingerprinter } from '../fingerprint.js';
import type { Frontier } from '../frontier.js';
import { StateFrontier } from '../state-frontier.js';
import type { Swarm } from './swarm.js';

/** A frontier without a queue. The current state of the run is its candidate. */
export interface Walker<S, A> extends Pick<
  Frontier,
  'selectInitial' | 'select' | 'holds' | 'coverage' | 'fieldUses'
> {
  /** How many more steps a `StateWalker` would have listed in the time that this one has taken. */
  readonly waste?: number;
  /** Makes the candidate the source, and returns its number of steps. */
  advance(): number;
  weighSteps(swarm: Swarm<S, A>, random: RandomNumbers): void;
  /** Performs the checks of the model that were put off until the last run had ended. */
  finish?(): void;
}

/** Calls the protocol's `next` in every state. */
export class StateWalker<S, A> extends StateFrontier<S, A> implements Walker<S, A> {
  constructor(protocol: Protocol<S, A>, options: FieldOptions) {
    super(protocol, new HashFingerprinter(), undefined, options);
  }

  advance(): number {
    this.enqueue();
    return this.dequeue();
  }

  weighSteps(swarm: Swarm<S, A>, random: RandomNumbers): void {
    swarm.weighSteps(this.source, this.steps, random);
  }
}
