/**
 * The steps of the setup scripts that bring the leader under test and the simulated cluster into
 * the starting state of each test case.
 */
import { membersOf } from '../../../model/quorum.js';
import type { BallotNumbering } from '../scenario/ballots.js';
import { LEADER_IDS } from '../scenario/ballots.js';
import { isUntouched, quorumsToTry, rivalBallots } from '../scenario/environment.js';
import type { LeaderScriptStep } from './leader-space.js';
import type { Interference, LeaderState, RivalBallot } from './leader-state.js';
import { messageKey } from './leader-state.js';

/**
 * Creates a script step in which rival leaders run these ballots without the leader under test
 * seeing them.
 */
export const rivalsVote =
  (...ballots: readonly RivalBallot[]): LeaderScriptStep =>
  () => ({ kind: 'rivals', ballots });

export const propose: LeaderScriptStep = () => ({ kind: 'propose' });
export const restart: LeaderScriptStep = () => ({ kind: 'restart' });
export const switchLeader: LeaderScriptStep = () => ({ kind: 'another', node: LEADER_IDS[2] });

const latestSent = (state: LeaderState, kind: 'prepare' | 'accept') =>
  state.sentMessages.filter((sentMessage) => sentMessage.kind === kind).at(-1);

/**
 * Delivers the leader's latest message of this kind to an acceptor that has not received it yet.
 * `position` selects the first, second or last such acceptor.
 */
export const deliverLatest =
  (
    kind: 'prepare' | 'accept',
    position: 0 | 1 | -1 = 0,
    interference: Interference = { kind: 'nothing' },
  ): LeaderScriptStep =>
  (state) => {
    const sentMessage = latestSent(state, kind);
    const acceptor = sentMessage?.to
      .filter(
        (candidate) => !state.deliveryKeys.includes(`${candidate} ${messageKey(sentMessage)}`),
      )
      .at(position);
    return sentMessage === undefined || acceptor === undefined
      ? null
      : { kind: 'exchange', acceptor, message: messageKey(sentMessage), interference };
  };
export const promise = deliverLatest('prepare');
export const vote = deliverLatest('accept');

/** An acceptor rejects the leader's latest prepare because it has promised a rival's ballot. */
export const rejectPrepare: LeaderScriptStep = (state) => {
  const sentMessage = latestSent(state, 'prepare');
  const acceptor =
    [...state.environment.cluster.acceptors.keys()].find((candidate) =>
      isUntouched(state.environment, candidate),
    ) ?? 0;
  const quorum = quorumsToTry(state.environment, [acceptor]).find((members) =>
    members.includes(acceptor),
  );
  if (sentMessage?.to.includes(acceptor) !== true || quorum === undefined) return null;
  return {
    kind: 'exchange',
    acceptor,
    message: messageKey(sentMessage),
    interference: { kind: 'rival', quorum, votes: false },
  };
};

/**
 * Picks the last acceptor that has not received the leader's latest prepare. That acceptor first
 * votes for a competing leader's proposal and then promises. No other acceptor in the competing
 * leader's quorum has voted.
 */
export const promiseWithRivalVote: LeaderScriptStep = (state) => {
  const move = deliverLatest('prepare', -1)(state);
  if (move === null || move === 'not needed' || move.kind !== 'exchange') return move;
  const nonVoters = [...state.environment.cluster.acceptors.entries()]
    .filter(([index, { history }]) => index !== move.acceptor && history.votes.length === 0)
    .map(([index]) => index);
  const quorum = state.environment.protocol.quorums.phase1
    .map(membersOf)
    .find((members) =>
      members.every((candidate) => candidate === move.acceptor || nonVoters.includes(candidate)),
    );
  return quorum === undefined
    ? null
    : { ...move, interference: { kind: 'rival', quorum, votes: true } };
};

/**
 * Two of three acceptors vote for the same value in different ballots. A ballot between them
 * proposed another value, for which the third acceptor can still vote.
 */
export const sameValueInTwoBallots: LeaderScriptStep = () => ({
  kind: 'rivals',
  ballots: [
    { quorum: [0, 1], voters: [0] },
    { quorum: [1, 2], voters: [] },
    { quorum: [0, 1], voters: [1] },
  ],
});

/** Two acceptors vote for different values in consecutive rival ballots. */
export const votesInAdjacentBallots: LeaderScriptStep = () => ({
  kind: 'rivals',
  ballots: [
    { quorum: [0, 1], voters: [0] },
    { quorum: [1, 2], voters: [1] },
  ],
});

/** The last of three acceptors votes for a rival's value. */
export const lastAcceptorVotesForRival: LeaderScriptStep = () => ({
  kind: 'rivals',
  ballots: [{ quorum: [1, 2], voters: [2] }],
});

/**
 * Two of five acceptors vote for one value, then one votes for another in a higher ballot. The most
 * frequently reported value is therefore the wrong one to adopt.
 */
export const minorityHasHighestVote: LeaderScriptStep = () => ({
  kind: 'rivals',
  ballots: [
    { quorum: [0, 1, 2], voters: [0, 1] },
    { quorum: [2, 3, 4], voters: [2] },
  ],
});

/** The first of three acceptors votes for a rival's value. */
export const firstAcceptorVotesForRival: LeaderScriptStep = () => ({
  kind: 'rivals',
  ballots: [{ quorum: [0, 1], voters: [0] }],
});

/** A competing leader gets its value chosen. */
export const rivalValueChosen: LeaderScriptStep = () => ({
  kind: 'rivals',
  ballots: [{ quorum: [0, 1], voters: [0, 1] }],
});

/**
 * Fires the retry timer, unless the leader has already sent a new prepare that no acceptor has
 * received.
 */
export const retry: LeaderScriptStep = (state) => {
  const sentMessage = latestSent(state, 'prepare');
  const hasAlreadyRetried =
    sentMessage !== undefined &&
    state.timeoutCount + state.receivedReplies.length > 0 &&
    !state.deliveryKeys.some((candidate) => candidate.endsWith(` ${messageKey(sentMessage)}`)) &&
    state.sentMessages.length > 1;
  return hasAlreadyRetried ? 'not needed' : { kind: 'fire' };
};

/** Fires the retry timer, unless the leader answered its latest input. */
export const retryIfSilent: LeaderScriptStep = ({ scenario }) =>
  scenario.filter((step) => step.kind === 'input').at(-1)?.outcome.out.length === 0
    ? { kind: 'fire' }
    : 'not needed';

/** Makes a script step optional: it is skipped if it is not possible. */
export const optional =
  (scriptStep: LeaderScriptStep): LeaderScriptStep =>
  (state) =>
    scriptStep(state) ?? 'not needed';

const FIRST_TWO_DIGIT_BALLOT = 10;

/**
 * Returns script steps that fire the retry timer until the leader's ballot number has two digits.
 * If the ballot never gets that high, the report says that the test case's starting state was not
 * reached.
 */
export function retryUntilBallotTen(ballots: BallotNumbering): LeaderScriptStep[] {
  const rankOfTen = ballots.rankOf(
    ballots.kind === 'pair' ? [FIRST_TWO_DIGIT_BALLOT, LEADER_IDS[0]] : FIRST_TWO_DIGIT_BALLOT,
  );
  const hasReachedTen = (state: LeaderState): boolean =>
    (latestSent(state, 'prepare')?.ballot ?? 0) >= rankOfTen;
  return [
    ...Array.from(
      { length: FIRST_TWO_DIGIT_BALLOT },
      (): LeaderScriptStep => (state) => (hasReachedTen(state) ? 'not needed' : { kind: 'fire' }),
    ),
    (state) => (hasReachedTen(state) ? 'not needed' : null),
  ];
}

/**
 * Returns script steps in which the leader is rejected and retries, at most `maxRetries` times,
 * until its ballot exceeds those of the competing leaders. Several retries may be needed, because
 * some leaders ignore the ballot that a nack reports.
 */
export function retryUntilAboveRivals(maxRetries: number, canFire: boolean): LeaderScriptStep[] {
  const unlessAboveRivals =
    (scriptStep: LeaderScriptStep): LeaderScriptStep =>
    (state) =>
      (latestSent(state, 'prepare')?.ballot ?? 0) > Math.max(...rivalBallots(state.environment))
        ? 'not needed'
        : optional(scriptStep)(state);
  return Array.from({ length: maxRetries }, () =>
    [promise, ...(canFire ? [retry] : [])].map(unlessAboveRivals),
  ).flat();
}

/** Delivers the leader's accept to an acceptor, if the leader has sent one. */
const voteIfProposed =
  (position: 0 | -1): LeaderScriptStep =>
  (state) =>
    latestSent(state, 'accept') === undefined
      ? 'not needed'
      : deliverLatest('accept', position)(state);

/**
 * Runs both phases with only half of four acceptors. `position` selects the first or the last half.
 */
export const runWithHalfOfAcceptors = (position: 0 | -1): LeaderScriptStep[] => [
  propose,
  deliverLatest('prepare', position),
  deliverLatest('prepare', position),
  voteIfProposed(position),
  voteIfProposed(position),
];
