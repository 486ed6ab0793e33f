/**
 * Deliberately buggy variants of the Raft-like (whole-log) model. Each disables one rule and is
 * named after that rule's id.
 */
import type { WholeBounds } from './cluster.js';

export type WholeLogMutantId = NonNullable<WholeBounds['without']>;

export interface WholeLogMutant {
  readonly id: WholeLogMutantId;
  readonly title: string;
  /**
   * The number of ballots and the maximum log length needed to trigger the bug with three
   * acceptors.
   */
  readonly ballots: number;
  readonly length: number;
}

export const WHOLE_LOG_MUTANTS: readonly WholeLogMutant[] = [
  {
    id: 'leader-has-quorum',
    title: 'leads without the promises of a quorum',
    ballots: 2,
    length: 1,
  },
  {
    id: 'vote-keeps-promise',
    title:
      'votes in a ballot below the one that it promised: a view that is not ' +
      'durable, or a report that is older than the promise',
    ballots: 2,
    length: 1,
  },
  {
    id: 'adopts-most-up-to-date',
    title: 'goes on from any log that was reported',
    ballots: 2,
    length: 1,
  },
  {
    id: 'vote-keeps-log',
    title: 'an old message cuts off what was voted for since',
    ballots: 2,
    length: 2,
  },
  {
    id: 'chosen-has-votes',
    title: 'counts copies of older entries as votes, as in figure 8 of the Raft paper',
    ballots: 4,
    length: 1,
  },
];
