/**
 * Enumerates the next steps that the simulated cluster can take towards a leader under test. The
 * number of faults is bounded, and steps that differ only in acceptor names are listed once.
 */

import { range } from '../../../../model/util/lists.js';
import { type SimulatedEnvironment, isUntouched, quorumsToTry } from '../scenario/environment.js';
import type { SentLeaderMessage } from '../scenario/scenario.js';
import { ownAcceptorOf } from '../scenario/trace.js';
import { VALUES_IN_SLOT, Y } from '../scenario/values.js';
import { isRivalBallot } from './rivals.js';
import {
  type Fault,
  type Interference,
  type LeaderMove,
  type LeaderSetting,
  type LeaderState,
  messageKey,
  ownBallotsOf,
} from './state.js';

/** Upper bounds on how often each kind of fault happens in a search, and all kinds together. */
export type FaultBudget = Readonly<Record<Fault | 'total', number>>;

export const NO_FAULTS: FaultBudget = {
  total: 0,
  rival: 0,
  request: 0,
  timeout: 0,
  restart: 0,
  duplicate: 0,
  delay: 0,
};

type IsAllowed = (fault: Fault) => boolean;

/** The number of slots in which rivals send accepts to a colocated node during a search. */
const CONTESTED_SLOTS = 2;

/** Returns all candidate moves in a fixed order. */
export function leaderMoves(
  setting: LeaderSetting,
  state: LeaderState,
  budget: FaultBudget,
): LeaderMove[] {
  const { faults } = state;
  const isAllowed: IsAllowed = (fault) =>
    faults.length < budget.total && faults.filter((kind) => kind === fault).length < budget[fault];
  const ifAllowed = (fault: Fault, moves: readonly LeaderMove[]): readonly LeaderMove[] =>
    isAllowed(fault) ? moves : [];
  return [
    ...(!state.hasRequest || isAllowed('request') ? [{ kind: 'propose' } as const] : []),
    ...deliveryMoves(setting, state, isAllowed),
    ...ifAllowed('timeout', [{ kind: 'fire' }]),
    ...ifAllowed('restart', [{ kind: 'restart' }]),
    ...ifAllowed('rival', rivalRequests(setting, state)),
    ...state.delayedReplies.map((_, replyIndex): LeaderMove => ({ kind: 'arrive', replyIndex })),
    ...(isAllowed('duplicate') ? duplicateReplies(state) : []),
  ];
}

/** Returns a move for each distinct reply that the leader has received. */
function duplicateReplies({ receivedReplies }: LeaderState): LeaderMove[] {
  const replyKeys = receivedReplies.map((reply) =>
    JSON.stringify([reply.from, reply.replies, reply.slot]),
  );
  return [...replyKeys.keys()]
    .filter((index) => replyKeys.indexOf(replyKeys[index]!) === index)
    .map((replyIndex) => ({ kind: 'again', replyIndex }));
}

/** Returns the rivals' requests to a colocated node, just below and above its latest ballot. */
function rivalRequests(setting: LeaderSetting, state: LeaderState): LeaderMove[] {
  if (ownAcceptorOf(setting) === undefined) return [];
  const { firstRivalRank } = setting.ballots;
  const ownBallot = ownBallotsOf(state).at(-1);
  const ballots =
    ownBallot === undefined ? [firstRivalRank, firstRivalRank + 1] : [ownBallot - 1, ownBallot + 1];
  const values = range(0, Math.min(setting.slots ?? 1, CONTESTED_SLOTS) - 1).map(
    (slot) => slot * VALUES_IN_SLOT + Y,
  );
  return ballots
    .filter((ballot) => isRivalBallot(setting, ownBallotsOf(state), ballot))
    .flatMap((ballot): LeaderMove[] => [
      { kind: 'rival-prepare', ballot },
      ...values.map((value): LeaderMove => ({ kind: 'rival-accept', ballot, value })),
    ]);
}

function deliveryMoves(
  setting: LeaderSetting,
  state: LeaderState,
  isAllowed: IsAllowed,
): LeaderMove[] {
  const { environment, sentMessages, deliveryKeys } = state;
  const firstUntouchedAcceptor = [...environment.cluster.acceptors.keys()].find(
    (acceptor) => acceptor !== ownAcceptorOf(setting) && isUntouched(environment, acceptor),
  );
  const latestBallot = ownBallotsOf(state).at(-1);
  return sentMessages.flatMap((sentMessage) => {
    const message = messageKey(sentMessage);
    const isCurrent = sentMessage.ballot === latestBallot;
    return sentMessage.to
      .filter(
        (acceptor) => !isUntouched(environment, acceptor) || acceptor === firstUntouchedAcceptor,
      )
      .flatMap((acceptor): LeaderMove[] => {
        const isRepeat = deliveryKeys.includes(`${acceptor} ${message}`);
        if (isRepeat && !(isCurrent && isAllowed('duplicate'))) return [];
        const move = { acceptor, message, interference: { kind: 'nothing' } } as const;
        if (isRepeat || !isCurrent) return [{ ...move, kind: 'exchange' }];
        return [
          { ...move, kind: 'exchange' },
          ...interferences(setting, environment, sentMessage, acceptor, isAllowed).map(
            (interference): LeaderMove => ({ ...move, kind: 'exchange', interference }),
          ),
          ...(isAllowed('delay') ? [{ ...move, kind: 'hold' } as const] : []),
        ];
      });
  });
}

/**
 * Lists the actions that rivals can take just before this acceptor handles the message, if they
 * affect its reply. A vote shows only in a promise, and one refusal of an accept is like another.
 */
function interferences(
  setting: LeaderSetting,
  environment: SimulatedEnvironment,
  message: SentLeaderMessage,
  acceptor: number,
  isAllowed: IsAllowed,
): Interference[] {
  const ownAcceptor = ownAcceptorOf(setting);
  const quorums = isAllowed('rival')
    ? quorumsToTry(environment, [acceptor, ownAcceptor ?? acceptor]).filter((quorum) =>
        quorum.every((member) => member !== ownAcceptor),
      )
    : [];
  const promises = quorums
    .filter((quorum) => quorum.includes(acceptor))
    .map((quorum): Interference => ({ kind: 'rival', quorum, votes: false }));
  if (message.kind === 'accept') return promises.slice(0, 1);
  return [
    ...environment.rivalProposals.map((_, rival): Interference => ({ kind: 'vote', rival })),
    ...promises,
    ...quorums.map((quorum): Interference => ({ kind: 'rival', quorum, votes: true })),
  ];
}
