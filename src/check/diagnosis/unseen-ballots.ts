/** Counts the ballots that could exist below, between or above those that a trace mentions. */
import type { BallotRule, BallotToken, TraceHeader } from '../../trace/wire/wire.js';

/**
 * Returns true if the header allows a ballot strictly between `low` and `high`. Undefined means no
 * bound on that side.
 */
export const hasBallotBetween = (
  header: Pick<TraceHeader, 'ballots' | 'nodes'>,
  low: BallotToken | undefined,
  high: BallotToken | undefined,
): boolean => countBallotsBetween(header, low, high) > 0;

/**
 * Returns how many ballots the header allows strictly between `low` and `high`, up to
 * MAX_COUNTED_BALLOTS. Without `low`, integer ballots start above `lowerBound`.
 */
export function countBallotsBetween(
  { ballots, nodes }: Pick<TraceHeader, 'ballots' | 'nodes'>,
  low: BallotToken | undefined,
  high: BallotToken | undefined,
  lowerBound = DEFAULT_LOWER_BOUND,
): number {
  switch (ballots.kind) {
    case 'integer':
      return countIntegersBetween(low, high, lowerBound);
    case 'pair':
      return countPairsBetween(ballots.owners ?? nodes.map(({ id }) => id), low, high);
    case 'list':
      return Math.min(
        MAX_COUNTED_BALLOTS,
        indexInOrder(ballots, high, ballots.order.length) - indexInOrder(ballots, low, -1) - 1,
      );
  }
}

const MAX_COUNTED_BALLOTS = 9;

/** Implementations start at ballot 0 or 1, so by default no ballot below 1 is assumed. */
const DEFAULT_LOWER_BOUND = 0n;

function countIntegersBetween(
  low: BallotToken | undefined,
  high: BallotToken | undefined,
  lowerBound: bigint,
): number {
  if (high === undefined) return MAX_COUNTED_BALLOTS;
  const [lowNumber, highNumber] = [
    low === undefined ? lowerBound : parseBallotNumber(low),
    parseBallotNumber(high),
  ];
  if (lowNumber === null || highNumber === null || highNumber - lowNumber > MAX_COUNTED_BALLOTS)
    return MAX_COUNTED_BALLOTS;
  return Math.max(0, Number(highNumber - lowNumber) - 1);
}

/**
 * Parses a ballot number. Returns null if it has more than 40 digits; callers then assume free
 * ballots around it.
 */
const parseBallotNumber = (token: unknown): bigint | null =>
  String(token).length > 40 ? null : BigInt(String(token));

function countPairsBetween(
  owners: readonly string[],
  low: BallotToken | undefined,
  high: BallotToken | undefined,
): number {
  if (!Array.isArray(high)) return MAX_COUNTED_BALLOTS;
  const [highNumber, highOwner] = high;
  const [lowCounter, lowOwner] = Array.isArray(low) ? low : [0, owners.at(-1)!];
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
  fallbackIndex: number,
): number => (token === undefined ? fallbackIndex : order.indexOf(token as string));
