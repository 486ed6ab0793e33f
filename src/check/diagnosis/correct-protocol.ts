/**
 * Builds the protocol model that is used to test whether a rule violation can lead to disagreement.
 * The model may start in a faulty state, but every node behaves correctly from then on.
 */
import type { AcceptorMachine, AcceptorState } from '../../../model/acceptor.js';
import { acceptorMachine, mayVote, referenceParts } from '../../../model/acceptor.js';
import { fastAcceptor, fastLeader } from '../../../model/fast.js';
import type { Leader, ProposalContext } from '../../../model/leader.js';
import { referenceLeader, adoptionCases } from '../../../model/leader.js';
import { chosenValues, distinct } from '../../../model/learner.js';
import type { Quorums } from '../../../model/quorum.js';
import type { Synod } from '../../../model/synod.js';
import { synod } from '../../../model/synod.js';
import type { Ballot, Value } from '../../../model/types.js';
import { NO_BALLOT, sameVote } from '../../../model/types.js';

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
  /**
   * The ballots that a restarted leader prepared again after forgetting its proposal. The leader
   * may propose one more time in each of these ballots.
   */
  readonly reopenedBallots?: readonly Ballot[];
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

/**
 * Returns true if the value is the highest vote that some quorum reports, so that the leader has no
 * choice.
 */
const mustAdopt = (context: ProposalContext): boolean =>
  [...adoptionCases(context)].some(
    ({ highest, quiet, reporters }) =>
      highest !== NO_BALLOT &&
      context.quorums.phase1.some(
        (quorum) => (quorum & quiet) === quorum && (quorum & reporters) !== 0,
      ),
  );

function createCorrectLeader({
  reopenedBallots = [],
  unrequestedValues = [],
  quorums,
  bounds,
}: ContinuationOptions): Leader {
  const leader = quorums.fast === undefined ? referenceLeader : fastLeader(bounds.values);
  if (reopenedBallots.length + unrequestedValues.length === 0) return leader;
  const { 'one-value-per-ballot': oneValueRule, ...otherRules } = leader.mayAccept;
  return {
    ...leader,
    mayAccept: {
      ...otherRules,
      // The relaxed rule needs a different name, because the model checker assumes that a leader
      // with a rule named 'one-value-per-ballot' never proposes twice in a ballot.
      ...(reopenedBallots.length === 0
        ? { 'one-value-per-ballot': oneValueRule! }
        : {
            'one-value-each-time': {
              ...oneValueRule!,
              holds: (context) =>
                oneValueRule!.holds(context) ||
                (reopenedBallots.includes(context.ballot) && context.proposed.length === 1),
            },
          }),
      'put-forward': {
        formula:
          'a client requested v, or v is the value of the highest vote that a quorum reports',
        holds: (context) => !unrequestedValues.includes(context.value) || mustAdopt(context),
        numbers: ({ value }, names) => `no client requested ${names.value(value)}`,
      },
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
