/** The memory limits and options of the streaming Multi-Paxos checker. */
import type { SlotStateStore } from './state-store.js';
import type { CanonicalState } from './state-cache.js';
import type { BlindSpots } from '../../../evidence/blind-spots.js';

/** Limits on what the checker keeps in memory. */
export const LOG_LIMITS = {
  slots: 10_000_000,
  slotStates: 1_000_000,
  multiSlotEvents: 5_000_000,
  proposedValues: 5_000_000,
  candidateViolations: 100_000,
  epochs: 10_000,
  quorums: 500_000,
} as const;

/** The hint shown when a trace exceeds one of these limits. */
export const SPLIT_TRACE_HINT =
  'cut the log, and let "since" in the header of the second part say from which ' +
  'slot on it is whole: spec/evidence.md, "Cutting a long log"';

export interface StreamingCheckerOptions {
  /** The trace's blind spots. If omitted, it is assumed to have none. */
  readonly blindSpots?: BlindSpots | undefined;
  /** False disables the transition cache, which is slow. For tests. */
  readonly cachesTransitions?: boolean;
  /** False applies every multi-slot event to every slot, which is slow. For tests. */
  readonly skipsFinishedSlots?: boolean;
  /**
   * The number of ballots that a state holds before idle ones are archived. Tests pass Infinity to
   * disable archiving.
   */
  readonly maxActiveBallots?: number;
  /**
   * True reports candidate violations as events arrive (eager-slots.ts), instead of only at the
   * end.
   */
  readonly isEager?: boolean;
  /** A state store shared by consecutive single-decree runs of the same cluster. */
  readonly sharedStore?: SlotStateStore<CanonicalState>;
}
