/**
 * A model of lease-based reads. While a node holds a lease, it serves reads from local state. The
 * node that granted the lease promises that nothing is decided without the holder for a fixed time.
 * The clocks that measure this time may drift.
 *
 * Modelling one holder and one granter is enough. The holder has grants from a majority, itself
 * included, so every majority that excludes the holder contains a granter. Safety rests on
 * `LeaseWithinGrant`: the holder stops reading before the granter lets other nodes decide.
 */

import { type Guard, allows } from '../guard.js';
import type { ProtocolProperty, Protocol, ProtocolStep } from '../protocol.js';

/** A clock reading or a duration. */
type Ticks = number;

export interface Leases {
  /** The duration of a lease, as measured by the clock of the node that grants it. */
  readonly term: Ticks;
  /** The maximum difference between two clocks' measurements of the same interval. */
  readonly drift: Ticks;
  /**
   * The exploration bounds: the highest reading of the lease holder's clock, and the number of
   * slots that other nodes may decide.
   */
  readonly bounds: { readonly time: Ticks; readonly slots: number };
}

export interface LeaseState {
  /**
   * `time` is the lease holder's clock. The clock of the node that grants the lease reads `time +
   * ahead`, where `ahead` ranges from 0 to `drift`. Nodes never compare clocks, so only changes in
   * that offset matter.
   */
  readonly time: Ticks;
  readonly ahead: Ticks;
  /**
   * The latest lease request and the latest answer. Each may be delayed, duplicated or lost, and
   * older messages are treated as lost. `request` and `asked` store the time at which the lease
   * holder sent the request.
   */
  readonly request: Ticks | null;
  readonly answer: { readonly asked: Ticks; readonly upto: number } | null;
  /** The lease holder may serve reads until its own clock reaches this time. */
  readonly readsUntil: Ticks;
  /** No slot is decided without the lease holder until the granter's clock reaches this time. */
  readonly grantedUntil: Ticks;
  /**
   * `decided` counts the slots that were decided without the lease holder. `applied` counts how
   * many of those slots the holder has applied.
   */
  readonly decided: number;
  readonly applied: number;
}

export type LeaseAction =
  | { readonly kind: 'ask' | 'grant' | 'hear' | 'read' | 'decide' | 'restart' }
  | { readonly kind: 'tick'; readonly ahead: Ticks };

/** The rules of the lease holder and the granter. A mutant replaces one rule. */
export interface LeaseRules {
  /** The condition under which the lease holder may serve a read from local state. */
  readonly mayRead: Guard<LeaseState>;
  /**
   * The condition under which the granter may join a majority that decides without the lease
   * holder.
   */
  readonly mayDecide: Guard<LeaseState>;
  /**
   * Returns the lease's expiry on the holder's clock, given when it sent the request and when it
   * received the answer.
   */
  readonly readsUntil: (leases: Leases, requestedAt: Ticks, now: Ticks) => Ticks;
  /**
   * Returns the time until which the granting node assumes, after a restart, that a lease may still
   * be active.
   */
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
  // The lease is measured from the time of the request, because it cannot have been granted
  // earlier. `drift` is subtracted because the granting node's clock may run faster.
  readsUntil: ({ term, drift }, requestedAt) => requestedAt + term - drift,
  // After a restart the granter has forgotten its grant, so it assumes that the grant began just
  // now.
  afterRestart: ({ term }, now) => now + term,
};

/** Returns all enabled transitions. */
function stepsFrom(
  rules: LeaseRules,
  leases: Leases,
  state: LeaseState,
): ProtocolStep<LeaseState, LeaseAction>[] {
  const { time, ahead, request, answer, decided, applied } = state;
  const steps: ProtocolStep<LeaseState, LeaseAction>[] = [];
  const addStep = (action: LeaseAction, change: Partial<LeaseState>): number =>
    steps.push({ action, next: { ...state, ...change } });
  addStep({ kind: 'ask' }, { request: time });
  if (request !== null)
    addStep(
      { kind: 'grant' },
      { grantedUntil: granterTime(state) + leases.term, answer: { asked: request, upto: decided } },
    );
  if (answer !== null)
    addStep(
      { kind: 'hear' },
      {
        readsUntil: Math.max(state.readsUntil, rules.readsUntil(leases, answer.asked, time)),
        applied: Math.max(applied, answer.upto),
      },
    );
  if (allows(rules.mayRead, state)) addStep({ kind: 'read' }, {});
  if (decided < leases.bounds.slots && allows(rules.mayDecide, state))
    addStep({ kind: 'decide' }, { decided: decided + 1 });
  addStep({ kind: 'restart' }, { grantedUntil: rules.afterRestart(leases, granterTime(state)) });
  // During one tick of the lease holder's clock, the granting node's clock advances by 0, 1 or 2
  // ticks.
  const nextOffsets = [ahead - 1, ahead, ahead + 1].filter(
    (nextOffset) => time < leases.bounds.time && nextOffset >= 0 && nextOffset <= leases.drift,
  );
  for (const nextOffset of nextOffsets)
    addStep({ kind: 'tick', ahead: nextOffset }, { time: time + 1, ahead: nextOffset });
  return steps;
}

const leaseProperties = ({
  mayRead,
}: LeaseRules): readonly ProtocolProperty<LeaseState, LeaseAction>[] => [
  // A read observes every slot that was decided before the read.
  {
    name: 'ReadsAreFresh',
    kind: 'step',
    holds: ({ applied, decided }, { action }) => action.kind !== 'read' || applied === decided,
  },
  // Whenever the lease holder may serve a read, the granting node still considers the lease active.
  {
    name: 'LeaseWithinGrant',
    kind: 'state',
    holds: (state) => !allows(mayRead, state) || granterTime(state) < state.grantedUntil,
  },
  // Some run lets the other nodes decide a slot and the lease holder read afterwards. This rules
  // out a model that is safe only because it blocks decisions or reads.
  {
    name: 'ReadsAgain',
    kind: 'possibility',
    holds: (state) => state.applied > 0 && allows(mayRead, state),
  },
];

/** Creates the lease model for the model checker. `parts` overrides the reference rules. */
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
  return {
    initial,
    next: (state) => stepsFrom(rules, leases, state),
    properties: leaseProperties(rules),
  };
}
