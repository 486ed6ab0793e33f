/**
 * Partially evaluates a leader's guard without knowing the promises, by passing it a context that
 * throws when the promises are read.
 */

import type { Leader } from '../../../../model/leader.js';
import { inSlot } from '../../../../model/slots.js';
import type { Synod } from '../../../../model/synod.js';
import type { Value } from '../../../../model/types.js';

/** Whether a value may be proposed: never, always, or depending on the promises. */
export type GuardOutcome = 'never' | 'always' | 'depends';

/** Returns the conjuncts that `allows` evaluates, which include inherited ones. */
export function conjunctsOf({ mayAccept }: Leader): Leader['mayAccept'][string][] {
  const conjuncts = [];
  for (const name in mayAccept) conjuncts.push(mayAccept[name]!);
  return conjuncts;
}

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
  // Reads are counted because a conjunct may catch the exception and answer anyway.
  let readCount = 0;
  const context = inSlot(protocol, {
    ballot,
    value,
    proposed: proposedValues,
    opened: isOpened,
    quorums: protocol.quorums,
    get heard(): never {
      readCount++;
      throw new PromisesAccessed();
    },
  });
  for (const conjunct of conjunctsOf(protocol.leader)) {
    const earlierReadCount = readCount;
    try {
      if (!conjunct.holds(context) && readCount === earlierReadCount) return 'never';
    } catch (error) {
      if (readCount === earlierReadCount) throw error;
    }
  }
  return readCount === 0 ? 'always' : 'depends';
}

/** Returns the values whose bits are set in the mask. */
export const valuesInMask = (mask: number, valueCount: number): Value[] =>
  Array.from({ length: valueCount }, (_, value) => value).filter((value) => (mask >>> value) & 1);
