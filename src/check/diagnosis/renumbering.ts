/** Converts a state from a trace to the consecutive ballots and values of the model checker. */

import { distinct } from '../../../model/learner.js';
import type { Cluster } from '../../../model/synod.js';
import type { Ballot, Names, Value } from '../../../model/types.js';
import type { CompiledTrace } from '../rules/compile.js';

/**
 * Maps the model checker's ballots and values to those of the trace. `ballots` is ascending; each
 * entry is a position in the trace's ballot order, or null for a ballot that the search added.
 */
export interface Renumbering {
  readonly ballots: readonly (Ballot | null)[];
  readonly values: readonly Value[];
}

/**
 * Returns a deep copy of `data` with consecutively numbered ballots and values. Ballot 0 stays 0.
 */
export function renumber(data: unknown, { ballots, values }: Renumbering, key = ''): unknown {
  const rank = (ballot: number): number => (ballot === 0 ? 0 : ballots.indexOf(ballot) + 1);
  if (Array.isArray(data)) return data.map((item) => renumber(item, { ballots, values }, key));
  if (typeof data === 'number') return key === 'value' ? values.indexOf(data) : rank(data);
  if (data === null || typeof data !== 'object') return data;
  return Object.fromEntries(
    Object.entries(data).map(([name, item]) => [name, renumber(item, { ballots, values }, name)]),
  );
}

/** Adds the prepare for every promised ballot, whether or not it was logged. */
export const withPrepares = (cluster: Cluster): Cluster => ({
  ...cluster,
  prepares: distinct([
    ...cluster.prepares,
    ...cluster.acceptors.flatMap(({ history }) => history.promises.map(({ ballot }) => ballot)),
  ]),
});

export function namesOf({ names, trace }: CompiledTrace, renumbering: Renumbering): Names {
  const highestTraceBallot = renumbering.ballots.filter((ballot) => ballot !== null).at(-1);
  const highestBallotName =
    highestTraceBallot === undefined ? '0' : names.ballot(highestTraceBallot);
  const nameOfNewBallot = (index: number): string => {
    const distanceAboveTop =
      index -
      (highestTraceBallot === undefined ? -1 : renumbering.ballots.indexOf(highestTraceBallot));
    // A witness has integer ballots, but takes their names from a trace with any kind of ballot.
    if (
      distanceAboveTop > 0 &&
      trace.header.ballots.kind === 'integer' &&
      /^\d{1,29}$/.test(highestBallotName)
    )
      return String(BigInt(highestBallotName) + BigInt(distanceAboveTop));
    return renumbering.ballots.filter((ballot) => ballot === null).length === 1
      ? 'new'
      : `new${renumbering.ballots.slice(0, index + 1).filter((ballot) => ballot === null).length}`;
  };
  const ballotName = (ballot: Ballot): string => {
    const traceBallot = renumbering.ballots[ballot - 1];
    return ballot === 0
      ? 'none'
      : traceBallot == null
        ? nameOfNewBallot(ballot - 1)
        : names.ballot(traceBallot);
  };
  return {
    acceptor: names.acceptor,
    ballot: ballotName,
    value: (value) =>
      renumbering.values[value] !== undefined
        ? names.value(renumbering.values[value])
        : value === 0
          ? '"a value"'
          : '"another value"',
  };
}
