/**
 * Voting (Voting.tla), the middle refinement level. There are no messages or leaders: every
 * acceptor sees all votes and every maxBal. The guard of VoteFor is the reason Paxos is safe, and
 * the messages of Paxos exist to establish it. `voting.slow.test.ts` compares the number of reachable
 * states with TLC's.
 */

import { type Guard, allows } from '../guard.js';
import type { PropertyDescription } from '../properties/properties.js';
import type { Protocol } from '../protocol.js';
import { type AcceptorSet, type Quorums, includesQuorum, membersOf, setOf } from '../quorum.js';
import {
  type AcceptorIndex,
  type Ballot,
  type Names,
  type Value,
  type Vote,
  NO_BALLOT,
  sameVote,
  showVote,
} from '../types.js';
import { range } from '../util/lists.js';

export interface Voting {
  readonly ballots: number;
  readonly values: number;
  /**
   * Voting.tla has a single quorum system. Here phase 1 quorums show that a value is safe, and
   * phase 2 quorums choose it.
   */
  readonly quorums: Quorums;
}

/**
 * The variables of Voting.tla, indexed by acceptor: its sorted votes, and the ballot below which it
 * no longer votes.
 */
export interface VotingState {
  readonly votes: readonly (readonly Vote[])[];
  readonly maxBal: readonly Ballot[];
}

export type VotingAction =
  | { readonly kind: 'increaseMaxBal'; readonly acceptor: AcceptorIndex; readonly ballot: Ballot }
  | {
      readonly kind: 'voteFor';
      readonly acceptor: AcceptorIndex;
      readonly ballot: Ballot;
      readonly value: Value;
    };

export const initialVoting = ({ quorums }: Voting): VotingState => ({
  votes: Array.from({ length: quorums.acceptors }, () => []),
  maxBal: Array.from({ length: quorums.acceptors }, () => NO_BALLOT),
});

const VotedFor = ({ votes }: VotingState, a: AcceptorIndex, vote: Vote): boolean =>
  votes[a]!.some((castVote) => sameVote(castVote, vote));

const DidNotVoteAt = ({ votes }: VotingState, a: AcceptorIndex, b: Ballot): boolean =>
  votes[a]!.every((castVote) => castVote.ballot !== b);

const CannotVoteAt = (state: VotingState, a: AcceptorIndex, b: Ballot): boolean =>
  state.maxBal[a]! > b && DidNotVoteAt(state, a, b);

const acceptorsOf = ({ maxBal }: VotingState): AcceptorIndex[] => [...maxBal.keys()];

/** ChosenAt(b, v): a quorum voted for v in b. */
const ChosenAt = (voting: Voting, state: VotingState, vote: Vote): boolean =>
  includesQuorum(
    voting.quorums.phase2,
    setOf(acceptorsOf(state).filter((a) => VotedFor(state, a, vote))),
  );

/** Returns the values chosen in any ballot, in ascending order (`chosen` in Voting.tla). */
export const chosenByVotes = (voting: Voting, state: VotingState): Value[] =>
  valuesOf(voting).filter((value) =>
    ballotsOf(voting).some((ballot) => ChosenAt(voting, state, { ballot, value })),
  );

/**
 * NoneOtherChoosableAt(b, v): every member of some quorum has voted for v in b or can no longer
 * vote in b.
 */
const NoneOtherChoosableAt = (voting: Voting, state: VotingState, vote: Vote): boolean =>
  includesQuorum(
    voting.quorums.phase1,
    setOf(
      acceptorsOf(state).filter(
        (a) => VotedFor(state, a, vote) || CannotVoteAt(state, a, vote.ballot),
      ),
    ),
  );

/** SafeAt(b, v): no value but v has been or can be chosen below b. */
export const isSafeAt = (voting: Voting, state: VotingState, { ballot, value }: Vote): boolean =>
  range(1, ballot - 1).every((c) => NoneOtherChoosableAt(voting, state, { ballot: c, value }));

/**
 * ShowsSafeAt(Q, b, v) of Voting.tla. Every member of quorum Q has maxBal >= b, and there is a
 * ballot c < b such that no member voted between c and b. Unless c = 0, some member must also have
 * voted for v in c. A leader learns these facts from a quorum of promises.
 */
export function showsSafeAt(
  state: VotingState,
  quorum: AcceptorSet,
  { ballot, value }: Vote,
): boolean {
  const Q = membersOf(quorum);
  return (
    Q.every((a) => state.maxBal[a]! >= ballot) &&
    range(NO_BALLOT, ballot - 1).some(
      (c) =>
        (c === NO_BALLOT || Q.some((a) => VotedFor(state, a, { ballot: c, value }))) &&
        range(c + 1, ballot - 1).every((d) => Q.every((a) => DidNotVoteAt(state, a, d))),
    )
  );
}

interface IncreaseContext {
  readonly state: VotingState;
  readonly acceptor: AcceptorIndex;
  readonly ballot: Ballot;
}

/** IncreaseMaxBal(a, b): an acceptor may move to any higher ballot at any time. */
export const mayIncreaseMaxBal: Guard<IncreaseContext> = {
  'ballot-above-max-ballot': {
    formula: 'b > maxBal[a]',
    holds: ({ state, acceptor, ballot }) => ballot > state.maxBal[acceptor]!,
    numbers: ({ state, acceptor, ballot }, names) =>
      `${names.ballot(ballot)} > ${names.ballot(state.maxBal[acceptor]!)}`,
  },
};

interface VoteForContext extends IncreaseContext {
  readonly voting: Voting;
  readonly value: Value;
}

/**
 * VoteFor(a, b, v): an acceptor votes once per ballot, for the same value as all other voters, and
 * only if some quorum shows that the value is safe.
 */
export const mayVoteFor: Guard<VoteForContext> = {
  'ballot-not-below-max-ballot': {
    formula: 'maxBal[a] <= b',
    holds: ({ state, acceptor, ballot }) => state.maxBal[acceptor]! <= ballot,
    numbers: ({ state, acceptor, ballot }, names) =>
      `${names.ballot(state.maxBal[acceptor]!)} <= ${names.ballot(ballot)}`,
  },
  'no-vote-in-ballot': {
    formula: 'a did not vote in b',
    holds: ({ state, acceptor, ballot }) => DidNotVoteAt(state, acceptor, ballot),
    numbers: ({ state, acceptor, ballot }, names) =>
      `${names.acceptor(acceptor)} voted for ${formatVotes(state, [acceptor], ballot, names)}`,
  },
  'no-other-value-in-ballot': {
    formula: 'for every c /= a, w: VotedFor(c, b, w) => w = v',
    holds: ({ state, acceptor, ballot, value }) =>
      otherAcceptors(state, acceptor).every((c) =>
        state.votes[c]!.every((castVote) => castVote.ballot !== ballot || castVote.value === value),
      ),
    numbers: ({ state, acceptor, ballot, value }, names) =>
      `${formatVotes(state, otherAcceptors(state, acceptor), ballot, names)} = ${names.value(value)}`,
  },
  'some-quorum-shows-it-safe': {
    formula: 'for some Q: ShowsSafeAt(Q, b, v)',
    holds: ({ voting, state, ballot, value }) =>
      voting.quorums.phase1.some((quorum) => showsSafeAt(state, quorum, { ballot, value })),
    numbers: ({ state, ballot, value }, names) =>
      `no quorum shows that ${showVote({ ballot, value }, names)} is ` +
      'safe: ' +
      acceptorsOf(state)
        .map((a) => formatAcceptor(state, a, names))
        .join('; '),
  },
};

const otherAcceptors = (state: VotingState, acceptor: AcceptorIndex): AcceptorIndex[] =>
  acceptorsOf(state).filter((c) => c !== acceptor);

const formatVotes = (
  { votes }: VotingState,
  acceptors: readonly AcceptorIndex[],
  ballot: Ballot,
  names: Names,
): string =>
  acceptors
    .flatMap((a) =>
      votes[a]!.filter((vote) => vote.ballot === ballot).map((vote) => showVote(vote, names)),
    )
    .join(', ');

const formatAcceptor = ({ votes, maxBal }: VotingState, a: AcceptorIndex, names: Names): string =>
  `${names.acceptor(a)} is at ballot ${names.ballot(maxBal[a]!)}, voted for ` +
  (votes[a]!.map((vote) => showVote(vote, names)).join(', ') || 'nothing');

/**
 * Checks the action's precondition. Pass `allows` as `evaluate` to get a boolean, or `blockedBy` to
 * get the failed conditions.
 */
export const guardedVoting = <R>(
  voting: Voting,
  state: VotingState,
  action: VotingAction,
  evaluate: <C>(guard: Guard<C>, context: C) => R,
): R =>
  action.kind === 'voteFor'
    ? evaluate(mayVoteFor, { voting, state, ...action })
    : evaluate(mayIncreaseMaxBal, { state, ...action });

/** Applies an action. Voting in a ballot also raises the acceptor's maxBal to it. */
export function takeVoting(state: VotingState, action: VotingAction): VotingState {
  const { acceptor, ballot } = action;
  const maxBal = state.maxBal.map((oldBallot, a) => (a === acceptor ? ballot : oldBallot));
  if (action.kind === 'increaseMaxBal') return { ...state, maxBal };
  const vote = { ballot, value: action.value };
  return {
    maxBal,
    votes: state.votes.map((ownVotes, a) =>
      a === acceptor ? [...ownVotes, vote].sort(compareVotes) : ownVotes,
    ),
  };
}

const compareVotes = (a: Vote, b: Vote): number => a.ballot - b.ballot || a.value - b.value;
const ballotsOf = ({ ballots }: Voting): Ballot[] => range(1, ballots);
const valuesOf = ({ values }: Voting): Value[] => range(0, values - 1);

/** Next of Voting.tla: returns all enabled transitions. */
export const votingSuccessors = (
  voting: Voting,
  state: VotingState,
): { action: VotingAction; next: VotingState }[] =>
  acceptorsOf(state)
    .flatMap((acceptor) =>
      ballotsOf(voting).flatMap((ballot): VotingAction[] => [
        { kind: 'increaseMaxBal', acceptor, ballot },
        ...valuesOf(voting).map((value): VotingAction => ({
          kind: 'voteFor',
          acceptor,
          ballot,
          value,
        })),
      ]),
    )
    .filter((action) => guardedVoting(voting, state, action, allows))
    .map((action) => ({ action, next: takeVoting(state, action) }));

/** The conjuncts of Inv in Voting.tla, except TypeOK, and their consequence AtMostOneChosen. */
export const VOTING_INVARIANTS: readonly (PropertyDescription & {
  readonly holds: (voting: Voting, state: VotingState) => boolean;
})[] = [
  {
    name: 'OneValuePerBallot',
    formula: 'VotedFor(a, b, v) and VotedFor(c, b, w) => v = w',
    sentence: 'All votes of a ballot are for the same value.',
    source: 'Voting.tla, OneValuePerBallot',
    holds: (_voting, { votes }) =>
      votes
        .flat()
        .every((vote) =>
          votes
            .flat()
            .every(
              (otherVote) => otherVote.ballot !== vote.ballot || otherVote.value === vote.value,
            ),
        ),
  },
  {
    name: 'VotesSafe',
    formula: 'VotedFor(a, b, v) => SafeAt(b, v)',
    sentence: 'Every vote is safe: no other value was or can be chosen in a lower ballot.',
    source: 'Voting.tla, VotesSafe',
    holds: (voting, state) => state.votes.flat().every((vote) => isSafeAt(voting, state, vote)),
  },
  {
    name: 'AtMostOneChosen',
    formula: 'Cardinality(chosen) <= 1',
    sentence: 'At most one value is chosen.',
    source: 'Voting.tla, the theorem that it refines Consensus',
    holds: (voting, state) => chosenByVotes(voting, state).length <= 1,
  },
];

/** Creates the Voting protocol for the model checker. */
export const votingProtocol = (voting: Voting): Protocol<VotingState, VotingAction> => ({
  initial: initialVoting(voting),
  next: (state) => votingSuccessors(voting, state),
  properties: VOTING_INVARIANTS.map(({ name, holds }) => ({
    name,
    kind: 'state',
    holds: (state) => holds(voting, state),
  })),
});
