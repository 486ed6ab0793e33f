/** Fast ballots for a search that goes on from a log, with other numbers for ballots and values. */
import type { Quorums } from '../../../model/quorum.js';
import type { Ballot, Value } from '../../../model/words.js';
import type { Compiled } from './compile.js';

/** Where clients propose in some ballots, what stands for "any" comes after the values of which there are so many. */
export function withAny(
  seen: readonly Value[],
  values: number,
  { fast }: Compiled,
): readonly Value[] {
  if (fast === undefined) return seen;
  const places = seen.slice();
  places[values] = fast.any;
  return places;
}

/** New ballots are not fast, but for the lowest where no other is there. */
export function quorumsOfStage(
  { fast, ...quorums }: Quorums,
  stage: readonly (Ballot | null)[],
): Quorums {
  if (fast === undefined) return quorums;
  const ballots = stage.flatMap((ballot, place) =>
    ballot !== null && fast.ballots.includes(ballot) ? [place + 1] : [],
  );
  return {
    ...quorums,
    fast: { ...fast, ballots: stage.every((ballot) => ballot === null) ? [1] : ballots },
  };
}
