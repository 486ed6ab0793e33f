/**
 * Quorum systems. Paxos requires only that every phase 1 quorum (promises) intersects every phase 2
 * quorum (votes). Majorities are the usual choice but not the only one (Howard, Malkhi and
 * Spiegelman, "Flexible Paxos", 2016).
 */

import {
  PLAIN_NAMES,
  type AcceptorIndex,
  type Ballot,
  type Names,
  type Value,
  type Vote,
} from './types.js';

/** A set of acceptors: bit a is set if acceptor a is in it. */
export type AcceptorSet = number;

export interface Quorums {
  readonly name: string;
  readonly acceptors: number;
  /** The minimal phase 1 quorums. Every superset is also a quorum. */
  readonly phase1: readonly AcceptorSet[];
  /** The minimal phase 2 quorums. */
  readonly phase2: readonly AcceptorSet[];
  /**
   * Whether the quorums are unchanged by permuting acceptors. Symmetry reduction over acceptors
   * requires this. The model checker verifies a true flag, and ignores it if it is wrong.
   */
  readonly symmetric: boolean;
  /** The fast ballots and their quorums (see fast.ts). Absent if all ballots are classic. */
  readonly fast?: FastBallots;
  /**
   * With reconfiguration, returns the quorums for the slot of `value` (see reconfiguration.ts).
   * Absent if all slots use the same quorums.
   */
  readonly inForce?: (observed: ObservedVotes, value: Value) => Quorums;
}

/** The proposals and votes that a node has observed in a replicated log. */
export interface ObservedVotes {
  readonly accepts: readonly Vote[];
  readonly histories: readonly { readonly votes: readonly Vote[] }[];
}

/**
 * The Fast Paxos ballots in which clients propose directly, and the larger quorums that those
 * ballots need.
 */
export interface FastBallots {
  readonly ballots: readonly Ballot[];
  readonly sets: readonly AcceptorSet[];
  /**
   * The phase 1 quorums of a fast ballot. By default they are the same as the fast quorums in
   * `sets`.
   */
  readonly phase1?: readonly AcceptorSet[];
}

/** Returns true if `ballot` is a fast ballot. */
export const isFastIn = ({ fast }: Pick<Quorums, 'fast'>, ballot: Ballot): boolean =>
  fast?.ballots.includes(ballot) === true;

/** Returns the minimal quorums that apply in `ballot`. */
export const quorumsIn = (
  quorums: Pick<Quorums, 'phase1' | 'phase2' | 'fast'>,
  ballot: Ballot,
): Pick<Quorums, 'phase1' | 'phase2'> =>
  quorums.fast !== undefined && isFastIn(quorums, ballot)
    ? { phase1: quorums.fast.phase1 ?? quorums.fast.sets, phase2: quorums.fast.sets }
    : quorums;

export const setOf = (members: Iterable<AcceptorIndex>): AcceptorSet =>
  [...members].reduce((set, member) => set | (1 << member), 0);

/** Returns the acceptors in the set, in ascending order. */
export function membersOf(set: AcceptorSet): AcceptorIndex[] {
  const members: AcceptorIndex[] = [];
  for (let remainingBits = set; remainingBits !== 0; remainingBits &= remainingBits - 1)
    members.push(31 - Math.clz32(remainingBits & -remainingBits));
  return members;
}

export function sizeOf(set: AcceptorSet): number {
  let size = 0;
  for (let remainingBits = set; remainingBits !== 0; remainingBits &= remainingBits - 1) size++;
  return size;
}

/** True if the set contains one of the quorums. */
export const includesQuorum = (quorums: readonly AcceptorSet[], set: AcceptorSet): boolean =>
  quorums.some((quorum) => (quorum & set) === quorum);

/** All sets of exactly `size` of `n` acceptors. */
export function setsOfSize(n: number, size: number): AcceptorSet[] {
  return Array.from({ length: 1 << n }, (_, set) => set).filter((set) => sizeOf(set) === size);
}

/** Creates majority quorums for `n` acceptors. */
export function majorities(n: number): Quorums {
  const sets = setsOfSize(n, Math.floor(n / 2) + 1);
  return { name: 'majorities', acceptors: n, phase1: sets, phase2: sets, symmetric: true };
}

/**
 * Creates flexible quorums: any `q1` acceptors for phase 1 and any `q2` for phase 2. They are safe
 * if and only if q1 + q2 > n.
 */
export function flexible(n: number, q1: number, q2: number): Quorums {
  return {
    name: `any ${q1} for phase 1, any ${q2} for phase 2`,
    acceptors: n,
    phase1: setsOfSize(n, q1),
    phase2: setsOfSize(n, q2),
    symmetric: true,
  };
}

/**
 * Creates grid quorums, with acceptors numbered row by row. Rows are the phase 1 quorums and
 * columns the phase 2 quorums.
 */
export function grid(rows: number, columns: number): Quorums {
  const rowSets = Array.from({ length: rows }, (_, r) =>
    setOf(Array.from({ length: columns }, (_, c) => r * columns + c)),
  );
  const columnSets = Array.from({ length: columns }, (_, c) =>
    setOf(Array.from({ length: rows }, (_, r) => r * columns + c)),
  );
  return {
    name: `${rows}x${columns} grid`,
    acceptors: rows * columns,
    phase1: rowSets,
    phase2: columnSets,
    symmetric: false,
  };
}

/** Returns how many members of any quorum lie outside the smallest of `quorums`. */
export function spareAcceptorCount(
  otherQuorums: readonly AcceptorSet[],
  quorums: readonly AcceptorSet[],
): number {
  const members = otherQuorums.concat(quorums).reduce((union, set) => union | set, 0);
  return sizeOf(members) - quorums.reduce((size, set) => Math.min(size, sizeOf(set)), 32);
}

/**
 * Returns the first disjoint pair of a phase 1 and a phase 2 quorum, or null if the quorum
 * intersection assumption holds.
 */
export function disjointQuorums(
  quorums: Pick<Quorums, 'phase1' | 'phase2'>,
): readonly [AcceptorSet, AcceptorSet] | null {
  // Comparing all pairs is slow for 15 acceptors, and quorums that are too large to avoid each other
  // need no comparison.
  const spareAcceptors = spareAcceptorCount(quorums.phase1, quorums.phase2);
  for (const phase1Quorum of quorums.phase1.filter((set) => sizeOf(set) <= spareAcceptors))
    for (const phase2Quorum of quorums.phase2)
      if ((phase1Quorum & phase2Quorum) === 0) return [phase1Quorum, phase2Quorum];
  return null;
}

/** Formats a set of acceptors, such as `{a1, a3}`. */
export const formatAcceptors = (set: AcceptorSet, names: Names = PLAIN_NAMES): string =>
  `{${membersOf(set).map(names.acceptor).join(', ')}}`;
