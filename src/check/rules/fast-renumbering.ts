/** Translates fast ballots into the renumbered ballots and values that the impact search uses. */
import type { Quorums } from '../../../model/quorum.js';
import type { Ballot, Value } from '../../../model/types.js';
import type { CompiledTrace } from './compile.js';

/**
 * Returns the list that maps the model checker's value numbers to the trace's values. In Fast
 * Paxos, the special "any" value is placed at index `valueCount`, after the ordinary values.
 */
export function withAnyValue(
  seenValues: readonly Value[],
  valueCount: number,
  { fast }: CompiledTrace,
): readonly Value[] {
  if (fast === undefined) return seenValues;
  const valueTable = seenValues.slice();
  valueTable[valueCount] = fast.any;
  return valueTable;
}

/**
 * Renumbers the fast ballots for a search over `searchBallots`, where null is a new ballot. New
 * ballots are classic, except that the lowest is fast if all ballots are new.
 */
export function renumberFastBallots(
  { fast, ...quorums }: Quorums,
  searchBallots: readonly (Ballot | null)[],
): Quorums {
  if (fast === undefined) return quorums;
  const ballots = searchBallots.flatMap((ballot, index) =>
    ballot !== null && fast.ballots.includes(ballot) ? [index + 1] : [],
  );
  return {
    ...quorums,
    fast: { ...fast, ballots: searchBallots.every((ballot) => ballot === null) ? [1] : ballots },
  };
}
