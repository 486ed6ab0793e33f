/**
 * Converts the history of a leader or learner test to the paxos-trace format, so that the trace
 * checker can check it.
 */

import type { Transition } from '../../../../model/synod.js';
import {
  type Ballot,
  type PromiseMessage,
  type Reply,
  type Vote,
  PLAIN_NAMES,
} from '../../../../model/types.js';
import type { TraceWithNotation } from '../../../check/rules/compile.js';
import type { DriveAnnouncement, TraceEvent, TraceHeader } from '../../../trace/wire/wire.js';
import { fastQuorumRule, extraFastVotes } from '../../adapter/fast-quorums.js';
import type { BallotNumbering } from './ballots.js';
import type { AcceptorReply, NodeAction, OwnReply, Scenario } from './scenario.js';
import type { RoleName } from './subject.js';
import { type ValueTable, ANY_VALUE, FAST_CLIENT_VALUES } from './values.js';

/**
 * The fixed parameters of a leader or learner test: the role under test, the cluster size and the
 * wire format of ballots and values.
 */
export interface ScenarioConfig {
  readonly role: RoleName;
  /**
   * The id of the node under test at the start of the scenario. A second node that runs the same
   * implementation may take over later (see `activeNode`).
   */
  readonly node: string;
  readonly acceptors: number;
  readonly ballots: BallotNumbering;
  readonly values: ValueTable;
  /** For Multi-Paxos: the no-op value, which needs no client request, if there is one. */
  readonly noop?: unknown;
  /** True if acceptors promise the same ballot again when asked again. */
  readonly allowsRepeatedPromises?: boolean;
}

/** A scenario's trace, with the number of events at the end of each scenario step. */
export interface ScenarioTrace {
  readonly trace: TraceWithNotation;
  readonly eventCountAfterStep: readonly number[];
}

const TRACE_FILE_NAME = 'case';

export const acceptorId = PLAIN_NAMES.acceptor;

/** Returns the acceptor index of a colocated node, or undefined if the node is no acceptor. */
export function ownAcceptorOf({
  node,
  acceptors,
}: Pick<ScenarioConfig, 'node' | 'acceptors'>): number | undefined {
  for (let acceptor = 0; acceptor < acceptors; acceptor++)
    if (acceptorId(acceptor) === node) return acceptor;
  return undefined;
}

export const isMajority = (count: number, acceptors: number): boolean => count * 2 > acceptors;

/** A reply that the implementation knows of, because it received the reply or made it itself. */
export type KnownReply = Pick<AcceptorReply, 'from' | 'replies'> &
  Partial<Pick<OwnReply, 'kind' | 'onlySlot'>>;

/** Returns the promises of this ballot, except those that were made for another slot only. */
export const promisesFor = (
  knownReplies: readonly KnownReply[],
  ballot: Ballot,
  slot: number,
): KnownReply[] =>
  knownReplies.filter(
    ({ replies: [reply], onlySlot = slot }) =>
      reply?.kind === 'promise' && reply.ballot === ballot && onlySlot === slot,
  );

/** Returns the id of the node that received the last input. */
export const activeNode = ({ node }: Pick<ScenarioConfig, 'node'>, scenario: Scenario): string =>
  scenario.reduce(
    (currentNode, step) =>
      step.kind === 'input' && step.input.kind === 'another' ? step.input.node : currentNode,
    node,
  );

/** `actionsByStep` lists what the implementation did in each step (see own-replies.ts). */
export function scenarioToTrace(
  config: ScenarioConfig,
  scenario: Scenario,
  actionsByStep: readonly (readonly NodeAction[])[],
  implementation: string,
): ScenarioTrace {
  const events: TraceEvent[] = preludeEvents(config);
  const eventCountAfterStep: number[] = [];
  const fastBallotList = findFastBallots(config, scenario);
  const extraVotes = (ballot: Ballot): number =>
    fastBallotList.includes(ballot) ? extraFastVotes(config.acceptors) : 0;
  let { node } = config;
  const ownReplies: KnownReply[] = [];
  for (const [index, step] of scenario.entries()) {
    if (step.kind === 'step') events.push(...stepEvents(config, step.transition));
    else {
      if (step.input.kind === 'another') {
        ({ node } = step.input);
        ownReplies.length = 0;
      }
      if (step.input.kind === 'propose')
        events.push({ at: node, kind: 'propose', value: step.input.value });
      const nodeConfig = node === config.node ? config : { ...config, node };
      for (const action of actionsByStep[index]!) {
        if (action.kind === 'own') {
          ownReplies.push({ ...action, from: ownAcceptorOf(nodeConfig)! });
          events.push(replyEvent(config, node, action.replies, action.onlySlot));
          continue;
        }
        const knownReplies = [...step.receivedReplies, ...ownReplies];
        for (const message of withUnannouncedChoice(config, action, knownReplies))
          events.push(outputEvent(nodeConfig, message, knownReplies, extraVotes));
      }
    }
    eventCountAfterStep.push(events.length);
  }
  const numberedEvents = events.map((event, index) => ({ event, line: index + 2 }));
  return {
    trace: {
      file: TRACE_FILE_NAME,
      header: { ...cachedHeader(config), source: { implementation } },
      headerLine: 1,
      events: numberedEvents,
      warnings: [],
      notation: {
        ballot: (pair) =>
          config.ballots.format(config.ballots.rankOfPair(pair as [number | string, string])),
        omitsDecisionBallots: true,
        countsEveryVote: true,
      },
    },
    eventCountAfterStep,
  };
}

/** The id of the client that sends values directly to acceptors in fast ballots. */
const CLIENT_ID = 'c1';

/**
 * Returns the trace events that precede the scenario. They include a prepare for the lowest
 * possible ballot, because the checker exempts a trace's lowest ballot from phase 1. That prepare
 * is omitted if the node under test owns the ballot. In Fast Paxos, the events also include the
 * client's proposals.
 */
function preludeEvents({ ballots, node, values }: ScenarioConfig): TraceEvent[] {
  const owner = ballots.ownerOf(ballots.lowestRank);
  const clientProposals = values.isFast
    ? FAST_CLIENT_VALUES.map((value): TraceEvent => ({
        at: CLIENT_ID,
        kind: 'propose',
        value: values.toWireValue(value),
      }))
    : [];
  return [
    ...clientProposals,
    ...(owner === node
      ? []
      : [{ at: owner, kind: 'prepare' as const, ballot: ballots.toPair(ballots.lowestRank) }]),
  ];
}

const headerCache = new WeakMap<ScenarioConfig, TraceHeader>();

function cachedHeader(config: ScenarioConfig): TraceHeader {
  if (!headerCache.has(config)) headerCache.set(config, buildHeader(config));
  return headerCache.get(config)!;
}

function buildHeader({
  role,
  node,
  acceptors,
  ballots: { leaderIds },
  values,
  noop,
}: ScenarioConfig): TraceHeader {
  const acceptorIds = Array.from({ length: acceptors }, (_, index) => acceptorId(index));
  const acceptorNodes = acceptorIds.map((id) => ({
    id,
    roles: [
      'acceptor' as const,
      ...(leaderIds.includes(id) ? (['leader', 'learner'] as const) : []),
    ],
  }));
  return {
    format: 'paxos-trace',
    version: values.isFast ? '1.3' : '1.0',
    profile: values.profile.scenarioTraceProfile,
    nodes: [
      ...acceptorNodes,
      ...(values.isFast ? [{ id: CLIENT_ID, roles: ['client' as const] }] : []),
      ...leaderIds
        .filter((id) => !acceptorIds.includes(id))
        .map((id) => ({ id, roles: ['leader' as const] })),
      ...(role === 'learner' ? [{ id: node, roles: ['learner' as const] }] : []),
    ],
    quorums: { kind: 'majority' },
    ...(values.isFast && { fastQuorums: fastQuorumRule(acceptors) }),
    ballots: { kind: 'pair', owners: [...leaderIds] },
    order: 'total',
    complete: ['prepare', 'promise', 'accept', 'accepted', 'nack', 'chosen', 'decided', 'propose'],
    durable: 'before-send',
    ...(noop !== undefined && { noop }),
    source: { implementation: node },
  };
}

function stepEvents(config: ScenarioConfig, { action, replies }: Transition): TraceEvent[] {
  const { ballots, values } = config;
  switch (action.kind) {
    case 'prepare':
      return [
        {
          at: ballots.ownerOf(action.ballot),
          kind: 'prepare',
          ballot: ballots.toPair(action.ballot),
        },
      ];
    case 'accept': {
      const [at, proposal] = [ballots.ownerOf(action.ballot), values.encodeProposal(action.value)];
      return [
        ...(proposal.any === true ? [] : [{ at, kind: 'propose' as const, value: proposal.value }]),
        { at, kind: 'accept', ballot: ballots.toPair(action.ballot), ...proposal },
      ];
    }
    case 'crash':
    case 'act':
      return [];
    default:
      return replies.length === 0 ? [] : [replyEvent(config, acceptorId(action.acceptor), replies)];
  }
}

/** Returns the votes in these replies, from accepted messages and promises alike. */
export const votesInReplies = (replies: readonly Reply[]): Vote[] =>
  replies
    .map((reply) =>
      reply.kind === 'accepted'
        ? { ballot: reply.ballot, value: reply.value }
        : reply.kind === 'promise'
          ? reply.vote
          : null,
    )
    .filter((vote) => vote !== null);

/**
 * Returns the `floor` field of a promise on the wire, which is the first slot that the promise
 * covers. In the model, `floor` is instead the number of leading slots that the promise does not
 * cover.
 */
export const wireFloorOf = ({ floor }: PromiseMessage): { readonly floor?: number } =>
  floor === undefined ? {} : { floor: floor + 1 };

function replyEvent(
  { ballots, values }: ScenarioConfig,
  at: string,
  replies: readonly Reply[],
  onlySlot?: number,
): TraceEvent {
  const reply = replies[0]!;
  const ballot = ballots.toPair(reply.ballot);
  switch (reply.kind) {
    case 'promise':
      return {
        at,
        kind: 'promise',
        ballot,
        votes: votesInReplies(replies).map((vote) => ({
          ballot: ballots.toPair(vote.ballot),
          // The trace format allows a slot on the promise or on its votes, but not on both.
          ...(onlySlot === undefined
            ? values.encodeValue(vote.value)
            : { value: values.encodeValue(vote.value).value }),
        })),
        ...wireFloorOf(reply),
        ...(onlySlot !== undefined && { slot: onlySlot }),
      };
    case 'accepted':
      return { at, kind: 'accepted', ballot, ...values.encodeValue(reply.value) };
    case 'nack':
      return { at, kind: 'nack', ballot, of: reply.of };
  }
}

/**
 * Adds a `chosen` output before a proposal that rests on a quorum of received votes instead of
 * promises. A leader need not announce those votes, but only that event shows them in a trace.
 */
function withUnannouncedChoice(
  { ballots, values, acceptors }: ScenarioConfig,
  message: DriveAnnouncement,
  knownReplies: readonly KnownReply[],
): readonly DriveAnnouncement[] {
  if (message.kind !== 'accept' || values.profile.hasMutableValue || values.isFast)
    return [message];
  const [ballot, value] = [ballots.rankOf(message.ballot), values.decodeProposal(message)];
  const choice = bestSupportedBallot(knownReplies, value);
  const slot = values.slotOf(value);
  const promises = promisesFor(knownReplies, ballot, slot).filter(
    ({ replies: [reply] }) => reply?.kind === 'promise' && (reply.floor ?? 0) < slot,
  );
  // Promises report the chosen value, unless it was chosen in a higher ballot.
  const isReported = isMajority(senderIds(promises).length, acceptors) && choice.ballot <= ballot;
  return isMajority(choice.voters.length, acceptors) && !isReported
    ? [{ kind: 'chosen', ...values.encodeValue(value) }, message]
    : [message];
}

/**
 * Converts an output to a trace event. Its `quorum` lists only the acceptors that the
 * implementation had heard from by then.
 */
function outputEvent(
  { ballots, values, node }: ScenarioConfig,
  message: DriveAnnouncement,
  knownReplies: readonly KnownReply[],
  extraVotes: (ballot: Ballot) => number,
): TraceEvent {
  switch (message.kind) {
    case 'prepare':
      return { at: node, kind: 'prepare', ballot: ballots.toPair(ballots.rankOf(message.ballot)) };
    case 'accept': {
      const rank = ballots.rankOf(message.ballot);
      return {
        at: node,
        kind: 'accept',
        ballot: ballots.toPair(rank),
        ...values.encodeProposal(values.decodeProposal(message)),
        quorum: senderIds(promisesFor(knownReplies, rank, message.slot ?? 1)),
      };
    }
    case 'chosen':
    case 'decided': {
      const value = values.decodeProposal(message);
      const bestBallot = bestSupportedBallot(knownReplies, value, extraVotes);
      return {
        at: node,
        kind: message.kind,
        ...values.encodeValue(value),
        ...(bestBallot.ballot > 0 && { ballot: ballots.toPair(bestBallot.ballot) }),
        quorum: bestBallot.voters.map(acceptorId),
      };
    }
  }
}

export const senderIds = (replies: readonly KnownReply[]): string[] =>
  [...new Set(replies.map(({ from }) => acceptorId(from)))].sort();

/**
 * Returns the fast ballots of the scenario, that is, those in which clients may propose directly to
 * acceptors.
 */
export function findFastBallots({ ballots, values }: ScenarioConfig, scenario: Scenario): Ballot[] {
  if (!values.isFast) return [];
  const proposals = scenario.flatMap((step): Vote[] => {
    if (step.kind === 'step')
      return step.transition.action.kind === 'accept' ? [step.transition.action] : [];
    return step.outcome.out.flatMap((message) =>
      message.kind === 'accept'
        ? [{ ballot: ballots.rankOf(message.ballot), value: values.decodeProposal(message) }]
        : [],
    );
  });
  return proposals.filter(({ value }) => value === ANY_VALUE).map(({ ballot }) => ballot);
}

/**
 * Returns the ballot in which the received votes for the value come closest to a quorum, together
 * with the acceptors that voted. `extraVotes` returns how many votes beyond a majority a ballot
 * needs, which is nonzero only for fast ballots.
 */
export function bestSupportedBallot(
  knownReplies: readonly KnownReply[],
  value: number,
  extraVotes: (ballot: Ballot) => number = () => 0,
): { readonly ballot: Ballot; readonly voters: readonly number[] } {
  const voters = new Map<Ballot, Set<number>>();
  for (const { kind, from, replies } of knownReplies) {
    // A colocated node's promise may report a substitute. Its real votes are replies of their own.
    if (kind === 'own' && replies[0]?.kind === 'promise') continue;
    for (const vote of votesInReplies(replies))
      if (vote.value === value)
        voters.set(vote.ballot, (voters.get(vote.ballot) ?? new Set()).add(from));
  }
  let bestBallot: { ballot: Ballot; voters: readonly number[]; score: number } = {
    ballot: 0,
    voters: [],
    score: -Infinity,
  };
  for (const [ballot, ballotVoters] of voters) {
    const score = ballotVoters.size - extraVotes(ballot);
    if (score > bestBallot.score)
      bestBallot = { ballot, voters: [...ballotVoters].sort((a, b) => a - b), score };
  }
  return bestBallot;
}
