import type { Ballot } from '../../../model/words.js';
import type { CheckState } from './state.js';

interface WithBallot {
  readonly ballot: Ballot;
}

/**
 * Returns every ballot that occurs in the state, with duplicates. These are the ballots that
 * `CheckState.withRenumberedBallots` maps.
 */
export function mentionedIn({
  acceptors,
  prepares,
  owners,
  begunAgain,
  accepts,
  late,
  tallies,
  foundations,
}: CheckState): readonly Ballot[] {
  const acceptorBallots = acceptors.flatMap(
    ({ history: { promises, votes, nacks }, state, swallowed }) => [
      ...nacks,
      state.promised,
      swallowed.upTo,
      ...[state, ...promises].map(({ vote }) => vote?.ballot ?? 0),
      ...[...promises, ...votes, ...swallowed.votes].map((item: WithBallot) => item.ballot),
    ],
  );
  const voteBallots = [...late, ...tallies, ...foundations].map(({ vote }) => vote.ballot);
  return [
    ...acceptorBallots,
    ...prepares,
    ...begunAgain,
    ...[...owners, ...accepts].map((item: WithBallot) => item.ballot),
    ...voteBallots,
    ...foundations.flatMap(({ ways }) => ways.map(({ highest }) => highest)),
  ];
}
