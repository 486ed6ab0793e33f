/**
 * Deliberately buggy acceptors (mutants). Ids that start with A are logic bugs, and ids that start
 * with D are durability bugs. Each mutant changes one aspect of the correct acceptor.
 */

import {
  type AcceptContext,
  type AcceptorMachine,
  type AcceptorState,
  type PrepareContext,
  acceptorMachine,
  mayPromise,
  mayVote,
  referenceAcceptor,
  referenceParts,
} from '../acceptor.js';
import { type Guard, allows } from '../guard.js';
import { type Ballot, type Vote, NO_BALLOT } from '../types.js';
import { type Mutant, acceptorWith, isOwnBallot } from './mutant.js';

const lastVoteBallot = (state: AcceptorState): Ballot => state.vote?.ballot ?? NO_BALLOT;

const aboveVote: Guard<PrepareContext<AcceptorState>> = {
  'ballot-above-vote': {
    formula: 'b > the ballot of the last vote',
    holds: ({ state, ballot }) => ballot > lastVoteBallot(state),
    numbers: ({ state, ballot }) => `${ballot} > ${lastVoteBallot(state)}`,
  },
};
const strictlyAbovePromise: Guard<AcceptContext<AcceptorState>> = mayPromise;
const sameValueAgain: Guard<AcceptContext<AcceptorState>> = {
  ...mayVote,
  'same-value': {
    formula: 'no vote was cast for another value',
    holds: ({ state, value }) => state.vote === null || state.vote.value === value,
    numbers: ({ state, value }) => `${state.vote?.value ?? 'none'} = ${value}`,
  },
};
const withOldValue = (state: AcceptorState, vote: Vote): Vote => ({
  ballot: vote.ballot,
  value: state.vote?.value ?? vote.value,
});

const acceptorMutant = (
  id: string,
  title: string,
  rule: string,
  machine: AcceptorMachine,
): Mutant => ({
  id,
  role: 'acceptor',
  title,
  breaks: 'agreement',
  rule,
  machine: () => machine,
});

/**
 * Mutant A18: an acceptor that acknowledges every accept request, but stores only the votes that
 * its promise allows.
 */
const acknowledgesRefused: AcceptorMachine<AcceptorState> = {
  ...referenceAcceptor,
  accept: (state, ballot, value) => ({
    state: referenceAcceptor.accept(state, ballot, value).state,
    replies: [{ kind: 'accepted', ballot, value }],
  }),
};

/**
 * The state of mutant A21, an acceptor that checks an accept request against its promise and then
 * stores the vote in a later step without checking again.
 */
interface RacingState extends AcceptorState {
  readonly checked: Vote | null;
}
const checkThenAct: AcceptorMachine<RacingState> = {
  initial: { ...referenceAcceptor.initial, checked: null },
  prepare(state, ballot) {
    const step = referenceAcceptor.prepare(state, ballot);
    return { ...step, state: { ...step.state, checked: state.checked } };
  },
  accept: (state, ballot, value) =>
    state.checked === null && allows(mayVote, { state, ballot, value })
      ? { state: { ...state, checked: { ballot, value } }, replies: [] }
      : { state, replies: [] },
  restart: (state) => ({ ...state, checked: null }),
  act: (state) =>
    state.checked === null
      ? null
      : {
          state: { promised: state.checked.ballot, vote: state.checked, checked: null },
          replies: [{ kind: 'accepted', ...state.checked }],
        },
};

/**
 * Mutants A19 and A20: the acceptor skips a safety rule for the ballots of the leader that runs on
 * the same node.
 */
const trustsItself = (acceptor: number, acceptors: number): AcceptorMachine => {
  const uncheckedAcceptor = acceptorWith({ mayVote: {} });
  return {
    ...referenceAcceptor,
    accept: (state, ballot, value) =>
      (isOwnBallot(acceptor, acceptors, ballot)
        ? uncheckedAcceptor
        : (referenceAcceptor as AcceptorMachine)
      ).accept(state, ballot, value),
  };
};
const forgetsOwnPromise = (acceptor: number, acceptors: number): AcceptorMachine =>
  acceptorWith({
    promise: (state, ballot) =>
      isOwnBallot(acceptor, acceptors, ballot) ? state : { ...state, promised: ballot },
  });

export const ACCEPTOR_MUTANTS: readonly Mutant[] = [
  acceptorMutant(
    'A1',
    'the acceptor votes without raising its promise, so an older ' +
      'accept can overwrite its vote',
    'promise-reports-highest-vote',
    acceptorWith({ vote: (state, vote) => ({ ...state, vote }) }),
  ),
  acceptorMutant(
    'A2',
    'the acceptor ignores its promise when it votes',
    'promise-kept',
    acceptorWith({ mayVote: {} }),
  ),
  acceptorMutant(
    'A3',
    'the acceptor compares an accept with its last vote instead of its promise',
    'promise-kept',
    acceptorWith({ mayVote: aboveVote }),
  ),
  acceptorMutant(
    'A4',
    'the acceptor does not record its promise',
    'promise-kept',
    acceptorWith({ promise: (state) => state }),
  ),
  acceptorMutant(
    'A5',
    'the acceptor promises every prepare, so its promise can decrease',
    'promise-kept',
    acceptorWith({ mayPromise: {} }),
  ),
  acceptorMutant(
    'A6',
    'the acceptor compares a prepare with its last vote instead of its promise',
    'promise-kept',
    acceptorWith({ mayPromise: aboveVote }),
  ),
  acceptorMutant(
    'A7',
    'the acceptor omits its vote from its promise',
    'promise-reports-highest-vote',
    acceptorWith({ report: () => null }),
  ),
  acceptorMutant(
    'A8',
    'the acceptor reports every vote with the same constant ballot',
    'promise-reports-highest-vote',
    acceptorWith({ report: ({ vote }) => vote && { ...vote, ballot: 1 } }),
  ),
  acceptorMutant(
    'A9',
    "the acceptor reports its vote with the promised ballot instead of the vote's ballot",
    'promise-reports-highest-vote',
    acceptorWith({ report: ({ vote }, ballot) => vote && { ...vote, ballot } }),
  ),
  acceptorMutant(
    'A12',
    'the acceptor erases its vote when it promises',
    'promise-reports-highest-vote',
    acceptorWith({ promise: (_state, ballot) => ({ promised: ballot, vote: null }) }),
  ),
  acceptorMutant(
    'A13',
    'the acceptor resets its promise when it votes',
    'promise-kept',
    acceptorWith({ vote: (_state, vote) => ({ promised: NO_BALLOT, vote }) }),
  ),
  acceptorMutant(
    'A14',
    'the acceptor acknowledges later votes but stores only its first',
    'promise-reports-highest-vote',
    acceptorWith({ vote: (state, vote) => ({ promised: vote.ballot, vote: state.vote ?? vote }) }),
  ),
  acceptorMutant(
    'A15',
    "the acceptor stores a new vote's ballot but keeps the old value",
    'promise-reports-highest-vote',
    acceptorWith({
      vote: (state, vote) => ({ promised: vote.ballot, vote: withOldValue(state, vote) }),
    }),
  ),
  acceptorMutant(
    'A18',
    'the acceptor acknowledges an accept that it refused',
    'promise-kept',
    acknowledgesRefused,
  ),
  {
    id: 'A19',
    role: 'acceptor',
    title: 'a node votes for its own proposal without checking its promise',
    breaks: 'agreement',
    rule: 'promise-kept',
    machine: trustsItself,
  },
  {
    id: 'A20',
    role: 'acceptor',
    title: 'a node does not record the promise that it makes to itself',
    breaks: 'agreement',
    rule: 'promise-kept',
    machine: forgetsOwnPromise,
  },
  acceptorMutant(
    'A21',
    'the acceptor checks its promise and votes in separate steps (a race)',
    'promise-kept',
    checkThenAct,
  ),
  {
    id: 'A23',
    role: 'acceptor',
    title: 'the acceptor refuses an accept for the ballot it promised (> instead of >=)',
    breaks: 'progress',
    machine: () => A23,
  },
  {
    id: 'A24',
    role: 'acceptor',
    title: 'the acceptor refuses every value except the first that it voted for',
    breaks: 'progress',
    machine: () => A24,
  },
  {
    id: 'A25',
    role: 'acceptor',
    title: 'the acceptor votes for its old value in a new ballot',
    breaks: 'invariant',
    rule: 'vote-has-proposal',
    machine: () => A25,
  },
  {
    id: 'A26',
    role: 'acceptor',
    title: 'the acceptor votes for a different value than the one proposed',
    breaks: 'validity',
    rule: 'vote-has-proposal',
    machine: () => A26,
  },
];

const A23 = acceptorWith({ mayVote: strictlyAbovePromise });
const A24 = acceptorWith({ mayVote: sameValueAgain });
const A25 = acceptorWith({
  announce: withOldValue,
  vote: (state, vote) => ({ promised: vote.ballot, vote: withOldValue(state, vote) }),
});

/** Returns the vote with a different value: 1 instead of 0, and 0 instead of any other. */
const withOtherValue = (vote: Vote): Vote => ({
  ballot: vote.ballot,
  value: vote.value === 0 ? 1 : 0,
});
const A26 = acceptorWith({
  announce: (_state, vote) => withOtherValue(vote),
  vote: (_state, vote) => ({ promised: vote.ballot, vote: withOtherValue(vote) }),
});

/** The state of mutant D4, an acceptor that replies before its write is durable. */
interface BufferedState extends AcceptorState {
  readonly durable: AcceptorState;
}
const baseStateOf = ({ promised, vote }: AcceptorState): AcceptorState => ({ promised, vote });
const repliesBeforeSync: AcceptorMachine<BufferedState> = {
  initial: { ...referenceAcceptor.initial, durable: referenceAcceptor.initial },
  prepare(state, ballot) {
    const step = referenceAcceptor.prepare(baseStateOf(state), ballot);
    return { ...step, state: { ...step.state, durable: state.durable } };
  },
  accept(state, ballot, value) {
    const step = referenceAcceptor.accept(baseStateOf(state), ballot, value);
    return { ...step, state: { ...step.state, durable: state.durable } };
  },
  restart: (state) => ({ ...state.durable, durable: state.durable }),
  act: (state) => ({ state: { ...baseStateOf(state), durable: baseStateOf(state) }, replies: [] }),
};

/**
 * The state of mutant D6, an acceptor that stores a vote with two writes. A crash between the
 * writes leaves the new value with the old ballot.
 */
interface TornWriteState extends AcceptorState {
  readonly before: Ballot;
}
const tornWrite = acceptorMachine<TornWriteState>({
  ...referenceParts,
  initial: { ...referenceParts.initial, before: NO_BALLOT },
  promise: (state, ballot) => ({ ...state, promised: ballot }),
  vote: (state, vote) => ({
    promised: vote.ballot,
    vote,
    before: lastVoteBallot(state) === vote.ballot ? state.before : lastVoteBallot(state),
  }),
  restart: (state) =>
    state.vote === null || state.before === NO_BALLOT
      ? state
      : { ...state, vote: { ...state.vote, ballot: state.before } },
});

const durabilityMutant = (id: string, title: string, machine: AcceptorMachine): Mutant => ({
  id,
  role: 'durability',
  title,
  breaks: 'agreement',
  rule: 'restart-remembers',
  machine: () => machine,
});

export const DURABILITY_MUTANTS: readonly Mutant[] = [
  durabilityMutant(
    'D1',
    'the acceptor loses its promise in a crash',
    acceptorWith({ restart: ({ vote }) => ({ promised: vote?.ballot ?? NO_BALLOT, vote }) }),
  ),
  durabilityMutant(
    'D2',
    'the acceptor loses its vote in a crash',
    acceptorWith({ restart: ({ promised }) => ({ promised, vote: null }) }),
  ),
  durabilityMutant(
    'D3',
    'the acceptor loses all its state in a crash and rejoins',
    acceptorWith({ restart: () => referenceParts.initial }),
  ),
  durabilityMutant('D4', 'the acceptor replies before its write is durable', repliesBeforeSync),
  durabilityMutant(
    'D6',
    'a torn write leaves the acceptor with the old ballot and the new value',
    tornWrite,
  ),
  durabilityMutant(
    'D7',
    "the acceptor loses its vote's ballot in a crash but keeps the value",
    acceptorWith({
      restart: (state) => ({ ...state, vote: state.vote && { ...state.vote, ballot: 1 } }),
    }),
  ),
];
