/** What is told of a log, and what may be asked for. */
import type { KnownShapes } from './known-shapes.js';
import type { Shape } from './slot-states.js';
import type { BlindSpots } from '../../../evidence/blind-spots.js';

/** A slot in which a rule may be broken, where and which. */
export interface Suspicion {
  readonly slot: number;
  readonly line: number;
  readonly rule: string;
  /** The rule matters for safety. */
  readonly isSerious: boolean;
  /** No blind spot can explain the slot's events, so it was not monitored any further. */
  readonly isViolation: boolean;
  /** Equal for slots that had the same findings in the same states; 0 if no finding can be unresolved. */
  readonly history: number;
  /** False if it may turn out to be nothing. */
  readonly isCertain: boolean;
  /** How many epochs were known by then. */
  readonly epochs: number;
}

/** Bounds of what is kept in memory. */
export const LOG_LIMITS = {
  slots: 10_000_000,
  shapes: 1_000_000,
  broad: 5_000_000,
  proposed: 5_000_000,
  suspicions: 100_000,
  epochs: 10_000,
  quorums: 500_000,
} as const;

/** What to do with a log of which too much must be kept. */
export const CUT_HINT =
  'cut the log, and let "since" in the header of the second part say from which slot on it is whole: spec/evidence.md, "Cutting a long log"';

export interface LogOptions {
  /** Without them, the log is taken to have none. */
  readonly spots?: BlindSpots | undefined;
  /** False: judges every event anew, which is slow. For tests. */
  readonly remember?: boolean;
  /** False: tells each slot of every event that is of many, which is slow. For tests. */
  readonly quiet?: boolean;
  /** So many idle ballots are kept at hand in each state; Infinity: all, which is slow. For tests. */
  readonly ballots?: number;
  /** True: what is wrong is known at once (at-once.ts), not only at the end. */
  readonly eager?: boolean;
  /** Of logs of one decision by the same nodes, read one after the other: the states that were met before. */
  readonly shared?: KnownShapes<Shape>;
}
