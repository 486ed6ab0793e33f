import type { Ballot } from '../../../model/types.js';
import type { CheckState } from './state.js';

interface WithBallot {
  readonly ballot: Ballot;
}

/**
 * Returns every ballot that occurs in the state, with duplicates. These are the ballots that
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
}: CheckState): readonly Ballot[] {
  const acceptorBallots = acceptors.flatMap(
    ({ history: { promises, votes, nacks }, state, crashLostVotes }) => [
      ...nacks,
      state.promised,
      crashLostVotes.highestPossibleBallot,
      ...[state, ...promises].map(({ vote }) => vote?.ballot ?? 0),
      ...[...promises, ...votes, ...crashLostVotes.votes].map((item: WithBallot) => item.ballot),
    ],
  );
  const voteBallots = [...lateProposals, ...tallies, ...justifications].map(
    ({ vote }) => vote.ballot,
  );
  return [
    ...acceptorBallots,
    ...prepares,
    ...reopenedBallots,
    ...[...ballotOwners, ...accepts].map((item: WithBallot) => item.ballot),
    ...voteBallots,
    ...justifications.flatMap(({ adoptionCases }) => adoptionCases.map(({ highest }) => highest)),
  ];
}
