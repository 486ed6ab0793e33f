/**
 * Generates schedules for testing a Multi-Paxos acceptor on longer replicated logs. Ballots run in
 * ascending order, and each uses a quorum of two of the three acceptors. Decision notifications,
 * log truncations, snapshot installations and restarts are interleaved with the ballots.
 */

import type { AcceptorIndex, Ballot, Value } from '../../../../model/types.js';
import { type RandomNumbers, randomBelow } from '../../../base/random.js';
import type { DriveCaps } from '../../../trace/wire/wire.js';

/**
 * One step of a schedule. Slots are zero-based. A step is skipped if a correct cluster could not
 * take it at that point.
 */
export type LogMove =
  | {
      readonly kind: 'prepare';
      readonly to: AcceptorIndex;
      readonly ballot: Ballot;
      readonly from: number;
    }
  | {
      readonly kind: 'accept';
      readonly to: AcceptorIndex;
      readonly ballot: Ballot;
      readonly slot: number;
      /** The value to propose if the leader is free to choose. */ readonly preferredValue: Value;
    }
  | { readonly kind: 'decided' | 'trim' | 'install'; readonly slot: number }
  | { readonly kind: 'restart' };

/** The index of the acceptor under test. The other two are reference acceptors. */
export const SUBJECT_INDEX = 0;
export const LOG_TEST_BALLOTS = 4;
export const VALUES_PER_SLOT = 2;

/**
 * How many replicated logs to generate for each slot count. The long replicated logs catch
 * acceptors that report or trim slots in batches, and records of unequal length catch those that
 * let one slot's record run into the next.
 */
export const LOG_TEST_SIZES = [
  { slots: 3, logs: 120, hasUnequalLengths: false },
  { slots: 6, logs: 30, hasUnequalLengths: true },
  { slots: 40, logs: 10, hasUnequalLengths: false },
] as const;

const QUORUM_CHOICES = [
  [SUBJECT_INDEX, 1],
  [SUBJECT_INDEX, 1],
  [SUBJECT_INDEX, 2],
  [1, 2],
] as const;

/**
 * Returns fixed schedules for a case that random generation rarely produces: a stale proposal
 * arrives for a slot that the acceptor has discarded. The first two slots are decided in ballot 2,
 * while another acceptor still holds a vote from ballot 1. Each schedule then makes the acceptor
 * under test discard those slots in a different way, restarts it if possible, and sends it the
 * proposal from ballot 1.
 */
export function scriptedSchedules(slots: number, caps: DriveCaps): LogMove[][] {
  const [staleAcceptor, partner, decidedSlots] = [1, 2, [0, 1]];
  const prepare = (ballot: Ballot, ...acceptors: AcceptorIndex[]): LogMove[] =>
    acceptors.map((acceptor) => ({ kind: 'prepare', to: acceptor, ballot, from: 0 }));
  const accept = (acceptor: AcceptorIndex, ballot: Ballot, slot: number): LogMove => ({
    kind: 'accept',
    to: acceptor,
    ballot,
    slot,
    preferredValue: ballot - 1,
  });
  const setupMoves = [
    ...prepare(1, staleAcceptor, partner),
    accept(staleAcceptor, 1, 0),
    ...prepare(2, SUBJECT_INDEX, partner),
    ...Array.from({ length: slots }, (_, slot) => accept(SUBJECT_INDEX, 2, slot)),
    ...decidedSlots.map((slot) => accept(partner, 2, slot)),
  ];
  const probeMoves: LogMove[] = [
    ...(caps.crash === true || caps.restart === true ? [{ kind: 'restart' } as const] : []),
    accept(SUBJECT_INDEX, 1, 0),
    ...prepare(3, SUBJECT_INDEX),
  ];
  const decisionMoves = (kind: 'decided' | 'trim' | 'install'): LogMove[] =>
    caps[kind] === true ? decidedSlots.map((slot) => ({ kind, slot })) : [];
  return [
    decisionMoves('decided'),
    [...decisionMoves('decided'), ...decisionMoves('trim')],
    decisionMoves('install'),
  ].map((discardMoves) => [...setupMoves, ...discardMoves, ...probeMoves]);
}

/** Generates a random schedule that uses only the capabilities the adapter declares. */
export function generateSchedule(slots: number, caps: DriveCaps, random: RandomNumbers): LogMove[] {
  const chanceInTen = (tenths: number): boolean => randomBelow(random, 10) < tenths;
  const randomSlots = (): number[] => {
    const density = chanceInTen(5) ? 10 : 6;
    return Array.from({ length: slots }, (_, slot) => slot).filter(() => chanceInTen(density));
  };
  const accept = (acceptor: AcceptorIndex, ballot: Ballot, slot: number): LogMove => ({
    kind: 'accept',
    to: acceptor,
    ballot,
    slot,
    preferredValue: randomBelow(random, VALUES_PER_SLOT),
  });
  const interleavedMoves = (ballot: Ballot): LogMove[] => [
    ...(caps.decided === true && chanceInTen(4)
      ? randomSlots().map((slot): LogMove => ({ kind: 'decided', slot }))
      : []),
    ...(['trim', 'install'] as const)
      .filter((kind) => caps[kind] === true && chanceInTen(3))
      .map((kind): LogMove => ({ kind, slot: randomBelow(random, slots) })),
    ...(caps.crash === true && chanceInTen(2) ? [{ kind: 'restart' } as const] : []),
    ...(chanceInTen(4)
      ? randomSlots().map((slot) => accept(SUBJECT_INDEX, 1 + randomBelow(random, ballot), slot))
      : []),
  ];
  return Array.from({ length: LOG_TEST_BALLOTS }, (_, index) => index + 1).flatMap((ballot) => {
    const quorum =
      QUORUM_CHOICES[ballot === LOG_TEST_BALLOTS ? 0 : randomBelow(random, QUORUM_CHOICES.length)]!;
    const from = caps.from === true && chanceInTen(4) ? randomBelow(random, slots) : 0;
    const phase1Moves = [
      ...quorum.map((acceptor): LogMove => ({ kind: 'prepare', to: acceptor, ballot, from })),
      ...interleavedMoves(ballot),
    ];
    if (ballot === LOG_TEST_BALLOTS) return phase1Moves;
    const deliveriesInTen = chanceInTen(6) ? 10 : 6;
    return [
      ...phase1Moves,
      ...randomSlots().flatMap((slot) =>
        quorum
          .filter(() => chanceInTen(deliveriesInTen))
          .map((acceptor) => accept(acceptor, ballot, slot)),
      ),
      ...interleavedMoves(ballot),
    ];
  });
}
