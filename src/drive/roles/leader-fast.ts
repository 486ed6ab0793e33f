/**
 * Additional test cases for Fast Paxos leaders. They test recovery from a collision, in which
 * acceptors voted for different values in one ballot.
 */
import type { Value } from '../../../model/types.js';
import type { BallotNumbering } from '../scenario/ballots.js';
import { LEADER_IDS } from '../scenario/ballots.js';
import type { ValueTable } from '../scenario/values.js';
import { X, Y } from '../scenario/values.js';
import type { LeaderScriptStep, Situation } from './leader-space.js';
import { deliverLatest, promise, propose, retry, rivalsVote } from './leader-script.js';
import { BASE_FAULT_BUDGET } from './leader-moves.js';
import type { LeaderState, RivalBallot } from './leader-state.js';
import { messageKey } from './leader-state.js';

/**
 * Builds a fast ballot of a competing leader, in which acceptor i votes for the i-th client value.
 */
const fastRivalBallot = (
  quorum: readonly number[],
  ...clientValues: readonly Value[]
): RivalBallot => ({
  quorum,
  voters: [...clientValues.keys()],
  clientValues,
});

/**
 * Returns the leader's latest accept if it belongs to a fast ballot. A fast ballot is recognized by
 * having accepts for several values.
 */
function latestFastAccept({ sentMessages }: LeaderState) {
  const accepts = sentMessages.flatMap((message) => (message.kind === 'accept' ? [message] : []));
  const latestAccept = accepts.at(-1);
  return accepts.filter(({ ballot }) => ballot === latestAccept?.ballot).length > 1
    ? latestAccept
    : undefined;
}

/**
 * Delivers a promise to the leader, unless the leader has already opened a fast ballot. It can do
 * so without promises if it owns the lowest ballot.
 */
const promiseIfNeeded: LeaderScriptStep = (state) =>
  latestFastAccept(state) === undefined ? promise(state) : 'not needed';

/** Makes the acceptor vote for this client value in the leader's fast ballot. */
const voteOfClient =
  (acceptor: number, value: Value): LeaderScriptStep =>
  (state) => {
    const accept = latestFastAccept(state);
    return accept === undefined
      ? null
      : {
          kind: 'exchange',
          acceptor,
          message: messageKey({ ...accept, value }),
          interference: { kind: 'nothing' },
        };
  };

export function fastSituations(
  ballots: BallotNumbering,
  values: ValueTable,
  canFire: boolean,
): Situation[] {
  const situation = (
    name: string,
    acceptors: number,
    script: readonly LeaderScriptStep[],
    length: number,
    node: string = LEADER_IDS[1],
  ): Situation => ({
    name,
    setting: { node, acceptors, ballots, values },
    script,
    budget: { ...BASE_FAULT_BUDGET, maxDuplicates: 1, maxTimeouts: Number(canFire) },
    length,
  });
  const [quorumOfThree, quorumOfFour, quorumOfFive] = [
    [0, 1],
    [0, 1, 2],
    [0, 1, 2],
  ];
  return [
    situation(
      "acceptors voted for one client's value in a fast ballot",
      3,
      [rivalsVote(fastRivalBallot(quorumOfThree, Y, Y)), propose],
      3,
    ),
    situation(
      "acceptors voted for two clients' values in a fast ballot",
      3,
      [rivalsVote(fastRivalBallot(quorumOfThree, X, Y)), propose],
      3,
    ),
    // With four acceptors, any three form a fast quorum. A value with two reported votes may
    // therefore have been chosen with the vote of the acceptor that did not answer. A leader that
    // adopts the first or the last reported value fails one of these two cases.
    ...(
      [
        [X, Y, Y],
        [X, X, Y],
      ] as const
    ).map((clientValues, index) =>
      situation(
        "3 of 4 acceptors voted for two clients' values, " +
          `mostly for ${index === 0 ? 'y' : 'x'}`,
        4,
        [rivalsVote(fastRivalBallot(quorumOfFour, ...clientValues)), propose, promise],
        3,
      ),
    ),
    situation(
      "3 of 5 acceptors voted for two clients' values",
      5,
      [rivalsVote(fastRivalBallot(quorumOfFive, X, Y, Y)), propose, promise],
      3,
    ),
    // In this test, a competing leader opens the ballot after a fast ballot, and the reported votes
    // leave it free to propose any value.
    situation(
      "a fast ballot is followed by a competing leader's ballot",
      3,
      [rivalsVote(fastRivalBallot(quorumOfThree, X, Y), { quorum: [0, 1], voters: [1] }), propose],
      3,
      LEADER_IDS[2],
    ),
    situation(
      'the leader opens a fast ballot, 3 of 4 acceptors vote, and the leader retries',
      4,
      [
        propose,
        promiseIfNeeded,
        promiseIfNeeded,
        promiseIfNeeded,
        voteOfClient(0, X),
        voteOfClient(1, Y),
        voteOfClient(2, Y),
        ...(canFire ? [retry, deliverLatest('prepare', -1)] : []),
      ],
      3,
      LEADER_IDS[0],
    ),
  ];
}
