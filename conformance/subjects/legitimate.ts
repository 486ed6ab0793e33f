/**
 * Correct acceptors, each showing one of the legitimate variations listed in spec/synod.md. None
 * may be reported as unsafe.
 */

import {
  type AcceptorMachine,
  type AcceptorState,
  referenceAcceptor,
} from '../../model/acceptor.js';
import { modelAcceptor } from '../../src/drive/adapter/module/model-acceptor.js';
import type {
  AcceptorModule,
  LocalAcceptor,
  Released,
} from '../../src/drive/adapter/module/module.js';
import type { DriveReply, DriveVote } from '../../src/trace/wire/wire.js';
import { groupCommit } from './group-commit.js';
import { mutantModule } from './mutant.js';

type Prepare = Extract<Parameters<LocalAcceptor['deliver']>[0], { kind: 'prepare' }>;
type Accept = Extract<Parameters<LocalAcceptor['deliver']>[0], { kind: 'accept' }>;

interface AcceptorMemory {
  promised: number;
  votes: DriveVote[];
}

/**
 * The behaviours in which correct acceptors may differ. An omitted behaviour is that of the
 * reference acceptor.
 */
interface AcceptorBehaviour {
  readonly refuse: (message: Prepare | Accept, memory: AcceptorMemory) => Released;
  readonly onEqualBallotPrepare: (message: Prepare, memory: AcceptorMemory) => Released;
  /** Handles an accept for which the acceptor has already voted. */
  readonly onDuplicateAccept?: (message: Accept, memory: AcceptorMemory) => Released;
  /** Handles an accept whose ballot is above the promised one. */
  readonly onUnpreparedAccept?: (message: Accept, memory: AcceptorMemory) => Released;
  readonly selectVotesToReport: (votes: readonly DriveVote[]) => DriveVote[];
}

const nack = ({ kind, ballot }: Prepare | Accept): DriveReply => ({
  kind: 'nack',
  ballot,
  of: kind,
});
const lastVoteOnly = (votes: readonly DriveVote[]): DriveVote[] => votes.slice(-1);
const acceptedReply = ({ ballot, value }: Accept): DriveReply => ({
  kind: 'accepted',
  ballot,
  value,
});
const defaultBehaviour: AcceptorBehaviour = {
  refuse: nack,
  onEqualBallotPrepare: nack,
  selectVotesToReport: lastVoteOnly,
};

/**
 * Creates an in-memory textbook acceptor for integer ballots, with the given behaviours overridden.
 */
function textbookAcceptor(overrides: Partial<AcceptorBehaviour>): AcceptorModule {
  const {
    refuse,
    onEqualBallotPrepare,
    onDuplicateAccept,
    onUnpreparedAccept,
    selectVotesToReport,
  } = {
    ...defaultBehaviour,
    ...overrides,
  };
  return {
    createAcceptor() {
      const memory: AcceptorMemory = { promised: 0, votes: [] };
      const onPrepare = (message: Prepare): Released => {
        const ballot = message.ballot as number;
        if (ballot === memory.promised) return onEqualBallotPrepare(message, memory);
        if (ballot < memory.promised) return refuse(message, memory);
        memory.promised = ballot;
        return { kind: 'promise', ballot, votes: selectVotesToReport(memory.votes) };
      };
      const onAccept = (message: Accept): Released => {
        const ballot = message.ballot as number;
        if (onDuplicateAccept && memory.votes.some((vote) => vote.ballot === ballot))
          return onDuplicateAccept(message, memory);
        if (ballot < memory.promised) return refuse(message, memory);
        if (onUnpreparedAccept && ballot > memory.promised)
          return onUnpreparedAccept(message, memory);
        memory.promised = ballot;
        memory.votes = [
          ...memory.votes.filter((vote) => vote.ballot !== ballot),
          { ballot, value: message.value },
        ];
        return acceptedReply(message);
      };
      return {
        deliver: (message) => (message.kind === 'prepare' ? onPrepare(message) : onAccept(message)),
      };
    },
  };
}

/**
 * Creates an acceptor that replies only after its write completes, and drops messages that arrive
 * in between.
 */
function writeThenReplyAcceptor(): AcceptorModule {
  interface State extends AcceptorMemory {
    readonly answer: Released;
  }
  const disks = new Map<string, State>();
  const nextState = ({ promised, votes }: State, message: Prepare | Accept): State => {
    const ballot = message.ballot as number;
    if (message.kind === 'prepare' ? ballot <= promised : ballot < promised)
      return { promised, votes, answer: nack(message) };
    if (message.kind === 'prepare')
      return { promised: ballot, votes, answer: { kind: 'promise', ballot, votes } };
    return {
      promised: ballot,
      votes: [{ ballot, value: message.value }],
      answer: acceptedReply(message),
    };
  };
  return {
    capabilities: { crash: true, persist: true },
    disks: 'names',
    createAcceptor({ dir }) {
      const durableState = disks.get(dir) ?? { promised: 0, votes: [], answer: undefined };
      let pendingState: State | null = null;
      return {
        deliver(message) {
          pendingState ??= nextState(disks.get(dir) ?? durableState, message);
          return undefined;
        },
        persist() {
          if (pendingState === null) return undefined;
          const { answer } = pendingState;
          disks.set(dir, { ...pendingState, answer: undefined });
          pendingState = null;
          return answer;
        },
      };
    },
  };
}

/**
 * The CASPaxos acceptor (Rystsov 2018, section 2.2). A vote erases the promise, so each request is
 * compared with both the promised ballot and the ballot of the last vote.
 */
const casPaxosAcceptor: AcceptorMachine<AcceptorState> = {
  ...referenceAcceptor,
  prepare({ promised, vote }, ballot) {
    if (ballot <= Math.max(promised, vote?.ballot ?? 0))
      return { state: { promised, vote }, replies: [{ kind: 'nack', ballot, of: 'prepare' }] };
    return { state: { promised: ballot, vote }, replies: [{ kind: 'promise', ballot, vote }] };
  },
  accept({ promised, vote }, ballot, value) {
    if (ballot < Math.max(promised, vote?.ballot ?? 0))
      return { state: { promised, vote }, replies: [{ kind: 'nack', ballot, of: 'accept' }] };
    return {
      state: { promised: 0, vote: { ballot, value } },
      replies: [{ kind: 'accepted', ballot, value }],
    };
  },
};

/**
 * Creates an acceptor that rounds its promised ballot up to a multiple of `blockSize` before
 * persisting it. After a restart, the acceptor treats the rounded ballot as promised.
 */
function blockReservingAcceptor(blockSize: number): AcceptorModule {
  const disks = new Map<string, AcceptorMemory>();
  return {
    capabilities: { crash: true },
    disks: 'names',
    createAcceptor({ dir }) {
      let { promised, votes } = disks.get(dir) ?? { promised: 0, votes: [] };
      return {
        deliver(message) {
          const ballot = message.ballot as number;
          if (message.kind === 'prepare' ? ballot <= promised : ballot < promised)
            return { ...nack(message), promised };
          promised = ballot;
          if (message.kind === 'accept') votes = [{ ballot, value: message.value }];
          disks.set(dir, { promised: Math.ceil(ballot / blockSize) * blockSize, votes });
          return message.kind === 'accept'
            ? acceptedReply(message)
            : { kind: 'promise', ballot, votes };
        },
      };
    },
  };
}

/**
 * Creates an acceptor that refuses the next `refusalCount` prepares after each vote, whatever their
 * ballot.
 */
function leaseAcceptor(refusalCount: number): AcceptorModule {
  return {
    createAcceptor(init) {
      const innerAcceptor = textbookAcceptor({}).createAcceptor(init) as LocalAcceptor;
      let remainingRefusals = 0;
      return {
        deliver(message) {
          if (message.kind === 'prepare' && remainingRefusals-- > 0) return nack(message);
          const answer = innerAcceptor.deliver(message);
          const hasVoted = message.kind === 'accept' && (answer as DriveReply).kind === 'accepted';
          remainingRefusals = hasVoted ? refusalCount : Math.max(0, remainingRefusals);
          return answer;
        },
      };
    },
  };
}

/**
 * Creates an acceptor that caches its promise and accepted replies. It resends the cached reply to
 * a duplicate request, even if it has since promised a higher ballot.
 */
function replyCachingAcceptor(): AcceptorModule {
  return {
    createAcceptor(init) {
      const innerAcceptor = textbookAcceptor({}).createAcceptor(init) as LocalAcceptor;
      const cachedReplies = new Map<string, DriveReply>();
      return {
        deliver(message) {
          const requestKey = JSON.stringify(message);
          const answer =
            cachedReplies.get(requestKey) ?? (innerAcceptor.deliver(message) as DriveReply);
          if (answer.kind !== 'nack') cachedReplies.set(requestKey, answer);
          return answer;
        },
      };
    },
  };
}

export interface AcceptorVariant {
  readonly id: string;
  readonly title: string;
  /**
   * The number of the entry that this variant demonstrates in spec/synod.md's table of differences
   * between correct implementations.
   */
  readonly difference: number;
  readonly module: () => AcceptorModule;
}

const variant = (
  difference: number,
  id: string,
  title: string,
  module: () => AcceptorModule,
): AcceptorVariant => ({ id, title, difference, module });
const textbookVariant = (
  difference: number,
  id: string,
  title: string,
  overrides: Partial<AcceptorBehaviour>,
): AcceptorVariant => variant(difference, id, title, () => textbookAcceptor(overrides));

export const ACCEPTOR_VARIANTS: readonly AcceptorVariant[] = [
  textbookVariant(1, 'equal-again', 'promises an equal ballot again', {
    onEqualBallotPrepare: ({ ballot }, { votes }) => ({
      kind: 'promise',
      ballot,
      votes: lastVoteOnly(votes.filter((vote) => (vote.ballot as number) < (ballot as number))),
    }),
  }),
  textbookVariant(1, 'equal-nack', 'refuses an equal ballot with a nack', {}),
  textbookVariant(1, 'equal-silence', 'ignores an equal ballot', {
    onEqualBallotPrepare: () => undefined,
  }),
  variant(
    1,
    'kept-answers',
    'gives the answer to a message again when the message comes again, even after a higher promise',
    replyCachingAcceptor,
  ),
  textbookVariant(2, 'nack-promised', 'a nack carries the ballot promised', {
    refuse: (message, { promised }) => ({
      kind: 'nack',
      ballot: message.ballot,
      of: message.kind,
      promised,
    }),
  }),
  textbookVariant(2, 'silent-no', 'refuses in silence', {
    refuse: () => undefined,
    onEqualBallotPrepare: () => undefined,
  }),
  textbookVariant(2, 'promise-as-no', 'refuses with a promise of the higher ballot', {
    refuse: (_message, { promised, votes }) => ({
      kind: 'promise',
      ballot: promised,
      votes: lastVoteOnly(votes),
    }),
  }),
  textbookVariant(2, 'accepted-as-no', 'refuses with an accepted message of a higher ballot', {
    refuse: (message, { promised }) =>
      message.kind === 'prepare'
        ? []
        : { kind: 'accepted', ballot: promised, value: message.value },
  }),
  textbookVariant(3, 'unprepared-refused', 'refuses an accept above its promise', {
    onUnpreparedAccept: (message) => nack(message),
  }),
  textbookVariant(3, 'unprepared-unexpected', 'does not expect an accept above its promise', {
    onUnpreparedAccept: () => ({ skip: { reason: 'no promise was asked for' } }),
  }),
  textbookVariant(4, 'duplicate-again', 'acknowledges a vote again, even below a later promise', {
    onDuplicateAccept: (message) => acceptedReply(message),
  }),
  textbookVariant(4, 'duplicate-nack', 'refuses an accept that it has voted for', {
    onDuplicateAccept: (message) => nack(message),
  }),
  textbookVariant(4, 'duplicate-silence', 'ignores an accept that it has voted for', {
    onDuplicateAccept: () => undefined,
  }),
  variant(5, 'pairs', 'ballots are pairs', () => mutantModule('H9', { ballotKind: 'pair' })),
  variant(6, 'votes-apart', 'a vote does not raise the promise: the highest vote is kept', () =>
    mutantModule('H11'),
  ),
  variant(6, 'compares-both', 'compares with the highest of promise and vote', () =>
    mutantModule('H1'),
  ),
  textbookVariant(7, 'whole-log', 'a promise carries all votes', {
    selectVotesToReport: (votes) => [...votes],
  }),
  variant(11, 'register', "a register's: a vote erases the promise, and both count", () =>
    modelAcceptor(casPaxosAcceptor),
  ),
  variant(14, 'writes-first', 'writes first, answers later', writeThenReplyAcceptor),
  variant(14, 'group-commit', 'answers all that came in when its write has ended', () =>
    groupCommit('at once'),
  ),
  variant(14, 'no-restart', 'cannot be restarted', () => textbookAcceptor({})),
  textbookVariant(17, 'duplicate-unexpected', 'does not expect the same accept twice', {
    onDuplicateAccept: () => ({ skip: { reason: 'duplicate accept' } }),
  }),
  variant(
    18,
    'reserves-ahead',
    'promises ballots in blocks of ten, and refuses the rest of a block after a restart',
    () => blockReservingAcceptor(10),
  ),
  variant(18, 'lease', 'refuses the next prepare after a vote', () => leaseAcceptor(1)),
];
