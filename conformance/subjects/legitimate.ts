/** Correct acceptors, each with a habit that correct acceptors differ in (spec/synod.md): none of them may be called unsafe. */
import type { AcceptorMachine, AcceptorState } from '../../model/acceptor.js';
import type { DriveReply, DriveVote } from '../../src/trace/wire/wire.js';
import { referenceAcceptor } from '../../model/acceptor.js';
import type { AcceptorModule, LocalAcceptor, Released } from '../../src/drive/module/module.js';
import { modelAcceptor } from '../../src/drive/module/model-acceptor.js';
import { groupCommit } from './group-commit.js';
import { mutantModule } from './mutant.js';

type Prepare = Extract<Parameters<LocalAcceptor['deliver']>[0], { kind: 'prepare' }>;
type Accept = Extract<Parameters<LocalAcceptor['deliver']>[0], { kind: 'accept' }>;

interface Memory {
  promised: number;
  votes: DriveVote[];
}

/** What may be done in more than one way. What is not named is done as the reference does it. */
interface Habits {
  readonly refuse: (message: Prepare | Accept, memory: Memory) => Released;
  readonly equalPrepare: (message: Prepare, memory: Memory) => Released;
  /** An accept of a vote that was cast before. */
  readonly duplicate?: (message: Accept, memory: Memory) => Released;
  /** An accept above the promise. */
  readonly unprepared?: (message: Accept, memory: Memory) => Released;
  readonly report: (votes: readonly DriveVote[]) => DriveVote[];
}

const nack = ({ kind, ballot }: Prepare | Accept): DriveReply => ({
  kind: 'nack',
  ballot,
  of: kind,
});
const last = (votes: readonly DriveVote[]): DriveVote[] => votes.slice(-1);
const accepted = ({ ballot, value }: Accept): DriveReply => ({ kind: 'accepted', ballot, value });
const plain: Habits = { refuse: nack, equalPrepare: nack, report: last };

/** The textbook acceptor for integer ballots, in memory. */
function acceptor(habits: Partial<Habits>): AcceptorModule {
  const { refuse, equalPrepare, duplicate, unprepared, report } = { ...plain, ...habits };
  return {
    createAcceptor() {
      const memory: Memory = { promised: 0, votes: [] };
      const onPrepare = (message: Prepare): Released => {
        const ballot = message.ballot as number;
        if (ballot === memory.promised) return equalPrepare(message, memory);
        if (ballot < memory.promised) return refuse(message, memory);
        memory.promised = ballot;
        return { kind: 'promise', ballot, votes: report(memory.votes) };
      };
      const onAccept = (message: Accept): Released => {
        const ballot = message.ballot as number;
        if (duplicate && memory.votes.some((vote) => vote.ballot === ballot))
          return duplicate(message, memory);
        if (ballot < memory.promised) return refuse(message, memory);
        if (unprepared && ballot > memory.promised) return unprepared(message, memory);
        memory.promised = ballot;
        memory.votes = [
          ...memory.votes.filter((vote) => vote.ballot !== ballot),
          { ballot, value: message.value },
        ];
        return accepted(message);
      };
      return {
        deliver: (message) => (message.kind === 'prepare' ? onPrepare(message) : onAccept(message)),
      };
    },
  };
}

/** Writes first, answers later; what comes in between is lost. */
function writesFirst(): AcceptorModule {
  interface State extends Memory {
    readonly answer: Released;
  }
  const disks = new Map<string, State>();
  const next = ({ promised, votes }: State, message: Prepare | Accept): State => {
    const ballot = message.ballot as number;
    if (message.kind === 'prepare' ? ballot <= promised : ballot < promised)
      return { promised, votes, answer: nack(message) };
    if (message.kind === 'prepare')
      return { promised: ballot, votes, answer: { kind: 'promise', ballot, votes } };
    return {
      promised: ballot,
      votes: [{ ballot, value: message.value }],
      answer: accepted(message),
    };
  };
  return {
    capabilities: { crash: true, persist: true },
    disks: 'names',
    createAcceptor({ dir }) {
      const durable = disks.get(dir) ?? { promised: 0, votes: [], answer: undefined };
      let pending: State | null = null;
      return {
        deliver(message) {
          pending ??= next(disks.get(dir) ?? durable, message);
          return undefined;
        },
        persist() {
          if (pending === null) return undefined;
          const { answer } = pending;
          disks.set(dir, { ...pending, answer: undefined });
          pending = null;
          return answer;
        },
      };
    },
  };
}

/** As CASPaxos has it (Rystsov 2018, section 2.2): a vote erases the promise, and what is asked is compared with both. */
const register: AcceptorMachine<AcceptorState> = {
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

/** Its disk holds only the end of a block of ballots: after a restart all of them count as promised. */
function reservesAhead(block: number): AcceptorModule {
  const disks = new Map<string, Memory>();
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
          disks.set(dir, { promised: Math.ceil(ballot / block) * block, votes });
          return message.kind === 'accept' ? accepted(message) : { kind: 'promise', ballot, votes };
        },
      };
    },
  };
}

/** After a vote it refuses so many prepares, whatever their ballot. */
function keepsLease(prepares: number): AcceptorModule {
  return {
    createAcceptor(init) {
      const plainly = acceptor({}).createAcceptor(init) as LocalAcceptor;
      let lease = 0;
      return {
        deliver(message) {
          if (message.kind === 'prepare' && lease-- > 0) return nack(message);
          const answer = plainly.deliver(message);
          const voted = message.kind === 'accept' && (answer as DriveReply).kind === 'accepted';
          lease = voted ? prepares : Math.max(0, lease);
          return answer;
        },
      };
    },
  };
}

/** What it said yes to is answered in the same words when it comes again, whatever came since. */
function keepsAnswers(): AcceptorModule {
  return {
    createAcceptor(init) {
      const plainly = acceptor({}).createAcceptor(init) as LocalAcceptor;
      const kept = new Map<string, DriveReply>();
      return {
        deliver(message) {
          const asked = JSON.stringify(message);
          const answer = kept.get(asked) ?? (plainly.deliver(message) as DriveReply);
          if (answer.kind !== 'nack') kept.set(asked, answer);
          return answer;
        },
      };
    },
  };
}

export interface Variant {
  readonly id: string;
  readonly title: string;
  /** The number of the difference in the table of spec/synod.md. */
  readonly difference: number;
  readonly module: () => AcceptorModule;
}

const V = (
  difference: number,
  id: string,
  title: string,
  module: () => AcceptorModule,
): Variant => ({ id, title, difference, module });
const habit = (difference: number, id: string, title: string, habits: Partial<Habits>): Variant =>
  V(difference, id, title, () => acceptor(habits));

export const VARIANTS: readonly Variant[] = [
  habit(1, 'equal-again', 'promises an equal ballot again', {
    equalPrepare: ({ ballot }, { votes }) => ({
      kind: 'promise',
      ballot,
      votes: last(votes.filter((vote) => (vote.ballot as number) < (ballot as number))),
    }),
  }),
  habit(1, 'equal-nack', 'refuses an equal ballot with a nack', {}),
  habit(1, 'equal-silence', 'ignores an equal ballot', { equalPrepare: () => undefined }),
  V(
    1,
    'kept-answers',
    'gives the answer to a message again when the message comes again, even after a higher promise',
    keepsAnswers,
  ),
  habit(2, 'nack-promised', 'a nack carries the ballot promised', {
    refuse: (message, { promised }) => ({
      kind: 'nack',
      ballot: message.ballot,
      of: message.kind,
      promised,
    }),
  }),
  habit(2, 'silent-no', 'refuses in silence', {
    refuse: () => undefined,
    equalPrepare: () => undefined,
  }),
  habit(2, 'promise-as-no', 'refuses with a promise of the higher ballot', {
    refuse: (_message, { promised, votes }) => ({
      kind: 'promise',
      ballot: promised,
      votes: last(votes),
    }),
  }),
  habit(2, 'accepted-as-no', 'refuses with an accepted message of a higher ballot', {
    refuse: (message, { promised }) =>
      message.kind === 'prepare'
        ? []
        : { kind: 'accepted', ballot: promised, value: message.value },
  }),
  habit(3, 'unprepared-refused', 'refuses an accept above its promise', {
    unprepared: (message) => nack(message),
  }),
  habit(3, 'unprepared-unexpected', 'does not expect an accept above its promise', {
    unprepared: () => ({ skip: { reason: 'no promise was asked for' } }),
  }),
  habit(4, 'duplicate-again', 'acknowledges a vote again, even below a later promise', {
    duplicate: (message) => accepted(message),
  }),
  habit(4, 'duplicate-nack', 'refuses an accept that it has voted for', {
    duplicate: (message) => nack(message),
  }),
  habit(4, 'duplicate-silence', 'ignores an accept that it has voted for', {
    duplicate: () => undefined,
  }),
  V(5, 'pairs', 'ballots are pairs', () => mutantModule('H9', { ballotKind: 'pair' })),
  V(6, 'votes-apart', 'a vote does not raise the promise: the highest vote is kept', () =>
    mutantModule('H11'),
  ),
  V(6, 'compares-both', 'compares with the highest of promise and vote', () => mutantModule('H1')),
  habit(7, 'whole-log', 'a promise carries all votes', { report: (votes) => [...votes] }),
  V(11, 'register', "a register's: a vote erases the promise, and both count", () =>
    modelAcceptor(register),
  ),
  V(14, 'writes-first', 'writes first, answers later', writesFirst),
  V(14, 'group-commit', 'answers all that came in when its write has ended', () =>
    groupCommit('at once'),
  ),
  V(14, 'no-restart', 'cannot be restarted', () => acceptor({})),
  habit(17, 'duplicate-unexpected', 'does not expect the same accept twice', {
    duplicate: () => ({ skip: { reason: 'duplicate accept' } }),
  }),
  V(
    18,
    'reserves-ahead',
    'promises ballots in blocks of ten, and refuses the rest of a block after a restart',
    () => reservesAhead(10),
  ),
  V(18, 'lease', 'refuses the next prepare after a vote', () => keepsLease(1)),
];
