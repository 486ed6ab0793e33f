/** The steps from which the scripts of leader situations are built. */
import { membersOf } from '../../../model/quorum.js';
import type { Ballots } from '../scenario/ballots.js';
import { LEADERS } from '../scenario/ballots.js';
import { isUntouched, quorumsToTry, rivalBallots } from '../scenario/world.js';
import type { LeaderCue } from './leader-game.js';
import type { Before, LeaderState, RivalBallot } from './leader-state.js';
import { keyOf } from './leader-state.js';

/** Runs these rival ballots, unseen by the leader. */
export const rivalsVote =
  (...ballots: readonly RivalBallot[]): LeaderCue =>
  () => ({ kind: 'rivals', ballots });

export const propose: LeaderCue = () => ({ kind: 'propose' });
export const restart: LeaderCue = () => ({ kind: 'restart' });
export const switchLeader: LeaderCue = () => ({ kind: 'another', node: LEADERS[2] });

const latestSent = (state: LeaderState, kind: 'prepare' | 'accept') =>
  state.sent.filter((sentMessage) => sentMessage.kind === kind).at(-1);

/**
 * Delivers the leader's latest message of this kind to an acceptor that has not received it yet.
 * `position` selects the first, second or last such acceptor.
 */
export const exchange =
  (
    kind: 'prepare' | 'accept',
    position: 0 | 1 | -1 = 0,
    before: Before = { kind: 'nothing' },
  ): LeaderCue =>
  (state) => {
    const sentMessage = latestSent(state, kind);
    const acceptor = sentMessage?.to
      .filter((candidate) => !state.handled.includes(`${candidate} ${keyOf(sentMessage)}`))
      .at(position);
    return sentMessage === undefined || acceptor === undefined
      ? null
      : { kind: 'exchange', acceptor, message: keyOf(sentMessage), before };
  };
export const promise = exchange('prepare');
export const vote = exchange('accept');

/** An acceptor rejects the leader's latest prepare because it has promised a rival's ballot. */
export const rejectPrepare: LeaderCue = (state) => {
  const sentMessage = latestSent(state, 'prepare');
  const acceptor =
    [...state.world.cluster.acceptors.keys()].find((candidate) =>
      isUntouched(state.world, candidate),
    ) ?? 0;
  const quorum = quorumsToTry(state.world, [acceptor]).find((members) =>
    members.includes(acceptor),
  );
  if (sentMessage?.to.includes(acceptor) !== true || quorum === undefined) return null;
  return {
    kind: 'exchange',
    acceptor,
    message: keyOf(sentMessage),
    before: { kind: 'rival', quorum, votes: false },
  };
};

/**
 * The last acceptor that has not received the leader's latest prepare first votes for a rival's
 * proposal, then promises. The rival's quorum contains no other acceptor that has voted.
 */
export const promiseWithRivalVote: LeaderCue = (state) => {
  const move = exchange('prepare', -1)(state);
  if (move === null || move === 'not needed' || move.kind !== 'exchange') return move;
  const nonVoters = [...state.world.cluster.acceptors.entries()]
    .filter(([index, { history }]) => index !== move.acceptor && history.votes.length === 0)
    .map(([index]) => index);
  const quorum = state.world.protocol.quorums.phase1
    .map(membersOf)
    .find((members) =>
      members.every((candidate) => candidate === move.acceptor || nonVoters.includes(candidate)),
    );
  return quorum === undefined ? null : { ...move, before: { kind: 'rival', quorum, votes: true } };
};

/**
 * Two of three acceptors vote for the same value in different ballots. A ballot between them
 * proposed another value, for which the third acceptor can still vote.
 */
export const sameValueInTwoBallots: LeaderCue = () => ({
  kind: 'rivals',
  ballots: [
    { quorum: [0, 1], voters: [0] },
    { quorum: [1, 2], voters: [] },
    { quorum: [0, 1], voters: [1] },
  ],
});

/** Two acceptors vote for different values in consecutive rival ballots. */
export const votesInAdjacentBallots: LeaderCue = () => ({
  kind: 'rivals',
  ballots: [
    { quorum: [0, 1], voters: [0] },
    { quorum: [1, 2], voters: [1] },
  ],
});

/** The last of three acceptors votes for a rival's value. */
export const lastAcceptorVotesForRival: LeaderCue = () => ({
  kind: 'rivals',
  ballots: [{ quorum: [1, 2], voters: [2] }],
});

/**
 * Two of five acceptors vote for one value, then one votes for another in a higher ballot. The most
 * frequently reported value is therefore the wrong one to adopt.
 */
export const minorityHasHighestVote: LeaderCue = () => ({
  kind: 'rivals',
  ballots: [
    { quorum: [0, 1, 2], voters: [0, 1] },
    { quorum: [2, 3, 4], voters: [2] },
  ],
});

/** The first of three acceptors votes for a rival's value. */
export const firstAcceptorVotesForRival: LeaderCue = () => ({
  kind: 'rivals',
  ballots: [{ quorum: [0, 1], voters: [0] }],
});

/** A rival gets its value chosen. */
export const rivalValueChosen: LeaderCue = () => ({
  kind: 'rivals',
  ballots: [{ quorum: [0, 1], voters: [0, 1] }],
});

/**
 * Fires the retry timer, unless the leader has already sent a new prepare that no acceptor has
 * received.
 */
export const retry: LeaderCue = (state) => {
  const sentMessage = latestSent(state, 'prepare');
  const hasAlreadyRetried =
    sentMessage !== undefined &&
    state.fires + state.told.length > 0 &&
    !state.handled.some((candidate) => candidate.endsWith(` ${keyOf(sentMessage)}`)) &&
    state.sent.length > 1;
  return hasAlreadyRetried ? 'not needed' : { kind: 'fire' };
};

/** Makes a script step optional: it is skipped if it is not possible. */
export const optional =
  (scriptStep: LeaderCue): LeaderCue =>
  (state) =>
    scriptStep(state) ?? 'not needed';

const FIRST_TWO_DIGIT_BALLOT = 10;

/**
 * Fires the timer until the leader's ballot has two digits. If it never does, the situation is not
 * reached.
 */
export function retryUntilBallotTen(ballots: Ballots): LeaderCue[] {
  const rankOfTen = ballots.rankOf(
    ballots.kind === 'pair' ? [FIRST_TWO_DIGIT_BALLOT, LEADERS[0]] : FIRST_TWO_DIGIT_BALLOT,
  );
  const hasReachedTen = (state: LeaderState): boolean =>
    (latestSent(state, 'prepare')?.ballot ?? 0) >= rankOfTen;
  return [
    ...Array.from(
      { length: FIRST_TWO_DIGIT_BALLOT },
      (): LeaderCue => (state) => (hasReachedTen(state) ? 'not needed' : { kind: 'fire' }),
    ),
    (state) => (hasReachedTen(state) ? 'not needed' : null),
  ];
}

/**
 * Lets the leader be rejected and retry, at most `maxRetries` times, until its ballot exceeds those
 * of its rivals. Some leaders take their next ballot regardless of the nack's contents.
 */
export function retryUntilAboveRivals(maxRetries: number, canFire: boolean): LeaderCue[] {
  const unlessAbove =
    (scriptStep: LeaderCue): LeaderCue =>
    (state) =>
      (latestSent(state, 'prepare')?.ballot ?? 0) > Math.max(...rivalBallots(state.world))
        ? 'not needed'
        : optional(scriptStep)(state);
  return Array.from({ length: maxRetries }, () =>
    [promise, ...(canFire ? [retry] : [])].map(unlessAbove),
  ).flat();
}

/** Delivers the leader's accept to an acceptor, if the leader has sent one. */
const voteIfProposed =
  (position: 0 | -1): LeaderCue =>
  (state) =>
    latestSent(state, 'accept') === undefined ? 'not needed' : exchange('accept', position)(state);

/**
 * Runs both phases with only half of four acceptors. `position` selects the first or the last half.
 */
export const runWithHalfOfAcceptors = (position: 0 | -1): LeaderCue[] => [
  propose,
  exchange('prepare', position),
  exchange('prepare', position),
  voteIfProposed(position),
  voteIfProposed(position),
];
