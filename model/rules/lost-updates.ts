/**
 * Determines which register updates can still be lost. It is the register counterpart of
 * choosable.ts.
 */
import type { Ballot, Vote } from '../types.js';
import type { Obstacle } from './choosable.js';

/**
 * Returns true if the value was or can still be proposed, whether or not a quorum can vote for it.
 */
const canBeProposed = (obstacle: Obstacle | null): boolean =>
  obstacle === null || obstacle === 'tooFewVotes';

/**
 * Returns the ballot of an update that could be lost if the given value is chosen, or undefined.
 * `observedBallots` lists the ballots that are chosen or known to clients. The result is either an
 * observed ballot whose update the value may lack, or the value's own ballot if a later observed
 * value may lack its update. `obstacleOf` comes from `createObstacleFinder`.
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
