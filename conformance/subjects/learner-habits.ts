/** Learners as people write them: they differ in which votes they keep, and of whom they want them. */
import type { DriveReply } from '../../src/trace/wire/wire.js';
import type { NodeModule } from '../../src/drive/module/module.js';
import type { Remembering } from './remembering.js';

interface Vote {
  readonly from: string;
  readonly ballot: number;
  readonly value: unknown;
}

/** Votes that it has kept, the newest last. Returns whether its value is decided. */
type Decides = (votes: readonly Vote[], newest: Vote, acceptors: number) => boolean;

const votersOf = (votes: readonly Vote[]): number => new Set(votes.map(({ from }) => from)).size;
const isMajority = (voters: number, acceptors: number): boolean => voters * 2 > acceptors;
const inBallotOf = (votes: readonly Vote[], { ballot }: Vote): readonly Vote[] =>
  votes.filter((vote) => vote.ballot === ballot);

interface Memory {
  /** What is left of the votes when a new one comes. */
  readonly keep?: (old: Vote, newest: Vote) => boolean;
  /** What its disk gives back of a vote; if there is none, it has no disk. */
  readonly restore?: (vote: Vote) => Vote;
}

const learner = (
  id: string,
  title: string,
  decides: Decides,
  { keep = () => true, restore }: Memory = {},
): Remembering => ({
  id,
  title,
  module: (disks = new Map<string, readonly Vote[]>()): NodeModule => ({
    ...(restore && { capabilities: { crash: true }, disks: 'names' }),
    createLearner({ nodes, dir }) {
      let [votes, isDone]: [readonly Vote[], boolean] = [
        restore === undefined ? [] : (disks.get(dir) ?? []).map(restore),
        false,
      ];
      return {
        deliver(message: DriveReply, from) {
          if (message.kind !== 'accepted' || isDone) return [];
          const newest = { from, ballot: Number(message.ballot), value: message.value };
          votes = [...votes.filter((old) => keep(old, newest)), newest];
          if (restore !== undefined) disks.set(dir, votes);
          isDone = decides(votes, newest, nodes.length);
          return isDone ? [{ kind: 'decided', value: newest.value }] : [];
        },
      };
    },
  }),
});

const ofBallot: Decides = (votes, newest, acceptors) =>
  isMajority(votersOf(inBallotOf(votes, newest)), acceptors);
const FORGOTTEN = 0;
const cameTwice = (votes: readonly Vote[]): readonly Vote[] =>
  votes.filter(
    (vote) =>
      votes.filter(({ from, ballot }) => from === vote.from && ballot === vote.ballot).length > 1,
  );

/** Unsafe, all of them. */
export const CARELESS_LEARNERS: readonly Remembering[] = [
  learner(
    'latest',
    'keeps the latest vote of each acceptor, and counts equal values',
    (votes, { value }, acceptors) =>
      isMajority(votersOf(votes.filter((vote) => vote.value === value)), acceptors),
    { keep: (old, { from }) => old.from !== from },
  ),
  learner(
    'of-those-heard',
    'wants a majority of the acceptors that it has heard of',
    (votes, newest) =>
      votersOf(votes) > 1 && isMajority(votersOf(inBallotOf(votes, newest)), votersOf(votes)),
  ),
  learner('tally-on-disk', 'forgets in a restart who has voted, and not how many', ofBallot, {
    restore: (vote) => ({ ...vote, from: `${vote.from}, before` }),
  }),
  learner(
    'ballots-forgotten',
    'forgets in a restart in which ballot the votes were',
    (votes, newest, acceptors) =>
      isMajority(
        votersOf(votes.filter(({ ballot }) => ballot === newest.ballot || ballot === FORGOTTEN)),
        acceptors,
      ),
    { restore: (vote) => ({ ...vote, ballot: FORGOTTEN }) },
  ),
  learner(
    'prefix',
    'compares ballots as text, and only as far as one goes',
    (votes, newest, acceptors) =>
      isMajority(
        votersOf(votes.filter(({ ballot }) => `${ballot}`.startsWith(`${newest.ballot}`))),
        acceptors,
      ),
  ),
  learner('table', 'has a table of 64 ballots, and does not clear it', (votes, newest, acceptors) =>
    isMajority(
      votersOf(votes.filter(({ ballot }) => ballot % 64 === newest.ballot % 64)),
      acceptors,
    ),
  ),
  learner(
    'twice',
    'believes a vote that came twice, and counts equal values',
    (votes, { value }, acceptors) =>
      isMajority(votersOf(cameTwice(votes).filter((vote) => vote.value === value)), acceptors),
  ),
];

/** Right, all of them. */
export const ODD_LEARNERS: readonly Remembering[] = [
  learner('forgets-lower', 'forgets the votes of lower ballots', ofBallot, {
    keep: (old, { ballot }) => old.ballot >= ballot,
  }),
  learner(
    'unanimous',
    'waits for the votes of all',
    (votes, newest, acceptors) => votersOf(inBallotOf(votes, newest)) === acceptors,
  ),
  learner('remembers', 'has all votes on disk', ofBallot, { restore: (vote) => vote }),
];
