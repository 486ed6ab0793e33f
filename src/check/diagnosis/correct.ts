/** A cluster in which everybody is correct from some state on, whatever was done before. */
import type { AcceptorMachine, AcceptorState } from '../../../model/acceptor.js';
import { acceptorMachine, mayVote, referenceParts } from '../../../model/acceptor.js';
import { fastAcceptor, fastLeader } from '../../../model/fast.js';
import type { Leader, ProposalContext } from '../../../model/leader.js';
import { referenceLeader, waysToAdopt } from '../../../model/leader.js';
import { chosenValues, distinct } from '../../../model/learner.js';
import type { Quorums } from '../../../model/quorum.js';
import type { Synod } from '../../../model/synod.js';
import { synod } from '../../../model/synod.js';
import type { Ballot, Value } from '../../../model/words.js';
import { NO_BALLOT, sameVote } from '../../../model/words.js';

/** The bounds within which a run is looked for. */
export interface Bounds {
  readonly acceptors: number;
  readonly ballots: number;
  readonly values: number;
}

export interface Circumstances {
  readonly quorums: Quorums;
  readonly bounds: Bounds;
  /** Values that learners believe in already. */
  readonly decided: readonly Value[];
  /** Ballots whose leader has begun them again, not knowing what it proposed in them: it may propose once more. */
  readonly begunAgain?: readonly Ballot[];
  /** Values that nobody put forward: a leader proposes them only if it must take them over. */
  readonly madeUp?: readonly Value[];
}

/** The reference relies on leaders that propose one value in a ballot. Here one may have proposed two, and still nobody votes for both. */
const acceptor: AcceptorMachine<AcceptorState> = acceptorMachine({
  ...referenceParts,
  mayVote: {
    ...mayVote,
    'one-vote-per-ballot': {
      formula: 'a voted for no other value in b',
      holds: ({ state: { vote }, ballot, value }) =>
        vote?.ballot !== ballot || sameVote(vote, { ballot, value }),
      numbers: ({ state: { vote }, ballot, value }, names) =>
        `in ballot ${names.ballot(ballot)}: ${vote === null ? 'nothing' : names.value(vote.value)} = ${names.value(value)}`,
    },
  },
});

/** The value is reported as the highest vote of some quorum: the leader has no choice. */
const mustAdopt = (context: ProposalContext): boolean =>
  [...waysToAdopt(context)].some(
    ({ highest, quiet, reporters }) =>
      highest !== NO_BALLOT &&
      context.quorums.phase1.some(
        (quorum) => (quorum & quiet) === quorum && (quorum & reporters) !== 0,
      ),
  );

function leaderOf({ begunAgain = [], madeUp = [], quorums, bounds }: Circumstances): Leader {
  const leader = quorums.fast === undefined ? referenceLeader : fastLeader(bounds.values);
  if (begunAgain.length + madeUp.length === 0) return leader;
  const { 'one-value-per-ballot': oneValue, ...others } = leader.mayAccept;
  return {
    ...leader,
    mayAccept: {
      ...others,
      // By another name: the explorer relies on leaders that have the rule of this one.
      ...(begunAgain.length === 0
        ? { 'one-value-per-ballot': oneValue! }
        : {
            'one-value-each-time': {
              ...oneValue!,
              holds: (context) =>
                oneValue!.holds(context) ||
                (begunAgain.includes(context.ballot) && context.proposed.length === 1),
            },
          }),
      'put-forward': {
        formula:
          'somebody put v forward, or it is the value of the highest vote that a quorum reports',
        holds: (context) => !madeUp.includes(context.value) || mustAdopt(context),
        numbers: ({ value }, names) => `nobody put ${names.value(value)} forward`,
      },
    },
  };
}

export function correctFrom(circumstances: Circumstances): Synod {
  const { quorums, decided, bounds } = circumstances;
  // The last value stands for "any".
  return synod(
    bounds.acceptors,
    bounds.ballots,
    bounds.values + (quorums.fast === undefined ? 0 : 1),
    {
      quorums,
      leader: leaderOf(circumstances),
      machines: Array.from(
        { length: bounds.acceptors },
        () =>
          (quorums.fast === undefined ? acceptor : fastAcceptor(bounds.values)) as AcceptorMachine,
      ),
      ...(quorums.fast !== undefined && { profile: 'fast' }),
      ...(decided.length > 0 && {
        learner: (said) => distinct([...chosenValues(said), ...decided]),
      }),
    },
  );
}
