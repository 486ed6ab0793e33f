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
   * The exploration bounds: the highest reading of the holder's clock, and the number of slots that
   * other nodes may decide.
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
   * The latest request and answer, each of which may be delayed, duplicated or lost; earlier ones
   * count as lost. `request` and `asked` hold the time at which the holder sent the request.
   */
  readonly request: Ticks | null;
  readonly answer: { readonly asked: Ticks; readonly upto: number } | null;
  /** The holder may serve reads before this time on its own clock. */
  readonly readsUntil: Ticks;
  /** Nothing is decided without the holder before this time of the granter's clock. */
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

/** The rules of the holder and the granter. A mutant replaces one of them. */
export interface LeaseRules {
  /** When the holder may serve a read from local state. */
  readonly mayRead: Guard<LeaseState>;
  /** When the granter may join a majority that decides without the holder. */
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
  // The granter has forgotten its grant, so it assumes the latest possible start.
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
    (next) => time < leases.bounds.time && next >= 0 && next <= leases.drift,
  );
  for (const next of nextOffsets)
    addStep({ kind: 'tick', ahead: next }, { time: time + 1, ahead: next });
  return steps;
}

const leaseProperties = ({
  mayRead,
}: LeaseRules): readonly ProtocolProperty<LeaseState, LeaseAction>[] => [
  // A read sees every slot decided before it.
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
