/**
 * Defines a playback: a run or trace as a sequence of display rows. The step list and the diagram
 * both render it.
 */
import { promisesOf } from '../../../model/properties/invariants.js';
import type { Cluster, Synod } from '../../../model/synod.js';
import type { Ballot, Names, Value } from '../../../model/words.js';

/**
 * The glyph of a step. Prepares and promises are rings, accepts are discs, and votes are squares.
 */
export type Shape =
  'prepare' | 'promise' | 'accept' | 'vote' | 'refusal' | 'crash' | 'act' | 'loss' | 'other';

export interface Lane {
  readonly id: string;
  readonly role: 'leader' | 'acceptor' | 'learner' | 'client';
}

export interface Row {
  /** The action in short form, such as `prepare(2) → a1`. */
  readonly head: string;
  /** The action's result in short form, such as `promises 2, no vote`. */
  readonly detail: string;
  /** The action and its result as one sentence, for the status line. */
  readonly sentence: string;
  /** Sentences about the values that this step makes chosen or decided. */
  readonly news: readonly string[];
  readonly shape: Shape;
  readonly lane: number;
  readonly ballot: Ballot | null;
  readonly value: Value | null;
  /** The indexes of the earlier rows whose messages caused this step. */
  readonly from: readonly number[];
  /**
   * The properties that this step is the first to violate, or the rules that a trace event
   * violates.
   */
  readonly breaks: readonly string[];
}

export const NOTHING_SAID = 'nothing is said yet';

/** A run or trace prepared for display. `clusterAt(n)` returns the state after n rows. */
export interface Story {
  readonly protocol: Synod;
  readonly names: Names;
  readonly lanes: readonly Lane[];
  readonly rows: readonly Row[];
  /** The description of the initial state. */
  readonly start: string;
  /**
   * The violations that already exist in the initial state, such as quorums that do not intersect.
   */
  readonly brokenAtStart: readonly string[];
  readonly clusterAt: (cursor: number) => Cluster;
}

/** Returns, for each row, the indexes of the later rows that it caused. */
export function followersOf(rows: readonly Row[]): number[][] {
  const followers: number[][] = rows.map(() => []);
  rows.forEach(({ from }, rowIndex) => from.forEach((cause) => followers[cause]!.push(rowIndex)));
  return followers;
}

/**
 * Returns the violations up to the cursor in order of occurrence. Step 0 means the initial state.
 */
export const brokenUpTo = (
  { brokenAtStart, rows }: Pick<Story, 'brokenAtStart' | 'rows'>,
  cursor: number,
): { readonly name: string; readonly step: number }[] => [
  ...brokenAtStart.map((name) => ({ name, step: 0 })),
  ...rows
    .slice(0, cursor)
    .flatMap(({ breaks }, rowIndex) => breaks.map((name) => ({ name, step: rowIndex + 1 }))),
];

/**
 * Returns the part of a playback that a lesson shows before its answer. It omits unseen rows, wrong
 * learner decisions, and every violation except a second chosen value or a lost update.
 */
export function toldUpTo(playback: Story, seenSteps: number): Story {
  const isChosenOutcome = (outcome: string): boolean => outcome.includes(' is chosen');
  const rows = playback.rows.slice(0, seenSteps).map((row) => ({
    ...row,
    news: row.news.filter(isChosenOutcome),
    breaks: row.news.some(isChosenOutcome)
      ? row.breaks.filter((name) => name === promisesOf(playback.protocol).at(-1))
      : [],
  }));
  return { ...playback, brokenAtStart: [], rows };
}
