/**
 * A small model of a Raft-like cluster, in which a new leader adopts an entire log. It takes every
 * step that the rules in whole-log.ts allow, and any message may be delivered at any time after it
 * is sent.
 */
import type { Protocol, ProtocolStep } from '../protocol.js';
import type { AcceptorSet, Quorums } from '../quorum.js';
import { includesQuorum, majorities, membersOf, setOf, setsOfSize } from '../quorum.js';
import type { Ballot } from '../types.js';
import { NO_BALLOT } from '../types.js';
import type { LogEnd, Stamp, WholeLog } from './whole-log.js';
import {
  arePrefixRelated,
  logPrefix,
  isLogPrefixOf,
  compareEnds,
  EMPTY_LOG,
  endOf,
  commonPrefixLength,
} from './whole-log.js';

export interface WholeLogAcceptor {
  readonly promised: Ballot;
  readonly log: WholeLog;
  /**
   * The ballot of the leader whose log the acceptor adopted most recently. It is tracked only when
   * the `stamp` option is `history`. In that mode, a log counts as belonging to a leader's ballot
   * as soon as it contains that leader's initial log.
   */
  readonly follows: Ballot;
  /**
   * `reports` holds the log that the acceptor reported in each promise; an entry is dropped once
   * that ballot's leader takes office. `votes` holds the longest log prefix that the acceptor voted
   * for in each ballot.
   */
  readonly reports: readonly BallotLog[];
  readonly votes: readonly { readonly ballot: Ballot; readonly upto: number }[];
}

export interface BallotLog {
  readonly ballot: Ballot;
  readonly log: WholeLog;
}

export interface WholeState {
  readonly acceptors: readonly WholeLogAcceptor[];
  readonly leaders: readonly BallotLog[];
  /**
   * The logs that some node considered chosen, correctly or not. The field is omitted if the model
   * does not track decisions.
   */
  readonly believed?: readonly WholeLog[];
}

export type WholeAction =
  | { readonly kind: 'promise'; readonly acceptor: number; readonly ballot: Ballot }
  | {
      readonly kind: 'lead';
      readonly ballot: Ballot;
      readonly quorum: readonly number[];
      readonly from: number;
    }
  | { readonly kind: 'append'; readonly ballot: Ballot }
  | {
      readonly kind: 'vote';
      readonly acceptor: number;
      readonly ballot: Ballot;
      readonly upto: number;
    };

export interface WholeBounds {
  readonly stamp: Stamp;
  readonly acceptors: number;
  readonly ballots: number;
  /** The maximum number of entries in a log. */
  readonly length: number;
  /** A rule to disable, which turns the model into a mutant. */
  readonly without?:
    | 'leader-has-quorum'
    | 'adopts-most-up-to-date'
    | 'vote-keeps-promise'
    | 'vote-keeps-log'
    | 'chosen-has-votes';
}

export type WholeLogStep = ProtocolStep<WholeState, WholeAction>;

/** The model options that determine which transitions are allowed. */
export type WholeLogRules = Pick<WholeBounds, 'stamp' | 'without'> & {
  readonly quorums: Pick<Quorums, 'phase1' | 'phase2' | 'symmetric'>;
};

/**
 * Returns the ballot that a leader id belongs to. A leader's id is normally its ballot number. If a
 * bug gives one ballot two leaders, their ids differ in the fractional part.
 */
export const ballotOfLeader = (leader: Ballot): Ballot => Math.floor(leader);

export function logEndOf(log: WholeLog, stamp: Stamp): LogEnd {
  const { ballot, length } = endOf(log, stamp);
  return { ballot: ballotOfLeader(ballot), length };
}

const replaceAt = <T>(list: readonly T[], acceptorIndex: number, item: T): T[] =>
  list.map((oldItem, index) => (index === acceptorIndex ? item : oldItem));
const sortByBallot = <T extends { readonly ballot: Ballot }>(list: readonly T[]): T[] =>
  [...list].sort((a, b) => a.ballot - b.ballot);

/** Returns the step in which an acceptor promises a ballot, or null if a rule forbids it. */
export function promise(
  state: WholeState,
  acceptorIndex: number,
  ballot: Ballot,
): WholeLogStep | null {
  const acceptor = state.acceptors[acceptorIndex]!;
  if (acceptor.promised >= ballotOfLeader(ballot)) return null;
  const updatedAcceptor = {
    ...acceptor,
    promised: ballotOfLeader(ballot),
    reports: sortByBallot([...acceptor.reports, { ballot, log: acceptor.log }]),
  };
  return {
    action: { kind: 'promise', acceptor: acceptorIndex, ballot },
    next: { ...state, acceptors: replaceAt(state.acceptors, acceptorIndex, updatedAcceptor) },
  };
}

/**
 * Returns the step in which a new leader adopts the log reported by acceptor `from`, or null if a
 * rule forbids that step.
 */
export function lead(
  { stamp, without }: WholeLogRules,
  state: WholeState,
  ballot: Ballot,
  quorum: readonly number[],
  from: number,
): WholeLogStep | null {
  const reports = quorum.map(
    (acceptorIndex) =>
      state.acceptors[acceptorIndex]!.reports.find((report) => report.ballot === ballot)?.log,
  );
  const log = reports[quorum.indexOf(from)];
  if (log === undefined || reports.includes(undefined)) return null;
  if (
    without !== 'adopts-most-up-to-date' &&
    reports.some((otherLog) => compareEnds(logEndOf(otherLog!, stamp), logEndOf(log, stamp)) > 0)
  )
    return null;
  const acceptors = state.acceptors.map((acceptor) => ({
    ...acceptor,
    reports: acceptor.reports.filter((report) => report.ballot !== ballot),
  }));
  return {
    action: { kind: 'lead', ballot, quorum, from },
    next: {
      ...state,
      acceptors,
      leaders: sortByBallot([
        ...state.leaders,
        { ballot, log: { ...log, runs: [...log.runs, { ballot, start: log.length }] } },
      ]),
    },
  };
}

export function append(state: WholeState, leader: BallotLog): WholeLogStep {
  const extendedLeader = { ...leader, log: { ...leader.log, length: leader.log.length + 1 } };
  return {
    action: { kind: 'append', ballot: leader.ballot },
    next: {
      ...state,
      leaders: state.leaders.map((candidate) =>
        candidate === leader ? extendedLeader : candidate,
      ),
    },
  };
}

export function vote(
  { stamp, without }: WholeLogRules,
  state: WholeState,
  acceptorIndex: number,
  { ballot, log: leaderLog }: BallotLog,
  upto: number,
): WholeLogStep | null {
  const acceptor = state.acceptors[acceptorIndex]!;
  if (acceptor.promised > ballotOfLeader(ballot) && without !== 'vote-keeps-promise') return null;
  const votedPrefix = logPrefix(leaderLog, upto);
  const alreadyHasPrefix =
    isLogPrefixOf(votedPrefix, acceptor.log) && (stamp === 'entry' || acceptor.follows === ballot);
  if (
    without !== 'vote-keeps-log' &&
    stamp === 'history' &&
    !alreadyHasPrefix &&
    upto < commonPrefixLength(acceptor.log, leaderLog)
  )
    return null;
  const countsAsVote =
    without === 'chosen-has-votes' || endOf(votedPrefix, stamp).ballot === ballot;
  const updatedAcceptor = {
    ...acceptor,
    promised: Math.max(acceptor.promised, ballotOfLeader(ballot)),
    log: alreadyHasPrefix && without !== 'vote-keeps-log' ? acceptor.log : votedPrefix,
    follows: stamp === 'entry' ? NO_BALLOT : ballot,
    votes:
      countsAsVote && upto > votedLengthIn(acceptor, ballot)
        ? sortByBallot([
            ...acceptor.votes.filter((earlierVote) => earlierVote.ballot !== ballot),
            { ballot, upto },
          ])
        : acceptor.votes,
  };
  return {
    action: { kind: 'vote', acceptor: acceptorIndex, ballot, upto },
    next: { ...state, acceptors: replaceAt(state.acceptors, acceptorIndex, updatedAcceptor) },
  };
}

/**
 * Returns the length of the longest log prefix that a whole quorum has, given the prefix length at
 * each acceptor.
 */
export const longestQuorumPrefix = (
  quorums: readonly AcceptorSet[],
  lengths: readonly number[],
): number =>
  Math.max(
    0,
    ...quorums.map((quorum) =>
      Math.min(...membersOf(quorum).map((acceptorIndex) => lengths[acceptorIndex]!)),
    ),
  );

export const votedLengthIn = ({ votes }: WholeLogAcceptor, ballot: Ballot): number =>
  votes.find((vote) => vote.ballot === ballot)?.upto ?? 0;

/** Returns, for each leader, the prefix of its log that a quorum has voted for. */
export function chosenLogs(
  { acceptors, leaders }: WholeState,
  quorums = majorities(acceptors.length).phase2,
): WholeLog[] {
  return leaders.map(({ ballot, log }) =>
    logPrefix(
      log,
      longestQuorumPrefix(
        quorums,
        acceptors.map((acceptor) => votedLengthIn(acceptor, ballot)),
      ),
    ),
  );
}

/** Returns the prefix that a quorum has voted for in `ballot`, which must have a leader. */
export const chosenLogIn = (
  state: WholeState,
  ballot: Ballot,
  quorums: readonly AcceptorSet[],
): WholeLog =>
  chosenLogs(state, quorums)[state.leaders.findIndex((leader) => leader.ballot === ballot)]!;

export const areLogsConsistent = (logs: readonly WholeLog[]): boolean =>
  logs.every((log, acceptorIndex) =>
    logs.slice(acceptorIndex + 1).every((otherLog) => arePrefixRelated(log, otherLog)),
  );

/** Returns the minimal sets of acceptors that can elect a leader. */
const electionQuorums = (
  { quorums, without }: WholeLogRules,
  acceptors: number,
): readonly AcceptorSet[] =>
  without === 'leader-has-quorum'
    ? setsOfSize(acceptors, Math.floor(acceptors / 2))
    : quorums.phase1;

function stepsInBallot(
  rules: WholeLogRules,
  { length }: WholeBounds,
  state: WholeState,
  ballot: Ballot,
): (WholeLogStep | null)[] {
  const { acceptors, leaders } = state;
  const leaderLog = leaders.find((leader) => leader.ballot === ballot);
  if (leaderLog === undefined) {
    const promisers = setOf(
      acceptors.flatMap(({ reports }, acceptorIndex) =>
        reports.some((report) => report.ballot === ballot) ? [acceptorIndex] : [],
      ),
    );
    const electingQuorums = electionQuorums(rules, acceptors.length)
      .filter((set) => includesQuorum([set], promisers))
      .map(membersOf);
    return [
      ...acceptors.map((_, acceptorIndex) => promise(state, acceptorIndex, ballot)),
      ...electingQuorums.flatMap((quorum) =>
        quorum.map((from) => lead(rules, state, ballot, quorum, from)),
      ),
    ];
  }
  const isFull =
    leaderLog.log.length >= length || leaderLog.log.runs.at(-1)!.start < leaderLog.log.length;
  return [
    ...acceptors.flatMap((_, acceptorIndex) =>
      Array.from({ length: leaderLog.log.length + 1 }, (__, upto) =>
        vote(rules, state, acceptorIndex, leaderLog, upto),
      ),
    ),
    ...(isFull ? [] : [append(state, leaderLog)]),
  ];
}

export function wholeCluster(bounds: WholeBounds): Protocol<WholeState, WholeAction> {
  const ballots = Array.from({ length: bounds.ballots }, (_, index) => index + 1);
  const rules = { ...bounds, quorums: majorities(bounds.acceptors) };
  const swapWithNext =
    (index: number) =>
    (state: WholeState): WholeState => ({
      ...state,
      acceptors: state.acceptors.map((acceptor, acceptorIndex, acceptors) =>
        acceptorIndex === index
          ? acceptors[index + 1]!
          : acceptorIndex === index + 1
            ? acceptors[index]!
            : acceptor,
      ),
    });
  return {
    initial: {
      acceptors: Array.from({ length: bounds.acceptors }, () => ({
        promised: NO_BALLOT,
        log: EMPTY_LOG,
        follows: NO_BALLOT,
        reports: [],
        votes: [],
      })),
      leaders: [],
    },
    next: (state) =>
      ballots.flatMap((ballot) =>
        stepsInBallot(rules, bounds, state, ballot).flatMap((step) => step ?? []),
      ),
    properties: [
      { name: 'Agreement', kind: 'state', holds: (state) => areLogsConsistent(chosenLogs(state)) },
      {
        name: 'CanChoose',
        kind: 'possibility',
        holds: (state) => chosenLogs(state).some(({ length }) => length > 0),
      },
    ],
    exchanges: Array.from({ length: bounds.acceptors - 1 }, (_, acceptorIndex) =>
      swapWithNext(acceptorIndex),
    ),
  };
}
