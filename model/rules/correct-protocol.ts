/**
 * Builds the protocol model that is used to test whether a rule violation can lead to disagreement.
 * The model may start in a faulty state, but every node behaves correctly from then on.
 */

import {
  type AcceptorMachine,
  type AcceptorState,
  acceptorMachine,
  mayVote,
  referenceParts,
} from '../acceptor.js';
import { fastAcceptor, fastLeader } from '../fast.js';
import { type Leader, referenceLeader } from '../leader.js';
import { chosenValues, distinct } from '../learner.js';
import type { Quorums } from '../quorum.js';
import { type Synod, synod } from '../synod.js';
import { type Value, sameVote } from '../types.js';
import { mustAdopt, proposesRequestedValue } from './requested-values.js';

/** The size of the model in which a counterexample is searched for. */
export interface SearchBounds {
  readonly acceptors: number;
  readonly ballots: number;
  readonly values: number;
}

export interface ContinuationOptions {
  readonly quorums: Quorums;
  readonly bounds: SearchBounds;
  /** Values that learners have already decided. */
  readonly decided: readonly Value[];
  /** Values that no client requested. A leader proposes one only if it must adopt it. */
  readonly unrequestedValues?: readonly Value[];
}

/**
 * The reference acceptor, plus a guard against voting for two values in one ballot. The guard is
 * needed because a faulty leader may have proposed two values before the search starts.
 */
const correctAcceptor: AcceptorMachine<AcceptorState> = acceptorMachine({
  ...referenceParts,
  mayVote: {
    ...mayVote,
    'one-vote-per-ballot': {
      formula: 'the acceptor voted for no value other than v in ballot b',
      holds: ({ state: { vote }, ballot, value }) =>
        vote?.ballot !== ballot || sameVote(vote, { ballot, value }),
      numbers: ({ state: { vote }, ballot, value }, names) =>
        `in ballot ${names.ballot(ballot)}, the acceptor voted for ` +
        `${vote === null ? 'nothing' : names.value(vote.value)} and now votes for ` +
        names.value(value),
    },
  },
});

function createCorrectLeader({
  unrequestedValues = [],
  quorums,
  bounds,
}: ContinuationOptions): Leader {
  const leader = quorums.fast === undefined ? referenceLeader : fastLeader(bounds.values);
  if (unrequestedValues.length === 0) return leader;
  return {
    ...leader,
    mayAccept: {
      ...leader.mayAccept,
      ...proposesRequestedValue((value) => !unrequestedValues.includes(value), mustAdopt),
    },
  };
}

export function createCorrectProtocol(options: ContinuationOptions): Synod {
  const { quorums, decided, bounds } = options;
  // Fast Paxos needs one extra value to represent the "any" proposal, which lets acceptors vote for
  // any client's value.
  return synod(
    bounds.acceptors,
    bounds.ballots,
    bounds.values + (quorums.fast === undefined ? 0 : 1),
    {
      quorums,
      leader: createCorrectLeader(options),
      machines: Array.from(
        { length: bounds.acceptors },
        () =>
          (quorums.fast === undefined
            ? correctAcceptor
            : fastAcceptor(bounds.values)) as AcceptorMachine,
      ),
      ...(quorums.fast !== undefined && { profile: 'fast' }),
      ...(decided.length > 0 && {
        learner: (messages) => distinct([...chosenValues(messages), ...decided]),
      }),
    },
  );
}
