/**
 * Trimming without a floor. The promise then looks as if the acceptor had never voted in the slot,
 * which is safe only if no leader can be misled. guard.slow.test.ts model-checks the condition.
 */

import type { Guard } from '../guard.js';

/** An acceptor's latest vote in a slot that it has since trimmed. `time` orders its votes. */
export interface DroppedVote {
  readonly slot: number;
  readonly time: number;
}

/** A vote that was cast when the acceptor had decided or trimmed a slot at least as high. */
export interface LateVote {
  readonly time: number;
  readonly settledSlot: number;
}

/**
 * A trim removes a prefix for good, so a vote at or below a dropped one must have been cast after
 * the trim, as for a delayed accept. `kept` is undefined for a vote that was not late.
 */
export const survivesTrim = (kept: LateVote | undefined, dropped: DroppedVote): boolean =>
  kept !== undefined && kept.time > dropped.time && kept.settledSlot >= dropped.slot;

export interface ForgettingContext {
  readonly isChosen: boolean;
  /** For each node that may ever lead, whether it knows that the slot is decided. */
  readonly leadersKnow: readonly boolean[];
  /** True if the acceptor still holds a vote in an earlier slot that fails `survivesTrim`. */
  readonly keepsEarlierVote?: boolean;
}

/**
 * An acceptor may forget its vote once every leader knows that the slot is decided. In return, a
 * leader must never count such a promise in the slot, so its knowledge has to survive restarts.
 */
export const mayForgetVote: Guard<ForgettingContext> = {
  'slot-is-chosen': {
    formula: 'a value is chosen in the slot',
    holds: ({ isChosen }) => isChosen,
    numbers: () => 'no value is chosen in the slot',
  },
  'trims-a-prefix': {
    formula: 'the acceptor has forgotten its votes in all earlier slots too',
    holds: ({ keepsEarlierVote = false }) => !keepsEarlierVote,
    numbers: () => 'it reports a vote in an earlier slot',
  },
  'every-leader-knows': {
    formula: 'every leader knows that the slot is decided',
    holds: ({ leadersKnow }) => leadersKnow.length > 0 && leadersKnow.every(Boolean),
    numbers: ({ leadersKnow }) =>
      `${leadersKnow.filter(Boolean).length} of ${leadersKnow.length} leaders know it`,
  },
};
