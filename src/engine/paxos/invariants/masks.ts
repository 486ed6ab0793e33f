/**
 * Combines the acceptors' proposal masks across quorums, for example to find the proposals that a
 * quorum voted for.
 */

import { type AcceptorSet, membersOf, setsOfSize, sizeOf } from '../../../../model/quorum.js';
import type { StateSpace } from '../space/space.js';

/**
 * Two bit masks of proposals for each acceptor. `votes` has the proposals it voted for. `settled`
 * also has all proposals of ballots in which it can no longer vote.
 */
export interface AcceptorMasks {
  readonly votes: Int32Array;
  readonly settled: Int32Array;
}

export type MaskCheck = (sentMessages: number, masks: AcceptorMasks) => boolean;

/** Combines one mask per acceptor into a single mask. */
export type MaskCombiner = (masks: Int32Array) => number;

/**
 * Returns a combiner for threshold quorums: it finds the bits that at least `threshold` acceptors
 * have, with a bit-sliced counter.
 */
export function bitsInAtLeast(threshold: number): MaskCombiner {
  const [thresholdOnes, thresholdTwos, thresholdFours, thresholdEights] = [1, 2, 4, 8].map((bit) =>
    threshold & bit ? -1 : 0,
  ) as [number, number, number, number];
  return (masks) => {
    let onesPlane = 0;
    let twosPlane = 0;
    let foursPlane = 0;
    let eightsPlane = 0;
    for (let acceptor = 0; acceptor < masks.length; acceptor++) {
      const addend = masks[acceptor]!;
      const carry1 = onesPlane & addend;
      const carry2 = twosPlane & carry1;
      eightsPlane |= foursPlane & carry2;
      foursPlane ^= carry2;
      twosPlane ^= carry1;
      onesPlane ^= addend;
    }
    // Compare each count with `threshold`, from the highest bit plane down.
    let greaterMask = eightsPlane & ~thresholdEights;
    let equalMask = ~(eightsPlane ^ thresholdEights);
    greaterMask |= equalMask & foursPlane & ~thresholdFours;
    equalMask &= ~(foursPlane ^ thresholdFours);
    greaterMask |= equalMask & twosPlane & ~thresholdTwos;
    equalMask &= ~(twosPlane ^ thresholdTwos);
    return greaterMask | (equalMask & (onesPlane | ~thresholdOnes));
  };
}

/** Returns the fastest combiner that finds the bits shared by all members of some quorum. */
export function bitsInQuorum(quorums: readonly AcceptorSet[], acceptors: number): MaskCombiner {
  const sizes = new Set(quorums.map(sizeOf));
  const [size = 0] = sizes;
  const isThresholdSystem =
    sizes.size === 1 &&
    size > 0 &&
    acceptors < 16 &&
    setsOfSize(acceptors, size).every((set) => quorums.includes(set));
  return isThresholdSystem ? bitsInAtLeast(size) : bitsInListedQuorum(quorums);
}

/** Terminates the list of a quorum's members. */
const END_OF_QUORUM = -1;

/** Returns a general combiner that finds the bits shared by all members of some quorum. */
export function bitsInListedQuorum(quorums: readonly AcceptorSet[]): MaskCombiner {
  const members = Int32Array.from(
    quorums.flatMap((quorum) => [...membersOf(quorum), END_OF_QUORUM]),
  );
  return (masks) => {
    let union = 0;
    let intersection = -1;
    for (let i = 0; i < members.length; i++) {
      const acceptor = members[i]!;
      if (acceptor !== END_OF_QUORUM) intersection &= masks[acceptor]!;
      else {
        union |= intersection;
        intersection = -1;
      }
    }
    return union;
  };
}

export const bitsInAnyAcceptor: MaskCombiner = (masks) => {
  let union = 0;
  for (let acceptor = 0; acceptor < masks.length; acceptor++) union |= masks[acceptor]!;
  return union;
};

/**
 * Adapts a mask combiner to take the acceptors' local states (transition-table rows), by looking up
 * each state's mask in the table.
 */
export function combineByRows(
  { tables }: StateSpace,
  maskName: 'votes' | 'settled',
  combine: MaskCombiner,
): (rows: Int32Array) => number {
  const masks = new Int32Array(tables.length);
  return (rows) => {
    for (let acceptor = 0; acceptor < rows.length; acceptor++)
      masks[acceptor] = tables[acceptor]![maskName][rows[acceptor]!]!;
    return combine(masks);
  };
}

/**
 * Memoizes a function of a `bitCount`-bit mask in an array. Masks above 20 bits are not memoized.
 */
export function memoizeByMask(
  bitCount: number,
  compute: (mask: number) => number,
): (mask: number) => number {
  const cache = bitCount <= 20 ? new Int32Array(1 << bitCount).fill(-1) : null;
  if (cache === null) return compute;
  return (mask) => {
    const value = cache[mask]!;
    return value >= 0 ? value : (cache[mask] = compute(mask));
  };
}

/** Returns a combiner that finds the chosen proposals, using fast quorums in fast ballots. */
export function createChosenCombiner({
  protocol: { quorums },
  tables,
  inputs,
}: StateSpace): MaskCombiner {
  const { phase2, fast } = quorums;
  const inClassicQuorum = bitsInQuorum(phase2, tables.length);
  if (fast === undefined) return inClassicQuorum;
  const inFastQuorum = bitsInQuorum(fast.sets, tables.length);
  const fastBallotMask = inputs.proposals.reduce(
    (bits, { ballot }, bit) => (fast.ballots.includes(ballot) ? bits | (1 << bit) : bits),
    0,
  );
  return (votes) =>
    (inFastQuorum(votes) & fastBallotMask) | (inClassicQuorum(votes) & ~fastBallotMask);
}

/**
 * Returns a function from the acceptors' local states to the bit mask of the proposals that have at
 * least one vote.
 */
export const castVotesReader = (space: StateSpace): ((rows: Int32Array) => number) =>
  combineByRows(space, 'votes', bitsInAnyAcceptor);

/** Returns a function that maps a mask of votes to the mask of their values. */
export const createVotesToValues = ({ inputs }: StateSpace): ((votes: number) => number) =>
  memoizeByMask(inputs.proposals.length, (votes) =>
    inputs.proposals.reduce(
      (values, { value }, bit) => ((votes >> bit) & 1 ? values | (1 << value) : values),
      0,
    ),
  );
