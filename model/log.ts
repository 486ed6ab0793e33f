/**
 * A replicated log (Multi-Paxos; "Paxos Made Simple", section 3): a decision in each slot, and one promise for all of them. So a leader
 * prepares once, and proposes in slot after slot. An acceptor reports its vote in each slot with its promise; a slot in which nobody
 * reports one is free, for a command or a no-op.
 *
 * Seen from one slot, the log is one decision: leaders, learners, quorums and what must hold are those of synod.ts, asked in every slot
 * (slots.ts). Only what crosses slots is said here, and each mutant of a log replaces one of these decisions.
 */
import type { AcceptorMachine } from './acceptor.js';
import { mayPromise, mayVote } from './acceptor.js';
import { allows } from './guard.js';
import { slotOf, valuesInSlot } from './slots.js';
import type { Synod } from './synod.js';
import { synod } from './synod.js';
import type { Ballot, Names, Slots, Value, Vote } from './words.js';
import { NO_BALLOT, PLAIN_NAMES } from './words.js';

/** For each slot the highest vote in it. */
export type VotesInSlots = readonly (Vote | null)[];

export interface LogState {
  readonly promised: Ballot;
  readonly votes: VotesInSlots;
}

/** The decisions of an acceptor that concern several slots. */
export interface LogParts {
  /** The promise that holds in a slot: the same in all. */
  readonly promisedIn: (state: LogState, slot: number) => Ballot;
  /** The votes that a promise reports: those in all slots. */
  readonly report: (votes: VotesInSlots) => VotesInSlots;
  /** What is left of the votes once the acceptor knows what was chosen in this slot. Absent: it keeps them, and need not know. */
  readonly trim?: (votes: VotesInSlots, slot: number) => VotesInSlots;
}

export const referenceLogParts: LogParts = {
  promisedIn: ({ promised }) => promised,
  report: (votes) => votes,
};

export function logAcceptor(all: Slots, parts: Partial<LogParts> = {}): AcceptorMachine<LogState> {
  const { promisedIn, report, trim } = { ...referenceLogParts, ...parts };
  return {
    initial: { promised: NO_BALLOT, votes: Array.from({ length: all.slots ?? 1 }, () => null) },
    prepare(state, ballot) {
      if (!allows(mayPromise, { state: { ...state, vote: null }, ballot }))
        return { state, replies: [{ kind: 'nack', ballot, of: 'prepare' }] };
      const reported = report(state.votes).filter((vote) => vote !== null);
      return {
        state: { ...state, promised: ballot },
        replies: (reported.length > 0 ? reported : [null]).map((vote) => ({
          kind: 'promise',
          ballot,
          vote,
        })),
      };
    },
    accept(state, ballot, value) {
      const slot = slotOf(all, value);
      if (
        !allows(mayVote, {
          state: { promised: promisedIn(state, slot), vote: null },
          ballot,
          value,
        })
      )
        return { state, replies: [{ kind: 'nack', ballot, of: 'accept' }] };
      const vote = { ballot, value };
      return {
        state: {
          promised: Math.max(state.promised, ballot),
          votes: state.votes.map((old, other) => (other === slot ? vote : old)),
        },
        replies: [{ kind: 'accepted', ...vote }],
      };
    },
    restart: (state) => state,
    ...(trim && {
      learn: (state: LogState, value = 0) => ({
        ...state,
        votes: trim(state.votes, slotOf(all, value)),
      }),
    }),
  };
}

interface TrimmingState extends LogState {
  readonly isDecided: readonly boolean[];
}

/**
 * An acceptor that forgets slots once it knows that they are decided, from the first one on, and says so: a promise is silent about what is below its floor.
 * `acknowledges`: there it answers an accept as if it voted, and stores nothing.
 */
export function trimmingAcceptor(all: Slots, acknowledges = false): AcceptorMachine<TrimmingState> {
  const keeping = logAcceptor(all);
  const floorOf = ({ isDecided }: TrimmingState): number =>
    isDecided.includes(false) ? isDecided.indexOf(false) : isDecided.length;
  const trimmed = (state: TrimmingState): TrimmingState => ({
    ...state,
    votes: state.votes.map((vote, slot) => (slot < floorOf(state) ? null : vote)),
  });
  return {
    initial: { ...keeping.initial, isDecided: keeping.initial.votes.map(() => false) },
    prepare(state, ballot) {
      const { state: after, replies } = keeping.prepare(state, ballot);
      return {
        state: { ...state, ...after },
        replies: replies.map((reply) =>
          reply.kind === 'promise' && floorOf(state) > 0
            ? { ...reply, floor: floorOf(state) }
            : reply,
        ),
      };
    },
    accept(state, ballot, value) {
      if (!acknowledges && slotOf(all, value) < floorOf(state))
        return { state, replies: [{ kind: 'nack', ballot, of: 'accept' }] };
      const { state: after, replies } = keeping.accept(state, ballot, value);
      return { state: trimmed({ ...state, ...after }), replies };
    },
    restart: (state) => state,
    learn: (state, value = 0) =>
      trimmed({
        ...state,
        isDecided: state.isDecided.map((known, slot) => known || slot === slotOf(all, value)),
      }),
  };
}

/** Defaults: the reference, majorities. `values` can be proposed in each slot. */
export function log(
  acceptors: number,
  ballots: number,
  slots: number,
  values: number,
  parts: Partial<Synod> = {},
): Synod {
  const all = { slots, values: slots * values };
  const machine = logAcceptor(all);
  return synod(acceptors, ballots, all.values, {
    profile: 'multi',
    slots,
    machines: Array.from({ length: acceptors }, () => machine),
    ...parts,
  });
}

/** `x in slot 1`: slots are counted from 1, as ballots and nodes are. */
export const logNames = (all: Slots): Names => ({
  ...PLAIN_NAMES,
  value: (value: Value) =>
    `${PLAIN_NAMES.value(value % valuesInSlot(all))} in slot ${slotOf(all, value) + 1}`,
});
