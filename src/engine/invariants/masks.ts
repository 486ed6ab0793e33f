/**
 * Combines the acceptors' proposal masks across quorums, for example to find the proposals that a
 * quorum voted for.
 */
import type { AcceptorSet } from '../../../model/quorum.js';
import { membersOf, setsOfSize, sizeOf } from '../../../model/quorum.js';
import type { Space } from '../space/space.js';

/** Each acceptor's `votes` and `settled` masks, as defined in `MachineTable`. */
export interface Marks {
  readonly votes: Int32Array;
  readonly settled: Int32Array;
}

export type MarksCheck = (sentMessages: number, masks: Marks) => boolean;

/** Combines one mask per acceptor into a single mask. */
export type Common = (masks: Int32Array) => number;

/**
 * Returns a combiner for threshold quorums: it finds the bits that at least `threshold` acceptors
 * have, with a bit-sliced counter.
 */
export function inAtLeast(threshold: number): Common {
  const [thresholdOnes, thresholdTwos, thresholdFours, thresholdEights] = [1, 2, 4, 8].map((bit) =>
    threshold & bit ? -1 : 0,
  ) as [number, number, number, number];
  return (masks) => {
    let ones = 0;
    let twos = 0;
    let fours = 0;
    let eights = 0;
    for (let acceptor = 0; acceptor < masks.length; acceptor++) {
      const addend = masks[acceptor]!;
      const carry1 = ones & addend;
      const carry2 = twos & carry1;
      eights |= fours & carry2;
      fours ^= carry2;
      twos ^= carry1;
      ones ^= addend;
    }
    // Compare each count with `threshold`, from the highest bit plane down.
    let greater = eights & ~thresholdEights;
    let equal = ~(eights ^ thresholdEights);
    greater |= equal & fours & ~thresholdFours;
    equal &= ~(fours ^ thresholdFours);
    greater |= equal & twos & ~thresholdTwos;
    equal &= ~(twos ^ thresholdTwos);
    return greater | (equal & (ones | ~thresholdOnes));
  };
}

/** Returns the fastest combiner that finds the bits shared by all members of some quorum. */
export function inQuorum(quorums: readonly AcceptorSet[], acceptors: number): Common {
  const sizes = new Set(quorums.map(sizeOf));
  const [size = 0] = sizes;
  const isThresholdSystem =
    sizes.size === 1 &&
    size > 0 &&
    acceptors < 16 &&
    setsOfSize(acceptors, size).every((set) => quorums.includes(set));
  return isThresholdSystem ? inAtLeast(size) : inSomeQuorum(quorums);
}

/** Terminates the list of a quorum's members. */
const END_OF_QUORUM = -1;

/** Returns a general combiner that finds the bits shared by all members of some quorum. */
export function inSomeQuorum(quorums: readonly AcceptorSet[]): Common {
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

export const inAnybody: Common = (masks) => {
  let union = 0;
  for (let acceptor = 0; acceptor < masks.length; acceptor++) union |= masks[acceptor]!;
  return union;
};

/** Adapts a mask combiner to take rows, by looking up each row's mask in the tables. */
export function ofRows(
  { tables }: Space,
  maskName: 'votes' | 'settled',
  combine: Common,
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
export function memo(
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
export function chosenIn({ protocol: { quorums }, tables, inputs }: Space): Common {
  const { phase2, fast } = quorums;
  const inClassicQuorum = inQuorum(phase2, tables.length);
  if (fast === undefined) return inClassicQuorum;
  const inFastQuorum = inQuorum(fast.sets, tables.length);
  const fastBallotMask = inputs.proposals.reduce(
    (bits, { ballot }, bit) => (fast.ballots.includes(ballot) ? bits | (1 << bit) : bits),
    0,
  );
  return (votes) =>
    (inFastQuorum(votes) & fastBallotMask) | (inClassicQuorum(votes) & ~fastBallotMask);
}

/**
 * These three return functions from rows to the proposals that have any vote, that are chosen, and
 * that a phase 1 quorum has settled.
 */
export const castBy = (space: Space): ((rows: Int32Array) => number) =>
  ofRows(space, 'votes', inAnybody);
export const chosenBy = (space: Space): ((rows: Int32Array) => number) =>
  ofRows(space, 'votes', chosenIn(space));
export const settledBy = (space: Space): ((rows: Int32Array) => number) =>
  ofRows(space, 'settled', inQuorum(space.protocol.quorums.phase1, space.tables.length));

/** Returns a function that maps a mask of votes to the mask of their values. */
export const valuesIn = ({ inputs }: Space): ((votes: number) => number) =>
  memo(inputs.proposals.length, (votes) =>
    inputs.proposals.reduce(
      (values, { value }, bit) => ((votes >> bit) & 1 ? values | (1 << value) : values),
      0,
    ),
  );

/** Returns a function that maps rows to the mask of the chosen values. */
export function valuesChosen(space: Space): (rows: Int32Array) => number {
  const [chosenOf, values] = [chosenBy(space), valuesIn(space)];
  return (rows) => values(chosenOf(rows));
}
