/**
 * An inductive invariant for Raft-like protocols, in which a new leader adopts an entire log. If
 * the invariant holds in a state, further correct steps cannot choose conflicting logs, even if a
 * rule was violated earlier. inductive-invariant.slow.test.ts checks that it holds initially, is
 * preserved by every correct step, and implies agreement.
 */

import { type AcceptorSet, includesQuorum, membersOf, setOf } from '../quorum.js';
import type { Ballot } from '../types.js';
import {
  type BallotLog,
  type WholeLogAcceptor,
  type WholeLogRules,
  type WholeState,
  ballotOfLeader,
  chosenLogs,
  logEndOf,
  areLogsConsistent,
  longestQuorumPrefix,
  votedLengthIn,
} from './cluster.js';
import { type WholeLog, logPrefix, isLogPrefixOf, compareEnds, endOf } from './whole-log.js';

/**
 * Returns, for each acceptor, the length of the log prefix that it voted for in `ballot`, or
 * Infinity if it can still vote in that ballot.
 */
const maxVotableLengths = ({ acceptors }: WholeState, ballot: Ballot): number[] =>
  acceptors.map((acceptor) =>
    acceptor.promised <= ballotOfLeader(ballot) ? Infinity : votedLengthIn(acceptor, ballot),
  );

/**
 * Returns every log that a later leader could adopt: the acceptors' current logs and their reported
 * logs.
 */
const adoptableLogs = ({ acceptors }: WholeState): WholeLog[] =>
  acceptors.flatMap(({ log, reports }) => [log, ...reports.map((report) => report.log)]);

/**
 * Returns true if the ballots of the log's entries ascend and the log is a prefix of the log held
 * by the leader of its last ballot.
 */
function isWellFormedLog({ leaders }: WholeState, log: WholeLog): boolean {
  const lastLeader = leaders.find(({ ballot }) => ballot === log.runs.at(-1)?.ballot);
  return (
    log.runs.every(
      ({ ballot }, position) =>
        position === 0 || ballotOfLeader(ballot) > ballotOfLeader(log.runs[position - 1]!.ballot),
    ) &&
    (lastLeader === undefined || isLogPrefixOf(log, lastLeader.log))
  );
}

/**
 * Returns true if the entries that may be chosen in this leader's ballot cannot be overwritten.
 * They must be a prefix of every competing log whose ballot is at least as high. The competing logs
 * are those of other leaders and those that a new leader could adopt.
 */
function isContainedInHigherLogs(
  { quorums, stamp }: WholeLogRules,
  state: WholeState,
  { ballot, log }: BallotLog,
): boolean {
  const choosableLength = longestQuorumPrefix(quorums.phase2, maxVotableLengths(state, ballot));
  if (choosableLength === 0) return true;
  const higherLogs = [
    ...state.leaders
      .filter(
        (otherLeaderOrLog) =>
          otherLeaderOrLog.ballot !== ballot &&
          ballotOfLeader(otherLeaderOrLog.ballot) >= ballotOfLeader(ballot),
      )
      .map((otherLeaderOrLog) => otherLeaderOrLog.log),
    ...adoptableLogs(state).filter(
      (otherLeaderOrLog) =>
        endOf(otherLeaderOrLog, stamp).ballot !== ballot &&
        logEndOf(otherLeaderOrLog, stamp).ballot >= ballotOfLeader(ballot),
    ),
  ];
  return choosableLength === Infinity
    ? higherLogs.length === 0
    : higherLogs.every((otherLeaderOrLog) =>
        isLogPrefixOf(logPrefix(log, choosableLength), otherLeaderOrLog),
      );
}

/**
 * Returns the log that an acceptor reported or would report to a leader, or undefined if it can no
 * longer promise that ballot.
 */
function reportedLog(
  { promised, reports, log }: WholeLogAcceptor,
  leader: Ballot,
): WholeLog | undefined {
  return (
    reports.find(({ ballot }) => ballot === leader)?.log ??
    (promised < ballotOfLeader(leader) ? log : undefined)
  );
}

/**
 * Returns true if every later leader would learn the entries that may be chosen in this leader's
 * ballot. Every quorum that can elect a later leader must report a log that contains those entries
 * and is at least as up to date.
 */
function isReportedToLaterLeaders(
  { quorums, stamp }: WholeLogRules,
  state: WholeState,
  { ballot, log }: BallotLog,
  phase1Quorums: readonly AcceptorSet[],
): boolean {
  const { acceptors, leaders } = state;
  const maxLengths = maxVotableLengths(state, ballot);
  const pendingBallots = acceptors
    .flatMap(({ reports }) => reports.map((report) => report.ballot))
    .filter(
      (laterBallot) =>
        ballotOfLeader(laterBallot) > ballotOfLeader(ballot) &&
        !leaders.some((leader) => leader.ballot === laterBallot),
    );
  return [...new Set([...pendingBallots, Infinity])].every((laterBallot) =>
    phase1Quorums.every((quorum) => {
      const members = membersOf(quorum);
      const reportedLogs = members.map((position) =>
        reportedLog(acceptors[position]!, laterBallot),
      );
      // After promising `laterBallot`, the quorum's members cast no more votes in `ballot`.
      const length = longestQuorumPrefix(
        quorums.phase2,
        acceptors.map((acceptor, position) =>
          members.includes(position) ? votedLengthIn(acceptor, ballot) : maxLengths[position]!,
        ),
      );
      const containsPrefix = (candidateLog: WholeLog): boolean =>
        isLogPrefixOf(logPrefix(log, length), candidateLog) &&
        compareEnds(logEndOf(candidateLog, stamp), { ballot: ballotOfLeader(ballot), length }) >= 0;
      return (
        length === 0 ||
        reportedLogs.includes(undefined) ||
        members.some(
          (position, index) =>
            acceptors[position]!.promised >= ballotOfLeader(ballot) &&
            containsPrefix(reportedLogs[index]!),
        )
      );
    }),
  );
}

/** Returns true if no phase 2 quorum can still vote in a ballot below this leader's. */
const blocksLowerBallots = (
  { quorums }: WholeLogRules,
  { acceptors }: WholeState,
  { ballot }: BallotLog,
): boolean =>
  !includesQuorum(
    quorums.phase2,
    setOf(
      acceptors.flatMap(({ promised }, position) =>
        promised < ballotOfLeader(ballot) ? [position] : [],
      ),
    ),
  );

/**
 * A candidate for leadership of a ballot: its id, whether it has started leading, and the acceptors
 * that promised the ballot to this candidate.
 */
interface Candidacy {
  readonly leader: Ballot;
  readonly isLeading: boolean;
  readonly promisers: AcceptorSet;
}

/**
 * Returns true if no ballot can gain a second leader, given that each acceptor promises a ballot
 * only once.
 */
function hasOneLeaderPerBallot(
  { quorums }: WholeLogRules,
  { acceptors, leaders }: WholeState,
): boolean {
  const candidates = [
    ...new Set(
      [...leaders, ...acceptors.flatMap(({ reports }) => reports)].map(({ ballot }) => ballot),
    ),
  ];
  const candidacies = candidates.map((leader): Candidacy => ({
    leader,
    isLeading: leaders.some(({ ballot }) => ballot === leader),
    promisers: setOf(
      acceptors.flatMap(({ reports }, position) =>
        reports.some(({ ballot }) => ballot === leader) ? [position] : [],
      ),
    ),
  }));
  return candidacies.every((candidacy, position) =>
    candidacies.slice(position + 1).every((rival) => {
      if (
        ballotOfLeader(candidacy.leader) !== ballotOfLeader(rival.leader) ||
        (candidacy.isLeading && rival.isLeading)
      )
        return true;
      const unpromisedAcceptors = setOf(
        acceptors.flatMap(({ promised }, index) =>
          promised < ballotOfLeader(candidacy.leader) ? [index] : [],
        ),
      );
      const winningQuorums = ({ isLeading, promisers }: Candidacy): readonly AcceptorSet[] =>
        isLeading
          ? [0]
          : quorums.phase1.filter((quorum) =>
              includesQuorum([quorum], promisers | unpromisedAcceptors),
            );
      return !winningQuorums(candidacy).some((quorum) =>
        winningQuorums(rival).some(
          (rivalQuorum) => (quorum & rivalQuorum & unpromisedAcceptors) === 0,
        ),
      );
    }),
  );
}

/** `phase1Quorums` may omit a quorum that differs from a listed one only in interchangeable acceptors. */
export function holdsInductiveInvariant(
  rules: WholeLogRules,
  state: WholeState,
  phase1Quorums = rules.quorums.phase1,
): boolean {
  const { acceptors, leaders, believed = [] } = state;
  const chosenPrefixes = chosenLogs(state, rules.quorums.phase2);
  return (
    areLogsConsistent(chosenPrefixes) &&
    believed.every((log) =>
      chosenPrefixes.some((candidateLog) => isLogPrefixOf(log, candidateLog)),
    ) &&
    [...adoptableLogs(state), ...leaders.map(({ log }) => log)].every((log) =>
      isWellFormedLog(state, log),
    ) &&
    acceptors.every(
      ({ promised, reports, follows, log }) =>
        reports.every(
          (report) =>
            promised >= ballotOfLeader(report.ballot) &&
            logEndOf(report.log, rules.stamp).ballot < ballotOfLeader(report.ballot),
        ) && leaders.every((leader) => leader.ballot !== follows || isLogPrefixOf(log, leader.log)),
    ) &&
    leaders.every(
      (leader) =>
        isContainedInHigherLogs(rules, state, leader) &&
        isReportedToLaterLeaders(rules, state, leader, phase1Quorums) &&
        blocksLowerBallots(rules, state, leader),
    ) &&
    hasOneLeaderPerBallot(rules, state)
  );
}
