/**
 * Determines whether a register can still lose an update. The teaching page uses this to mark a
 * dangerous value in its ballot table before that value is chosen. (choosable.ts answers the
 * corresponding question for consensus: which values can still be chosen.)
 *
 * Terms:
 * - Each ballot applies one *update* to the value of a lower ballot, its *origin*. The model writes
 *   a proposal as its ballot and its origin; origin 0 is the initial value (../register.ts).
 * - A ballot's value *contains* its own update, and every update that its origin contains.
 * - A ballot is *observed* if its value is chosen, or a client has read it.
 * - An update is *lost* if its ballot and a higher one are observed, and the higher ballot's value
 *   does not contain it.
 *
 * Example: only a1 of three acceptors has voted in ballot 1, but a faulty read has returned that
 * value, so ballot 1 is observed. What can the leader of ballot 2 propose?
 * - If a1 is in its quorum, it proposes origin 1. That value contains update 1, so nothing is lost.
 * - If a2 and a3 are its quorum, it finds no vote and proposes origin 0. Choosing that value would
 *   lose update 1, so `findLosableUpdate` returns 1.
 */

import type { Ballot, Vote } from '../types.js';
import type { Obstacle } from './choosable.js';

/**
 * Returns the ballot of an update that can be lost if this proposal is chosen, or undefined. The
 * result is either a lower observed ballot whose update the proposal may lack, or the proposal's own
 * ballot, if a higher observed ballot may lack its update.
 *
 * `obstacleOf` comes from `createObstacleFinder`.
 */
export function findLosableUpdate(
  obstacleOf: (vote: Vote) => Obstacle | null,
  observedBallots: readonly Ballot[],
  { ballot, value: origin }: Vote,
): Ballot | undefined {
  const earlierUpdate = observedBallots.find(
    (update) => update < ballot && mayLack(obstacleOf, origin, update),
  );
  const mayBeOverwritten = (): boolean =>
    observedBallots.some((later) => later > ballot && mayLack(obstacleOf, later, ballot));
  return earlierUpdate ?? (mayBeOverwritten() ? ballot : undefined);
}

/**
 * Returns true if the value of `ballot` may not contain the update. A ballot that has not proposed
 * yet can have several origins, so this follows each of them.
 */
function mayLack(
  obstacleOf: (vote: Vote) => Obstacle | null,
  ballot: Ballot,
  update: Ballot,
): boolean {
  if (ballot <= update) return ballot < update;
  const lowerBallots = Array.from({ length: ballot }, (_, origin) => origin);
  return lowerBallots.some(
    (origin) =>
      canBeProposed(obstacleOf({ ballot, value: origin })) && mayLack(obstacleOf, origin, update),
  );
}

/** A later ballot can derive from a proposal that too few acceptors can vote for, so it counts. */
const canBeProposed = (obstacle: Obstacle | null): boolean =>
  obstacle === null || obstacle === 'tooFewVotes';
