/** Bugs in the deletion of a register's key. Each changes one condition of `mayDeleteVote`. */

import { type Guard, without } from '../guard.js';
import { type DeletionContext, laggingAcceptors, mayDeleteVote } from './guard.js';

export interface DeletionMutant {
  readonly id: string;
  readonly title: string;
  /** The number of ballots that exposes the bug. */
  readonly ballots: number;
  readonly mayDelete: Guard<DeletionContext>;
}

export const DELETION_MUTANTS: readonly DeletionMutant[] = [
  {
    id: 'C6',
    title: 'the tombstone is deleted once a majority holds it',
    ballots: 3,
    mayDelete: {
      ...mayDeleteVote,
      'tombstone-is-everywhere': {
        ...mayDeleteVote['tombstone-is-everywhere']!,
        holds: (context) => 2 * laggingAcceptors(context).length < context.acceptors.length,
      },
    },
  },
  {
    id: 'C7',
    title: 'the promise is deleted with the tombstone, so a delayed accept restores the old value',
    ballots: 3,
    mayDelete: without(mayDeleteVote, 'deletion-keeps-promise'),
  },
  {
    id: 'C8',
    title: 'a vote is deleted although its value is not the initial value',
    ballots: 2,
    mayDelete: without(mayDeleteVote, 'vote-is-tombstone'),
  },
];
