/**
 * Collects what a leader may know from outside its current ballot. A trace does not show which
 * messages a node received, so the leader may have heard of whatever can have reached it.
 */

import { allows, without } from '../../../model/guard.js';
import {
  type Decision,
  type LeaderKnowledge,
  type ProposalAccess,
  type ProposalContext,
  lenientLeader,
  promisesForBallot,
} from '../../../model/leader.js';
import { distinct } from '../../../model/learner.js';
import {
  NO_KNOWLEDGE,
  repeatsEarlierProposal,
  usingKnownValues,
} from '../../../model/rules/known-values.js';
import type { Ballot, Vote } from '../../../model/types.js';
import type { TraceHeader } from '../../trace/wire/wire.js';
import { type CheckerContext, isComplete, valuesProposedIn } from './context.js';
import { type Prerequisite, ownEvent } from './prerequisites.js';
import { allowsShortcuts } from './reports.js';

/** `leader` is undefined if the trace does not show which node leads the proposal's ballot. */
export function knowledgeOf(
  checker: CheckerContext,
  proposal: Vote,
  leader: string | undefined,
  line: number,
): LeaderKnowledge {
  const { state, symbols } = checker;
  return {
    // An unlogged proposal just below this ballot is the most that the leader could remember.
    proposals:
      line < (symbols.assumesProposalsBefore ?? 0)
        ? [...state.accepts, { ballot: proposal.ballot - 0.5, value: proposal.value }]
        : state.accepts,
    tallies: state.tallies,
    accessTo: (earlier) => accessTo(checker, earlier.ballot, proposal.ballot, leader),
    // If votes are unlogged, the rule for decisions checks that a decided value can be chosen.
    chosen: isComplete(checker, 'accepted') ? state.chosen : state.chosenOrDecided,
    decision: allowsShortcuts(symbols.header) ? decisionOf(checker, proposal, leader) : undefined,
    isTrimmed: state.isTrimmed,
    anyValue: symbols.fast?.anyValue,
  };
}

function accessTo(
  checker: CheckerContext,
  ballot: Ballot,
  currentBallot: Ballot,
  leader?: string,
): ProposalAccess {
  const { state, symbols } = checker;
  const owner = isComplete(checker, 'prepare') ? state.ownerOf(ballot) : undefined;
  if (leader === undefined || owner === undefined)
    return { isOwn: true, isAcceptor: false, isHeld: false };
  const hasLostState =
    symbols.header.durable === 'none' &&
    owner.node !== (state.ownerOf(currentBallot) ?? owner).node;
  return {
    isOwn: owner.at === leader && !hasLostState,
    isAcceptor: symbols.acceptors.includes(leader),
    isHeld:
      !isComplete(checker, 'accepted') ||
      state.acceptors.some(({ history: { votes, promises } }) =>
        [...votes, ...promises.map(({ vote }) => vote)].some((vote) => vote?.ballot === ballot),
      ),
  };
}

/** Returns the missing votes through which the leader could have learned of an earlier proposal. */
export function prerequisitesOfKnowing(
  { symbols }: CheckerContext,
  context: ProposalContext,
): Prerequisite[] {
  const { known = NO_KNOWLEDGE } = context;
  return known.proposals
    .filter((earlier) => allows(isSafeToRepeat, { ...context, earlier }))
    .flatMap(({ ballot }) => symbols.acceptors.map((node) => ownEvent('accepted', node, ballot)));
}

const isSafeToRepeat = without(repeatsEarlierProposal, 'leader-may-know-proposal');

/** Returns true if the node is the ballot's leader or, if that is unknown, has the role. */
export const mayBeLeader = ({ nodes }: TraceHeader, node: string, leader?: string): boolean =>
  leader === undefined
    ? nodes.some(({ id, roles }) => id === node && roles.includes('leader'))
    : node === leader;

/** Returns true if the trace declares none of the event kinds complete that show a decision. */
export const mayOmitDecisions = ({ complete }: TraceHeader): boolean =>
  !['chosen', 'decided', 'applied'].some((kind) => complete.includes(kind));

function decisionOf(
  checker: CheckerContext,
  proposal: Vote,
  leader: string | undefined,
): Decision | undefined {
  const { state, symbols } = checker;
  const { value } = proposal;
  const logged = state.decisionsByNode.find(({ node }) =>
    mayBeLeader(symbols.header, node, leader),
  );
  if (logged !== undefined)
    return logged.hasSeenVotes
      ? logged
      : { value: logged.value, hasSeenVotes: mayHaveSeenVotes(checker, proposal, logged.node) };
  if (!state.chosen.includes(value) || !mayOmitDecisions(symbols.header)) return undefined;
  return {
    value,
    hasSeenVotes: leader !== undefined && mayHaveSeenVotes(checker, proposal, leader),
  };
}

/** Acceptors send their votes to the leader that proposed the value, here in another ballot. */
function mayHaveSeenVotes(checker: CheckerContext, { ballot, value }: Vote, node: string): boolean {
  const { state } = checker;
  const isOtherBallotOfNode = (other: Ballot): boolean => {
    const owner = state.ownerOf(other);
    return (
      other !== ballot && (owner ? owner.at === node : state.candidatesFor(other).includes(node))
    );
  };
  if (state.accepts.some((other) => other.value === value && isOtherBallotOfNode(other.ballot)))
    return true;
  if (isComplete(checker, 'accept') || isComplete(checker, 'accepted')) return false;
  return state.prepares.some(
    (other) => isOtherBallotOfNode(other) && valuesProposedIn(checker, other).length === 0,
  );
}

const REMEMBERING_LEADER = usingKnownValues(lenientLeader);

/**
 * Returns the proposals of this value that the trace lacks, but that the logged promises of lower
 * ballots would have justified.
 */
export function possibleEarlierProposals(checker: CheckerContext, { ballot, value }: Vote): Vote[] {
  const { acceptors, accepts, quorums } = checker.state;
  const { mayAccept } = checker.symbols.fast?.leader ?? REMEMBERING_LEADER;
  const promises = acceptors.flatMap(({ history }) => history.promises);
  const proposals: Vote[] = [];
  for (const lowerBallot of distinct(promises.map((promise) => promise.ballot))) {
    if (lowerBallot >= ballot || valuesProposedIn(checker, lowerBallot).length > 0) continue;
    const proposal = { ballot: lowerBallot, value };
    const heard = acceptors.map(({ history }) => promisesForBallot(history, lowerBallot));
    const known = { ...NO_KNOWLEDGE, proposals: [...accepts, ...proposals] };
    if (allows(mayAccept, { ...proposal, opened: true, proposed: [], heard, quorums, known }))
      proposals.push(proposal);
  }
  return proposals;
}
