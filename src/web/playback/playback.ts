/**
 * Defines a playback: a run or trace as a sequence of display rows. The step list and the diagram
 * both render it.
 */
import { safetyPropertyNames } from '../../../model/properties/invariants.js';
import type { Cluster, Synod } from '../../../model/synod.js';
import type { Ballot, Names, Value } from '../../../model/types.js';

/**
 * The glyph of a step. Prepares and promises are rings, accepts are discs, and votes are squares.
 */
export type GlyphShape =
  'prepare' | 'promise' | 'accept' | 'vote' | 'refusal' | 'crash' | 'act' | 'loss' | 'other';

export interface Lane {
  readonly id: string;
  readonly role: 'leader' | 'acceptor' | 'learner' | 'client';
}

export interface PlaybackRow {
  /** The action in short form, such as `prepare(2) → a1`. */
  readonly actionText: string;
  /** The action's result in short form, such as `promises 2, no vote`. */
  readonly resultText: string;
  /** The action and its result as one sentence, for the status line. */
  readonly sentence: string;
  /** Sentences about the values that this step makes chosen or decided. */
  readonly outcomes: readonly string[];
  readonly shape: GlyphShape;
  readonly lane: number;
  readonly ballot: Ballot | null;
  readonly value: Value | null;
  /** The indexes of the earlier rows whose messages caused this step. */
  readonly causes: readonly number[];
  /**
   * The properties that this step is the first to violate, or the rules that a trace event
   * violates.
   */
  readonly violations: readonly string[];
}

export const NO_MESSAGES_TEXT = 'nothing is said yet';

/** A run or trace prepared for display. `clusterAt(n)` returns the state after n rows. */
export interface Playback {
  readonly protocol: Synod;
  readonly names: Names;
  readonly lanes: readonly Lane[];
  readonly rows: readonly PlaybackRow[];
  /** The description of the initial state. */
  readonly startText: string;
  /**
   * The violations that already exist in the initial state, such as quorums that do not intersect.
   */
  readonly initialViolations: readonly string[];
  readonly clusterAt: (cursor: number) => Cluster;
}

/** Returns, for each row, the indexes of the later rows that it caused. */
export function followersOf(rows: readonly PlaybackRow[]): number[][] {
  const followers: number[][] = rows.map(() => []);
  rows.forEach(({ causes }, rowIndex) =>
    causes.forEach((cause) => followers[cause]!.push(rowIndex)),
  );
  return followers;
}

/**
 * Returns the violations up to the cursor in order of occurrence. Step 0 means the initial state.
 */
export const violationsUpTo = (
  { initialViolations, rows }: Pick<Playback, 'initialViolations' | 'rows'>,
  cursor: number,
): { readonly name: string; readonly step: number }[] => [
  ...initialViolations.map((name) => ({ name, step: 0 })),
  ...rows
    .slice(0, cursor)
    .flatMap(({ violations }, rowIndex) =>
      violations.map((name) => ({ name, step: rowIndex + 1 })),
    ),
];

/**
 * Returns the part of a playback that a lesson shows before its answer. It omits unseen rows, wrong
 * learner decisions, and every violation except a second chosen value or a lost update.
 */
export function withoutSpoilers(playback: Playback, seenSteps: number): Playback {
  const isChosenOutcome = (outcome: string): boolean => outcome.includes(' is chosen');
  const rows = playback.rows.slice(0, seenSteps).map((row) => ({
    ...row,
    outcomes: row.outcomes.filter(isChosenOutcome),
    violations: row.outcomes.some(isChosenOutcome)
      ? row.violations.filter((name) => name === safetyPropertyNames(playback.protocol).at(-1))
      : [],
  }));
  return { ...playback, initialViolations: [], rows };
}
