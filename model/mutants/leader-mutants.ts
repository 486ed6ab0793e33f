/**
 * Deliberately buggy variants (mutants) of the leader, the quorums and the learner. Their ids start
 * with P, Q and L respectively.
 */

import { without } from '../guard.js';
import { highestVote } from '../history.js';
import {
  type Adopts,
  type IsQuorum,
  type Leader,
  acceptGuard,
  adoptsHighest,
  promisesForBallot,
  quorumOfPhase1,
  referenceLeader,
  reportedVotes,
  someQuorumAdopts,
} from '../leader.js';
import {
  type Learner,
  type MessageHistory,
  chosenValues,
  chosenVotes,
  distinct,
  votesCast,
} from '../learner.js';
import { flexible, includesQuorum, setOf } from '../quorum.js';
import type { Ballot, PromiseMessage, Value } from '../types.js';
import type { Mutant } from './mutant.js';

const leaderMutant = (
  id: string,
  title: string,
  rule: string,
  leader: Partial<Leader>,
): Mutant => ({
  id,
  role: 'leader',
  title,
  breaks: 'agreement',
  rule,
  leader: { ...referenceLeader, ...leader },
});

const leaderAdopting = (adopts: Adopts): Partial<Leader> => ({
  mayAccept: acceptGuard(quorumOfPhase1, (context) =>
    someQuorumAdopts(context, quorumOfPhase1, adopts),
  ),
});

const adoptsFromOnePromise: Adopts = (promises, value) =>
  promises.some(({ vote }) => vote === null || vote.value === value);

const adoptsAnyReported: Adopts = (promises, value) => {
  const votes = reportedVotes(promises);
  return votes.length === 0 || votes.some((vote) => vote.value === value);
};

const adoptsMostFrequent: Adopts = (promises, value) => {
  const count = (candidate: Value): number =>
    reportedVotes(promises).filter((vote) => vote.value === candidate).length;
  return reportedVotes(promises).every((vote) => count(vote.value) <= count(value));
};

/**
 * Mutant P6: the leader writes ballots 1, 2, 3, ... as 9, 10, 11, ... and compares them as strings,
 * so the lowest ballot sorts highest.
 */
const highestAsString: Adopts = (promises, value) => {
  const votes = reportedVotes(promises);
  const ballotString = (ballot: Ballot): string => String(ballot + 8);
  const highestBallotString = votes.reduce(
    (highestSoFar, vote) =>
      ballotString(vote.ballot) > highestSoFar ? ballotString(vote.ballot) : highestSoFar,
    '',
  );
  return (
    votes.length === 0 ||
    votes.some((vote) => ballotString(vote.ballot) === highestBallotString && vote.value === value)
  );
};

const ignoresLowestBallot: Adopts = (promises, value, ballot) =>
  adoptsHighest(
    promises.map((promise) => (promise.vote?.ballot === 1 ? { ...promise, vote: null } : promise)),
    value,
    ballot,
  );

const duplicatesCount: IsQuorum = (acceptors) => acceptors.length > 0;

const emptyPromise = (ballot: Ballot): PromiseMessage => ({ kind: 'promise', ballot, vote: null });

const leaderSkippingPhase1 = (shouldSkipPhase1: (ballot: Ballot) => boolean): Leader => {
  const referenceGuard = referenceLeader.mayAccept;
  const skippedConjuncts = [
    'ballot-opened',
    'accept-has-quorum',
    'accept-takes-highest-vote',
  ] as const;
  const relaxedGuard = Object.fromEntries(
    skippedConjuncts.map((name) => [
      name,
      {
        ...referenceGuard[name]!,
        holds: (context: Parameters<(typeof referenceGuard)[string]['holds']>[0]) =>
          shouldSkipPhase1(context.ballot) || referenceGuard[name]!.holds(context),
      },
    ]),
  );
  return { ...referenceLeader, mayAccept: { ...referenceGuard, ...relaxedGuard } };
};

export const LEADER_MUTANTS: readonly Mutant[] = [
  leaderMutant('P1', 'the leader ignores the reported votes', 'accept-takes-highest-vote', {
    mayAccept: without(referenceLeader.mayAccept, 'accept-takes-highest-vote'),
  }),
  leaderMutant(
    'P2',
    'the leader reads only the first or the last promise',
    'accept-takes-highest-vote',
    leaderAdopting(adoptsFromOnePromise),
  ),
  leaderMutant(
    'P3',
    'the leader adopts any reported vote instead of the highest',
    'accept-takes-highest-vote',
    leaderAdopting(adoptsAnyReported),
  ),
  leaderMutant(
    'P4',
    'the leader adopts the most frequently reported value',
    'accept-takes-highest-vote',
    leaderAdopting(adoptsMostFrequent),
  ),
  leaderMutant(
    'P6',
    'the leader compares ballots as strings ("10" < "9")',
    'accept-takes-highest-vote',
    leaderAdopting(highestAsString),
  ),
  leaderMutant('P8', 'the leader counts promises for a lower ballot', 'accept-has-quorum', {
    hears: (messages, ballot) => messages.promises.filter((promise) => promise.ballot <= ballot),
  }),
  leaderMutant(
    'P9',
    'the leader skips phase 1 in a ballot that is not the lowest',
    'accept-has-quorum',
    leaderSkippingPhase1(() => true),
  ),
  leaderMutant('P10', 'the leader reuses a ballot after a restart', 'one-value-per-ballot', {
    mayAccept: without(referenceLeader.mayAccept, 'one-value-per-ballot'),
  }),
  leaderMutant(
    'P11',
    'the leader counts a nack as a promise with no vote',
    'accept-takes-highest-vote',
    {
      hearsNacks: true,
      hears: (messages, ballot) => [
        ...promisesForBallot(messages, ballot),
        ...(messages.nacks.includes(ballot) ? [emptyPromise(ballot)] : []),
      ],
    },
  ),
  leaderMutant('P12', 'the leader counts the same promise twice', 'accept-has-quorum', {
    mayAccept: acceptGuard(duplicatesCount, (context) =>
      someQuorumAdopts(context, duplicatesCount, adoptsHighest),
    ),
  }),
  leaderMutant(
    'P14',
    'the leader mistakes a vote in the lowest ballot for "no vote"',
    'accept-takes-highest-vote',
    leaderAdopting(ignoresLowestBallot),
  ),
];

export const LOWEST_BALLOT_WITHOUT_PHASE1 = leaderSkippingPhase1((ballot) => ballot === 1);

export const QUORUM_MUTANTS: readonly Mutant[] = [
  {
    id: 'Q1',
    role: 'quorum',
    title: 'phase 1 needs only floor(N/2) acceptors',
    breaks: 'agreement',
    rule: 'quorums-intersect',
    quorums: (n) => flexible(n, Math.max(1, Math.floor(n / 2)), Math.floor(n / 2) + 1),
  },
  {
    id: 'Q3',
    role: 'quorum',
    title: 'the flexible quorums of phase 1 and phase 2 do not intersect',
    breaks: 'agreement',
    rule: 'quorums-intersect',
    quorums: (n) => flexible(n, Math.ceil(n / 2), Math.max(1, Math.floor(n / 2))),
  },
];

const learnerMutant = (id: string, title: string, learner: Learner): Mutant => ({
  id,
  role: 'learner',
  title,
  breaks: 'agreement',
  rule: 'decision-has-quorum',
  learner,
});

const oneVoteIsEnough: Learner = (messages) =>
  distinct(votesCast(messages).map((vote) => vote.value));

const holdsForQuorum = (
  messages: MessageHistory,
  predicate: (history: MessageHistory['histories'][number]) => boolean,
): boolean =>
  includesQuorum(
    messages.quorums.phase2,
    setOf(
      messages.histories.flatMap((history, acceptor) => (predicate(history) ? [acceptor] : [])),
    ),
  );

const countsAcrossBallots: Learner = (messages) =>
  oneVoteIsEnough(messages).filter((value) =>
    holdsForQuorum(messages, (history) => history.votes.some((vote) => vote.value === value)),
  );

/**
 * Mutant L4: the learner treats a value as decided if a quorum reports it in the promises of a
 * ballot that reached phase 2.
 */
const decidesFromPromises: Learner = (messages) => {
  const ballots = distinct(messages.accepts.map((proposal) => proposal.ballot));
  const isReportedByQuorum = (value: Value): boolean =>
    ballots.some((ballot) =>
      holdsForQuorum(messages, (history) =>
        history.promises.some(
          (promise) => promise.ballot === ballot && promise.vote?.value === value,
        ),
      ),
    );
  return distinct([
    ...chosenValues(messages),
    ...oneVoteIsEnough(messages).filter(isReportedByQuorum),
  ]);
};

/**
 * Mutant L5: the leader also counts acknowledgements from lower ballots toward the quorum for its
 * own proposal.
 */
const countsAnyAcknowledgement: Learner = (messages) =>
  distinct(
    messages.accepts
      .filter((proposal) =>
        holdsForQuorum(messages, (history) =>
          history.votes.some((vote) => vote.ballot <= proposal.ballot),
        ),
      )
      .map((proposal) => proposal.value),
  );

/**
 * Mutant L6: on hearing that a ballot is chosen, a node decides the value of its own last vote,
 * even if that vote is from another ballot.
 */
const decidesStaleValue: Learner = (messages) =>
  distinct([
    ...chosenValues(messages),
    ...(chosenVotes(messages).length > 0
      ? messages.histories.flatMap((history) => highestVote(history)?.value ?? [])
      : []),
  ]);

export const LEARNER_MUTANTS: readonly Mutant[] = [
  learnerMutant(
    'L1',
    'the learner decides on a single vote, or counts one vote twice',
    oneVoteIsEnough,
  ),
  learnerMutant('L2', 'the learner adds up votes for a value across ballots', countsAcrossBallots),
  learnerMutant(
    'L4',
    'the learner decides a value because a majority of promises report it',
    decidesFromPromises,
  ),
  learnerMutant(
    'L5',
    'the learner counts acknowledgements without checking their ballot',
    countsAnyAcknowledgement,
  ),
  learnerMutant('L6', 'a node applies "commit b" to a stale local value', decidesStaleValue),
  learnerMutant(
    'L7',
    'the learner decides on the accept message, without waiting for votes',
    (messages) => distinct(messages.accepts.map((proposal) => proposal.value)),
  ),
];
