/**
 * Simulates the cluster around a leader or learner with the model's correct acceptors and rival
 * leaders. It takes only steps that Paxos.tla allows, so every input that it produces could come
 * from a correct cluster.
 */

import {
  type AcceptorMachine,
  type AcceptorState,
  referenceAcceptor,
} from '../../../../model/acceptor.js';
import { fastAcceptor, fastPaxos } from '../../../../model/fast.js';
import { highestVote, votedFor } from '../../../../model/history.js';
import { type Leader, referenceLeader } from '../../../../model/leader.js';
import { chosenValues } from '../../../../model/learner.js';
import { log, trimmingAcceptor } from '../../../../model/log.js';
import { membersOf } from '../../../../model/quorum.js';
import { historyIn, slotOf, slotsOf, votesIn } from '../../../../model/slots.js';
import {
  type Action,
  type Cluster,
  type Synod,
  type Transition,
  initialCluster,
  isEnabled,
  messageHistoryOf,
  synod,
  take,
} from '../../../../model/synod.js';
import type { Ballot, Reply, Value, Vote } from '../../../../model/types.js';
import type { BallotNumbering } from './ballots.js';
import { initialFastBallots, withFastBallot } from './fast.js';
import { cachedJson } from './scenario.js';
import { ANY_VALUE, FAST_CLIENT_VALUES, VALUES_IN_SLOT } from './values.js';

/** The state of the simulated cluster. */
export interface SimulatedEnvironment {
  readonly protocol: Synod;
  readonly cluster: Cluster;
  /** The proposals of rival leaders, in the order in which they were made. */
  readonly rivalProposals: readonly Vote[];
}

/** A new state of the simulated cluster, with the model transitions that led to it. */
export interface EnvironmentUpdate {
  readonly environment: SimulatedEnvironment;
  readonly steps: readonly Transition[];
}

export interface EnvironmentOptions {
  /**
   * True if acceptors promise the same ballot again when asked again (model variant H3). This
   * matters only if two leaders use the same ballot.
   */
  readonly allowsRepeatedPromises?: boolean;
  readonly rivalLeader?: Leader;
  /** True for Fast Paxos, where clients may propose directly in some ballots. */
  readonly isFast?: boolean;
  /**
   * For Multi-Paxos: the number of slots in which rivals propose. Acceptors can trim slots that
   * they know are decided.
   */
  readonly slots?: number | undefined;
}

export function createEnvironment(
  acceptors: number,
  {
    allowsRepeatedPromises = false,
    rivalLeader = referenceLeader,
    isFast = false,
    slots,
  }: EnvironmentOptions = {},
): SimulatedEnvironment {
  const strictMachine: AcceptorMachine =
    slots === undefined
      ? referenceAcceptor
      : trimmingAcceptor({ slots, values: slots * VALUES_IN_SLOT });
  const machine = allowsRepeatedPromises ? repeatingPromises(strictMachine) : strictMachine;
  if (isFast)
    return initialEnvironment(
      fastPaxos(acceptors, 0, ANY_VALUE, {
        fast: initialFastBallots(acceptors),
        machines: repeatMachine(acceptors, {
          ...fastAcceptor(ANY_VALUE),
          prepare: machine.prepare,
        }),
      }),
    );
  const machines = repeatMachine(acceptors, machine);
  if (slots !== undefined)
    return initialEnvironment(log(acceptors, 0, slots, VALUES_IN_SLOT, { machines }));
  return initialEnvironment(synod(acceptors, 0, VALUES_IN_SLOT, { machines, leader: rivalLeader }));
}

/** Returns an acceptor that answers a prepare for its promised ballot as if it were the first. */
const repeatingPromises = (machine: AcceptorMachine): AcceptorMachine => ({
  ...machine,
  prepare: (state, ballot) =>
    (state as AcceptorState).promised === ballot
      ? machine.prepare({ ...(state as AcceptorState), promised: ballot - 1 }, ballot)
      : machine.prepare(state, ballot),
});

const repeatMachine = (acceptors: number, machine: AcceptorMachine): AcceptorMachine[] =>
  Array.from({ length: acceptors }, () => machine);

const initialEnvironment = (protocol: Synod): SimulatedEnvironment => ({
  protocol,
  cluster: initialCluster(protocol),
  rivalProposals: [],
});

/**
 * Returns the distinct ballots of rival leaders. In Multi-Paxos, each of these ballots has one
 * proposal per slot.
 */
export const rivalBallots = ({ rivalProposals }: SimulatedEnvironment): Ballot[] => [
  ...new Set(rivalProposals.map(({ ballot }) => ballot)),
];

/** Projects the state of a simulated Multi-Paxos cluster onto one slot. */
export function projectEnvironmentOntoSlot(
  { protocol, cluster, rivalProposals }: SimulatedEnvironment,
  slot: number,
): SimulatedEnvironment {
  const acceptors = cluster.acceptors.map(({ state, history }) => {
    const slotHistory = historyIn(protocol, history, slot);
    return {
      state: { promised: (state as AcceptorState).promised, vote: highestVote(slotHistory) },
      history: slotHistory,
    };
  });
  return {
    protocol,
    rivalProposals: votesIn(protocol, rivalProposals, slot),
    cluster: { ...cluster, accepts: votesIn(protocol, cluster.accepts, slot), acceptors },
  };
}

export const emptyUpdate = (environment: SimulatedEnvironment): EnvironmentUpdate => ({
  environment,
  steps: [],
});

export const promisedBy = (environment: SimulatedEnvironment, acceptor: number): Ballot =>
  (environment.cluster.acceptors[acceptor]!.state as AcceptorState).promised;

/** Returns true if the acceptor has received nothing yet. All such acceptors are symmetric. */
export const isUntouched = (environment: SimulatedEnvironment, acceptor: number): boolean =>
  promisedBy(environment, acceptor) === 0;

/** Applies a model action and appends its transition. */
export function applyAction(
  { environment, steps }: EnvironmentUpdate,
  action: Action,
): EnvironmentUpdate {
  const transition = take(environment.protocol, environment.cluster, action);
  return {
    environment: { ...environment, cluster: transition.next },
    steps: [...steps, transition],
  };
}

/**
 * Delivers a message from the leader under test and returns the acceptor's replies. An accept for a
 * trimmed slot gets no reply.
 */
export function handleLeaderMessage(
  update: EnvironmentUpdate,
  acceptor: number,
  message:
    | { readonly kind: 'prepare'; readonly ballot: Ballot }
    | { readonly kind: 'accept'; readonly ballot: Ballot; readonly value: Value },
): { readonly update: EnvironmentUpdate; readonly replies: readonly Reply[] } {
  const action: Action =
    message.kind === 'prepare'
      ? { kind: 'promise', acceptor, ballot: message.ballot }
      : { kind: 'vote', acceptor, ballot: message.ballot, value: message.value };
  const nextUpdate = applyAction(update, action);
  const { replies } = nextUpdate.steps.at(-1)!;
  const isTrimmed =
    update.environment.protocol.slots !== undefined &&
    message.kind === 'accept' &&
    promisedBy(update.environment, acceptor) <= message.ballot &&
    replies[0]?.kind === 'nack';
  return { update: nextUpdate, replies: isTrimmed ? [] : replies };
}

/** The competing leader that opens the next ballot, and the value that its client requests. */
export interface RivalLeader {
  readonly leader: string;
  readonly value: Value;
  /** The lowest model ballot that the competing leader may open. */
  readonly minBallot: Ballot;
  /** True if the competing leader opens a fast ballot when the reported votes allow it. */
  readonly opensFastBallot?: boolean;
}

/**
 * Makes a competing leader run phase 1 of its next ballot with this quorum and then propose. It
 * proposes its own value unless it must adopt a reported one. Returns null if it cannot propose in
 * any slot.
 */
export function openRivalBallot(
  update: EnvironmentUpdate,
  ballots: BallotNumbering,
  { leader, value, minBallot, opensFastBallot = false }: RivalLeader,
  quorum: readonly number[],
): EnvironmentUpdate | null {
  const { environment } = update;
  let ballot = Math.max(
    minBallot,
    ...quorum.map((acceptor) => promisedBy(environment, acceptor) + 1),
  );
  while (ballots.ownerOf(ballot) !== leader || environment.cluster.prepares.includes(ballot))
    ballot++;
  const updateAfterPhase1 = quorum.reduce(
    (updateSoFar, acceptor) => applyAction(updateSoFar, { kind: 'promise', acceptor, ballot }),
    applyAction(update, { kind: 'prepare', ballot }),
  );
  if (
    opensFastBallot &&
    isEnabled(withFastBallot(environment.protocol, ballot), updateAfterPhase1.environment.cluster, {
      kind: 'accept',
      ballot,
      value: ANY_VALUE,
    })
  ) {
    const nextUpdate = openFastBallot(updateAfterPhase1, ballot);
    return {
      ...nextUpdate,
      environment: {
        ...nextUpdate.environment,
        rivalProposals: [
          ...environment.rivalProposals,
          ...FAST_CLIENT_VALUES.map((clientValue) => ({ ballot, value: clientValue })),
        ],
      },
    };
  }
  const proposals = slotsOf(environment.protocol).flatMap(
    (slot) =>
      proposalFor(updateAfterPhase1.environment, {
        ballot,
        value: slot * VALUES_IN_SLOT + value,
      }) ?? [],
  );
  if (proposals.length === 0) return null;
  const nextUpdate = proposals.reduce(
    (updateSoFar, proposal) => applyAction(updateSoFar, { kind: 'accept', ...proposal }),
    updateAfterPhase1,
  );
  return {
    ...nextUpdate,
    environment: {
      ...nextUpdate.environment,
      rivalProposals: [...environment.rivalProposals, ...proposals],
    },
  };
}

/** Makes the ballot fast and sends its "any" proposal. */
export const openFastBallot = (
  { environment, steps }: EnvironmentUpdate,
  ballot: Ballot,
): EnvironmentUpdate =>
  applyAction(
    {
      environment: { ...environment, protocol: withFastBallot(environment.protocol, ballot) },
      steps,
    },
    { kind: 'accept', ballot, value: ANY_VALUE },
  );

/**
 * Returns the proposal that the ballot's leader may make in the value's slot, preferring the given
 * value.
 */
export function proposalFor(
  { protocol, cluster, rivalProposals }: SimulatedEnvironment,
  { ballot, value }: Vote,
): Vote | undefined {
  const proposalsInSlot = [...cluster.accepts, ...rivalProposals].filter(
    (otherProposal) => slotOf(protocol, otherProposal.value) === slotOf(protocol, value),
  );
  return [value, ...proposalsInSlot.map((otherProposal) => otherProposal.value)]
    .map((candidate) => ({ ballot, value: candidate }))
    .find((proposal) => isEnabled(protocol, cluster, { kind: 'accept', ...proposal }));
}

/**
 * Makes the acceptor vote for a rival's or client's proposal. Returns null if it refuses or has
 * already voted for it.
 */
export function voteFor(
  update: EnvironmentUpdate,
  acceptor: number,
  { ballot, value }: Vote,
): EnvironmentUpdate | null {
  const { cluster } = update.environment;
  const { history } = cluster.acceptors[acceptor]!;
  if (promisedBy(update.environment, acceptor) > ballot || votedFor(history, ballot, value))
    return null;
  const nextUpdate = applyAction(update, { kind: 'vote', acceptor, ballot, value });
  return nextUpdate.steps.at(-1)!.replies.some(({ kind }) => kind === 'accepted')
    ? nextUpdate
    : null;
}

/**
 * Makes the acceptor learn the chosen values in the decided prefix of the replicated log, and
 * discard up to `maxSlots` of those slots (log compaction). Returns null if that changes nothing.
 */
export function trimDecidedSlots(
  update: EnvironmentUpdate,
  acceptor: number,
  maxSlots: number,
): EnvironmentUpdate | null {
  const { protocol, cluster } = update.environment;
  const chosenValueList = chosenValues(messageHistoryOf(protocol, cluster));
  const firstUndecidedSlot =
    slotsOf(protocol).find(
      (slot) => !chosenValueList.some((value) => slotOf(protocol, value) === slot),
    ) ?? Infinity;
  const nextUpdate = chosenValueList
    .filter((value) => slotOf(protocol, value) < Math.min(firstUndecidedSlot, maxSlots))
    .reduce(
      (updateSoFar, value) => applyAction(updateSoFar, { kind: 'learn', acceptor, value }),
      update,
    );
  return cachedJson(nextUpdate.environment.cluster.acceptors[acceptor]!) ===
    cachedJson(cluster.acceptors[acceptor]!)
    ? null
    : nextUpdate;
}

/**
 * Returns the minimal phase 1 quorums up to symmetry. Acceptors that have received nothing yet are
 * interchangeable, so they are used in index order, except for those in `distinguishedAcceptors`.
 */
export function quorumsToTry(
  environment: SimulatedEnvironment,
  distinguishedAcceptors: readonly number[] = [],
): number[][] {
  const quorums = environment.protocol.quorums.phase1.map(membersOf);
  return quorums.filter((quorum) => {
    const untouchedAcceptors = membersOf((1 << environment.protocol.machines.length) - 1).filter(
      (acceptor) =>
        isUntouched(environment, acceptor) && !distinguishedAcceptors.includes(acceptor),
    );
    const untouchedMembers = untouchedAcceptors.filter((acceptor) => quorum.includes(acceptor));
    return untouchedMembers.every((acceptor, index) => untouchedAcceptors[index] === acceptor);
  });
}
