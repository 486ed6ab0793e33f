/**
 * Multi-Paxos ("Paxos Made Simple", section 3): one consensus instance per slot, with a single
 * promise covering all slots. A leader prepares once and then proposes in successive slots. A
 * promise reports the acceptor's vote in every slot; a slot without a reported vote is free for a
 * command or a no-op.
 *
 * Each slot on its own is single-decree Paxos, so the leaders, learners, quorums and properties of
 * synod.ts are applied per slot (see slots.ts). This file defines only the behaviour that spans
 * slots, which the Multi-Paxos mutants replace.
 */

import { type AcceptorMachine, mayPromise, mayVote } from './acceptor.js';
import { allows } from './guard.js';
import { slotOf, valuesInSlot } from './slots.js';
import { type Synod, synod } from './synod.js';
import {
  type Ballot,
  type Names,
  type Slots,
  type Value,
  type Vote,
  NO_BALLOT,
  PLAIN_NAMES,
} from './types.js';

/** The acceptor's highest vote in each slot. */
export type VotesInSlots = readonly (Vote | null)[];

export interface LogState {
  readonly promised: Ballot;
  readonly votes: VotesInSlots;
}

/**
 * The functions that define how a Multi-Paxos acceptor handles promises and votes across slots. A
 * buggy variant replaces one of them.
 */
export interface LogParts {
  /**
   * Returns the promise that applies in a slot. A correct acceptor has the same promise in all
   * slots.
   */
  readonly promisedIn: (state: LogState, slot: number) => Ballot;
  /** Returns the votes that a promise reports. A correct acceptor reports every slot. */
  readonly report: (votes: VotesInSlots) => VotesInSlots;
  /**
   * Returns the votes that remain after the acceptor learns that `slot` is decided. An acceptor
   * without a `trim` function keeps all its votes and has no learn action.
   */
  readonly trim?: (votes: VotesInSlots, slot: number) => VotesInSlots;
}

export const referenceLogParts: LogParts = {
  promisedIn: ({ promised }) => promised,
  report: (votes) => votes,
};

const correctAcceptors = new Map<string, AcceptorMachine<LogState>>();

/**
 * Returns a Multi-Paxos acceptor. Without `parts` it is the correct one, which is one object per
 * layout, so that the model checker can recognize it.
 */
export function logAcceptor(layout: Slots, parts?: Partial<LogParts>): AcceptorMachine<LogState> {
  if (parts !== undefined) return createLogAcceptor(layout, parts);
  const key = `${layout.slots} ${layout.values}`;
  if (!correctAcceptors.has(key)) correctAcceptors.set(key, createLogAcceptor({ ...layout }, {}));
  return correctAcceptors.get(key)!;
}

function createLogAcceptor(layout: Slots, parts: Partial<LogParts>): AcceptorMachine<LogState> {
  const { promisedIn, report, trim } = { ...referenceLogParts, ...parts };
  return {
    initial: { promised: NO_BALLOT, votes: Array.from({ length: layout.slots ?? 1 }, () => null) },
    prepare(state, ballot) {
      if (!allows(mayPromise, { state: { ...state, vote: null }, ballot }))
        return { state, replies: [{ kind: 'nack', ballot, of: 'prepare' }] };
      const reportedVotes = report(state.votes).filter((vote) => vote !== null);
      return {
        state: { ...state, promised: ballot },
        replies: (reportedVotes.length > 0 ? reportedVotes : [null]).map((vote) => ({
          kind: 'promise',
          ballot,
          vote,
        })),
      };
    },
    accept(state, ballot, value) {
      const slot = slotOf(layout, value);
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
          votes: state.votes.map((oldVote, index) => (index === slot ? vote : oldVote)),
        },
        replies: [{ kind: 'accepted', ...vote }],
      };
    },
    restart: (state) => state,
    ...(trim && {
      learn: (state: LogState, value = 0) => ({
        ...state,
        votes: trim(state.votes, slotOf(layout, value)),
      }),
    }),
  };
}

interface TrimmingState extends LogState {
  readonly isDecided: readonly boolean[];
}

/**
 * Creates an acceptor that compacts its log by discarding the leading slots that it knows to be
 * decided. Its promises carry the first remaining slot as `floor`. With `acknowledgesTrimmed`, it
 * acknowledges an accept request for a discarded slot without storing a vote.
 */
export function trimmingAcceptor(
  layout: Slots,
  acknowledgesTrimmed = false,
): AcceptorMachine<TrimmingState> {
  const baseAcceptor = logAcceptor(layout);
  const floorOf = ({ isDecided }: TrimmingState): number =>
    isDecided.includes(false) ? isDecided.indexOf(false) : isDecided.length;
  const trimDecided = (state: TrimmingState): TrimmingState => ({
    ...state,
    votes: state.votes.map((vote, slot) => (slot < floorOf(state) ? null : vote)),
  });
  return {
    initial: { ...baseAcceptor.initial, isDecided: baseAcceptor.initial.votes.map(() => false) },
    prepare(state, ballot) {
      const { state: stateAfter, replies } = baseAcceptor.prepare(state, ballot);
      return {
        state: { ...state, ...stateAfter },
        replies: replies.map((reply) =>
          reply.kind === 'promise' && floorOf(state) > 0
            ? { ...reply, floor: floorOf(state) }
            : reply,
        ),
      };
    },
    accept(state, ballot, value) {
      if (!acknowledgesTrimmed && slotOf(layout, value) < floorOf(state))
        return { state, replies: [{ kind: 'nack', ballot, of: 'accept' }] };
      const { state: stateAfter, replies } = baseAcceptor.accept(state, ballot, value);
      return { state: trimDecided({ ...state, ...stateAfter }), replies };
    },
    restart: (state) => state,
    learn: (state, value = 0) =>
      trimDecided({
        ...state,
        isDecided: state.isDecided.map(
          (wasDecided, slot) => wasDecided || slot === slotOf(layout, value),
        ),
      }),
  };
}

/**
 * Creates a Multi-Paxos model, by default with the reference roles and majority quorums. `values`
 * is the number of values per slot.
 */
export function log(
  acceptors: number,
  ballots: number,
  slots: number,
  values: number,
  parts: Partial<Synod> = {},
): Synod {
  const layout = { slots, values: slots * values };
  const machine = logAcceptor(layout);
  return synod(acceptors, ballots, layout.values, {
    profile: 'multi',
    slots,
    machines: Array.from({ length: acceptors }, () => machine),
    ...parts,
  });
}

/** Returns display names such as `x in slot 1`. Slots are shown 1-based, like ballots and nodes. */
export const logNames = (layout: Slots): Names => ({
  ...PLAIN_NAMES,
  value: (value: Value) =>
    `${PLAIN_NAMES.value(value % valuesInSlot(layout))} in slot ${slotOf(layout, value) + 1}`,
});
