/**
 * The refinement mappings from Synod (Paxos.tla) to Voting, and from Voting to Consensus. Each
 * concrete step maps to an abstract step, leaves the abstract state unchanged (stutters), or has no
 * abstract counterpart. A protocol is safe if every step maps or stutters. The converse is false: a
 * leader may safely skip phase 1 in the lowest ballot, but Voting has no such step.
 */

import { type FailedConjunct, blockedBy } from '../guard.js';
import { maxBal } from '../history.js';
import type { Cluster, Synod } from '../synod.js';
import { type AcceptorIndex, type Vote, sameVote } from '../types.js';
import { type Consensus, type ConsensusAction, mayChoose } from './consensus.js';
import {
  type Voting,
  type VotingAction,
  type VotingState,
  chosenByVotes,
  guardedVoting,
} from './voting.js';

/**
 * The result of mapping a step to the next more abstract specification. If that specification does
 * not allow the step, `why` lists the failed preconditions of the only action that could match.
 */
export type MappedStep<A> =
  | { readonly kind: 'stutters' }
  | { readonly kind: 'step'; readonly action: A }
  | {
      readonly kind: 'impossible';
      readonly action: A | null;
      readonly why: readonly FailedConjunct[];
    };

const impossible = <A>(action: A, ...failures: readonly FailedConjunct[]) =>
  ({ kind: 'impossible', action, why: failures }) as const;

/** Returns the Voting model with the same bounds and quorums. */
export const votingOf = ({ ballots, values, quorums }: Synod): Voting => ({
  ballots,
  values,
  quorums,
});

/**
 * The refinement mapping of Paxos.tla: `votes` are the accepted messages, and `maxBal` is the
 * highest ballot promised or voted in.
 */
export const asVoting = ({ acceptors }: Cluster): VotingState => ({
  votes: acceptors.map(({ history }) => history.votes),
  maxBal: acceptors.map(({ history }) => maxBal(history)),
});

/** The refinement mapping of Voting.tla: the state of Consensus is the set of chosen values. */
export const asConsensus = (voting: Voting, state: VotingState): Consensus => ({
  chosen: chosenByVotes(voting, state),
});

/** Maps a step of the Paxos (Synod) model to the corresponding step of Voting.tla. */
export const synodStep = (
  protocol: Synod,
  stateBefore: Cluster,
  stateAfter: Cluster,
): MappedStep<VotingAction> =>
  votingStep(votingOf(protocol), asVoting(stateBefore), asVoting(stateAfter));

/** Identifies the Voting action that leads from `stateBefore` to `stateAfter`, if there is one. */
export function votingStep(
  voting: Voting,
  stateBefore: VotingState,
  stateAfter: VotingState,
): MappedStep<VotingAction> {
  const changedAcceptors = [...stateBefore.maxBal.keys()].filter(
    (a) => acceptorKey(stateBefore, a) !== acceptorKey(stateAfter, a),
  );
  if (changedAcceptors.length === 0) return { kind: 'stutters' };
  if (changedAcceptors.length > 1)
    return impossible(
      null,
      effectMismatch('exactly one acceptor changes state', changedAcceptors.length, 1),
    );
  const action = inferAction(stateBefore, stateAfter, changedAcceptors[0]!);
  if ('formula' in action) return impossible(null, action);
  const failures = guardedVoting(voting, stateBefore, action, blockedBy);
  if (failures.length > 0) return impossible(action, ...failures);
  const [actual, expected] = [stateAfter.maxBal[action.acceptor]!, action.ballot];
  return actual === expected
    ? { kind: 'step', action }
    : impossible(action, effectMismatch("maxBal'[a] = b", actual, expected));
}

const acceptorKey = ({ votes, maxBal: ballots }: VotingState, a: AcceptorIndex): string =>
  JSON.stringify([ballots[a], votes[a]]);

/**
 * Infers the only action that could explain the change in one acceptor's state. If no action can,
 * returns the reason.
 */
function inferAction(
  stateBefore: VotingState,
  stateAfter: VotingState,
  acceptor: AcceptorIndex,
): VotingAction | FailedConjunct {
  const [lostVotes, newVotes] = [
    subtractVotes(stateBefore.votes[acceptor]!, stateAfter.votes[acceptor]!),
    subtractVotes(stateAfter.votes[acceptor]!, stateBefore.votes[acceptor]!),
  ];
  if (lostVotes.length > 0) return effectMismatch('no vote is withdrawn', lostVotes.length, 0);
  if (newVotes.length > 1) return effectMismatch('at most one vote is added', newVotes.length, 1);
  const vote = newVotes[0];
  return vote === undefined
    ? { kind: 'increaseMaxBal', acceptor, ballot: stateAfter.maxBal[acceptor]! }
    : { kind: 'voteFor', acceptor, ...vote };
}

const subtractVotes = (votes: readonly Vote[], excludedVotes: readonly Vote[]): Vote[] =>
  votes.filter((vote) => !excludedVotes.some((excludedVote) => sameVote(excludedVote, vote)));

const effectMismatch = (formula: string, actual: number, expected: number): FailedConjunct => ({
  conjunct: 'effect',
  formula,
  numbers: `${actual} = ${expected}`,
});

/** Maps a step of Voting to Consensus. */
export function consensusStep(
  voting: Voting,
  stateBefore: VotingState,
  stateAfter: VotingState,
): MappedStep<ConsensusAction> {
  const [oldState, newState] = [asConsensus(voting, stateBefore), asConsensus(voting, stateAfter)];
  const newlyChosenValues = newState.chosen.filter((value) => !oldState.chosen.includes(value));
  if (newState.chosen.length < oldState.chosen.length + newlyChosenValues.length)
    return impossible(
      null,
      effectMismatch('a chosen value stays chosen', newState.chosen.length, oldState.chosen.length),
    );
  if (newlyChosenValues.length === 0) return { kind: 'stutters' };
  if (newlyChosenValues.length > 1)
    return impossible(null, effectMismatch('one value is chosen', newlyChosenValues.length, 1));
  const action: ConsensusAction = { kind: 'choose', value: newlyChosenValues[0]! };
  const failures = blockedBy(mayChoose, { state: oldState, value: action.value });
  return failures.length === 0 ? { kind: 'step', action } : impossible(action, ...failures);
}
