/** What several acceptors have in common, as masks of proposals: what a quorum voted for, and what it leaves open. */
import type { AcceptorSet } from '../../../model/quorum.js';
import { membersOf, setsOfSize, sizeOf } from '../../../model/quorum.js';
import type { Space } from '../space/space.js';

/** For each acceptor what it has voted for and what it has settled: bits as in its table. */
export interface Marks {
  readonly votes: Int32Array;
  readonly settled: Int32Array;
}

export type MarksCheck = (sent: number, marks: Marks) => boolean;

/** For each acceptor a mask -> one mask. */
export type Common = (masks: Int32Array) => number;

/** The bits that at least `least` acceptors have, by adding up in bit planes: for "any so many acceptors" as quorums. */
export function inAtLeast(least: number): Common {
  const [want1, want2, want4, want8] = [1, 2, 4, 8].map((bit) => (least & bit ? -1 : 0)) as [
    number,
    number,
    number,
    number,
  ];
  return (masks) => {
    let ones = 0;
    let twos = 0;
    let fours = 0;
    let eights = 0;
    for (let a = 0; a < masks.length; a++) {
      const add = masks[a]!;
      const carry1 = ones & add;
      const carry2 = twos & carry1;
      eights |= fours & carry2;
      fours ^= carry2;
      twos ^= carry1;
      ones ^= add;
    }
    // Compare with `least`, from the highest plane down.
    let more = eights & ~want8;
    let equal = ~(eights ^ want8);
    more |= equal & fours & ~want4;
    equal &= ~(fours ^ want4);
    more |= equal & twos & ~want2;
    equal &= ~(twos ^ want2);
    return more | (equal & (ones | ~want1));
  };
}

/** The bits that all members of some quorum have, in the way that suits the quorums. */
export function inQuorum(quorums: readonly AcceptorSet[], acceptors: number): Common {
  const sizes = new Set(quorums.map(sizeOf));
  const [size = 0] = sizes;
  const isEverySet =
    sizes.size === 1 &&
    size > 0 &&
    acceptors < 16 &&
    setsOfSize(acceptors, size).every((set) => quorums.includes(set));
  return isEverySet ? inAtLeast(size) : inSomeQuorum(quorums);
}

/** Ends the list of a quorum's members. */
const END = -1;

/** The bits that all members of some quorum have. */
export function inSomeQuorum(quorums: readonly AcceptorSet[]): Common {
  const members = Int32Array.from(quorums.flatMap((quorum) => [...membersOf(quorum), END]));
  return (masks) => {
    let found = 0;
    let all = -1;
    for (let i = 0; i < members.length; i++) {
      const a = members[i]!;
      if (a !== END) all &= masks[a]!;
      else {
        found |= all;
        all = -1;
      }
    }
    return found;
  };
}

export const inAnybody: Common = (masks) => {
  let found = 0;
  for (let a = 0; a < masks.length; a++) found |= masks[a]!;
  return found;
};

/** What is asked of masks, asked of rows: the tables have a mask for each. */
export function ofRows(
  { tables }: Space,
  name: 'votes' | 'settled',
  common: Common,
): (rows: Int32Array) => number {
  const masks = new Int32Array(tables.length);
  return (rows) => {
    for (let a = 0; a < rows.length; a++) masks[a] = tables[a]![name][rows[a]!]!;
    return common(masks);
  };
}

/** For each mask of votes something that depends on them bit by bit: computed when first asked for. */
export function memo(size: number, compute: (mask: number) => number): (mask: number) => number {
  const known = size <= 20 ? new Int32Array(1 << size).fill(-1) : null;
  if (known === null) return compute;
  return (mask) => {
    const value = known[mask]!;
    return value >= 0 ? value : (known[mask] = compute(mask));
  };
}

/** What a quorum voted for: of its ballot, where there are fast ones. */
export function chosenIn({ protocol: { quorums }, tables, inputs }: Space): Common {
  const { phase2, fast } = quorums;
  const others = inQuorum(phase2, tables.length);
  if (fast === undefined) return others;
  const inFast = inQuorum(fast.sets, tables.length);
  const mask = inputs.proposals.reduce(
    (bits, { ballot }, bit) => (fast.ballots.includes(ballot) ? bits | (1 << bit) : bits),
    0,
  );
  return (votes) => (inFast(votes) & mask) | (others(votes) & ~mask);
}

/** The proposals that were voted for, by anybody; that were chosen; and those that nobody can choose any more, but for their own value. */
export const castBy = (space: Space): ((rows: Int32Array) => number) =>
  ofRows(space, 'votes', inAnybody);
export const chosenBy = (space: Space): ((rows: Int32Array) => number) =>
  ofRows(space, 'votes', chosenIn(space));
export const settledBy = (space: Space): ((rows: Int32Array) => number) =>
  ofRows(space, 'settled', inQuorum(space.protocol.quorums.phase1, space.tables.length));

/** The mask of values among these votes. */
export const valuesIn = ({ inputs }: Space): ((votes: number) => number) =>
  memo(inputs.proposals.length, (votes) =>
    inputs.proposals.reduce(
      (values, { value }, bit) => ((votes >> bit) & 1 ? values | (1 << value) : values),
      0,
    ),
  );

/** The values that were chosen, as a mask. */
export function valuesChosen(space: Space): (rows: Int32Array) => number {
  const [chosen, values] = [chosenBy(space), valuesIn(space)];
  return (rows) => values(chosen(rows));
}
