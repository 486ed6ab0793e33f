/**
 * Partially evaluates a leader's guard without knowing the promises, by passing it a context that
 * throws when the promises are read.
 */
import { inSlot } from '../../../model/slots.js';
import type { Synod } from '../../../model/synod.js';
import type { Value } from '../../../model/types.js';

/** Whether a value may be proposed: never, always, or depending on the promises. */
export type GuardOutcome = 'never' | 'always' | 'depends';

/** Thrown when a conjunct of the guard reads the promises. */
class PromisesAccessed extends Error {}

/**
 * Evaluates whether the leader may propose the value, without knowing which promises it has
 * received. `proposedValues` lists the values already proposed in the ballot.
 */
export function evaluateWithoutPromises(
  protocol: Synod,
  ballot: number,
  value: Value,
  proposedValues: readonly Value[],
  isOpened: boolean,
): GuardOutcome {
  const context = inSlot(protocol, {
    ballot,
    value,
    proposed: proposedValues,
    opened: isOpened,
    quorums: protocol.quorums,
    get heard(): never {
      throw new PromisesAccessed();
    },
  });
  let outcome: GuardOutcome = 'always';
  for (const conjunct of Object.values(protocol.leader.mayAccept)) {
    try {
      if (!conjunct.holds(context)) return 'never';
    } catch (error) {
      if (!(error instanceof PromisesAccessed)) throw error;
      outcome = 'depends';
    }
  }
  return outcome;
}

/** Returns the values whose bits are set in the mask. */
export const valuesInMask = (mask: number, valueCount: number): Value[] =>
  Array.from({ length: valueCount }, (_, value) => value).filter((value) => (mask >>> value) & 1);
