/** Which update of a register can still get lost: the question beside choosable.ts, for a value that changes. */
import type { Ballot, Vote } from '../words.js';
import type { Obstacle } from './choosable.js';

/** A value can still be made so, or is, whether or not enough can vote for it. */
const canBeMade = (obstacle: Obstacle | null): boolean =>
  obstacle === null || obstacle === 'tooFewVotes';

/**
 * Undefined if none of the `told` updates, those that are chosen or clients know of, can be missing where this value is chosen; otherwise one that
 * can, or the ballot of the value itself, if it is missing in one that is told already. `obstacleOf`: see obstaclesIn.
 */
export function losableBy(
  obstacleOf: (vote: Vote) => Obstacle | null,
  told: readonly Ballot[],
  { ballot, value: origin }: Vote,
): Ballot | undefined {
  const originsOf = (later: Ballot): Ballot[] =>
    Array.from({ length: later }, (_, lower) => lower).filter((lower) =>
      canBeMade(obstacleOf({ ballot: later, value: lower })),
    );
  const mayLack = (later: Ballot, update: Ballot): boolean =>
    later < update || (later > update && originsOf(later).some((lower) => mayLack(lower, update)));
  return (
    told.find((update) => update < ballot && mayLack(origin, update)) ??
    (told.some((later) => later > ballot && mayLack(later, ballot)) ? ballot : undefined)
  );
}
