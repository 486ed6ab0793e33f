/**
 * A small model of a Raft-like cluster, in which a new leader adopts an entire log. It takes every
 * step that the rules in whole-log.ts allow, and any message may be delivered at any time after it
 * is sent.
 *
 * A step reuses every part of the state that it does not change, because the model checker skips
 * those parts.
 */

import { withProvenSymmetry } from '../properties/proven-symmetry.js';
import type { Protocol, ProtocolStep } from '../protocol.js';
import {
  type AcceptorSet,
  type Quorums,
  includesQuorum,
  majorities,
  membersOf,
  setsOfSize,
} from '../quorum.js';
import { type Ballot, NO_BALLOT } from '../types.js';
import { swapWithNext } from '../util/lists.js';
import {
  type LogEnd,
  type Stamp,
  type WholeLog,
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
  /**
   * For a leader in a state taken from a trace with membership changes: the quorums of the
   * configuration in force at that leader, which replace those of the rules.
   */
  readonly quorums?: Pick<Quorums, 'phase1' | 'phase2'>;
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
    | 'vote-cuts-stale-tail'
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

/**
 * Returns the leader id for one of the logs that were written in a ballot. The first leader has the
 * index 0, and its few rivals get fractions below 1/2.
 */
export const rivalLeaderId = (ballot: Ballot, rivalIndex: number): Ballot =>
  ballot + rivalIndex / 16;

/**
 * Returns the leader id for a node that may yet be elected in a ballot, with a fraction from 1/2 up.
 * It must not equal a rival's id, or a search would take the candidate for that elected leader.
 */
export const candidateLeaderId = (ballot: Ballot, candidateIndex: number): Ballot =>
  ballot + (candidateIndex + 1) / (candidateIndex + 2);

export function logEndOf(log: WholeLog, stamp: Stamp): LogEnd {
  const { ballot, length } = endOf(log, stamp);
  return { ballot: ballotOfLeader(ballot), length };
}

function withAcceptor(
  state: WholeState,
  acceptorIndex: number,
  acceptor: WholeLogAcceptor,
): WholeState {
  const acceptors = state.acceptors.map((other, index) =>
    index === acceptorIndex ? acceptor : other,
  );
  return { ...state, acceptors };
}

/** Inserts an item into a list that is sorted by ballot. */
function insertByBallot<T extends { readonly ballot: Ballot }>(list: readonly T[], item: T): T[] {
  const result: T[] = [];
  for (const other of list) if (other.ballot <= item.ballot) result.push(other);
  result.push(item);
  for (const other of list) if (other.ballot > item.ballot) result.push(other);
  return result;
}

function findByBallot<T extends { readonly ballot: Ballot }>(
  list: readonly T[],
  ballot: Ballot,
): T | undefined {
  for (const item of list) if (item.ballot === ballot) return item;
  return undefined;
}

const withoutBallot = <T extends { readonly ballot: Ballot }>(
  list: readonly T[],
  ballot: Ballot,
): readonly T[] =>
  findByBallot(list, ballot) === undefined ? list : list.filter((item) => item.ballot !== ballot);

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
    reports: insertByBallot(acceptor.reports, { ballot, log: acceptor.log }),
  };
  return {
    action: { kind: 'promise', acceptor: acceptorIndex, ballot },
    next: withAcceptor(state, acceptorIndex, updatedAcceptor),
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
    (acceptorIndex) => findByBallot(state.acceptors[acceptorIndex]!.reports, ballot)?.log,
  );
  const log = reports[quorum.indexOf(from)];
  if (log === undefined || reports.includes(undefined)) return null;
  if (
    without !== 'adopts-most-up-to-date' &&
    reports.some((otherLog) => compareEnds(logEndOf(otherLog!, stamp), logEndOf(log, stamp)) > 0)
  )
    return null;
  const acceptors = state.acceptors.map((acceptor) => {
    const otherReports = withoutBallot(acceptor.reports, ballot);
    return otherReports === acceptor.reports ? acceptor : { ...acceptor, reports: otherReports };
  });
  const leaderLog = { runs: [...log.runs, { ballot, start: log.length }], length: log.length };
  return {
    action: { kind: 'lead', ballot, quorum, from },
    next: {
      ...state,
      acceptors,
      leaders: insertByBallot(state.leaders, { ballot, log: leaderLog }),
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

/**
 * Returns the log of an acceptor that overwrites its first entries with `votedPrefix` and keeps the
 * rest. No leader has the resulting log, so the kept entries get a leader id of their own.
 */
function withStaleTail(votedPrefix: WholeLog, ownLog: WholeLog, stamp: Stamp): WholeLog {
  if (ownLog.length <= votedPrefix.length) return votedPrefix;
  const { ballot } = logEndOf(stamp === 'entry' ? ownLog : votedPrefix, stamp);
  return {
    runs: [...votedPrefix.runs, { ballot: ballot + 1 / 8, start: votedPrefix.length }],
    length: ownLog.length,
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
  const promised = Math.max(acceptor.promised, ballotOfLeader(ballot));
  const overwrittenLog =
    without === 'vote-cuts-stale-tail' && countsAsVote
      ? withStaleTail(votedPrefix, acceptor.log, stamp)
      : votedPrefix;
  const log = alreadyHasPrefix && without !== 'vote-keeps-log' ? acceptor.log : overwrittenLog;
  const follows = stamp === 'entry' ? NO_BALLOT : ballot;
  const votes =
    countsAsVote && upto > votedLengthIn(acceptor, ballot)
      ? insertByBallot(withoutBallot(acceptor.votes, ballot), { ballot, upto })
      : acceptor.votes;
  const changesNothing =
    promised === acceptor.promised &&
    log === acceptor.log &&
    follows === acceptor.follows &&
    votes === acceptor.votes;
  return {
    action: { kind: 'vote', acceptor: acceptorIndex, ballot, upto },
    next: changesNothing
      ? state
      : withAcceptor(state, acceptorIndex, { ...acceptor, promised, log, follows, votes }),
  };
}

/**
 * Returns the length of the longest log prefix that a whole quorum has, given the prefix length at
 * each acceptor.
 */
export function longestQuorumPrefix(
  quorums: readonly AcceptorSet[],
  lengths: readonly number[],
): number {
  let longest = 0;
  // There are far fewer distinct lengths than quorums in a large cluster.
  for (let first = 0; first < lengths.length; first++) {
    const length = lengths[first]!;
    if (length <= longest || lengths.indexOf(length) < first) continue;
    let holders = 0;
    for (let acceptorIndex = 0; acceptorIndex < lengths.length; acceptorIndex++)
      if (lengths[acceptorIndex]! >= length) holders |= 1 << acceptorIndex;
    if (includesQuorum(quorums, holders)) longest = length;
  }
  return longest;
}

export const votedLengthIn = ({ votes }: WholeLogAcceptor, ballot: Ballot): number =>
  findByBallot(votes, ballot)?.upto ?? 0;

/** Returns, for each leader, the prefix of its log that a quorum has voted for. */
export function chosenLogs(
  { acceptors, leaders }: WholeState,
  quorums = majorities(acceptors.length).phase2,
): WholeLog[] {
  return leaders.map(({ ballot, log, quorums: ownQuorums }) =>
    logPrefix(
      log,
      longestQuorumPrefix(
        ownQuorums?.phase2 ?? quorums,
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
  logs.every((log, index) =>
    logs.every((otherLog, otherIndex) => otherIndex <= index || arePrefixRelated(log, otherLog)),
  );

/** Returns the minimal sets of acceptors that can elect a leader. */
const electionQuorums = (
  { quorums, without }: WholeLogRules,
  acceptors: number,
): readonly AcceptorSet[] =>
  without === 'leader-has-quorum'
    ? setsOfSize(acceptors, Math.floor(acceptors / 2))
    : quorums.phase1;

/** Returns the function that lists all steps that the rules allow in a state. */
function stepsWithin(
  bounds: WholeBounds,
  rules: WholeLogRules,
): (state: WholeState) => WholeLogStep[] {
  const electingQuorums = electionQuorums(rules, bounds.acceptors).map(membersOf);
  return (state) => {
    const steps: WholeLogStep[] = [];
    const add = (step: WholeLogStep | null): void => {
      if (step !== null) steps.push(step);
    };
    for (let ballot = 1; ballot <= bounds.ballots; ballot++) {
      const leader = findByBallot(state.leaders, ballot);
      if (leader === undefined) {
        for (let acceptor = 0; acceptor < bounds.acceptors; acceptor++)
          add(promise(state, acceptor, ballot));
        for (const quorum of electingQuorums)
          if (quorum.every((member) => findByBallot(state.acceptors[member]!.reports, ballot)))
            for (const from of quorum) add(lead(rules, state, ballot, quorum, from));
      } else {
        for (let acceptor = 0; acceptor < bounds.acceptors; acceptor++)
          for (let upto = 0; upto <= leader.log.length; upto++)
            add(vote(rules, state, acceptor, leader, upto));
        if (leader.log.length < bounds.length) add(append(state, leader));
      }
    }
    return steps;
  };
}

export function wholeCluster(bounds: WholeBounds): Protocol<WholeState, WholeAction> {
  const quorums = majorities(bounds.acceptors);
  const chosenIn = (state: WholeState): WholeLog[] => chosenLogs(state, quorums.phase2);
  // cluster.slow.test.ts verifies the symmetry.
  return withProvenSymmetry({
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
    next: stepsWithin(bounds, { ...bounds, quorums }),
    properties: [
      { name: 'Agreement', kind: 'state', holds: (state) => areLogsConsistent(chosenIn(state)) },
      {
        name: 'CanChoose',
        kind: 'possibility',
        holds: (state) => chosenIn(state).some(({ length }) => length > 0),
      },
    ],
    exchanges: Array.from({ length: bounds.acceptors - 1 }, (_, index) => (state: WholeState) => ({
      ...state,
      acceptors: swapWithNext(state.acceptors, index),
    })),
  });
}
