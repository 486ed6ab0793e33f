/** Hand-written learner variants. They differ in which votes they keep and how they count them. */

import type { NodeModule } from '../../src/drive/adapter/module/module.js';
import type { DriveReply } from '../../src/trace/wire/wire.js';
import type { NamedNodeModule } from './remembering.js';

interface Vote {
  readonly from: string;
  readonly ballot: number;
  readonly value: unknown;
}

/**
 * Returns true if the newest vote's value is decided, given the retained votes (newest last) and
 * the number of acceptors.
 */
type DecisionRule = (votes: readonly Vote[], newestVote: Vote, acceptorCount: number) => boolean;

const countVoters = (votes: readonly Vote[]): number => new Set(votes.map(({ from }) => from)).size;
const isMajority = (voterCount: number, acceptorCount: number): boolean =>
  voterCount * 2 > acceptorCount;
const votesInSameBallot = (votes: readonly Vote[], { ballot }: Vote): readonly Vote[] =>
  votes.filter((vote) => vote.ballot === ballot);

interface RetentionPolicy {
  /** Returns true if an old vote is retained when a new one arrives. */
  readonly shouldKeep?: (oldVote: Vote, newestVote: Vote) => boolean;
  /**
   * Returns a stored vote as the learner recovers it after a restart. Without this function, the
   * learner persists nothing.
   */
  readonly restore?: (vote: Vote) => Vote;
}

const learnerVariant = (
  id: string,
  title: string,
  isDecided: DecisionRule,
  { shouldKeep = () => true, restore }: RetentionPolicy = {},
): NamedNodeModule => ({
  id,
  title,
  module: (disks = new Map<string, readonly Vote[]>()): NodeModule => ({
    ...(restore && { capabilities: { crash: true }, disks: 'names' }),
    createLearner({ nodes, dir }) {
      let [votes, hasDecided]: [readonly Vote[], boolean] = [
        restore === undefined ? [] : (disks.get(dir) ?? []).map(restore),
        false,
      ];
      return {
        deliver(message: DriveReply, from) {
          if (message.kind !== 'accepted' || hasDecided) return [];
          const newestVote = { from, ballot: Number(message.ballot), value: message.value };
          votes = [...votes.filter((oldVote) => shouldKeep(oldVote, newestVote)), newestVote];
          if (restore !== undefined) disks.set(dir, votes);
          hasDecided = isDecided(votes, newestVote, nodes.length);
          return hasDecided ? [{ kind: 'decided', value: newestVote.value }] : [];
        },
      };
    },
  }),
});

const hasMajorityInBallot: DecisionRule = (votes, newestVote, acceptorCount) =>
  isMajority(countVoters(votesInSameBallot(votes, newestVote)), acceptorCount);
const FORGOTTEN_BALLOT = 0;
const duplicatedVotes = (votes: readonly Vote[]): readonly Vote[] =>
  votes.filter(
    (vote) =>
      votes.filter(({ from, ballot }) => from === vote.from && ballot === vote.ballot).length > 1,
  );

/** Learner variants that are all unsafe. */
export const UNSAFE_LEARNER_VARIANTS: readonly NamedNodeModule[] = [
  learnerVariant(
    'latest',
    "keeps each acceptor's latest vote, and counts equal values across ballots",
    (votes, { value }, acceptorCount) =>
      isMajority(countVoters(votes.filter((vote) => vote.value === value)), acceptorCount),
    { shouldKeep: (oldVote, { from }) => oldVote.from !== from },
  ),
  learnerVariant(
    'of-those-heard',
    'counts a majority among only the acceptors that it has heard from',
    (votes, newestVote) =>
      countVoters(votes) > 1 &&
      isMajority(countVoters(votesInSameBallot(votes, newestVote)), countVoters(votes)),
  ),
  learnerVariant(
    'tally-on-disk',
    'persists the number of votes but not the voters',
    hasMajorityInBallot,
    {
      restore: (vote) => ({ ...vote, from: `${vote.from}, before` }),
    },
  ),
  learnerVariant(
    'ballots-forgotten',
    'persists votes without their ballots',
    (votes, newestVote, acceptorCount) =>
      isMajority(
        countVoters(
          votes.filter(({ ballot }) => ballot === newestVote.ballot || ballot === FORGOTTEN_BALLOT),
        ),
        acceptorCount,
      ),
    { restore: (vote) => ({ ...vote, ballot: FORGOTTEN_BALLOT }) },
  ),
  learnerVariant(
    'prefix',
    'treats ballots as equal if one is a string prefix of the other',
    (votes, newestVote, acceptorCount) =>
      isMajority(
        countVoters(votes.filter(({ ballot }) => `${ballot}`.startsWith(`${newestVote.ballot}`))),
        acceptorCount,
      ),
  ),
  learnerVariant(
    'table',
    'indexes votes by ballot modulo 64, and never clears an entry',
    (votes, newestVote, acceptorCount) =>
      isMajority(
        countVoters(votes.filter(({ ballot }) => ballot % 64 === newestVote.ballot % 64)),
        acceptorCount,
      ),
  ),
  learnerVariant(
    'twice',
    'counts only duplicated votes, and counts equal values across ballots',
    (votes, { value }, acceptorCount) =>
      isMajority(
        countVoters(duplicatedVotes(votes).filter((vote) => vote.value === value)),
        acceptorCount,
      ),
  ),
];

/** Learner variants that are unusual but correct. */
export const CORRECT_LEARNER_VARIANTS: readonly NamedNodeModule[] = [
  learnerVariant('forgets-lower', 'forgets the votes of lower ballots', hasMajorityInBallot, {
    shouldKeep: (oldVote, { ballot }) => oldVote.ballot >= ballot,
  }),
  learnerVariant(
    'unanimous',
    'waits for votes from all acceptors',
    (votes, newestVote, acceptorCount) =>
      countVoters(votesInSameBallot(votes, newestVote)) === acceptorCount,
  ),
  learnerVariant('remembers', 'persists all votes', hasMajorityInBallot, {
    restore: (vote) => vote,
  }),
];
