/** Derives further acceptor cases from enumerated ones, for bugs that small bounds cannot reveal. */

import type { Ballot } from '../../../model/types.js';
import { range } from '../../../model/util/lists.js';
import { type Input, AWKWARD_VALUES, LONG_WORD, RESTART } from '../table/steps.js';
import { type SequenceGroup, VALUES, voteIn } from './acceptor-exploration.js';
import { type Sequence, highestBallotIn, isPossibleHistory } from './acceptor-histories.js';

/** Sends a prepare before the first accept of each new ballot. Some acceptors vote only then. */
export const withPrepares = (sequences: readonly Sequence[]): Sequence[] =>
  sequences
    .map((inputs) =>
      inputs.flatMap((input, index): Input[] =>
        input.kind === 'accept' && input.vote.ballot > highestBallotIn(inputs.slice(0, index))
          ? [{ kind: 'prepare', ballot: input.vote.ballot }, input]
          : [input],
      ),
    )
    .filter(isPossibleHistory);

export const withAndWithoutPrepares = (sequences: readonly Sequence[]): Sequence[] => [
  ...sequences,
  ...withPrepares(sequences),
];

export const renameBallots = (inputs: Sequence, rename: (ballot: Ballot) => Ballot): Sequence =>
  inputs.map((input) => {
    if (input.kind === 'prepare') return { ...input, ballot: rename(input.ballot) };
    if (input.kind !== 'accept') return input;
    return { ...input, vote: { ...input.vote, ballot: rename(input.vote.ballot) } };
  });

export const renameSlots = (inputs: Sequence, rename: (slot: number) => number): Sequence =>
  inputs.map((input) => {
    if (input.kind === 'prepare' && input.from) return { ...input, from: rename(input.from) };
    if ('upto' in input) return { ...input, upto: rename(input.upto) };
    if (input.kind === 'decided') return { ...input, slot: rename(input.slot) };
    if (input.kind !== 'accept') return input;
    return { ...input, vote: { ...input.vote, slot: rename(input.vote.slot!) } };
  });

const renameValue = (inputs: Sequence, oldValue: string, value: string): Sequence =>
  inputs.map((input) =>
    input.kind === 'accept' && input.vote.value === oldValue
      ? { ...input, vote: { ...input.vote, value } }
      : input,
  );

/** Puts ballot 2 on the boundary, so that ballot 1 is the last one below it. */
const across =
  (boundary: Ballot) =>
  (ballot: Ballot): Ballot =>
    boundary + ballot - 2;

const BALLOT_RENAMINGS: readonly {
  readonly id: string;
  readonly about: string;
  readonly renamings: readonly ((ballot: Ballot) => Ballot)[];
}[] = [
  {
    id: 'neighbouring-ballots',
    about: 'The same cases in the next ballots, which belong to other leaders.',
    renamings: [across(3), across(4)],
  },
  {
    id: 'ballots-as-text',
    about: 'Ballots that sort differently as text, even if padded to six digits.',
    renamings: [across(10), across(1_000_000)],
  },
  {
    id: 'large-ballots',
    about: 'Ballots that overflow 8, 16, 31 or 32 bits, or whose difference overflows 31 bits.',
    renamings: [
      ...[8, 16, 31, 32].map((bits) => across(2 ** bits)),
      (ballot) => (ballot - 1) * 3_000_000_000 + 1,
    ],
  },
];

const COPIES_PER_MESSAGE = 3;

const repeatMessages = (inputs: Sequence): Sequence =>
  inputs.flatMap((input): Input[] =>
    input.kind === 'restart' ? [input] : range(1, COPIES_PER_MESSAGE).map(() => input),
  );

/** Returns the groups that rename the ballots and values of the cases, or repeat their messages. */
export const transformedGroups = (cases: readonly Sequence[]): SequenceGroup[] => [
  ...BALLOT_RENAMINGS.map(({ id, about, renamings }) => ({
    id,
    about,
    cases: renamings.flatMap((rename) => cases.map((inputs) => renameBallots(inputs, rename))),
  })),
  {
    id: 'awkward-values',
    about: 'An empty, non-ASCII or long value must be reported unchanged.',
    cases: Object.values(AWKWARD_VALUES).flatMap((value) =>
      cases.map((inputs) => renameValue(inputs, VALUES[0], value)),
    ),
  },
  {
    id: 'repeated-messages',
    about: 'Every message arrives three times, which gets past a temporary refusal.',
    cases: cases.map(repeatMessages),
  },
];

/**
 * Continues each case with the prepares of `count` further ballots. An acceptor with
 * a bounded journal forgets its vote during them.
 */
export const manyBallotsGroup = (cases: readonly Sequence[], count: number): SequenceGroup => ({
  id: 'many-ballots',
  about: `A vote must still be reported after ${count} more promises.`,
  cases: cases.map((inputs) => [
    ...inputs,
    ...range(1, count).map((step): Input => ({
      kind: 'prepare',
      ballot: highestBallotIn(inputs) + step,
    })),
  ]),
});

/**
 * Replaces a stored record by a shorter or longer one, and reads it back after a restart. The other
 * groups restart only after one of the two, or write records of equal length.
 */
export function overwritesGroup(slot?: number): SequenceGroup {
  const [x, y] = VALUES;
  const prepare = (ballot: Ballot): Input => ({ kind: 'prepare', ballot });
  const accept = (ballot: Ballot, value: string, inSlot = slot): Input => ({
    kind: 'accept',
    vote: voteIn(inSlot, ballot, value),
  });
  const writes: Sequence[] = [
    [accept(9, LONG_WORD), accept(10, y)],
    [accept(9, x), accept(10, LONG_WORD)],
    [accept(9, LONG_WORD), prepare(10)],
  ];
  const restarted = (before: Sequence, probe: Input): Sequence[] => [
    [...before, RESTART, probe],
    [...before.slice(0, -1), RESTART, before.at(-1)!, RESTART, probe],
  ];
  return {
    id: 'overwrites',
    about: 'Longer and shorter values and ballots replace each other before a restart.',
    cases: withPrepares([
      ...writes.flatMap((inputs) => restarted(inputs, prepare(100))),
      ...restarted([prepare(9), prepare(10)], accept(9, x)),
      ...restarted([prepare(10), prepare(100)], accept(10, y)),
      ...restarted([accept(1, AWKWARD_VALUES.LONG), accept(2, y)], prepare(3)),
      ...restarted([accept(1, x), accept(2, AWKWARD_VALUES.EMPTY)], prepare(3)),
      // A record that grows must not run into its neighbour.
      ...(slot === undefined
        ? []
        : restarted([accept(9, x), accept(9, y, slot + 1), accept(10, LONG_WORD)], prepare(100))),
    ]),
  };
}
