/** Replicated logs of the `whole-log` profile, as the list of their entries' ballots. */

import type { LogEnd } from './log.js';

export type Entries = readonly number[];

export const endOf = (entries: Entries): LogEnd => [entries.at(-1) ?? 0, entries.length];

export const isAhead = (a: LogEnd, b: LogEnd): boolean => (a[0] - b[0] || a[1] - b[1]) > 0;

export const isPrefix = (prefix: Entries, entries: Entries): boolean =>
  prefix.every((ballot, index) => entries[index] === ballot);

/** Returns the `log` field of a `restart`: the position at which each ballot's entries end. */
export const ballotEnds = (entries: Entries): LogEnd[] =>
  entries.flatMap((ballot, index) => (entries[index + 1] === ballot ? [] : [[ballot, index + 1]]));
