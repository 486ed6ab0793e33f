/**
 * Determines which updates of a CASPaxos-style register can still be lost. choosable.ts answers the
 * corresponding question for consensus: which values can still be chosen.
 */
import type { Ballot, Vote } from '../types.js';
import type { Obstacle } from './choosable.js';

/**
 * Returns true if the value was or can still be proposed, whether or not a quorum can vote for it.
 */
const canBeProposed = (obstacle: Obstacle | null): boolean =>
  obstacle === null || obstacle === 'tooFewVotes';

/**
 * Returns the ballot of a register update that could be lost if the given value is chosen, or
 * undefined. There are two cases:
 * - The value may lack the update of an observed ballot; the result is that ballot.
 * - A later observed value may lack this value's update; the result is this value's ballot.
 *
 * `observedBallots` lists the ballots that are chosen or known to clients. `obstacleOf` comes from
 * `createObstacleFinder`.
 */
export function findLosableUpdate(
  obstacleOf: (vote: Vote) => Obstacle | null,
  observedBallots: readonly Ballot[],
  { ballot, value: origin }: Vote,
): Ballot | undefined {
  const originsOf = (laterBallot: Ballot): Ballot[] =>
    Array.from({ length: laterBallot }, (_, lowerBallot) => lowerBallot).filter((lowerBallot) =>
      canBeProposed(obstacleOf({ ballot: laterBallot, value: lowerBallot })),
    );
  const mayLack = (laterBallot: Ballot, update: Ballot): boolean =>
    laterBallot < update ||
    (laterBallot > update &&
      originsOf(laterBallot).some((lowerBallot) => mayLack(lowerBallot, update)));
  return (
    observedBallots.find((update) => update < ballot && mayLack(origin, update)) ??
    (observedBallots.some((laterBallot) => laterBallot > ballot && mayLack(laterBallot, ballot))
      ? ballot
      : undefined)
  );
}
