/** Describes the events that would have prevented a finding, had they been logged earlier. */
import { allows } from '../../../model/guard.js';
import type { Guard } from '../../../model/guard.js';
import { highestVoteBelow } from '../../../model/history.js';
import type { ProposalContext } from '../../../model/leader.js';
import { distinct } from '../../../model/learner.js';
import type { AcceptorSet } from '../../../model/quorum.js';
import { includesQuorum, majorities, quorumsIn, setOf } from '../../../model/quorum.js';
import type { Ballot, PromiseMessage, Value, Vote } from '../../../model/words.js';
import type { TraceEvent } from '../../trace/wire/wire.js';
import type { CheckState } from './state.js';
import type { Terms } from './terms.js';

/** Events of one kind that some nodes could have logged. A finding may have several alternatives. */
export interface Prerequisite {
  readonly kind: TraceEvent['kind'];
  /** Undefined if an event of any ballot may do. */
  readonly ballot?: Ballot | undefined;
  readonly nodes: readonly string[];
  /** The line that the events must precede, if that is earlier than the finding. */
  readonly before?: number | undefined;
  /** The line that the events must follow, if it is not the message that they answer. */
  readonly after?: number;
  /** True for a vote that would have changed a promise's report, where that is inferred. */
  readonly changesReport?: boolean;
  /** Whether events at these nodes suffice, in a cluster with or without one unknown member. */
  readonly suffices: (nodes: readonly string[], withUnknownMember: boolean) => boolean;
}

interface Context {
  readonly compiled: Terms;
  readonly state: CheckState;
}

const anyNode: Prerequisite['suffices'] = (nodes, withUnknownMember) =>
  nodes.length > 0 || withUnknownMember;
const knownNode: Prerequisite['suffices'] = (nodes) => nodes.length > 0;

const nodesWith = ({ compiled }: Context, ...wanted: readonly string[]): string[] =>
  compiled.header.nodes
    .filter(({ roles }) => roles.some((role) => wanted.includes(role)))
    .map(({ id }) => id);

/** Returns the acceptors as a set. The unknown member comes after the known ones. */
function acceptorSet(
  { compiled }: Context,
  nodes: readonly string[],
  withUnknown: boolean,
): AcceptorSet {
  const known = setOf(nodes.map((node) => compiled.acceptors.indexOf(node)));
  return withUnknown ? known | (1 << compiled.acceptors.length) : known;
}

const withOneMore = ({ compiled }: Context): CheckState['quorums'] =>
  majorities(compiled.acceptors.length + 1);

/** An earlier event of the node itself. */
export const ownEvent = (
  kind: Prerequisite['kind'],
  node: string,
  ballot?: Ballot,
  before?: number,
): Prerequisite => ({ kind, ballot, nodes: [node], before, suffices: knownNode });

/** A prepare or accept by the ballot's leader, or by any leader if the ballot's is not known. */
export function leaderMessage(
  context: Context,
  kind: 'prepare' | 'accept',
  ballot?: Ballot,
): Prerequisite {
  const owner = ballot === undefined ? undefined : context.state.ownerOf(ballot)?.at;
  if (owner !== undefined) return { kind, ballot, nodes: [owner], suffices: knownNode };
  return { kind, ballot, nodes: nodesWith(context, 'leader'), suffices: anyNode };
}

/** The proposal for a vote. There is none to add if the ballot has proposed another value. */
export const proposalFor = (context: Context, { ballot }: Vote): Prerequisite[] =>
  context.state.accepts.some((made) => made.ballot === ballot)
    ? []
    : [leaderMessage(context, 'accept', ballot)];

export const clientRequest = (context: Context): Prerequisite => ({
  kind: 'propose',
  nodes: nodesWith(context, 'client', 'leader'),
  suffices: anyNode,
});

export const anyDecision = (context: Context): Prerequisite => ({
  kind: 'decided',
  nodes: nodesWith(context, 'learner', 'leader'),
  suffices: anyNode,
});

/** For findings that rest on inferred events: any further proposal or vote may change the inference. */
export const anyPhase2Event = (context: Context): Prerequisite[] => [
  { kind: 'accepted', nodes: context.compiled.acceptors, changesReport: true, suffices: anyNode },
  leaderMessage(context, 'accept'),
];

/** Votes that complete a quorum for the value: in the given ballot, or else in any ballot. */
export function quorumOfVotes(
  context: Context,
  value: Value | undefined,
  ballot?: Ballot,
  counted?: AcceptorSet,
): Prerequisite[] {
  const { compiled, state } = context;
  const isForValue = (vote: Vote): boolean =>
    value === undefined || vote.value === value || vote.value === compiled.fast?.any;
  const known = [...state.accepts, ...state.tallies.map(({ vote }) => vote)].filter(isForValue);
  const ballots =
    ballot === undefined ? [...distinct(known.map((vote) => vote.ballot)), undefined] : [ballot];
  return ballots.map((each) => {
    const voted = state.tallies
      .filter(({ vote }) => vote.ballot === each && isForValue(vote))
      .reduce((all, { voters }) => all | voters, 0);
    const suffices: Prerequisite['suffices'] = (nodes, withUnknown) => {
      const voters = voted | acceptorSet(context, nodes, withUnknown);
      const { phase2 } = withUnknown ? withOneMore(context) : quorumsIn(state.quorums, each ?? 0);
      if (counted === undefined) return includesQuorum(phase2, voters);
      return (voters & counted) === counted && includesQuorum(phase2, counted);
    };
    const nodes = compiled.acceptors.filter((_, acceptor) => ((voted >> acceptor) & 1) === 0);
    return { kind: 'accepted', ballot: each, nodes, suffices };
  });
}

/** Promises from further acceptors, with which the guard would allow the proposal. */
export function furtherPromises(
  context: Context,
  guard: Guard<ProposalContext>,
  proposal: ProposalContext,
  used: readonly number[] | undefined,
): Prerequisite {
  const { compiled, state } = context;
  const { ballot, heard } = proposal;
  const suffices: Prerequisite['suffices'] = (nodes, withUnknown) => {
    const quorums = withUnknown ? withOneMore(context) : state.quorums;
    const blind = acceptorSet(context, nodes, withUnknown && used === undefined);
    // A whole quorum could also have run a ballot that no log shows.
    if (includesQuorum(quorums.phase1, blind)) return true;
    const extended = Array.from({ length: quorums.acceptors }, (_, acceptor) =>
      (blind >> acceptor) & 1
        ? possiblePromises(context, acceptor, proposal)
        : (heard[acceptor] ?? []),
    );
    return allows(guard, { ...proposal, heard: extended, quorums });
  };
  const nodes = compiled.acceptors.filter(
    (_, acceptor) => (used?.includes(acceptor) ?? true) && (heard[acceptor] ?? []).length === 0,
  );
  return { kind: 'promise', ballot, nodes, suffices };
}

/** An unlogged promise reports the acceptor's highest known vote, or a later, unlogged vote for the value. */
function possiblePromises(
  { state }: Context,
  acceptor: number,
  { ballot, value }: ProposalContext,
): PromiseMessage[] {
  const history = state.acceptors[acceptor]?.history;
  const known = history === undefined ? null : highestVoteBelow(history, ballot);
  const promised = state.acceptors.flatMap((each) => each.history.promises);
  const mentioned = [...state.accepts, ...promised].map((message) => message.ballot);
  const unlogged = distinct([...state.prepares, ...mentioned])
    .filter((lower) => lower < ballot && lower > (known?.ballot ?? 0))
    .filter((lower) => mayHaveProposed(state, { ballot: lower, value }))
    .map((lower) => ({ ballot: lower, value }));
  return [known, ...unlogged].map((vote) => ({ kind: 'promise', ballot, vote }));
}

function mayHaveProposed({ accepts, quorums }: CheckState, { ballot, value }: Vote): boolean {
  if (quorums.fast?.ballots.includes(ballot) === true) return true;
  return accepts.every((made) => made.ballot !== ballot || made.value === value);
}

/** Two values are chosen by the votes alone, but would not be if the cluster had one more member. */
export function largerCluster(context: Context): Prerequisite {
  const { tallies, decided } = context.state;
  const suffices: Prerequisite['suffices'] = (_, withUnknown) => {
    if (!withUnknown) return false;
    const { phase2 } = withOneMore(context);
    const chosen = tallies.filter(({ voters }) => includesQuorum(phase2, voters));
    return distinct([...decided, ...chosen.map(({ vote }) => vote.value)]).length < 2;
  };
  return { kind: 'accepted', nodes: [], suffices };
}

/** With fast ballots: the missing proposals of ballots that have votes. Each may have been fast, and so have other quorums. */
export function unknownFastBallots(context: Context): Prerequisite[] {
  const { compiled, state } = context;
  if (compiled.fast === undefined) return [];
  const reported = state.acceptors.flatMap(({ history }) =>
    history.promises.flatMap(({ vote }) => vote ?? []),
  );
  return [...state.tallies.map(({ vote }) => vote), ...reported].flatMap((vote) =>
    proposalFor(context, vote),
  );
}
