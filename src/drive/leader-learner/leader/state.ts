/**
 * The state and transitions of a leader test, which consists of the leader under test, simulated
 * acceptors and simulated competing leaders ("rivals").
 */

import { isFastIn } from '../../../../model/quorum.js';
import type { Ballot, Reply, Value, Vote } from '../../../../model/types.js';
import type { ClientRequest } from '../../../trace/client-request.js';
import type { DriveReply } from '../../../trace/wire/wire.js';
import { DriverError } from '../../adapter/error.js';
import type { PreparedMove } from '../explore.js';
import { rivalRequestInput, withOwnAcceptor } from '../scenario/colocated.js';
import {
  type EnvironmentUpdate,
  type SimulatedEnvironment,
  applyAction,
  handleLeaderMessage,
  openFastBallot,
  createEnvironment,
  promisedBy,
  emptyUpdate,
  voteFor,
} from '../scenario/environment.js';
import { isMatchedReply } from '../scenario/matched-replies.js';
import type { AcceptorReply, SentLeaderMessage, Scenario } from '../scenario/scenario.js';
import type { NodePlacement, RoleOutcome } from '../scenario/subject.js';
import {
  type ScenarioConfig,
  acceptorId,
  ownAcceptorOf,
  wireFloorOf,
  votesInReplies,
} from '../scenario/trace.js';
import { FAST_CLIENT_VALUES, X, Z } from '../scenario/values.js';
import { findRivalProposal, prepareAsRival, proposeAsRival, runNextRivalBallot } from './rivals.js';

/** The configuration of a leader test: the leader's identity, its cluster and its network. */
export interface LeaderSetting extends ScenarioConfig {
  /** For a register: the first client's request and that of a later client. */
  readonly requests?: readonly [first: ClientRequest, later: ClientRequest] | undefined;
  /** True if every promise is delivered twice. */
  readonly duplicatesPromises?: boolean;
  /** True if replies are never duplicated or late (`caps.matchedReplies`). */
  readonly hasMatchedReplies?: boolean;
  /** For Multi-Paxos: the number of slots that the simulated acceptors have. */
  readonly slots?: number | undefined;
}

export interface LeaderState {
  readonly environment: SimulatedEnvironment;
  readonly scenario: Scenario;
  /** The distinct messages that the leader has sent to acceptors. */
  readonly sentMessages: readonly SentLeaderMessage[];
  /** The replies that the leader has received, in order. */
  readonly receivedReplies: readonly AcceptorReply[];
  /** Delayed replies that are still in flight to the leader. */
  readonly delayedReplies: readonly AcceptorReply[];
  /**
   * The deliveries of the leader's messages so far. Each entry combines the receiving acceptor's
   * index with the message's key.
   */
  readonly deliveryKeys: readonly string[];
  readonly hasRequest: boolean;
  /** The faults and unusual events since the search began. */
  readonly faults: readonly Fault[];
}

/**
 * `request` is any client request but the first, `rival` is a rival's new ballot or its request to
 * a colocated node, and `delay` is a reply that other replies overtake.
 */
export type Fault = 'rival' | 'request' | 'timeout' | 'restart' | 'duplicate' | 'delay';

export const initialLeaderState = ({
  acceptors,
  allowsRepeatedPromises = false,
  slots,
  values,
}: LeaderSetting): LeaderState => ({
  environment: createEnvironment(acceptors, {
    allowsRepeatedPromises,
    rivalLeader: values.profile.rivalLeader,
    isFast: values.isFast,
    slots,
  }),
  scenario: [],
  sentMessages: [],
  receivedReplies: [],
  delayedReplies: [],
  deliveryKeys: [],
  hasRequest: false,
  faults: [],
});

export const placementOf = ({
  node,
  acceptors,
}: Pick<LeaderSetting, 'node' | 'acceptors'>): NodePlacement => {
  const [firstAcceptor = '', ...otherNodes] = Array.from({ length: acceptors }, (_, index) =>
    acceptorId(index),
  );
  return { node, acceptors: [firstAcceptor, ...otherNodes] };
};

/** What the rest of the cluster does just before an acceptor handles a message from the leader. */
export type Interference =
  | { readonly kind: 'nothing' }
  | { readonly kind: 'vote'; readonly rival: number }
  | { readonly kind: 'rival'; readonly quorum: readonly number[]; readonly votes: boolean };

/**
 * One step of a leader test. `message` identifies a sent message by its `messageKey`, and
 * `replyIndex` is an index into the received or delayed replies. The `rival-` steps deliver a
 * rival's request to a colocated node.
 */
export type LeaderMove =
  | { readonly kind: 'rival-prepare'; readonly ballot: Ballot }
  | { readonly kind: 'rival-accept'; readonly ballot: Ballot; readonly value: Value }
  | { readonly kind: 'propose'; readonly value?: Value }
  | { readonly kind: 'fire' | 'restart' }
  | { readonly kind: 'another'; readonly node: string }
  | {
      readonly kind: 'exchange' | 'hold';
      readonly acceptor: number;
      readonly message: string;
      readonly interference: Interference;
    }
  | {
      readonly kind: 'again';
      readonly replyIndex: number;
      /**
       * Set if the test duplicates every promise anyway, so that this duplicate does not count
       * against the fault budget.
       */ readonly isFreeOfBudget?: true;
    }
  | { readonly kind: 'arrive'; readonly replyIndex: number };

export const messageKey = (sentMessage: SentLeaderMessage): string =>
  sentMessage.kind === 'prepare'
    ? `prepare ${sentMessage.ballot}`
    : `accept ${sentMessage.ballot} ${sentMessage.value}`;

/** Returns the ballots that the leader has used, in order of first use. */
export const ownBallotsOf = ({ sentMessages }: LeaderState): Ballot[] => [
  ...new Set(sentMessages.map(({ ballot }) => ballot)),
];

const withFault = (state: LeaderState, fault: Fault, hasHappened = true): LeaderState =>
  hasHappened ? { ...state, faults: [...state.faults, fault] } : state;

/**
 * Applies the simulated cluster's part of a move, without calling the leader. Returns null if the
 * move is not enabled.
 */
export function prepareLeaderMove(
  setting: LeaderSetting,
  state: LeaderState,
  move: LeaderMove,
): PreparedMove<LeaderState> | null {
  switch (move.kind) {
    case 'rival-prepare':
    case 'rival-accept':
      return deliverRivalRequest(setting, withFault(state, 'rival'), move);
    case 'propose':
      return {
        state: { ...withFault(state, 'request', state.hasRequest), hasRequest: true },
        input: {
          kind: 'propose',
          ...requestFor(setting, move.value ?? (state.hasRequest ? Z : X)),
        },
      };
    case 'fire':
      return { state: withFault(state, 'timeout'), input: { kind: 'fire' } };
    case 'restart':
      return { state: withFault(state, 'restart'), input: { kind: 'restart' } };
    case 'another':
      return {
        state: {
          ...state,
          sentMessages: [],
          receivedReplies: [],
          delayedReplies: [],
          deliveryKeys: [],
        },
        input: move,
      };
    case 'again': {
      const reply = state.receivedReplies[move.replyIndex];
      return reply === undefined
        ? null
        : deliverToLeader(
            setting,
            withFault(state, 'duplicate', move.isFreeOfBudget !== true),
            reply,
          );
    }
    case 'arrive': {
      const reply = state.delayedReplies[move.replyIndex];
      return reply === undefined
        ? null
        : deliverToLeader(
            setting,
            {
              ...state,
              delayedReplies: state.delayedReplies.filter((candidate) => candidate !== reply),
            },
            reply,
          );
    }
    case 'exchange':
    case 'hold':
      return deliverToAcceptor(setting, state, move);
  }
}

const requestFor = ({ requests, values }: LeaderSetting, value: Value): ClientRequest =>
  requests?.[value === X ? 0 : 1] ?? { value: values.toWireValue(value) };

function deliverRivalRequest(
  setting: LeaderSetting,
  state: LeaderState,
  move: Extract<LeaderMove, { kind: 'rival-prepare' | 'rival-accept' }>,
): PreparedMove<LeaderState> | null {
  const { ballot } = move;
  if (move.kind === 'rival-prepare')
    return {
      state: recordUpdate(
        state,
        prepareAsRival(setting, emptyUpdate(state.environment), ballot, []),
      ),
      input: rivalRequestInput(setting, { kind: 'prepare', ballot }),
    };
  const update = proposeAsRival(setting, emptyUpdate(state.environment), ballot, [move.value]);
  const proposal = findRivalProposal(setting, update.environment, move);
  return proposal === undefined
    ? null
    : {
        state: recordUpdate(state, update),
        input: rivalRequestInput(setting, { kind: 'accept', ...proposal }),
      };
}

function deliverToAcceptor(
  setting: LeaderSetting,
  state: LeaderState,
  { kind, acceptor, message, interference }: Extract<LeaderMove, { kind: 'exchange' | 'hold' }>,
): PreparedMove<LeaderState> | null {
  const sentMessage = state.sentMessages.find((candidate) => messageKey(candidate) === message);
  const updateAfterInterference = applyInterference(
    setting,
    state.environment,
    acceptor,
    interference,
  );
  if (
    sentMessage === undefined ||
    updateAfterInterference === null ||
    !sentMessage.to.includes(acceptor)
  )
    return null;
  const promisedBallot = promisedBy(updateAfterInterference.environment, acceptor);
  const { update, replies } = handleLeaderMessage(updateAfterInterference, acceptor, sentMessage);
  if (replies.length === 0) return null;
  const acceptorReply: AcceptorReply = {
    from: acceptor,
    replies,
    priorPromisedBallot: promisedBallot,
    ...(sentMessage.kind === 'accept' && {
      slot: setting.values.encodeValue(sentMessage.value).slot,
    }),
  };
  const deliveryKey = `${acceptor} ${message}`;
  const faults: Fault[] = [...state.faults];
  if (interference.kind === 'rival') faults.push('rival');
  if (state.deliveryKeys.includes(deliveryKey)) faults.push('duplicate');
  if (kind === 'hold') faults.push('delay');
  const nextState = {
    ...recordUpdate(state, update),
    deliveryKeys: [...state.deliveryKeys, deliveryKey],
    faults,
  };
  return kind === 'hold'
    ? {
        state: { ...nextState, delayedReplies: [...nextState.delayedReplies, acceptorReply] },
        input: null,
      }
    : deliverToLeader(setting, nextState, acceptorReply);
}

/** Returns the state after these steps of the simulated cluster. */
export const recordUpdate = (
  state: LeaderState,
  { environment, steps }: EnvironmentUpdate,
): LeaderState => ({
  ...state,
  environment,
  scenario: [
    ...state.scenario,
    ...steps.map((transition) => ({ kind: 'step', transition }) as const),
  ],
});

function applyInterference(
  setting: LeaderSetting,
  environment: SimulatedEnvironment,
  acceptor: number,
  interference: Interference,
): EnvironmentUpdate | null {
  switch (interference.kind) {
    case 'nothing':
      return emptyUpdate(environment);
    case 'vote': {
      const proposal = environment.rivalProposals[interference.rival];
      return proposal === undefined ? null : voteFor(emptyUpdate(environment), acceptor, proposal);
    }
    case 'rival':
      return runNextRivalBallot(
        setting,
        environment,
        interference.quorum,
        interference.votes ? acceptor : undefined,
      );
  }
}

function deliverToLeader(
  setting: LeaderSetting,
  state: LeaderState,
  reply: AcceptorReply,
): PreparedMove<LeaderState> | null {
  if (setting.hasMatchedReplies === true && !isMatchedReply(setting, state.scenario, reply))
    return null;
  return {
    state: { ...state, receivedReplies: [...state.receivedReplies, reply] },
    input: {
      kind: 'deliver',
      from: acceptorId(reply.from),
      message: encodeAcceptorReply(setting, state.environment, reply),
    },
  };
}

/** Encodes an acceptor's reply as a wire message. */
export function encodeAcceptorReply(
  { ballots, values }: Pick<LeaderSetting, 'ballots' | 'values'>,
  { protocol }: SimulatedEnvironment,
  { replies, priorPromisedBallot: promisedBallot, slot }: AcceptorReply,
): DriveReply {
  const [reply] = replies as readonly [Reply];
  const encodeVoteValue = (vote: Vote) => ({
    ...values.encodeValue(vote.value),
    ...(isFastIn(protocol.quorums, vote.ballot) && { fast: true as const }),
  });
  const ballot = ballots.toWireBallot(reply.ballot);
  switch (reply.kind) {
    case 'promise':
      return {
        kind: 'promise',
        ballot,
        votes: votesInReplies(replies).map((vote) => ({
          ballot: ballots.toWireBallot(vote.ballot),
          ...encodeVoteValue(vote),
        })),
        ...wireFloorOf(reply),
      };
    case 'accepted':
      return { kind: 'accepted', ballot, ...encodeVoteValue(reply) };
    case 'nack':
      return {
        kind: 'nack',
        ...(slot !== undefined && { slot }),
        ballot,
        of: reply.of,
        promised: ballots.toWireBallot(promisedBallot),
      };
  }
}

/** Returns the state after the leader has answered its input. */
export function applyLeaderOutcome(
  setting: LeaderSetting,
  { state, input }: PreparedMove<LeaderState>,
  outcome: RoleOutcome,
): LeaderState {
  if (input === null) return state;
  const scenario: Scenario = [
    ...state.scenario,
    { kind: 'input', input, receivedReplies: state.receivedReplies, outcome },
  ];
  return outcome.out.reduce<LeaderState>(
    (currentState, message) => {
      if (message.kind !== 'prepare' && message.kind !== 'accept') return currentState;
      // The simulated acceptors ignore proposals for slots beyond those that this test case models.
      if (message.kind === 'accept' && (message.slot ?? 1) > (setting.slots ?? 1))
        return currentState;
      const ballot = setting.ballots.rankOf(message.ballot);
      const to = recipients(setting, message.to).filter(
        (index) => index !== ownAcceptorOf(setting),
      );
      if (message.kind === 'accept' && message.any === true) {
        // In a fast ballot, the acceptors receive the clients' values instead of the leader's.
        const { environment } = openFastBallot(emptyUpdate(currentState.environment), ballot);
        return {
          ...currentState,
          environment,
          sentMessages: FAST_CLIENT_VALUES.reduce<readonly SentLeaderMessage[]>(
            (messages, value) => addSentMessage(messages, { kind: 'accept', ballot, value, to }),
            currentState.sentMessages,
          ),
        };
      }
      const sentMessage: SentLeaderMessage =
        message.kind === 'prepare'
          ? { kind: 'prepare', ballot, to }
          : { kind: 'accept', ballot, value: setting.values.decodeProposal(message), to };
      const { environment } = applyAction(
        emptyUpdate(currentState.environment),
        sentMessage.kind === 'prepare'
          ? { kind: 'prepare', ballot }
          : { kind: 'accept', ballot, value: sentMessage.value },
      );
      return {
        ...currentState,
        environment,
        sentMessages: addSentMessage(currentState.sentMessages, sentMessage),
      };
    },
    { ...state, scenario, environment: withOwnAcceptor(setting, state.environment, scenario) },
  );
}

/** Adds a message to the list, merging the recipients if it has been sent before. */
function addSentMessage(
  messages: readonly SentLeaderMessage[],
  sentMessage: SentLeaderMessage,
): readonly SentLeaderMessage[] {
  const existingMessage = messages.find(
    (candidate) => messageKey(candidate) === messageKey(sentMessage),
  );
  return existingMessage === undefined
    ? [...messages, sentMessage]
    : messages.map((candidate) =>
        candidate === existingMessage
          ? { ...candidate, to: [...new Set([...candidate.to, ...sentMessage.to])] }
          : candidate,
      );
}

function recipients({ acceptors }: LeaderSetting, to: readonly string[] | undefined): number[] {
  const ids = Array.from({ length: acceptors }, (_, index) => acceptorId(index));
  if (to === undefined) return [...ids.keys()];
  const unknownId = to.find((id) => !ids.includes(id));
  if (unknownId !== undefined)
    throw new DriverError(
      'ADAPTER_INVALID_ANSWER',
      'The leader sent a message to the unknown acceptor ' +
        `${unknownId}; the acceptors are ${ids.join(', ')}`,
      {},
      'Send only to the acceptors listed as "nodes" in ' +
        'init. Omit "to" to send to all of them.',
    );
  return to.map((id) => ids.indexOf(id));
}
