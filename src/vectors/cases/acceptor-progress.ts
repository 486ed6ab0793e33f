/**
 * The cases that an acceptor must not refuse for ever. A group passes if one of its cases completes,
 * so each group offers the same requests in several series of ballots.
 */
import type { Ballot } from '../../../model/types.js';
import { range } from '../../../model/util/lists.js';
import { LITERAL_BALLOTS as notation } from '../table/notation.js';
import type { CaseGroup, Input, SlotVote, Step, TestCase, Wait } from '../table/steps.js';
import { RESTART } from '../table/steps.js';
import { alternatingValue, voteIn } from './acceptor-exploration.js';

/** How often a refused request is sent. */
const ATTEMPTS = 32;

/** Sends the prepare until the acceptor promises. `votes` are the votes that it has cast. */
export function awaitPromise(ballot: Ballot, votes: readonly SlotVote[]): Wait {
  const report = votes.length === 0 ? '' : `[${votes.map((v) => notation.voteName(v)).join()}]`;
  return {
    kind: 'wait',
    label: `P${ballot}${report}`,
    until: [{ kind: 'promise', ballot, votes }],
    retry: [{ kind: 'prepare', ballot }],
    times: ATTEMPTS,
  };
}

/** Sends the accept until the acceptor votes. */
export const awaitVote = (vote: SlotVote): Wait => ({
  kind: 'wait',
  label: `A${notation.voteName(vote)}`,
  until: [{ kind: 'accepted', vote }],
  retry: [{ kind: 'accept', vote }],
  times: ATTEMPTS,
});

/** A ballot that must succeed, and the lower ballots that are prepared first and may fail. */
interface Round {
  readonly ballot: Ballot;
  readonly failingBallots?: readonly Ballot[];
}

/**
 * Near ballots suit an acceptor that limits jumps, and far ballots one that reserves ballots ahead.
 * The last series suits an acceptor that refuses for a while, but never reconsiders a ballot.
 */
const SERIES: readonly (readonly [Round, Round])[] = [
  [{ ballot: 1 }, { ballot: 2 }],
  [{ ballot: 2 }, { ballot: 255 }],
  [{ ballot: 1_000_000 }, { ballot: 1_000_000_000 }],
  [
    { ballot: 9, failingBallots: range(1, 8) },
    { ballot: 18, failingBallots: range(10, 17) },
  ],
];

const failingPrepares = ({ failingBallots = [] }: Round): Input[] =>
  failingBallots.map((ballot) => ({ kind: 'prepare', ballot }));

const bothPhases = (round: Round, vote: SlotVote, earlierVotes: readonly SlotVote[]): Step[] => [
  ...failingPrepares(round),
  awaitPromise(round.ballot, earlierVotes),
  awaitVote(vote),
];

const progressGroup = (id: string, about: string, cases: readonly TestCase[]): CaseGroup => ({
  id,
  about,
  isProgress: true,
  cases,
});

/** `slot` is absent for single-decree Paxos. */
export function progressGroups(slot?: number): CaseGroup[] {
  const runs = SERIES.map(([first, second]) => {
    const firstVote = voteIn(slot, first.ballot, 'x');
    return {
      first: bothPhases(first, firstVote, []),
      second: bothPhases(second, voteIn(slot, second.ballot, 'y'), [firstVote]),
    };
  });
  return [
    progressGroup(
      'progress-first-vote',
      'A new acceptor eventually promises and votes.',
      runs.map(({ first }) => first),
    ),
    progressGroup(
      'progress-later-ballot',
      'After a vote, the acceptor eventually promises a higher ballot and votes for another value.',
      runs.flatMap(({ first, second }) => [
        [...first, ...second],
        [...first, RESTART, ...second],
      ]),
    ),
  ];
}

/** Each of the `interruptions` concerns slot 1, and must leave slot 2 open. */
export function nextSlotProgressGroup(interruptions: readonly Input[]): CaseGroup {
  const cases = SERIES.flatMap(([first, second]) => {
    const firstVote = voteIn(1, first.ballot, 'x');
    const start = bothPhases(first, firstVote, []);
    const nextVoteIn = ({ ballot }: Round): SlotVote =>
      voteIn(2, ballot, alternatingValue(ballot, 2));
    const newBallot = [...failingPrepares(second), awaitPromise(second.ballot, [firstVote])];
    return [[], ...interruptions.map((input) => [input])].flatMap((interruption) => [
      [...start, ...interruption, awaitVote(nextVoteIn(first))],
      [...start, ...newBallot, ...interruption, awaitVote(nextVoteIn(second))],
    ]);
  });
  return progressGroup(
    'progress-next-slot',
    'After a vote in slot 1, the acceptor eventually votes in slot 2.',
    cases,
  );
}
