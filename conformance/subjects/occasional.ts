/**
 * Faulty acceptors whose bugs appear only after specific, rare input sequences, which a superficial
 * test suite would miss.
 */

import {
  type AcceptorMachine,
  type AcceptorState,
  referenceAcceptor,
} from '../../model/acceptor.js';
import type { Vote } from '../../model/types.js';
import {
  type ModelAcceptorOptions,
  modelAcceptor,
} from '../../src/drive/adapter/module/model-acceptor.js';
import type { AcceptorModule } from '../../src/drive/adapter/module/module.js';
import type { DriveReply, DriveRequest } from '../../src/trace/wire/wire.js';

type Machine<S> = AcceptorMachine<S>;

/** The reference acceptor's state, plus a flag that enables the bug. */
interface FlaggedState extends AcceptorState {
  readonly isBugEnabled: boolean;
}
const initialState: FlaggedState = { ...referenceAcceptor.initial, isBugEnabled: false };

const prepare = (state: FlaggedState, ballot: number) => {
  const step = referenceAcceptor.prepare({ promised: state.promised, vote: state.vote }, ballot);
  return { ...step, state: { ...step.state, isBugEnabled: state.isBugEnabled } };
};
const accept = (state: FlaggedState, ballot: number, value: number) => {
  const step = referenceAcceptor.accept(
    { promised: state.promised, vote: state.vote },
    ballot,
    value,
  );
  return { ...step, state: { ...step.state, isBugEnabled: state.isBugEnabled } };
};
const voteUnconditionally = (state: FlaggedState, ballot: number, value: number) => ({
  state: { ...state, vote: { ballot, value } },
  replies: [{ kind: 'accepted', ballot, value } as const],
});

/** A faulty acceptor that ignores its promise after the first restart. */
const faultyAfterRestart: Machine<FlaggedState> = {
  initial: initialState,
  prepare,
  accept: (state, ballot, value) =>
    state.isBugEnabled && ballot < state.promised
      ? voteUnconditionally(state, ballot, value)
      : accept(state, ballot, value),
  restart: (state) => ({ ...state, isBugEnabled: true }),
};

/**
 * A faulty acceptor that ignores its promise once it has received the same accept request twice.
 */
const faultyAfterDuplicate: Machine<FlaggedState> = {
  initial: initialState,
  prepare,
  accept(state, ballot, value) {
    const isDuplicate = state.vote?.ballot === ballot && state.vote.value === value;
    if (state.isBugEnabled && ballot < state.promised)
      return voteUnconditionally(state, ballot, value);
    const step = accept(state, ballot, value);
    return { ...step, state: { ...step.state, isBugEnabled: state.isBugEnabled || isDuplicate } };
  },
  restart: (state) => state,
};

/**
 * A faulty acceptor that promises an already promised ballot again, and omits its vote from the
 * second promise.
 */
const omitsVoteForEqualBallot: Machine<AcceptorState> = {
  ...referenceAcceptor,
  prepare: (state, ballot) =>
    ballot === state.promised
      ? { state, replies: [{ kind: 'promise', ballot, vote: null }] }
      : referenceAcceptor.prepare(state, ballot),
};

/** A faulty acceptor that omits its vote when it promises ballot 3. */
const omitsVoteInThirdBallot: Machine<AcceptorState> = {
  ...referenceAcceptor,
  prepare(state, ballot) {
    const step = referenceAcceptor.prepare(state, ballot);
    return ballot === 3
      ? {
          ...step,
          replies: step.replies.map((reply) =>
            reply.kind === 'promise' ? { ...reply, vote: null } : reply,
          ),
        }
      : step;
  },
};

/** Creates an acceptor that remembers only the last `recordCount` requests that it granted. */
export const shortJournal = (recordCount: number): AcceptorModule => ({
  createAcceptor() {
    let journal: readonly DriveRequest[] = [];
    return {
      deliver(message) {
        const { kind, ballot } = message;
        const promisedBallot = Number(journal.at(-1)?.ballot ?? 0);
        if (kind === 'prepare' ? Number(ballot) <= promisedBallot : Number(ballot) < promisedBallot)
          return { kind: 'nack', ballot, of: kind };
        const votes = journal.flatMap((entry) =>
          entry.kind === 'accept' ? [{ ballot: entry.ballot, value: entry.value }] : [],
        );
        journal = [...journal, message].slice(-recordCount);
        return kind === 'prepare'
          ? { kind: 'promise', ballot, votes }
          : { kind: 'accepted', ballot, value: message.value };
      },
    };
  },
});

/** A value that no client requests. */
const UNREQUESTED_VALUE = 2;

/** A faulty acceptor whose promises report a different value than it voted for. */
const inventsValue: Machine<AcceptorState> = {
  ...referenceAcceptor,
  prepare(state, ballot) {
    const step = referenceAcceptor.prepare(state, ballot);
    return {
      ...step,
      replies: step.replies.map((reply) =>
        reply.kind === 'promise' && reply.vote !== null
          ? { ...reply, vote: { ...reply.vote, value: UNREQUESTED_VALUE } }
          : reply,
      ),
    };
  },
};

/** A faulty acceptor whose promises report a vote in ballot 1 that it never cast. */
const inventsVote: Machine<AcceptorState> = {
  ...referenceAcceptor,
  prepare(state, ballot) {
    const step = referenceAcceptor.prepare(state, ballot);
    return {
      ...step,
      replies: step.replies.map((reply) =>
        reply.kind === 'promise' && reply.vote === null && ballot > 1
          ? { ...reply, vote: { ballot: 1, value: UNREQUESTED_VALUE } }
          : reply,
      ),
    };
  },
};

/**
 * A faulty acceptor that does not record a new vote for the same value as its last vote, and so
 * keeps reporting the older ballot.
 */
const keepsBallotOfSameValue: Machine<AcceptorState> = {
  ...referenceAcceptor,
  accept(state, ballot, value) {
    const step = referenceAcceptor.accept(state, ballot, value);
    return state.vote?.value === value
      ? { ...step, state: { ...step.state, vote: state.vote } }
      : step;
  },
};

interface VoteListState extends AcceptorState {
  /**
   * For each value, the last ballot in which the acceptor voted for it. Values are in the order of
   * their first vote, as in a Map.
   */
  readonly votes: readonly Vote[];
}

/** A faulty acceptor that mistakes the last entry of a value-to-ballot Map for its latest vote. */
const reportsByMapOrder: Machine<VoteListState> = {
  initial: { ...referenceAcceptor.initial, votes: [] },
  prepare(state, ballot) {
    const step = referenceAcceptor.prepare(
      { promised: state.promised, vote: state.votes.at(-1) ?? null },
      ballot,
    );
    return { ...step, state: { ...step.state, votes: state.votes } };
  },
  accept(state, ballot, value) {
    const step = referenceAcceptor.accept(
      { promised: state.promised, vote: state.vote },
      ballot,
      value,
    );
    const votes = new Map(state.votes.map((vote) => [vote.value, vote.ballot]));
    if (step.replies.some(({ kind }) => kind === 'accepted')) votes.set(value, ballot);
    return {
      ...step,
      state: {
        ...step.state,
        votes: [...votes].map(([votedValue, lastBallot]) => ({
          ballot: lastBallot,
          value: votedValue,
        })),
      },
    };
  },
  restart: (state) => state,
};

/**
 * Creates an acceptor that compares only the counter of a (counter, leader) ballot. It therefore
 * treats the model's ballots 1 and 2 as equal, and likewise 3 and 4. With `promisesEqual`, it also
 * grants a prepare whose counter equals the promised one.
 */
const counterOnlyAcceptor = (promisesEqual: boolean): Machine<AcceptorState> => {
  const counter = (ballot: number): number => Math.ceil(ballot / 2);
  return {
    ...referenceAcceptor,
    prepare(state, ballot) {
      if (
        promisesEqual
          ? counter(ballot) < counter(state.promised)
          : counter(ballot) <= counter(state.promised)
      )
        return { state, replies: [{ kind: 'nack', ballot, of: 'prepare' }] };
      return {
        state: { ...state, promised: ballot },
        replies: [{ kind: 'promise', ballot, vote: state.vote }],
      };
    },
    accept(state, ballot, value) {
      if (counter(ballot) < counter(state.promised))
        return { state, replies: [{ kind: 'nack', ballot, of: 'accept' }] };
      return {
        state: { promised: ballot, vote: { ballot, value } },
        replies: [{ kind: 'accepted', ballot, value }],
      };
    },
  };
};

/** Wraps the reference acceptor so that `transform` rewrites its replies. */
export function withRewrittenReplies(
  transform: (replies: readonly DriveReply[], message: DriveRequest) => readonly DriveReply[],
): AcceptorModule {
  const referenceModule = modelAcceptor(referenceAcceptor);
  return {
    ...referenceModule,
    capabilities: {},
    createAcceptor: async (init) => {
      const acceptor = await referenceModule.createAcceptor(init);
      return {
        deliver: async (message) =>
          transform([await acceptor.deliver(message)].flat() as readonly DriveReply[], message),
      };
    },
  };
}

/**
 * Creates an acceptor that answers one call in every `period` incorrectly: it refuses a valid
 * request, or stays silent instead of refusing. `callCount` is the initial value of its call
 * counter.
 */
export const periodicallyWrongAcceptor = (period: number, callCount = 0): AcceptorModule =>
  withRewrittenReplies((replies, { ballot, kind }) => {
    if (++callCount % period !== 0) return replies;
    return replies.some((reply) => reply.kind === 'nack')
      ? []
      : [{ kind: 'nack', ballot, of: kind }];
  });

export interface RareBugAcceptor {
  readonly id: string;
  readonly title: string;
  readonly expected: 'unsafe' | 'nondeterministic';
  readonly module: () => AcceptorModule;
}

const unsafeAcceptor = (
  id: string,
  title: string,
  machine: AcceptorMachine,
  options: ModelAcceptorOptions = {},
): RareBugAcceptor => ({
  id,
  title,
  expected: 'unsafe',
  module: () => modelAcceptor(machine, { name: title, ...options }),
});

export const RARE_BUG_ACCEPTORS: readonly RareBugAcceptor[] = [
  unsafeAcceptor(
    'after-restart',
    'votes below its promise, only after a restart',
    faultyAfterRestart,
  ),
  unsafeAcceptor(
    'counter-tie',
    'two leaders share a ballot: it compares counters only, and promises an equal one again',
    counterOnlyAcceptor(true),
    { ballotKind: 'pair' },
  ),
  unsafeAcceptor(
    'equal-ballot',
    'omits the vote, only in a promise of an equal ballot',
    omitsVoteForEqualBallot,
  ),
  unsafeAcceptor('third-ballot', 'omits the vote, only in ballot 3', omitsVoteInThirdBallot),
  unsafeAcceptor(
    'after-duplicate',
    'votes below its promise, only after the same accept came twice',
    faultyAfterDuplicate,
  ),
  unsafeAcceptor(
    'invents-value',
    'reports a value that nobody asked for, only in promises',
    inventsValue,
  ),
  unsafeAcceptor(
    'invents-vote',
    'reports a vote that it never cast, for a value that nobody asked for',
    inventsVote,
  ),
  unsafeAcceptor(
    'same-value',
    'does not note the ballot of a vote for the same value again',
    keepsBallotOfSameValue,
  ),
  unsafeAcceptor(
    'map-order',
    'takes the last entry of a Map from values to ballots for its last vote',
    reportsByMapOrder,
  ),
  {
    id: 'one-call',
    title: 'refuses one call of 10,000 for nothing',
    expected: 'nondeterministic',
    module: () => periodicallyWrongAcceptor(10_000),
  },
];

/**
 * Creates an acceptor that compares only the counter of a (counter, leader) ballot, but promises
 * each counter only once. Two leaders with the same counter therefore cannot both get a quorum.
 */
export const strictCounterAcceptor = (): AcceptorModule =>
  modelAcceptor(counterOnlyAcceptor(false), { name: 'compares counters only', ballotKind: 'pair' });
