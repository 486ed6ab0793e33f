/** Describes the events that would have prevented a finding, had they been logged earlier. */

import { allows, type Guard } from '../../../model/guard.js';
import { highestVoteBelow } from '../../../model/history.js';
import type { ProposalContext } from '../../../model/leader.js';
import { distinct } from '../../../model/learner.js';
import {
  type AcceptorSet,
  includesQuorum,
  majorities,
  quorumsIn,
  setOf,
} from '../../../model/quorum.js';
import type { Ballot, PromiseMessage, Value, Vote } from '../../../model/types.js';
import type { TraceEvent } from '../../trace/wire/wire.js';
import type { CheckState } from './state.js';
import type { SymbolTable } from './symbol-table.js';

/**
 * Missing events of one kind that some nodes could have logged and that would have prevented a
 * finding. A finding may have several alternative prerequisites.
 */
export interface Prerequisite {
  readonly kind: TraceEvent['kind'];
  /** The ballot of the missing events. Undefined if any ballot will do. */
  readonly ballot?: Ballot | undefined;
  readonly nodes: readonly string[];
  /** The value that the missing votes would choose. */
  readonly chosenValue?: Value | undefined;
  /** The line that the missing events must precede, if that line is earlier than the finding's. */
  readonly before?: number | undefined;
  /**
   * The line that the missing events must follow. If absent, they must follow the message that they
   * answer.
   */
  readonly after?: number;
  /**
   * True if the missing event is a vote that would change what a promise is inferred to have
   * reported. This applies to promises that were logged without their reported vote.
   */
  readonly changesReport?: boolean;
  /** True if the event may be missing wherever its kind is not complete. */
  readonly mayBeInferred?: boolean;
  /** True if the event is an exception's only evidence, whose absence no late start excuses. */
  readonly isInexcusable?: boolean;
  /** True if the event may also come just after the finding, with which its node's events end. */
  readonly mayFollow?: boolean;
  /** See `MissingEvents.isApproximate`. */
  readonly isApproximate?: boolean;
  /**
   * Returns true if events at the given nodes would satisfy the rule. `withUnknownMember` adds one
   * cluster member that no log file mentions.
   */
  readonly suffices: (nodes: readonly string[], withUnknownMember: boolean) => boolean;
}

interface PrerequisiteContext {
  readonly symbols: SymbolTable;
  readonly state: CheckState;
}

const anyNodeSuffices: Prerequisite['suffices'] = (nodes, withUnknownMember) =>
  nodes.length > 0 || withUnknownMember;
const knownNodeSuffices: Prerequisite['suffices'] = (nodes) => nodes.length > 0;

const nodesWithRole = (
  { symbols }: PrerequisiteContext,
  ...requiredRoles: readonly string[]
): string[] =>
  symbols.header.nodes
    .filter(({ roles }) => roles.some((role) => requiredRoles.includes(role)))
    .map(({ id }) => id);

/**
 * Returns the given nodes as a bitset of acceptors. If requested, an extra bit after the known
 * acceptors stands for a member that no log file mentions.
 */
function acceptorSet(
  { symbols }: PrerequisiteContext,
  nodes: readonly string[],
  withUnknownMember: boolean,
): AcceptorSet {
  const knownAcceptors = setOf(nodes.map((node) => symbols.acceptors.indexOf(node)));
  return withUnknownMember ? knownAcceptors | (1 << symbols.acceptors.length) : knownAcceptors;
}

const quorumsWithUnknownMember = ({ symbols }: PrerequisiteContext): CheckState['quorums'] =>
  majorities(symbols.acceptors.length + 1);

/** Describes a missing event that the given node itself would have had to log earlier. */
export const ownEvent = (
  kind: Prerequisite['kind'],
  node: string,
  ballot?: Ballot,
  beforeLine?: number,
): Prerequisite => ({
  kind,
  ballot,
  nodes: [node],
  before: beforeLine,
  suffices: knownNodeSuffices,
});

/**
 * Describes a prepare or accept by the ballot's leader, or by any leader if the owner is unknown.
 */
export function leaderMessage(
  context: PrerequisiteContext,
  kind: 'prepare' | 'accept',
  ballot?: Ballot,
): Prerequisite {
  const owner = ballot === undefined ? undefined : context.state.ownerOf(ballot)?.at;
  if (owner !== undefined) return { kind, ballot, nodes: [owner], suffices: knownNodeSuffices };
  return { kind, ballot, nodes: nodesWithRole(context, 'leader'), suffices: anyNodeSuffices };
}

/**
 * Describes the missing proposal for a vote. The result is empty if the ballot already has a
 * proposal.
 */
export const proposalFor = (context: PrerequisiteContext, { ballot }: Vote): Prerequisite[] =>
  context.state.accepts.some((accept) => accept.ballot === ballot)
    ? []
    : [leaderMessage(context, 'accept', ballot)];

export const clientRequest = (context: PrerequisiteContext): Prerequisite => ({
  kind: 'propose',
  nodes: nodesWithRole(context, 'client', 'leader'),
  suffices: anyNodeSuffices,
});

export const anyDecision = (context: PrerequisiteContext): Prerequisite => ({
  kind: 'decided',
  nodes: nodesWithRole(context, 'learner', 'leader'),
  suffices: anyNodeSuffices,
});

/**
 * Describes a missing proposal or vote at any node. Either one could disprove a violation that the
 * checker derived from inferred rather than logged events.
 */
export const anyPhase2Event = (context: PrerequisiteContext): Prerequisite[] => [
  {
    kind: 'accepted',
    nodes: context.symbols.acceptors,
    changesReport: true,
    suffices: anyNodeSuffices,
    isApproximate: true,
  },
  { ...leaderMessage(context, 'accept'), isApproximate: true },
];

/**
 * Describes the votes that would complete a quorum for the value, in the given ballot or else in
 * any ballot.
 */
export function quorumOfVotes(
  context: PrerequisiteContext,
  value: Value | undefined,
  ballot?: Ballot,
  countedVoters?: AcceptorSet,
): Prerequisite[] {
  const { symbols, state } = context;
  const isForValue = (vote: Vote): boolean =>
    value === undefined || vote.value === value || vote.value === symbols.fast?.anyValue;
  const knownVotes = [...state.accepts, ...state.tallies.map(({ vote }) => vote)].filter(
    isForValue,
  );
  const ballots =
    ballot === undefined
      ? [...distinct(knownVotes.map((vote) => vote.ballot)), undefined]
      : [ballot];
  return ballots.map((candidateBallot) => {
    const knownVoters = state.tallies
      .filter(({ vote }) => vote.ballot === candidateBallot && isForValue(vote))
      .reduce((union, { voters }) => union | voters, 0);
    const suffices: Prerequisite['suffices'] = (nodes, withUnknownMember) => {
      const voters = knownVoters | acceptorSet(context, nodes, withUnknownMember);
      const { phase2 } = withUnknownMember
        ? quorumsWithUnknownMember(context)
        : quorumsIn(state.quorums, candidateBallot ?? 0);
      if (countedVoters === undefined) return includesQuorum(phase2, voters);
      return (voters & countedVoters) === countedVoters && includesQuorum(phase2, countedVoters);
    };
    const nodes = symbols.acceptors.filter((_, acceptor) => ((knownVoters >> acceptor) & 1) === 0);
    return { kind: 'accepted', ballot: candidateBallot, chosenValue: value, nodes, suffices };
  });
}

/**
 * Describes the additional promises that would make the proposal valid. If `mayEndEarly` is true,
 * one promise that reports the value from the next lower ballot is enough.
 */
export function furtherPromises(
  context: PrerequisiteContext,
  guard: Guard<ProposalContext>,
  proposal: ProposalContext,
  usedAcceptors: readonly number[] | undefined,
  mayEndEarly: boolean,
): Prerequisite {
  const { symbols, state } = context;
  const { ballot, value, heard } = proposal;
  const mayReportPreviousBallot = (node: string): boolean =>
    possiblePromises(context, symbols.acceptors.indexOf(node), proposal).some(
      ({ vote }) => vote?.ballot === ballot - 1 && vote.value === value,
    );
  const suffices: Prerequisite['suffices'] = (nodes, withUnknownMember) => {
    if (mayEndEarly && nodes.some(mayReportPreviousBallot)) return true;
    const quorums = withUnknownMember ? quorumsWithUnknownMember(context) : state.quorums;
    const unloggedAcceptors = acceptorSet(
      context,
      nodes,
      withUnknownMember && usedAcceptors === undefined,
    );
    // If the acceptors with unlogged promises form a quorum, they could also have run a whole
    // ballot that no log file shows, which would justify any value.
    if (includesQuorum(quorums.phase1, unloggedAcceptors)) return true;
    const extendedPromises = Array.from({ length: quorums.acceptors }, (_, acceptor) =>
      (unloggedAcceptors >> acceptor) & 1
        ? possiblePromises(context, acceptor, proposal)
        : (heard[acceptor] ?? []),
    );
    return allows(guard, { ...proposal, heard: extendedPromises, quorums });
  };
  const nodes = symbols.acceptors.filter(
    (_, acceptor) =>
      (usedAcceptors?.includes(acceptor) ?? true) && (heard[acceptor] ?? []).length === 0,
  );
  return { kind: 'promise', ballot, nodes, suffices };
}

/**
 * Returns the promises that an acceptor may have sent unlogged. They report its highest known vote,
 * or a later, unlogged vote for the value.
 */
function possiblePromises(
  { state }: PrerequisiteContext,
  acceptor: number,
  { ballot, value }: ProposalContext,
): PromiseMessage[] {
  const history = state.acceptors[acceptor]?.history;
  const highestKnownVote = history === undefined ? null : highestVoteBelow(history, ballot);
  const promises = state.acceptors.flatMap((record) => record.history.promises);
  const mentionedBallots = [...state.accepts, ...promises].map((message) => message.ballot);
  const unloggedVotes = distinct([...state.prepares, ...mentionedBallots])
    .filter((lowerBallot) => lowerBallot < ballot && lowerBallot > (highestKnownVote?.ballot ?? 0))
    .filter((lowerBallot) => mayHaveProposed(state, { ballot: lowerBallot, value }))
    .map((lowerBallot) => ({ ballot: lowerBallot, value }));
  return [highestKnownVote, ...unloggedVotes].map((vote) => ({ kind: 'promise', ballot, vote }));
}

function mayHaveProposed({ accepts, quorums }: CheckState, { ballot, value }: Vote): boolean {
  if (quorums.fast?.ballots.includes(ballot) === true) return true;
  return accepts.every((accept) => accept.ballot !== ballot || accept.value === value);
}

/**
 * Describes a possible extra cluster member that no log file mentions. Such a member explains a
 * disagreement if the votes would choose fewer than two values under the larger cluster's
 * majorities.
 */
export function largerCluster(context: PrerequisiteContext): Prerequisite {
  const { tallies, decided } = context.state;
  const suffices: Prerequisite['suffices'] = (_, withUnknownMember) => {
    if (!withUnknownMember) return false;
    const { phase2 } = quorumsWithUnknownMember(context);
    const quorumTallies = tallies.filter(({ voters }) => includesQuorum(phase2, voters));
    return distinct([...decided, ...quorumTallies.map(({ vote }) => vote.value)]).length < 2;
  };
  return { kind: 'accepted', nodes: [], suffices };
}

/**
 * Describes the missing proposals of ballots that have votes, in a trace with fast ballots. Each
 * such ballot may have been fast and so have other quorums.
 */
export function unknownFastBallots(context: PrerequisiteContext): Prerequisite[] {
  const { symbols, state } = context;
  if (symbols.fast === undefined) return [];
  const reportedVotes = state.acceptors.flatMap(({ history }) =>
    history.promises.flatMap(({ vote }) => vote ?? []),
  );
  return [...state.tallies.map(({ vote }) => vote), ...reportedVotes].flatMap((vote) =>
    proposalFor(context, vote),
  );
}
