/** Replicated logs of the `whole-log` profile, as the list of their entries' ballots. */
import type { LogEnd } from './log.js';

export type Entries = readonly number[];

export const endOf = (entries: Entries): LogEnd => [entries.at(-1) ?? 0, entries.length];

export const isAhead = (one: LogEnd, other: LogEnd): boolean =>
  (one[0] - other[0] || one[1] - other[1]) > 0;

export const isPrefix = (prefix: Entries, entries: Entries): boolean =>
  prefix.every((ballot, index) => entries[index] === ballot);

/** The `log` field of a `restart`: where each ballot's entries end. */
export const ballotEnds = (entries: Entries): LogEnd[] =>
  entries.flatMap((ballot, index) => (entries[index + 1] === ballot ? [] : [[ballot, index + 1]]));
