/**
 * A node that keeps one replicated log for all its roles also writes entries to it for which it does
 * not vote: decisions that it fetches, and what the promises for its own ballot report. Such a
 * *stored entry* is exempt from the rules for votes, and counts toward no quorum. Fast Paxos and
 * registers have none. substitute-reports.slow.test.ts model-checks these guards.
 */

import type { Guard } from '../guard.js';
import { type Ballot, type Value, type Vote, NO_BALLOT, sameVote, showVote } from '../types.js';

/** The node stores the value v under ballot c. */
export interface EntryContext {
  readonly entry: Vote;
  /** The node's highest vote. */
  readonly vote: Vote | null;
}

/** A decided value is the only one that a leader can need, so its ballot does not matter. */
export const storesDecision: Guard<{ readonly entry: Vote; readonly decided: readonly Value[] }> = {
  'value-is-decided': {
    formula: 'some node has decided v',
    holds: ({ entry, decided }) => decided.includes(entry.value),
    numbers: ({ entry }, names) => `no node has decided ${names.value(entry.value)}`,
  },
};

/** A candidate may merge the reports that it receives into its own log. */
export const storesReport: Guard<EntryContext & { readonly reports: readonly Vote[] }> = {
  'entry-was-reported': {
    formula: 'a promise to this node has reported v in ballot c',
    holds: ({ entry, reports }) => reports.some((report) => sameVote(report, entry)),
    numbers: ({ entry }, names) => `no promise has reported ${showVote(entry, names)}`,
  },
  // Agreement does not need this condition as long as every report meets `showsStoredEntry`. It
  // exposes a node that overwrites a higher vote, before a promise shows the loss.
  'entry-is-above-vote': {
    formula: "c > the ballot of the node's highest vote",
    holds: ({ entry, vote }) => entry.ballot > (vote?.ballot ?? NO_BALLOT),
    numbers: ({ vote }, names) => `the entry would replace ${showVote(vote, names)}`,
  },
};

/**
 * A node may report or recover a stored entry in place of its vote. `chosenIn` is the lowest ballot
 * in which v is chosen, or Infinity. Every vote from there on is for v, so the entry stands for it.
 */
export const showsStoredEntry: Guard<EntryContext & { readonly chosenIn: Ballot }> = {
  'entry-hides-no-vote': {
    formula: 'the node has no vote above c, or v is chosen in c or a lower ballot',
    holds: ({ entry, vote, chosenIn }) =>
      entry.ballot >= Math.min(vote?.ballot ?? NO_BALLOT, chosenIn),
    numbers: ({ vote }, names) => `the entry hides ${showVote(vote, names)}`,
  },
};
