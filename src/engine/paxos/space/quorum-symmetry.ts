/** Verifies the `symmetric` flag of quorums, which survives when a user copies and edits them. */

import type { AcceptorSet } from '../../../../model/quorum.js';
import type { Synod } from '../../../../model/synod.js';

/** Swaps of neighbours generate all permutations, so it is enough to try those. */
function isClosedUnderSwaps(sets: readonly AcceptorSet[], acceptors: number): boolean {
  const listedSets = new Set(sets);
  for (let pair = 0b11; pair < 1 << acceptors; pair <<= 1)
    for (const set of sets)
      if ((set & pair) !== 0 && (set & pair) !== pair && !listedSets.has(set ^ pair)) return false;
  return true;
}

/**
 * Returns the protocol with `quorums.symmetric` cleared, unless the quorums really treat all
 * acceptors alike. The rest of the engine may then rely on the flag.
 */
export function withVerifiedQuorums(protocol: Synod): Synod {
  const { quorums, machines } = protocol;
  const { symmetric, inForce, phase1, phase2, fast } = quorums;
  return !symmetric ||
    (inForce === undefined &&
      [phase1, phase2, fast?.sets, fast?.phase1].every((sets = []) =>
        isClosedUnderSwaps(sets, machines.length),
      ))
    ? protocol
    : { ...protocol, quorums: { ...quorums, symmetric: false } };
}
