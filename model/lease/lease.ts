/**
 * A model of lease-based reads. While a node holds a lease, it serves reads from local state,
 * because the granter has promised that nothing is decided without it for a fixed time. The clocks
 * that measure this time may drift.
 *
 * One holder and one granter are enough: a node with grants from a majority, itself included, has a
 * granter in every majority that could decide without it. Safety rests on `LeaseWithinGrant`: the
 * holder stops reading before the granter lets others decide.
 */
import type { Guard } from '../guard.js';
import { allows } from '../guard.js';
import type { ProtocolProperty, Protocol, ProtocolStep } from '../protocol.js';

/** A clock reading or a duration. */
type Ticks = number;

export interface Leases {
  /** How long a grant lasts, by the granter's clock. */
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
   * `time` is the holder's clock; the granter's clock is `ahead` ticks ahead, from 0 to `drift`.
   * Nodes never compare clocks, so only changes in the offset matter.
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
   * `decided` counts the slots decided without the holder, and `applied` counts those that the
   * holder has applied.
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
  /** Returns the grant expiry that the granter assumes after a restart. */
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
  // The grant started no earlier than the request, and the granter's clock may run faster.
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
  // During one tick of the holder's clock, the granter's clock advances by 0, 1 or 2.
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
  // The grant is still in effect whenever the holder may read.
  {
    name: 'LeaseWithinGrant',
    kind: 'state',
    holds: (state) => !allows(mayRead, state) || granterTime(state) < state.grantedUntil,
  },
  // Other nodes can decide and the holder can read afterwards, so neither side is locked out
  // forever.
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
