import type { Ballot } from '../../../model/types.js';
import type { CheckState } from './state.js';

interface WithBallot {
  readonly ballot: Ballot;
}

/**
 * Returns every ballot that occurs in the state. These are the ballots that
 * `CheckState.withRenumberedBallots` maps.
 */
export function ballotsInState({
  acceptors,
  prepares,
  ballotOwners,
  reopenedBallots,
  accepts,
  lateProposals,
  tallies,
  justifications,
}: CheckState): Set<Ballot> {
  // Every new slot state passes through here, so no intermediate lists are built.
  const ballots = new Set(prepares);
  const addBallotsOf = (items: readonly WithBallot[]): void => {
    for (const { ballot } of items) ballots.add(ballot);
  };
  for (const { history, state, crashLostVotes } of acceptors) {
    ballots.add(state.promised).add(state.vote?.ballot ?? 0);
    ballots.add(crashLostVotes.highestPossibleBallot);
    for (const ballot of history.nacks) ballots.add(ballot);
    for (const { ballot, vote } of history.promises) ballots.add(ballot).add(vote?.ballot ?? 0);
    addBallotsOf(history.votes);
    addBallotsOf(crashLostVotes.votes);
  }
  for (const ballot of reopenedBallots) ballots.add(ballot);
  addBallotsOf(ballotOwners);
  addBallotsOf(accepts);
  for (const { vote } of [...lateProposals, ...tallies]) ballots.add(vote.ballot);
  for (const { vote, adoptionCases } of justifications) {
    ballots.add(vote.ballot);
    for (const { highest } of adoptionCases) ballots.add(highest);
  }
  return ballots;
}
