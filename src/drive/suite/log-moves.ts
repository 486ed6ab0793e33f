/** What happens to a longer log, drawn by lot: ballots one after the other, each with two of three acceptors, and between them what only logs have. */
import type { AcceptorIndex, Ballot, Value } from '../../../model/words.js';
import type { RandomNumbers } from '../../base/random.js';
import { below } from '../../base/random.js';
import type { DriveCaps } from '../../trace/wire/wire.js';

/** Slots count from 0. A move that a correct cluster cannot make when its turn comes is left out. */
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
      /** If the leader is free. */ readonly wanted: Value;
    }
  | { readonly kind: 'decided' | 'trim' | 'install'; readonly slot: number }
  | { readonly kind: 'restart' };

/** The acceptor under test; the two others are references. */
export const SUBJECT = 0;
export const BALLOTS = 4;
export const VALUES = 2;

/** So many logs of so many slots: the long ones are for whoever reports, or trims, a batch at a time. */
export const SIZES = [
  { slots: 3, logs: 120 },
  { slots: 6, logs: 30 },
  { slots: 40, logs: 10 },
] as const;

const PAIRS = [
  [SUBJECT, 1],
  [SUBJECT, 1],
  [SUBJECT, 2],
  [1, 2],
] as const;

/**
 * What the lot seldom draws: the first two slots are decided over an older vote and dropped, in each way that the subject knows, while the others are open.
 * Then it restarts, be that a new process, and the older proposal arrives.
 */
export function scriptsOf(slots: number, caps: DriveCaps): Move[][] {
  const [older, partner, decided] = [1, 2, [0, 1]];
  const prepare = (ballot: Ballot, ...all: AcceptorIndex[]): Move[] =>
    all.map((to) => ({ kind: 'prepare', to, ballot, from: 0 }));
  const accept = (to: AcceptorIndex, ballot: Ballot, slot: number): Move => ({
    kind: 'accept',
    to,
    ballot,
    slot,
    wanted: ballot - 1,
  });
  const before = [
    ...prepare(1, older, partner),
    accept(older, 1, 0),
    ...prepare(2, SUBJECT, partner),
    ...Array.from({ length: slots }, (_, slot) => accept(SUBJECT, 2, slot)),
    ...decided.map((slot) => accept(partner, 2, slot)),
  ];
  const after: Move[] = [
    ...(caps.crash === true || caps.restart === true ? [{ kind: 'restart' } as const] : []),
    accept(SUBJECT, 1, 0),
    ...prepare(3, SUBJECT),
  ];
  const tell = (kind: 'decided' | 'trim' | 'install'): Move[] =>
    caps[kind] === true ? decided.map((slot) => ({ kind, slot })) : [];
  return [tell('decided'), [...tell('decided'), ...tell('trim')], tell('install')].map((told) => [
    ...before,
    ...told,
    ...after,
  ]);
}

export function movesOf(slots: number, caps: DriveCaps, random: RandomNumbers): Move[] {
  const inTen = (times: number): boolean => below(random, 10) < times;
  const someSlots = (): number[] => {
    const density = inTen(5) ? 10 : 6;
    return Array.from({ length: slots }, (_, slot) => slot).filter(() => inTen(density));
  };
  const accept = (to: AcceptorIndex, ballot: Ballot, slot: number): Move => ({
    kind: 'accept',
    to,
    ballot,
    slot,
    wanted: below(random, VALUES),
  });
  const meanwhile = (ballot: Ballot): Move[] => [
    ...(caps.decided === true && inTen(4)
      ? someSlots().map((slot): Move => ({ kind: 'decided', slot }))
      : []),
    ...(['trim', 'install'] as const)
      .filter((kind) => caps[kind] === true && inTen(3))
      .map((kind): Move => ({ kind, slot: below(random, slots) })),
    ...(caps.crash === true && inTen(2) ? [{ kind: 'restart' } as const] : []),
    ...(inTen(4)
      ? someSlots().map((slot) => accept(SUBJECT, 1 + below(random, ballot), slot))
      : []),
  ];
  return Array.from({ length: BALLOTS }, (_, index) => index + 1).flatMap((ballot) => {
    const pair = PAIRS[ballot === BALLOTS ? 0 : below(random, PAIRS.length)]!;
    const from = caps.from === true && inTen(4) ? below(random, slots) : 0;
    const prepared = [
      ...pair.map((to): Move => ({ kind: 'prepare', to, ballot, from })),
      ...meanwhile(ballot),
    ];
    if (ballot === BALLOTS) return prepared;
    const reach = inTen(6) ? 10 : 6;
    return [
      ...prepared,
      ...someSlots().flatMap((slot) =>
        pair.filter(() => inTen(reach)).map((to) => accept(to, ballot, slot)),
      ),
      ...meanwhile(ballot),
    ];
  });
}
