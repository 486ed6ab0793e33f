/** The quorum sizes with which an implementation of Fast Paxos is tested. */

import { fastQuorums } from '../../../model/fast.js';
import { majorities, sizeOf } from '../../../model/quorum.js';
import type { QuorumRule } from '../../trace/wire/wire.js';

const quorumSizeCache = new Map<number, readonly [majority: number, fast: number]>();

/**
 * Returns the majority and fast quorum sizes. They are cached because they are needed to check
 * every answer.
 */
function quorumSizes(acceptors: number): readonly [majority: number, fast: number] {
  const sizes =
    quorumSizeCache.get(acceptors) ??
    ([majorities(acceptors).phase1[0]!, fastQuorums(acceptors)[0]!].map(sizeOf) as [
      number,
      number,
    ]);
  quorumSizeCache.set(acceptors, sizes);
  return sizes;
}

/**
 * Returns the smallest fast quorums that are safe with majorities in phase 1, as trace headers and
 * `init` declare them.
 */
export function fastQuorumRule(acceptors: number): QuorumRule {
  const [phase1, phase2] = quorumSizes(acceptors);
  return { kind: 'flexible', phase1, phase2 };
}

/** Returns how many more votes than a majority a fast ballot needs. */
export function extraFastVotes(acceptors: number): number {
  const [majority, fastQuorumSize] = quorumSizes(acceptors);
  return fastQuorumSize - majority;
}
