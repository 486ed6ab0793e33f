/**
 * Translates Fast Paxos ballots and values into the consecutive numbers that the model checker uses
 * to search for a counterexample.
 */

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
  valueTable[valueCount] = fast.anyValue;
  return valueTable;
}

/**
 * Renumbers the fast ballots for a counterexample search over `searchBallots`, where null is a
 * ballot that the search added. Added ballots are classic. If every ballot was added, the lowest
 * one is fast.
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
