/** The memory limits and options of the streaming Multi-Paxos checker. */
import type { KnownShapes } from './known-shapes.js';
import type { Shape } from './slot-states.js';
import type { BlindSpots } from '../../../evidence/blind-spots.js';

/** Limits on what the checker keeps in memory. */
export const LOG_LIMITS = {
  slots: 10_000_000,
  shapes: 1_000_000,
  broad: 5_000_000,
  proposed: 5_000_000,
  suspicions: 100_000,
  epochs: 10_000,
  quorums: 500_000,
} as const;

/** The hint shown when a trace exceeds one of these limits. */
export const CUT_HINT =
  'cut the log, and let "since" in the header of the second part say from which slot on it is whole: spec/evidence.md, "Cutting a long log"';

export interface LogOptions {
  /** The trace's blind spots. If omitted, it is assumed to have none. */
  readonly spots?: BlindSpots | undefined;
  /** False disables the transition cache, which is slow. For tests. */
  readonly remember?: boolean;
  /** False applies every multi-slot event to every slot, which is slow. For tests. */
  readonly quiet?: boolean;
  /**
   * The number of ballots that a state holds before idle ones are archived. Tests pass Infinity to
   * disable archiving.
   */
  readonly ballots?: number;
  /**
   * True reports candidate violations as events arrive (eager-slots.ts), instead of only at the
   * end.
   */
  readonly eager?: boolean;
  /** A state store shared by consecutive single-decree runs of the same cluster. */
  readonly shared?: KnownShapes<Shape>;
}
