/** Counts the ballots that could exist below, between or above those that a trace mentions. */

import type { BallotRule, BallotToken, TraceHeader } from '../../trace/wire/wire.js';

/**
 * Returns true if the ballot format in the trace header allows a ballot strictly between `low` and
 * `high`. An undefined bound means no limit on that side.
 */
export const hasBallotBetween = (
  header: Pick<TraceHeader, 'ballots' | 'nodes'>,
  lowerBallot: BallotToken | undefined,
  upperBallot: BallotToken | undefined,
): boolean => countBallotsBetween(header, lowerBallot, upperBallot) > 0;

/**
 * Returns how many ballots the header allows strictly between `low` and `high`, up to
 * MAX_COUNTED_BALLOTS. Without `low`, integer ballots start above `lowerBound`.
 */
export function countBallotsBetween(
  header: Pick<TraceHeader, 'ballots' | 'nodes'>,
  lowerBallot: BallotToken | undefined,
  upperBallot: BallotToken | undefined,
  lowerBound = DEFAULT_LOWER_BOUND,
): number {
  const { ballots, nodes } = header;
  switch (ballots.kind) {
    case 'integer':
      return countIntegersBetween(lowerBallot, upperBallot, lowerBound);
    case 'pair':
      return countPairsBetween(
        ballots.owners ?? nodes.map(({ id }) => id),
        lowerBallot,
        upperBallot,
      );
    case 'list':
      // A map lists only the ballots that the log files mention, and no list stops a cluster from
      // starting another ballot.
      if ('x-mapped' in header || upperBallot === undefined) return MAX_COUNTED_BALLOTS;
      return Math.min(
        MAX_COUNTED_BALLOTS,
        indexInOrder(ballots, upperBallot) - indexInOrder(ballots, lowerBallot) - 1,
      );
  }
}

const MAX_COUNTED_BALLOTS = 9;

/** Implementations start at ballot 0 or 1, so by default no ballot below 1 is assumed. */
const DEFAULT_LOWER_BOUND = 0n;

function countIntegersBetween(
  lowerBallot: BallotToken | undefined,
  upperBallot: BallotToken | undefined,
  lowerBound: bigint,
): number {
  if (upperBallot === undefined) return MAX_COUNTED_BALLOTS;
  const [lowNumber, highNumber] = [
    lowerBallot === undefined ? lowerBound : parseBallotNumber(lowerBallot),
    parseBallotNumber(upperBallot),
  ];
  if (lowNumber === null || highNumber === null || highNumber - lowNumber > MAX_COUNTED_BALLOTS)
    return MAX_COUNTED_BALLOTS;
  return Math.max(0, Number(highNumber - lowNumber) - 1);
}

/**
 * Parses a ballot number. Returns null if it has more than 40 digits; callers then assume that
 * unused ballot numbers exist on both sides of it.
 */
const parseBallotNumber = (token: unknown): bigint | null =>
  String(token).length > 40 ? null : BigInt(String(token));

function countPairsBetween(
  owners: readonly string[],
  lowerBallot: BallotToken | undefined,
  upperBallot: BallotToken | undefined,
): number {
  if (!Array.isArray(upperBallot)) return MAX_COUNTED_BALLOTS;
  const [highNumber, highOwner] = upperBallot;
  const [lowCounter, lowOwner] = Array.isArray(lowerBallot) ? lowerBallot : [0, owners.at(-1)!];
  const counters = [parseBallotNumber(lowCounter), parseBallotNumber(highNumber)] as const;
  if (counters[0] === null || counters[1] === null || counters[1] - counters[0] > 1n)
    return MAX_COUNTED_BALLOTS;
  const [ownersAfterLow, ownersBeforeHigh] = [
    owners.length - 1 - owners.indexOf(lowOwner),
    owners.indexOf(highOwner),
  ];
  return Math.max(
    0,
    Math.min(
      MAX_COUNTED_BALLOTS,
      counters[0] === counters[1]
        ? owners.indexOf(highOwner) - owners.indexOf(lowOwner) - 1
        : ownersAfterLow + ownersBeforeHigh,
    ),
  );
}

const indexInOrder = (
  { order }: Extract<BallotRule, { kind: 'list' }>,
  token: BallotToken | undefined,
): number => (token === undefined ? -1 : order.indexOf(token as string));
