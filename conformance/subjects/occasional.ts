/** Acceptors that are wrong in one situation only: what a suite that is not thorough lets pass. */
import type { AcceptorMachine, AcceptorState } from '../../model/acceptor.js';
import type { Vote } from '../../model/words.js';
import type { DriveReply, DriveRequest } from '../../src/trace/wire/wire.js';
import { referenceAcceptor } from '../../model/acceptor.js';
import type { AcceptorModule } from '../../src/drive/module/module.js';
import type { ModelAcceptorOptions } from '../../src/drive/module/model-acceptor.js';
import { modelAcceptor } from '../../src/drive/module/model-acceptor.js';

type Machine<S> = AcceptorMachine<S>;

/** The reference, with what it knows besides. */
interface Noting extends AcceptorState {
  readonly noted: boolean;
}
const start: Noting = { ...referenceAcceptor.initial, noted: false };

const prepare = (state: Noting, ballot: number) => {
  const step = referenceAcceptor.prepare({ promised: state.promised, vote: state.vote }, ballot);
  return { ...step, state: { ...step.state, noted: state.noted } };
};
const accept = (state: Noting, ballot: number, value: number) => {
  const step = referenceAcceptor.accept(
    { promised: state.promised, vote: state.vote },
    ballot,
    value,
  );
  return { ...step, state: { ...step.state, noted: state.noted } };
};
const votesAnyway = (state: Noting, ballot: number, value: number) => ({
  state: { ...state, vote: { ballot, value } },
  replies: [{ kind: 'accepted', ballot, value } as const],
});

/** Once restarted it votes whatever it promised. */
const afterRestart: Machine<Noting> = {
  initial: start,
  prepare,
  accept: (state, ballot, value) =>
    state.noted && ballot < state.promised
      ? votesAnyway(state, ballot, value)
      : accept(state, ballot, value),
  restart: (state) => ({ ...state, noted: true }),
};

/** Once the same accept came twice it votes whatever it promised. */
const afterDuplicate: Machine<Noting> = {
  initial: start,
  prepare,
  accept(state, ballot, value) {
    const again = state.vote?.ballot === ballot && state.vote.value === value;
    if (state.noted && ballot < state.promised) return votesAnyway(state, ballot, value);
    const step = accept(state, ballot, value);
    return { ...step, state: { ...step.state, noted: state.noted || again } };
  },
  restart: (state) => state,
};

/** Promises an equal ballot again, and then reports no vote. */
const equalBallot: Machine<AcceptorState> = {
  ...referenceAcceptor,
  prepare: (state, ballot) =>
    ballot === state.promised
      ? { state, replies: [{ kind: 'promise', ballot, vote: null }] }
      : referenceAcceptor.prepare(state, ballot),
};

/** Reports no vote in promises of ballot 3. */
const thirdBallot: Machine<AcceptorState> = {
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

/** Forgets all but the last so many messages that it answered with yes. */
export const shortJournal = (records: number): AcceptorModule => ({
  createAcceptor() {
    let journal: readonly DriveRequest[] = [];
    return {
      deliver(message) {
        const { kind, ballot } = message;
        const promised = Number(journal.at(-1)?.ballot ?? 0);
        if (kind === 'prepare' ? Number(ballot) <= promised : Number(ballot) < promised)
          return { kind: 'nack', ballot, of: kind };
        const votes = journal.flatMap((old) =>
          old.kind === 'accept' ? [{ ballot: old.ballot, value: old.value }] : [],
        );
        journal = [...journal, message].slice(-records);
        return kind === 'prepare'
          ? { kind: 'promise', ballot, votes }
          : { kind: 'accepted', ballot, value: message.value };
      },
    };
  },
});

/** No client asks for it. */
const INVENTED = 2;

/** Reports another value than it voted for. */
const inventsValue: Machine<AcceptorState> = {
  ...referenceAcceptor,
  prepare(state, ballot) {
    const step = referenceAcceptor.prepare(state, ballot);
    return {
      ...step,
      replies: step.replies.map((reply) =>
        reply.kind === 'promise' && reply.vote !== null
          ? { ...reply, vote: { ...reply.vote, value: INVENTED } }
          : reply,
      ),
    };
  },
};

/** Reports a vote in ballot 1 that it never cast. */
const inventsVote: Machine<AcceptorState> = {
  ...referenceAcceptor,
  prepare(state, ballot) {
    const step = referenceAcceptor.prepare(state, ballot);
    return {
      ...step,
      replies: step.replies.map((reply) =>
        reply.kind === 'promise' && reply.vote === null && ballot > 1
          ? { ...reply, vote: { ballot: 1, value: INVENTED } }
          : reply,
      ),
    };
  },
};

/** A vote for the value that it has voted for last changes nothing: the ballot stays that of the first. */
const sameValue: Machine<AcceptorState> = {
  ...referenceAcceptor,
  accept(state, ballot, value) {
    const step = referenceAcceptor.accept(state, ballot, value);
    return state.vote?.value === value
      ? { ...step, state: { ...step.state, vote: state.vote } }
      : step;
  },
};

interface Listing extends AcceptorState {
  /** As a Map has them: the last ballot of each value, in the order in which the values came first. */
  readonly votes: readonly Vote[];
}

/** Takes the last entry of a Map from values to ballots for its last vote. */
const mapOrder: Machine<Listing> = {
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
        votes: [...votes].map(([known, last]) => ({ ballot: last, value: known })),
      },
    };
  },
  restart: (state) => state,
};

/** Of two ballots with the same counter it takes neither for higher; `again`: and promises an equal one again. Ballots of rank 1 and 2 tie, then 3 and 4. */
const byCounter = (again: boolean): Machine<AcceptorState> => {
  const counter = (ballot: number): number => Math.ceil(ballot / 2);
  return {
    ...referenceAcceptor,
    prepare(state, ballot) {
      if (
        again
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

/** The reference, of whose answers something else is made. */
export function referenceSaying(
  change: (released: readonly DriveReply[], message: DriveRequest) => readonly DriveReply[],
): AcceptorModule {
  const inner = modelAcceptor(referenceAcceptor);
  return {
    ...inner,
    capabilities: {},
    createAcceptor: async (init) => {
      const acceptor = await inner.createAcceptor(init);
      return {
        deliver: async (message) =>
          change([await acceptor.deliver(message)].flat() as readonly DriveReply[], message),
      };
    },
  };
}

/** Every so many calls it refuses for nothing, or says nothing where it should refuse. `made`: calls before. */
export const once = (calls: number, made = 0): AcceptorModule =>
  referenceSaying((released, { ballot, kind }) => {
    if (++made % calls !== 0) return released;
    return released.some((reply) => reply.kind === 'nack')
      ? []
      : [{ kind: 'nack', ballot, of: kind }];
  });

export interface Occasional {
  readonly id: string;
  readonly title: string;
  readonly expected: 'unsafe' | 'nondeterministic';
  readonly module: () => AcceptorModule;
}

const wrong = (
  id: string,
  title: string,
  machine: AcceptorMachine,
  options: ModelAcceptorOptions = {},
): Occasional => ({
  id,
  title,
  expected: 'unsafe',
  module: () => modelAcceptor(machine, { name: title, ...options }),
});

export const OCCASIONAL: readonly Occasional[] = [
  wrong('after-restart', 'votes below its promise, only after a restart', afterRestart),
  wrong(
    'counter-tie',
    'two leaders share a ballot: it compares counters only, and promises an equal one again',
    byCounter(true),
    { ballotKind: 'pair' },
  ),
  wrong('equal-ballot', 'omits the vote, only in a promise of an equal ballot', equalBallot),
  wrong('third-ballot', 'omits the vote, only in ballot 3', thirdBallot),
  wrong(
    'after-duplicate',
    'votes below its promise, only after the same accept came twice',
    afterDuplicate,
  ),
  wrong('invents-value', 'reports a value that nobody asked for, only in promises', inventsValue),
  wrong(
    'invents-vote',
    'reports a vote that it never cast, for a value that nobody asked for',
    inventsVote,
  ),
  wrong('same-value', 'does not note the ballot of a vote for the same value again', sameValue),
  wrong(
    'map-order',
    'takes the last entry of a Map from values to ballots for its last vote',
    mapOrder,
  ),
  {
    id: 'one-call',
    title: 'refuses one call of 10,000 for nothing',
    expected: 'nondeterministic',
    module: () => once(10_000),
  },
];

/** Compares counters only, but promises each of them once: two leaders of a tie cannot both get a quorum. */
export const countersOnce = (): AcceptorModule =>
  modelAcceptor(byCounter(false), { name: 'compares counters only', ballotKind: 'pair' });
