/**
 * A finite model of dueling leaders with unbounded ballots, for liveness checking.
 *
 * The rules only compare ballots with each other. A state therefore keeps just the acceptors'
 * variables and each leader's latest ballot with its replies, and ballots are renumbered 1, 2, ...
 * after every step. This leaves finitely many states, and a cycle among them represents an infinite
 * run. Messages of a ballot that its leader has abandoned are treated as lost.
 */

import type { AcceptorMachine, AcceptorState, Step } from '../acceptor.js';
import { EMPTY_HISTORY } from '../history.js';
import { type Leader, proposable } from '../leader.js';
import { type AcceptorSet, type Quorums, includesQuorum, membersOf } from '../quorum.js';
import {
  type AcceptorIndex,
  type Ballot,
  type PromiseMessage,
  type Value,
  NO_BALLOT,
} from '../types.js';

/** A leader's retry policy after its ballot is refused. */
export interface RetryPolicy {
  /** Whether the leader opens another ballot. */
  readonly again: boolean;
  /** Whether the next ballot exceeds every ballot in use, or only the leader's previous ballot. */
  readonly above: 'all' | 'own';
}

/** The retry policies, keyed by the values of `paxcheck live --retry`. */
export const RETRY_POLICIES = {
  higher: { again: true, above: 'all' },
  own: { again: true, above: 'own' },
  never: { again: false, above: 'all' },
} as const satisfies Readonly<Record<string, RetryPolicy>>;

/**
 * The configuration of a liveness check: competing leaders, each with a preferred value, and the
 * rules they follow.
 */
export interface Duel {
  readonly leaders: number;
  readonly values: number;
  readonly quorums: Quorums;
  /**
   * The acceptor state machine. It may compare ballots but must not depend on their numeric values.
   */
  readonly machine: AcceptorMachine<AcceptorState>;
  readonly leader: Leader;
  readonly retry: RetryPolicy;
}

/** An acceptor's reply to a leader's latest request; null if it has not replied yet. */
export type DuelReply = null | 'refused' | 'voted' | PromiseMessage;

export interface LeaderAttempt {
  /** The leader's current ballot, or 0 if the leader has not opened a ballot yet. */
  readonly ballot: Ballot;
  /** The value proposed in the ballot; null during phase 1. */
  readonly value: Value | null;
  readonly answers: readonly DuelReply[];
}

export interface DuelState {
  readonly acceptors: readonly AcceptorState[];
  readonly attempts: readonly LeaderAttempt[];
  /** Whether a quorum has voted in some leader's current ballot. */
  readonly decided: boolean;
}

export type DuelAction =
  | { readonly kind: 'prepare'; readonly leader: number; readonly ballot: Ballot }
  | {
      readonly kind: 'promise';
      readonly leader: number;
      readonly acceptor: AcceptorIndex;
      readonly ballot: Ballot;
      readonly refused: boolean;
    }
  | {
      readonly kind: 'accept';
      readonly leader: number;
      readonly ballot: Ballot;
      readonly value: Value;
    }
  | {
      readonly kind: 'vote';
      readonly leader: number;
      readonly acceptor: AcceptorIndex;
      readonly ballot: Ballot;
      readonly value: Value;
      readonly refused: boolean;
    }
  | { readonly kind: 'crash'; readonly acceptor: AcceptorIndex };

/**
 * A transition of the liveness model. `action` uses the ballot numbers of the previous state, plus
 * any new ballot. In the resulting state `next`, ballots are renumbered 1, 2, ...
 */
export interface DuelStep {
  readonly action: DuelAction;
  readonly next: DuelState;
}

/** The environment assumptions: which nodes are live and which faults can occur. */
export interface DuelEnvironment {
  /** The indices of the leaders that take steps. */
  readonly leaders: readonly number[];
  /** The acceptors that receive messages. */
  readonly alive: AcceptorSet;
  /**
   * If true, a leader retries only after every live acceptor has replied and it cannot proceed. If
   * false, it may retry at any time.
   */
  readonly retriesOnlyWhenRefused: boolean;
  /** Whether acceptors may crash and restart with only their durable state. */
  readonly allowsCrashes: boolean;
}

const noReplies = ({ quorums }: Duel): readonly DuelReply[] =>
  Array<DuelReply>(quorums.acceptors).fill(null);

export const initialDuel = (duel: Duel): DuelState => ({
  acceptors: Array.from({ length: duel.quorums.acceptors }, () => duel.machine.initial),
  attempts: Array.from({ length: duel.leaders }, () => ({
    ballot: NO_BALLOT,
    value: null,
    answers: noReplies(duel),
  })),
  decided: false,
});

/** Returns all enabled transitions, or none once a value is chosen. */
export function duelSteps(duel: Duel, state: DuelState, environment: DuelEnvironment): DuelStep[] {
  if (state.decided) return [];
  const steps: DuelStep[] = [];
  for (const leader of environment.leaders)
    steps.push(
      ...prepareSteps(duel, state, leader, environment),
      ...deliverySteps(duel, state, leader, environment),
      ...proposalSteps(duel, state, leader),
    );
  if (environment.allowsCrashes) steps.push(...crashSteps(duel, state));
  return steps;
}

/** A crash is a step only if the acceptor may lose something. */
const crashSteps = ({ machine }: Duel, state: DuelState): DuelStep[] =>
  state.acceptors.flatMap((stateBefore, acceptor): DuelStep[] => {
    const stateAfter = machine.restart(stateBefore);
    if (stateAfter === stateBefore) return [];
    const next = renumberBallots(setAcceptor(state, acceptor, stateAfter));
    return [{ action: { kind: 'crash', acceptor }, next }];
  });

const setAcceptor = (
  state: DuelState,
  index: AcceptorIndex,
  acceptor: AcceptorState,
): DuelState => ({
  ...state,
  acceptors: state.acceptors.with(index, acceptor),
});

const setLeaderAttempt = (state: DuelState, leader: number, attempt: LeaderAttempt): DuelState => ({
  ...state,
  attempts: state.attempts.with(leader, attempt),
});

function prepareSteps(
  duel: Duel,
  state: DuelState,
  leader: number,
  environment: DuelEnvironment,
): DuelStep[] {
  const { ballot: previousBallot } = state.attempts[leader]!;
  if (
    previousBallot !== NO_BALLOT &&
    (!duel.retry.again ||
      (environment.retriesOnlyWhenRefused && !isRefused(duel, state, leader, environment)))
  )
    return [];
  // Adding 0.5 places the new ballot between the leader's previous ballot and the next higher
  // ballot in use. `renumberBallots` then makes it an integer again.
  const ballot =
    duel.retry.above === 'all'
      ? Math.max(...ballotsIn(state), NO_BALLOT) + 1
      : previousBallot + 0.5;
  const nextState = setLeaderAttempt(state, leader, {
    ballot,
    value: null,
    answers: noReplies(duel),
  });
  return [{ action: { kind: 'prepare', leader, ballot }, next: renumberBallots(nextState) }];
}

/**
 * Resets every leader whose current ballot all acceptors would refuse, because that ballot can no
 * longer affect the run. This state-space reduction is valid only when leaders may retry at any
 * time.
 */
export function dropDeadAttempts(duel: Duel, state: DuelState): DuelState {
  const isDeadByLeader = state.attempts.map(
    (attempt) => attempt.ballot !== NO_BALLOT && isDead(duel, state, attempt),
  );
  if (state.decided || !isDeadByLeader.includes(true)) return state;
  return renumberBallots({
    ...state,
    attempts: state.attempts.map((attempt, leader) =>
      isDeadByLeader[leader]
        ? { ballot: NO_BALLOT, value: null, answers: noReplies(duel) }
        : attempt,
    ),
  });
}

function isDead(
  { machine, values }: Duel,
  { acceptors }: DuelState,
  { ballot, value, answers }: LeaderAttempt,
): boolean {
  return acceptors.every((acceptor, index) => {
    if (value !== null)
      return (
        answers[index] === 'voted' || refuses(acceptor, machine.accept(acceptor, ballot, value))
      );
    if (!refuses(acceptor, machine.prepare(acceptor, ballot))) return false;
    for (let candidate = 0; candidate < values; candidate++)
      if (!refuses(acceptor, machine.accept(acceptor, ballot, candidate))) return false;
    return true;
  });
}

/** Returns true if the step sends only nacks, and leaves the acceptor unchanged. */
const refuses = (acceptor: AcceptorState, { state, replies }: Step<AcceptorState>): boolean =>
  replies.every(({ kind }) => kind === 'nack') &&
  (state === acceptor || JSON.stringify(state) === JSON.stringify(acceptor));

/** Returns true if every live acceptor has replied and the leader cannot proceed. */
function isRefused(
  duel: Duel,
  state: DuelState,
  leader: number,
  { alive }: DuelEnvironment,
): boolean {
  const { value, answers } = state.attempts[leader]!;
  return (
    answers.every((answer, acceptor) => answer !== null || ((alive >> acceptor) & 1) === 0) &&
    (value !== null || proposableValues(duel, state, leader).length === 0)
  );
}

const promisesIn = (answers: readonly DuelReply[]): PromiseMessage[][] =>
  answers.map((answer) => (answer !== null && typeof answer === 'object' ? [answer] : []));

/**
 * Returns the values that the leader may propose, narrowed to its preferred value if that is
 * allowed.
 */
function proposableValues(
  { leader: rules, quorums, values }: Duel,
  { attempts }: DuelState,
  leader: number,
): Value[] {
  const { ballot, answers } = attempts[leader]!;
  const promisesByAcceptor = promisesIn(answers).map((promises) =>
    rules.hears({ ...EMPTY_HISTORY, promises }, ballot),
  );
  const allowedValues = proposable(
    rules,
    { ballot, opened: true, proposed: [], heard: promisesByAcceptor, quorums },
    values,
  );
  const preferredValue = leader % values;
  return allowedValues.includes(preferredValue) ? [preferredValue] : allowedValues;
}

function proposalSteps(duel: Duel, state: DuelState, leader: number): DuelStep[] {
  const { ballot, value: proposedValue } = state.attempts[leader]!;
  if (ballot === NO_BALLOT || proposedValue !== null) return [];
  return proposableValues(duel, state, leader).map((value) => ({
    action: { kind: 'accept', leader, ballot, value },
    next: renumberBallots(
      setLeaderAttempt(state, leader, { ballot, value, answers: noReplies(duel) }),
    ),
  }));
}

function deliverySteps(
  duel: Duel,
  state: DuelState,
  leader: number,
  { alive }: DuelEnvironment,
): DuelStep[] {
  const { ballot, value, answers } = state.attempts[leader]!;
  if (ballot === NO_BALLOT) return [];
  const awaitedAcceptors = membersOf(alive).filter((acceptor) => answers[acceptor] === null);
  return awaitedAcceptors.map((acceptor) => {
    const stateBefore = state.acceptors[acceptor]!;
    const { state: stateAfter, replies } =
      value === null
        ? duel.machine.prepare(stateBefore, ballot)
        : duel.machine.accept(stateBefore, ballot, value);
    const firstReply =
      replies.map((reply): DuelReply =>
        reply.kind === 'promise' ? reply : reply.kind === 'accepted' ? 'voted' : 'refused',
      )[0] ?? 'refused';
    const wasRefused = firstReply === 'refused';
    const action: DuelAction =
      value === null
        ? { kind: 'promise', leader, acceptor, ballot, refused: wasRefused }
        : { kind: 'vote', leader, acceptor, ballot, value, refused: wasRefused };
    const attempt = { ballot, value, answers: answers.with(acceptor, firstReply) };
    const nextState = setLeaderAttempt(setAcceptor(state, acceptor, stateAfter), leader, attempt);
    return { action, next: renumberBallots({ ...nextState, decided: isDecided(duel, attempt) }) };
  });
}

const isDecided = ({ quorums }: Duel, { answers }: LeaderAttempt): boolean =>
  includesQuorum(
    quorums.phase2,
    answers.reduce(
      (set, answer, acceptor) => (answer === 'voted' ? set | (1 << acceptor) : set),
      0,
    ),
  );

/**
 * Returns the distinct ballots in the state. Uses plain loops because it runs on every
 * transition.
 */
function ballotsIn({ acceptors, attempts }: DuelState): Ballot[] {
  const ballots: Ballot[] = [];
  const add = (ballot: Ballot): void => {
    if (ballot !== NO_BALLOT && !ballots.includes(ballot)) ballots.push(ballot);
  };
  for (const { promised, vote } of acceptors) {
    add(promised);
    if (vote !== null) add(vote.ballot);
  }
  for (const { ballot, answers } of attempts) {
    add(ballot);
    for (const answer of answers)
      if (answer !== null && typeof answer === 'object' && answer.vote !== null)
        add(answer.vote.ballot);
  }
  return ballots;
}

/**
 * Renumbers the state's ballots 1, 2, ... in order. Rules that only compare ballots behave
 * identically in the result.
 */
export function renumberBallots(state: DuelState): DuelState {
  const ballots = ballotsIn(state);
  if (ballots.every((_, index) => ballots.includes(index + 1))) return state;
  return mapBallots(state, (ballot) =>
    ballots.reduce((rank, other) => (other <= ballot ? rank + 1 : rank), 0),
  );
}

/** Returns the state with `rename` applied to every ballot. */
export function mapBallots(
  { acceptors, attempts, decided }: DuelState,
  rename: (ballot: Ballot) => Ballot,
): DuelState {
  const renameVote = <V extends { readonly ballot: Ballot }>(originalVote: V | null): V | null =>
    originalVote && { ...originalVote, ballot: rename(originalVote.ballot) };
  return {
    acceptors: acceptors.map((acceptor) => ({
      ...acceptor,
      promised: rename(acceptor.promised),
      vote: renameVote(acceptor.vote),
    })),
    attempts: attempts.map(({ ballot, value, answers }) => ({
      ballot: rename(ballot),
      value,
      answers: answers.map((answer) =>
        answer !== null && typeof answer === 'object'
          ? { ...answer, ballot: rename(answer.ballot), vote: renameVote(answer.vote) }
          : answer,
      ),
    })),
    decided,
  };
}
