/** The ways in which a liveness phase can end. */

/**
 * Why a correct cluster may stall too: the load's backlog, members that may be out of date, or faults
 * that may have kept its nodes from joining.
 */
export type Excuse = 'load' | 'members' | 'start';

/** Why a phase that has run shows neither a recovery nor a failure. */
export type UnjudgedReason = Excuse | 'size';

export type PhaseEnding<Failure = unknown> = { readonly wasLoadTooHeavy?: boolean } & (
  | { readonly kind: 'recovered' }
  | { readonly kind: 'stuck'; readonly stuckNode: Failure }
  | { readonly kind: 'excused'; readonly by: Excuse }
  | { readonly kind: 'ended early'; readonly by: 'violation' | 'size' }
  /** The clocks are about to run out, or the outage could not be prepared. */
  | { readonly kind: 'not run' }
);
