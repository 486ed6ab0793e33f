/** Ballots in which clients propose: their quorums, and how one begins in the cluster around a subject. */
import { fastQuorums } from '../../../model/fast.js';
import type { FastBallots } from '../../../model/quorum.js';
import { majorities, sizeOf } from '../../../model/quorum.js';
import type { Synod } from '../../../model/synod.js';
import type { Ballot } from '../../../model/words.js';
import type { QuorumRule } from '../../trace/wire/wire.js';

const sizes = new Map<number, readonly [majority: number, fast: number]>();

/** Asked for with every answer of a subject. */
function sizesOf(acceptors: number): readonly [majority: number, fast: number] {
  const known =
    sizes.get(acceptors) ??
    ([majorities(acceptors).phase1[0]!, fastQuorums(acceptors)[0]!].map(sizeOf) as [
      number,
      number,
    ]);
  sizes.set(acceptors, known);
  return known;
}

/** As headers and `init` have it: the smallest that are safe beside majorities. */
export function fastRule(acceptors: number): QuorumRule {
  const [phase1, phase2] = sizesOf(acceptors);
  return { kind: 'flexible', phase1, phase2 };
}

/** So many votes more than a majority choose a value there. */
export function moreWhereFast(acceptors: number): number {
  const [majority, fast] = sizesOf(acceptors);
  return fast - majority;
}

/** The same, and no ballot that is fast so far. */
export const noneFast = (acceptors: number): FastBallots => ({
  ballots: [],
  phase1: majorities(acceptors).phase1,
  sets: fastQuorums(acceptors),
});

/** Clients may propose in this ballot, too. */
export function withFastBallot(protocol: Synod, ballot: Ballot): Synod {
  const { fast, ...others } = protocol.quorums;
  return fast === undefined || fast.ballots.includes(ballot)
    ? protocol
    : {
        ...protocol,
        quorums: { ...others, fast: { ...fast, ballots: [...fast.ballots, ballot] } },
      };
}
