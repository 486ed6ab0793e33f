/** Whether a ballot can exist that the log does not mention: below, between or above those that it does. */
import type { BallotRule, BallotToken, TraceHeader } from '../../trace/wire/wire.js';

/** True if the header allows a ballot strictly between the two; undefined stands for no bound on that side. */
export const hasRoom = (
  header: Pick<TraceHeader, 'ballots' | 'nodes'>,
  low: BallotToken | undefined,
  high: BallotToken | undefined,
): boolean => roomBetween(header, low, high) > 0;

/** How many ballots the header allows strictly between the two; more than a few are not counted. `lowest`: nothing is supposed below. */
export function roomBetween(
  { ballots, nodes }: Pick<TraceHeader, 'ballots' | 'nodes'>,
  low: BallotToken | undefined,
  high: BallotToken | undefined,
  lowest = LOWEST_USED,
): number {
  switch (ballots.kind) {
    case 'integer':
      return roomForInteger(low, high, lowest);
    case 'pair':
      return roomForPair(ballots.owners ?? nodes.map(({ id }) => id), low, high);
    case 'list':
      return Math.min(
        PLENTY,
        placeOf(ballots, high, ballots.order.length) - placeOf(ballots, low, -1) - 1,
      );
  }
}

const PLENTY = 9;

/** Implementations begin at 0 or at 1: nothing is supposed below 1. */
const LOWEST_USED = 0n;

function roomForInteger(
  low: BallotToken | undefined,
  high: BallotToken | undefined,
  lowest: bigint,
): number {
  if (high === undefined) return PLENTY;
  const [floor, top] = [low === undefined ? lowest : integer(low), integer(high)];
  if (floor === null || top === null || top - floor > PLENTY) return PLENTY;
  return Math.max(0, Number(top - floor) - 1);
}

/** Null for a number that is too long to compute with; there is room around it. */
const integer = (token: unknown): bigint | null =>
  String(token).length > 40 ? null : BigInt(String(token));

function roomForPair(
  owners: readonly string[],
  low: BallotToken | undefined,
  high: BallotToken | undefined,
): number {
  if (!Array.isArray(high)) return PLENTY;
  const [top, topOwner] = high;
  const [bottom, bottomOwner] = Array.isArray(low) ? low : [0, owners.at(-1)!];
  const counters = [integer(bottom), integer(top)] as const;
  if (counters[0] === null || counters[1] === null || counters[1] - counters[0] > 1n) return PLENTY;
  const [after, before] = [
    owners.length - 1 - owners.indexOf(bottomOwner),
    owners.indexOf(topOwner),
  ];
  return Math.max(
    0,
    Math.min(
      PLENTY,
      counters[0] === counters[1]
        ? owners.indexOf(topOwner) - owners.indexOf(bottomOwner) - 1
        : after + before,
    ),
  );
}

const placeOf = (
  { order }: Extract<BallotRule, { kind: 'list' }>,
  token: BallotToken | undefined,
  none: number,
): number => (token === undefined ? none : order.indexOf(token as string));
