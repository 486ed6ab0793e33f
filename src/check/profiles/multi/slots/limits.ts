/** The memory limits and options of the streaming Multi-Paxos checker. */
import type { SlotStateStore } from './state-store.js';
import type { CanonicalState } from './state-cache.js';
import type { BlindSpots } from '../../../evidence/blind-spots.js';

/** Limits on what the streaming Multi-Paxos checker keeps in memory. */
export const LOG_LIMITS = {
  slots: 10_000_000,
  slotStates: 1_000_000,
  multiSlotEvents: 5_000_000,
  proposedValues: 5_000_000,
  candidateViolations: 100_000,
  epochs: 10_000,
  quorums: 500_000,
} as const;

/** The hint shown when a trace exceeds one of the memory limits in `LOG_LIMITS`. */
export const SPLIT_TRACE_HINT =
  'split the trace in two, and set "since" in the second header to ' +
  'the first slot that the second part fully covers (see ' +
  '"Splitting a long trace" in spec/evidence.md)';

export interface StreamingCheckerOptions {
  /**
   * The places where the trace may be missing events. If omitted, no events are assumed to be
   * missing.
   */
  readonly blindSpots?: BlindSpots | undefined;
  /**
   * If false, slot state transitions are not cached, which is slow. Only tests disable the cache.
   */
  readonly cachesTransitions?: boolean;
  /**
   * If false, events that cover many slots (such as prepares and promises) are applied even to
   * slots that they can no longer affect. That is slow, and only tests do it.
   */
  readonly skipsFinishedSlots?: boolean;
  /**
   * The number of ballots that a slot's state may hold before old ballots are moved to an archive
   * (see idle-ballots.ts). Tests pass Infinity to disable archiving.
   */
  readonly maxActiveBallots?: number;
  /**
   * If true, possible violations are reported as the events arrive (see eager-slots.ts), instead of
   * only at the end of the trace.
   */
  readonly reportsImmediately?: boolean;
  /** A state store shared by consecutive single-decree runs of the same cluster. */
  readonly sharedStore?: SlotStateStore<CanonicalState>;
}
