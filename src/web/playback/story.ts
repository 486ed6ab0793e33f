/**
 * What the page tells of a run, row by row: the list of steps and the diagram are two pictures of this.
 *
 * In this folder run.ts tells a run of the model so, and trace.ts somebody's trace (trace-file.ts). table.ts is the table
 * of ballots after a row, focus.ts what of it the row is about.
 */
import { promisesOf } from '../../../model/properties/invariants.js';
import type { Cluster, Synod } from '../../../model/synod.js';
import type { Ballot, Names, Value } from '../../../model/words.js';

/** Ring: prepare and promise; disc: accept; square: vote; the others have glyphs of their own. */
export type Shape =
  'prepare' | 'promise' | 'accept' | 'vote' | 'refusal' | 'crash' | 'act' | 'loss' | 'other';

export interface Lane {
  readonly id: string;
  readonly role: 'leader' | 'acceptor' | 'learner' | 'client';
}

export interface Row {
  /** What happens: `prepare(2) → a1`. */
  readonly head: string;
  /** What comes of it: `promises ballot 2, reports no vote`. */
  readonly detail: string;
  /** Both as a sentence, for the status line. */
  readonly sentence: string;
  /** What is chosen or decided by it. */
  readonly news: readonly string[];
  readonly shape: Shape;
  readonly lane: number;
  readonly ballot: Ballot | null;
  readonly value: Value | null;
  /** Rows above that it follows from, by messages. */
  readonly from: readonly number[];
  /** Properties, or rules, that it is the first to break. */
  readonly breaks: readonly string[];
}

export const NOTHING_SAID = 'nothing is said yet';

/** The state after so many rows is `clusterAt(rows)`. */
export interface Story {
  readonly protocol: Synod;
  readonly names: Names;
  readonly lanes: readonly Lane[];
  readonly rows: readonly Row[];
  /** What there is before the first row. */
  readonly start: string;
  /** What is broken there already, whatever is done: quorums that do not meet, say. */
  readonly brokenAtStart: readonly string[];
  readonly clusterAt: (cursor: number) => Cluster;
}

/** For each row the rows below that follow from it. */
export function followersOf(rows: readonly Row[]): number[][] {
  const followers: number[][] = rows.map(() => []);
  rows.forEach(({ from }, at) => from.forEach((cause) => followers[cause]!.push(at)));
  return followers;
}

/** What is broken after so many rows, in the order in which it broke; at 0 from the start. */
export const brokenUpTo = (
  { brokenAtStart, rows }: Pick<Story, 'brokenAtStart' | 'rows'>,
  cursor: number,
): { readonly name: string; readonly at: number }[] => [
  ...brokenAtStart.map((name) => ({ name, at: 0 })),
  ...rows
    .slice(0, cursor)
    .flatMap(({ breaks }, at) => breaks.map((name) => ({ name, at: at + 1 }))),
];

/** The story as far as a lesson has told it: without the rows to come; of what breaks only that two values are chosen, or an update lost; and not what a learner wrongly believes. */
export function toldUpTo(story: Story, seen: number): Story {
  const isPlain = (news: string): boolean => news.includes(' is chosen');
  const rows = story.rows.slice(0, seen).map((row) => ({
    ...row,
    news: row.news.filter(isPlain),
    breaks: row.news.some(isPlain)
      ? row.breaks.filter((name) => name === promisesOf(story.protocol).at(-1))
      : [],
  }));
  return { ...story, brokenAtStart: [], rows };
}
