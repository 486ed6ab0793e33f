/**
 * When an acceptor of a register may delete its vote. The acceptor then reports no vote, which
 * leaders read as the initial value from before all ballots, so no older value may outrank it.
 */

import type { Guard } from '../guard.js';
import { type Ballot, NO_BALLOT } from '../types.js';

/** A promise for `ballot` that reported a value, not a tombstone, from ballot `reported`. */
export interface ValueReport {
  readonly ballot: Ballot;
  readonly reported: Ballot;
}

export interface AcceptorView {
  /** The highest ballot that the acceptor promised or voted in. */
  readonly promised: Ballot;
  /** The ballot of its highest vote, or NO_BALLOT if that is a tombstone or there is none. */
  readonly valueBallot: Ballot;
  /** Its reports to the leaders that have not proposed yet. */
  readonly pendingReports: readonly ValueReport[];
}

export interface DeletionContext {
  /** The ballot of the vote that is deleted, and whether its value is the initial value. */
  readonly ballot: Ballot;
  readonly isTombstone: boolean;
  /** The promise of the deleting acceptor, before and after the deletion. */
  readonly promised: Ballot;
  readonly keptPromise: Ballot;
  /** The highest ballot below `ballot` that has proposed, or may yet propose, another value. */
  readonly lastValueBallot: Ballot;
  readonly acceptors: readonly AcceptorView[];
}

/** Returns the acceptors through which a leader could still find a value below the tombstone. */
export function laggingAcceptors(context: DeletionContext): number[] {
  const isOlder = (ballot: Ballot): boolean => ballot !== NO_BALLOT && ballot < context.ballot;
  return context.acceptors.flatMap(({ promised, valueBallot, pendingReports }, acceptor) =>
    isOlder(valueBallot) ||
    (isOlder(context.lastValueBallot) && promised <= context.lastValueBallot) ||
    pendingReports.some(
      ({ ballot, reported }) =>
        isOlder(reported) && ballot > context.ballot && ballot >= context.promised,
    )
      ? [acceptor]
      : [],
  );
}

/** The exception to `restart-remembers` and `promise-reports-highest-vote` for registers. */
export const mayDeleteVote: Guard<DeletionContext> = {
  'vote-is-tombstone': {
    formula: 'the deleted vote is for the initial value',
    holds: ({ isTombstone }) => isTombstone,
    numbers: () => 'only a vote for the initial value may be deleted',
  },
  'deletion-keeps-promise': {
    formula: 'the acceptor keeps its promise',
    holds: ({ promised, keptPromise }) => keptPromise >= promised,
    numbers: ({ promised }, names) =>
      `a deletion must keep the promise for ballot ${names.ballot(promised)}`,
  },
  'tombstone-is-everywhere': {
    formula: 'no acceptor holds, can vote for or has just reported a value below the tombstone',
    holds: (context) => laggingAcceptors(context).length === 0,
    numbers: (context, names) =>
      `the tombstone of ballot ${names.ballot(context.ballot)} was deleted while ` +
      `${laggingAcceptors(context).map(names.acceptor).join(', ')} could still supply an older value`,
  },
};
