/**
 * Generates schedules for testing a Multi-Paxos acceptor on longer replicated logs. Ballots run in
 * order, each with two of three acceptors, interleaved with decisions, trims, snapshot installs and
 * restarts.
 */
import type { AcceptorIndex, Ballot, Value } from '../../../model/words.js';
import type { RandomNumbers } from '../../base/random.js';
import { below } from '../../base/random.js';
import type { DriveCaps } from '../../trace/wire/wire.js';

/**
 * One step of a schedule. Slots are zero-based. A step is skipped if a correct cluster could not
 * take it at that point.
 */
export type Move =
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
      /** The value to propose if the leader is free to choose. */ readonly wanted: Value;
    }
  | { readonly kind: 'decided' | 'trim' | 'install'; readonly slot: number }
  | { readonly kind: 'restart' };

/** The index of the acceptor under test. The other two are reference acceptors. */
export const SUBJECT = 0;
export const BALLOTS = 4;
export const VALUES = 2;

/**
 * How many replicated logs to generate for each slot count. The long ones catch acceptors that
 * report or trim in batches.
 */
export const SIZES = [
  { slots: 3, logs: 120 },
  { slots: 6, logs: 30 },
  { slots: 40, logs: 10 },
] as const;

const QUORUM_CHOICES = [
  [SUBJECT, 1],
  [SUBJECT, 1],
  [SUBJECT, 2],
  [1, 2],
] as const;

/**
 * Returns fixed schedules for a case that random generation rarely produces. The first two slots
 * are decided over an older vote and then discarded, in each way the acceptor supports, while the
 * other slots stay open. The acceptor then restarts, even if that needs a new process, and receives
 * the older proposal.
 */
export function scriptsOf(slots: number, caps: DriveCaps): Move[][] {
  const [staleAcceptor, partner, decidedSlots] = [1, 2, [0, 1]];
  const prepare = (ballot: Ballot, ...acceptors: AcceptorIndex[]): Move[] =>
    acceptors.map((acceptor) => ({ kind: 'prepare', to: acceptor, ballot, from: 0 }));
  const accept = (acceptor: AcceptorIndex, ballot: Ballot, slot: number): Move => ({
    kind: 'accept',
    to: acceptor,
    ballot,
    slot,
    wanted: ballot - 1,
  });
  const setupMoves = [
    ...prepare(1, staleAcceptor, partner),
    accept(staleAcceptor, 1, 0),
    ...prepare(2, SUBJECT, partner),
    ...Array.from({ length: slots }, (_, slot) => accept(SUBJECT, 2, slot)),
    ...decidedSlots.map((slot) => accept(partner, 2, slot)),
  ];
  const probeMoves: Move[] = [
    ...(caps.crash === true || caps.restart === true ? [{ kind: 'restart' } as const] : []),
    accept(SUBJECT, 1, 0),
    ...prepare(3, SUBJECT),
  ];
  const decisionMoves = (kind: 'decided' | 'trim' | 'install'): Move[] =>
    caps[kind] === true ? decidedSlots.map((slot) => ({ kind, slot })) : [];
  return [
    decisionMoves('decided'),
    [...decisionMoves('decided'), ...decisionMoves('trim')],
    decisionMoves('install'),
  ].map((discardMoves) => [...setupMoves, ...discardMoves, ...probeMoves]);
}

/** Generates a random schedule that uses only the capabilities the adapter declares. */
export function movesOf(slots: number, caps: DriveCaps, random: RandomNumbers): Move[] {
  const chanceInTen = (times: number): boolean => below(random, 10) < times;
  const randomSlots = (): number[] => {
    const density = chanceInTen(5) ? 10 : 6;
    return Array.from({ length: slots }, (_, slot) => slot).filter(() => chanceInTen(density));
  };
  const accept = (acceptor: AcceptorIndex, ballot: Ballot, slot: number): Move => ({
    kind: 'accept',
    to: acceptor,
    ballot,
    slot,
    wanted: below(random, VALUES),
  });
  const interleavedMoves = (ballot: Ballot): Move[] => [
    ...(caps.decided === true && chanceInTen(4)
      ? randomSlots().map((slot): Move => ({ kind: 'decided', slot }))
      : []),
    ...(['trim', 'install'] as const)
      .filter((kind) => caps[kind] === true && chanceInTen(3))
      .map((kind): Move => ({ kind, slot: below(random, slots) })),
    ...(caps.crash === true && chanceInTen(2) ? [{ kind: 'restart' } as const] : []),
    ...(chanceInTen(4)
      ? randomSlots().map((slot) => accept(SUBJECT, 1 + below(random, ballot), slot))
      : []),
  ];
  return Array.from({ length: BALLOTS }, (_, index) => index + 1).flatMap((ballot) => {
    const quorum = QUORUM_CHOICES[ballot === BALLOTS ? 0 : below(random, QUORUM_CHOICES.length)]!;
    const from = caps.from === true && chanceInTen(4) ? below(random, slots) : 0;
    const phase1Moves = [
      ...quorum.map((acceptor): Move => ({ kind: 'prepare', to: acceptor, ballot, from })),
      ...interleavedMoves(ballot),
    ];
    if (ballot === BALLOTS) return phase1Moves;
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
