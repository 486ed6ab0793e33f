/** Hand-written learner variants. They differ in which votes they keep and how they count them. */
import type { DriveReply } from '../../src/trace/wire/wire.js';
import type { NodeModule } from '../../src/drive/module/module.js';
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
type DecisionRule = (votes: readonly Vote[], newest: Vote, acceptors: number) => boolean;

const countVoters = (votes: readonly Vote[]): number => new Set(votes.map(({ from }) => from)).size;
const isMajority = (voters: number, acceptors: number): boolean => voters * 2 > acceptors;
const votesInSameBallot = (votes: readonly Vote[], { ballot }: Vote): readonly Vote[] =>
  votes.filter((vote) => vote.ballot === ballot);

interface RetentionPolicy {
  /** Returns true if an old vote is retained when a new one arrives. */
  readonly shouldKeep?: (oldVote: Vote, newest: Vote) => boolean;
  /**
   * Returns a stored vote as it is recovered after a restart. If this is absent, the learner has no
   * disk.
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
          const newest = { from, ballot: Number(message.ballot), value: message.value };
          votes = [...votes.filter((oldVote) => shouldKeep(oldVote, newest)), newest];
          if (restore !== undefined) disks.set(dir, votes);
          hasDecided = isDecided(votes, newest, nodes.length);
          return hasDecided ? [{ kind: 'decided', value: newest.value }] : [];
        },
      };
    },
  }),
});

const hasMajorityInBallot: DecisionRule = (votes, newest, acceptors) =>
  isMajority(countVoters(votesInSameBallot(votes, newest)), acceptors);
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
    'keeps the latest vote of each acceptor, and counts equal values',
    (votes, { value }, acceptors) =>
      isMajority(countVoters(votes.filter((vote) => vote.value === value)), acceptors),
    { shouldKeep: (oldVote, { from }) => oldVote.from !== from },
  ),
  learnerVariant(
    'of-those-heard',
    'wants a majority of the acceptors that it has heard of',
    (votes, newest) =>
      countVoters(votes) > 1 &&
      isMajority(countVoters(votesInSameBallot(votes, newest)), countVoters(votes)),
  ),
  learnerVariant(
    'tally-on-disk',
    'forgets in a restart who has voted, and not how many',
    hasMajorityInBallot,
    {
      restore: (vote) => ({ ...vote, from: `${vote.from}, before` }),
    },
  ),
  learnerVariant(
    'ballots-forgotten',
    'forgets in a restart in which ballot the votes were',
    (votes, newest, acceptors) =>
      isMajority(
        countVoters(
          votes.filter(({ ballot }) => ballot === newest.ballot || ballot === FORGOTTEN_BALLOT),
        ),
        acceptors,
      ),
    { restore: (vote) => ({ ...vote, ballot: FORGOTTEN_BALLOT }) },
  ),
  learnerVariant(
    'prefix',
    'compares ballots as text, and only as far as one goes',
    (votes, newest, acceptors) =>
      isMajority(
        countVoters(votes.filter(({ ballot }) => `${ballot}`.startsWith(`${newest.ballot}`))),
        acceptors,
      ),
  ),
  learnerVariant(
    'table',
    'has a table of 64 ballots, and does not clear it',
    (votes, newest, acceptors) =>
      isMajority(
        countVoters(votes.filter(({ ballot }) => ballot % 64 === newest.ballot % 64)),
        acceptors,
      ),
  ),
  learnerVariant(
    'twice',
    'believes a vote that came twice, and counts equal values',
    (votes, { value }, acceptors) =>
      isMajority(
        countVoters(duplicatedVotes(votes).filter((vote) => vote.value === value)),
        acceptors,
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
    'waits for the votes of all',
    (votes, newest, acceptors) => countVoters(votesInSameBallot(votes, newest)) === acceptors,
  ),
  learnerVariant('remembers', 'has all votes on disk', hasMajorityInBallot, {
    restore: (vote) => vote,
  }),
];
