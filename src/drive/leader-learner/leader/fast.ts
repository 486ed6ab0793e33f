/**
 * The cases for Fast Paxos, which the test vectors do not cover. In a fast ballot each acceptor may
 * vote for another client's value, so they enumerate the ways in which the votes can split.
 */

import { combinationsOf, range } from '../../../../model/util/lists.js';
import { FIRST_BALLOT_WAIT, nextBallotWait } from '../../../vectors/cases/leader/waits.js';
import { type SlotVote, type Step, LEADER_COUNT, TIMEOUT } from '../../../vectors/table/steps.js';
import type { LeaderCase } from './player.js';

const CLIENT_VALUES = ['x', 'y'];
const [FIRST_BALLOT, SECOND_BALLOT] = [LEADER_COUNT, 2 * LEADER_COUNT];
const OPENING: readonly Step[] = [{ kind: 'propose', value: 'x' }, FIRST_BALLOT_WAIT];

export function fastCases(acceptorCount: number): LeaderCase[] {
  const acceptors = range(0, acceptorCount - 1);
  const majority = Math.floor(acceptorCount / 2) + 1;
  /** Returns all acceptors' promises, with the votes of the first ones, and a last timeout. */
  const promises = (ballot: number, votes: readonly SlotVote[]): Step[] => [
    ...acceptors.map((acceptor): Step => {
      return { kind: 'promise', acceptor, ballot, votes: votes.slice(acceptor, acceptor + 1) };
    }),
    TIMEOUT,
  ];
  const splitsIn = (ballot: number): SlotVote[][] =>
    range(1, acceptorCount)
      .flatMap((voters) => combinationsOf(range(1, voters).map(() => CLIENT_VALUES)))
      .map((values) => values.map((value) => ({ ballot, value })));
  const afterRival = (votes: readonly SlotVote[]): LeaderCase => ({
    group: 'rival-fast-ballot',
    acceptors: acceptorCount,
    fastBallot: 1,
    steps: [...OPENING, ...promises(FIRST_BALLOT, votes)],
  });
  const afterOwnBallot = (votes: readonly SlotVote[]): LeaderCase => ({
    group: 'own-fast-ballot',
    acceptors: acceptorCount,
    steps: [
      ...OPENING,
      ...promises(FIRST_BALLOT, []).slice(0, majority),
      ...votes.map((vote, acceptor): Step => ({ kind: 'accepted', acceptor, vote })),
      nextBallotWait(FIRST_BALLOT, {}, majority),
      ...promises(SECOND_BALLOT, votes),
    ],
  });
  // The last voter has since voted in a rival's classic ballot.
  const withClassicVote = (votes: readonly SlotVote[]): SlotVote[] => [
    ...votes.slice(0, -1),
    { ...votes.at(-1)!, ballot: 2 },
  ];
  return [
    ...splitsIn(1).flatMap((votes) => [afterRival(votes), afterRival(withClassicVote(votes))]),
    ...splitsIn(FIRST_BALLOT)
      .map(afterOwnBallot)
      .flatMap((testCase): LeaderCase[] => [testCase, { ...testCase, leader: 0 }]),
  ];
}
