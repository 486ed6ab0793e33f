/**
 * Defines which values are chosen (voted for by a quorum) and which values a learner believes to be
 * decided. The model has no learner steps: a learner's decisions are computed from the messages
 * sent so far.
 */

import { type History, votedFor } from './history.js';
import {
  type AcceptorSet,
  type ObservedVotes,
  type Quorums,
  includesQuorum,
  quorumsIn,
} from './quorum.js';
import type { Value, Vote } from './types.js';

/** All proposals and acceptor replies sent so far, with the quorums needed to interpret them. */
export interface MessageHistory {
  readonly accepts: readonly Vote[];
  readonly histories: readonly History[];
  readonly quorums: Quorums;
}

/**
 * An upper bound on value indices, used to pack a ballot and a value into one exact numeric key.
 */
const MAX_VALUES = 2 ** 22;

/** A vote and the set of acceptors that cast it. */
export interface Tally {
  readonly vote: Vote;
  readonly voters: AcceptorSet;
}

/** Returns each distinct vote with the set of acceptors that cast it. */
export function tally({ histories }: Pick<ObservedVotes, 'histories'>): Tally[] {
  const tallies = new Map<number, { readonly vote: Vote; voters: AcceptorSet }>();
  histories.forEach(({ votes }, acceptor) => {
    for (const vote of votes) {
      const key = vote.ballot * MAX_VALUES + vote.value;
      const existingTally = tallies.get(key);
      if (existingTally === undefined) tallies.set(key, { vote, voters: 1 << acceptor });
      else existingTally.voters |= 1 << acceptor;
    }
  });
  return [...tallies.values()];
}

/** Returns the distinct votes cast by any acceptor. */
export const votesCast = (messages: Pick<MessageHistory, 'histories'>): Vote[] =>
  tally(messages).map(({ vote }) => vote);

/** The acceptors that cast this vote. */
export const votersOf = (
  { histories }: Pick<MessageHistory, 'histories'>,
  { ballot, value }: Vote,
): number[] =>
  histories.flatMap((history, acceptor) => (votedFor(history, ballot, value) ? [acceptor] : []));

/** ChosenAt(b, v) of Voting.tla: returns the votes cast by a phase 2 quorum. */
export const chosenVotes = (messages: MessageHistory): Vote[] =>
  tally(messages)
    .filter(({ vote, voters }) =>
      includesQuorum(
        (
          messages.quorums.inForce?.(messages, vote.value) ??
          quorumsIn(messages.quorums, vote.ballot)
        ).phase2,
        voters,
      ),
    )
    .map(({ vote }) => vote);

/**
 * Returns the distinct values chosen in any ballot, in ascending order (`chosen` in Voting.tla).
 */
export const chosenValues = (messages: MessageHistory): Value[] =>
  distinct(chosenVotes(messages).map((vote) => vote.value));

/**
 * Returns the values that some learner may consider decided. A correct learner returns the chosen
 * values.
 */
export type Learner = (messages: MessageHistory) => readonly Value[];

export const referenceLearner: Learner = (messages) => chosenValues(messages);

export const distinct = (values: Iterable<Value>): Value[] =>
  [...new Set(values)].sort((a, b) => a - b);
