/**
 * Reads under a lease. A node answers reads from its own state, and asks nobody, while it holds a lease: somebody has granted it that for
 * a time nothing is decided without it. Clocks measure that time, and clocks drift.
 *
 * One holder and one granter show it all: whoever has grants of a majority, its own among them, has one in every majority that could
 * decide without it. What makes it safe is `LeaseWithinGrant`: the holder stops reading before the granter lets others decide.
 */
import type { Guard } from '../guard.js';
import { allows } from '../guard.js';
import type { Claim, Protocol, ProtocolStep } from '../protocol.js';

/** What a clock shows, or a span of that. */
type Ticks = number;

export interface Leases {
  /** How long a grant lasts, by the granter's clock. */
  readonly term: Ticks;
  /** By how much two clocks may differ in what they measure of the same time. */
  readonly drift: Ticks;
  /** Where the exploration ends: the holder's clock, and how many slots others decide. */
  readonly bounds: { readonly time: Ticks; readonly slots: number };
}

export interface LeaseState {
  /** The holder's clock, and how far the granter's is ahead of it: 0 to `drift`. Nobody compares the two, so only its changes matter. */
  readonly time: Ticks;
  readonly ahead: Ticks;
  /** The last message of each, which may come late, twice, or never; those before it are taken for lost. `request`, `asked`: when the holder asked. */
  readonly request: Ticks | null;
  readonly answer: { readonly asked: Ticks; readonly upto: number } | null;
  /** The holder reads before this time of its own clock. */
  readonly readsUntil: Ticks;
  /** Nothing is decided without the holder before this time of the granter's clock. */
  readonly grantedUntil: Ticks;
  /** How many slots were decided without the holder, and how many of them its state has. */
  readonly decided: number;
  readonly applied: number;
}

export type LeaseAction =
  | { readonly kind: 'ask' | 'grant' | 'hear' | 'read' | 'decide' | 'restart' }
  | { readonly kind: 'tick'; readonly ahead: Ticks };

/** Each decision that the two take; a mutant takes one of them differently. */
export interface LeaseRules {
  /** The holder answers a read from its own state. */
  readonly mayRead: Guard<LeaseState>;
  /** The granter takes part in a majority that decides without the holder. */
  readonly mayDecide: Guard<LeaseState>;
  /** The end of the lease by the holder's clock, which asked for it then and hears the answer now. */
  readonly readsUntil: (leases: Leases, asked: Ticks, now: Ticks) => Ticks;
  /** The end of the grant by the granter's clock, for all that it knows after a restart. */
  readonly afterRestart: (leases: Leases, now: Ticks) => Ticks;
}

const granterTime = ({ time, ahead }: LeaseState): Ticks => time + ahead;

export const referenceLease: LeaseRules = {
  mayRead: {
    'lease-runs': {
      formula: "the holder's clock < the end of its lease",
      holds: ({ time, readsUntil }) => time < readsUntil,
      numbers: ({ time, readsUntil }) => `${time} < ${readsUntil}`,
    },
  },
  mayDecide: {
    'grant-is-over': {
      formula: "the granter's clock >= the end of its grant",
      holds: (state) => granterTime(state) >= state.grantedUntil,
      numbers: (state) => `${granterTime(state)} >= ${state.grantedUntil}`,
    },
  },
  // The grant was given after it was asked for, and the granter's clock may be the faster one.
  readsUntil: ({ term, drift }, asked) => asked + term - drift,
  // What it had granted is forgotten; it was no later than now.
  afterRestart: ({ term }, now) => now + term,
};

/** Everything that can happen. */
function stepsFrom(
  rules: LeaseRules,
  leases: Leases,
  state: LeaseState,
): ProtocolStep<LeaseState, LeaseAction>[] {
  const { time, ahead, request, answer, decided, applied } = state;
  const steps: ProtocolStep<LeaseState, LeaseAction>[] = [];
  const may = (action: LeaseAction, change: Partial<LeaseState>): number =>
    steps.push({ action, next: { ...state, ...change } });
  may({ kind: 'ask' }, { request: time });
  if (request !== null)
    may(
      { kind: 'grant' },
      { grantedUntil: granterTime(state) + leases.term, answer: { asked: request, upto: decided } },
    );
  if (answer !== null)
    may(
      { kind: 'hear' },
      {
        readsUntil: Math.max(state.readsUntil, rules.readsUntil(leases, answer.asked, time)),
        applied: Math.max(applied, answer.upto),
      },
    );
  if (allows(rules.mayRead, state)) may({ kind: 'read' }, {});
  if (decided < leases.bounds.slots && allows(rules.mayDecide, state))
    may({ kind: 'decide' }, { decided: decided + 1 });
  may({ kind: 'restart' }, { grantedUntil: rules.afterRestart(leases, granterTime(state)) });
  // In a tick of the holder's clock the granter's makes none, one or two.
  const drifted = [ahead - 1, ahead, ahead + 1].filter(
    (next) => time < leases.bounds.time && next >= 0 && next <= leases.drift,
  );
  for (const next of drifted) may({ kind: 'tick', ahead: next }, { time: time + 1, ahead: next });
  return steps;
}

const claimsOf = ({ mayRead }: LeaseRules): readonly Claim<LeaseState, LeaseAction>[] => [
  // A read finds all that was decided before it.
  {
    name: 'ReadsAreFresh',
    kind: 'step',
    holds: ({ applied, decided }, { action }) => action.kind !== 'read' || applied === decided,
  },
  // As long as the holder may read, the granter knows of its grant.
  {
    name: 'LeaseWithinGrant',
    kind: 'state',
    holds: (state) => !allows(mayRead, state) || granterTime(state) < state.grantedUntil,
  },
  // Others can decide, and the holder can read afterwards: nobody is locked out for ever.
  {
    name: 'ReadsAgain',
    kind: 'possibility',
    holds: (state) => state.applied > 0 && allows(mayRead, state),
  },
];

/** Reads under a lease, for an explorer. Default: the reference. */
export function leaseProtocol(
  leases: Leases,
  parts: Partial<LeaseRules> = {},
): Protocol<LeaseState, LeaseAction> {
  const rules = { ...referenceLease, ...parts };
  const initial: LeaseState = {
    time: 0,
    ahead: 0,
    request: null,
    answer: null,
    readsUntil: 0,
    grantedUntil: 0,
    decided: 0,
    applied: 0,
  };
  return { initial, next: (state) => stepsFrom(rules, leases, state), properties: claimsOf(rules) };
}
