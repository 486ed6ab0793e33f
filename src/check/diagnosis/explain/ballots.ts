/**
 * Enumerates ballots that a trace never mentions but in which unlogged steps may have happened. The
 * trace's own ballots are numbered 1, 2, 3, …, so the unmentioned ballots between them get
 * fractional numbers.
 */

import type { Ballot, Value } from '../../../../model/types.js';
import { countBallotsBetween } from '../unseen-ballots.js';
import type { TraceFacts } from './facts.js';

/**
 * How many unmentioned ballots may lie between consecutive ballots of the trace. Entry `r` covers
 * the gap between the trace's r-th ballot and the next one.
 */
export type GapCapacities = readonly number[];

export interface UnseenBallots {
  readonly gapCapacities: GapCapacities;
  /** The lowest ballot, which may skip phase 1. */
  readonly lowestBallot: Ballot;
}

/**
 * The number of unmentioned ballots that the search assumes between two consecutive ballots of the
 * trace. A trace with more values gets one ballot for each value.
 */
const BALLOTS_PER_GAP = 3;

/**
 * The number given to a ballot that the trace never mentions and that is lower than all its
 * ballots, which are numbered from 1.
 */
const RANK_BELOW_ALL = 0.5;

/**
 * Yields successively larger limits on how many ballots the search may assume that the trace never
 * mentions. Such a ballot needs an unlogged proposal. It matters only if it can also have unlogged
 * votes, or unlogged promises that justify a proposal which a later leader remembers.
 */
export function* unseenBallotOptions({
  mayBeUnlogged,
  acceptors,
  compiledTrace,
}: TraceFacts): Generator<UnseenBallots> {
  yield { gapCapacities: [], lowestBallot: 1 };
  // The trace's first ballot may hold only stored entries.
  if (!compiledTrace.needsPhase1(2)) yield { gapCapacities: [], lowestBallot: 2 };
  const mayLackVotes =
    mayBeUnlogged.votes || acceptors.some(({ crashIndices }) => crashIndices.length > 0);
  if (!mayBeUnlogged.proposals || !(mayLackVotes || mayBeUnlogged.promises)) return;
  const { ballots, header, tokenOf } = compiledTrace;
  const gapCapacities = Array.from({ length: ballots + 1 }, (_, gapIndex) =>
    countBallotsBetween(header, tokenOf(gapIndex), tokenOf(gapIndex + 1), -1n),
  );
  for (const maxPerGap of [1, Math.max(BALLOTS_PER_GAP, compiledTrace.values)]) {
    const cappedCapacities = gapCapacities.map((count, gapIndex) =>
      gapIndex === 0 ? 0 : Math.min(count, maxPerGap),
    );
    if (cappedCapacities.some((count) => count > 0))
      yield { gapCapacities: cappedCapacities, lowestBallot: 1 };
    if (ballots === 0 || gapCapacities[0]! > 0)
      yield { gapCapacities: [1, ...cappedCapacities.slice(1)], lowestBallot: RANK_BELOW_ALL };
  }
}

/**
 * Returns the ballots that the trace never mentions and in which the search may assume that `value`
 * was proposed. There is one such ballot for each free position in the ballot order. A position is
 * skipped if an adjacent assumed ballot already has this value, because that ballot could hold the
 * same votes.
 */
export function newBallotsForValue(
  value: Value,
  gapCapacities: GapCapacities,
  values: ReadonlyMap<Ballot, { readonly value: Value }>,
): Ballot[] {
  const assumedBallots = [...values.keys()]
    .filter((ballot) => !Number.isInteger(ballot))
    .sort((a, b) => a - b);
  return gapCapacities.flatMap((count, gapIndex) => {
    const assumedInGap = assumedBallots.filter(
      (ballot) => ballot > gapIndex && ballot < gapIndex + 1,
    );
    if (assumedInGap.length >= count) return [];
    const bounds = [gapIndex, ...assumedInGap, gapIndex + 1];
    const isValidNeighbour = (ballot: Ballot): boolean =>
      Number.isInteger(ballot) || values.get(ballot)!.value !== value;
    return bounds
      .slice(1)
      .flatMap((upperBound, index) =>
        isValidNeighbour(upperBound) && isValidNeighbour(bounds[index]!)
          ? [(bounds[index]! + upperBound) / 2]
          : [],
      );
  });
}
