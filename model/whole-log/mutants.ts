/** Whole-log mutants. Each disables one rule and uses that rule's id as its own. */
import type { WholeBounds } from './cluster.js';

export type WholeLogMutantId = NonNullable<WholeBounds['without']>;

export interface WholeLogMutant {
  readonly id: WholeLogMutantId;
  readonly title: string;
  /** The bounds (`ballots` and `length`) that expose the mutant with three acceptors. */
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
