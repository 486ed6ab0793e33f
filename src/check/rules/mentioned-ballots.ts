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
  owners,
  reopenedBallots,
  accepts,
  lateProposals,
  tallies,
  foundations,
}: CheckState): readonly Ballot[] {
  const acceptorBallots = acceptors.flatMap(
    ({ history: { promises, votes, nacks }, state, crashLostVotes }) => [
      ...nacks,
      state.promised,
      crashLostVotes.upTo,
      ...[state, ...promises].map(({ vote }) => vote?.ballot ?? 0),
      ...[...promises, ...votes, ...crashLostVotes.votes].map((item: WithBallot) => item.ballot),
    ],
  );
  const voteBallots = [...lateProposals, ...tallies, ...foundations].map(({ vote }) => vote.ballot);
  return [
    ...acceptorBallots,
    ...prepares,
    ...reopenedBallots,
    ...[...owners, ...accepts].map((item: WithBallot) => item.ballot),
    ...voteBallots,
    ...foundations.flatMap(({ adoptionCases }) => adoptionCases.map(({ highest }) => highest)),
  ];
}
