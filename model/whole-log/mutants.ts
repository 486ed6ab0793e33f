/**
 * Deliberately buggy variants of the Raft-like (whole-log) model. Each disables one rule and is
 * named after that rule's id.
 */

import type { WholeBounds } from './cluster.js';

export type WholeLogMutantId = NonNullable<WholeBounds['without']>;

export interface WholeLogMutant {
  readonly id: WholeLogMutantId;
  readonly role: 'acceptor' | 'leader' | 'learner';
  readonly title: string;
  /**
   * The number of ballots and the maximum log length needed to trigger the bug with three
   * acceptors.
   */
  readonly ballots: number;
  readonly length: number;
  /** The stamp with which these bounds trigger the bug, if it is not `entry`. */
  readonly stamp?: WholeBounds['stamp'];
}

export const WHOLE_LOG_MUTANTS: readonly WholeLogMutant[] = [
  {
    id: 'leader-has-quorum',
    role: 'leader',
    title: 'a node leads without promises from a quorum',
    ballots: 2,
    length: 1,
  },
  {
    id: 'vote-keeps-promise',
    role: 'acceptor',
    title:
      'the acceptor votes below its promise, because its view is not ' +
      'durable or its report predates the promise',
    ballots: 2,
    length: 1,
  },
  {
    id: 'adopts-most-up-to-date',
    role: 'leader',
    title: 'the new leader adopts any reported log instead of the most up-to-date one',
    ballots: 2,
    length: 1,
  },
  {
    id: 'vote-keeps-log',
    role: 'acceptor',
    title: 'a delayed message truncates entries that the acceptor has since voted for',
    ballots: 2,
    length: 1,
  },
  {
    id: 'vote-cuts-stale-tail',
    role: 'acceptor',
    title: 'the acceptor overwrites conflicting entries but keeps the older entries behind them',
    ballots: 3,
    length: 1,
    stamp: 'history',
  },
  {
    id: 'chosen-has-votes',
    role: 'learner',
    title:
      'the leader counts replicas of entries from older ballots as ' +
      'votes (Figure 8 of the Raft paper)',
    ballots: 4,
    length: 1,
  },
];
