/**
 * The rules of whole-log protocols, in which a leader adopts an entire log: Sequence Paxos,
 * Viewstamped Replication, Raft and Neon's safekeepers. They are single-decree Paxos with a log as
 * the value and "is a prefix of" in place of equality. An acceptor's single vote is its whole log,
 * which may grow within a ballot.
 *
 * Each ballot has one leader, whose log only grows. A ballot and a length therefore identify a log,
 * and logs can be compared without their contents.
 */

import type { Guard } from '../guard.js';
import { type AcceptorSet, includesQuorum, membersOf } from '../quorum.js';
import { type Ballot, type Names, NO_BALLOT } from '../types.js';

/**
 * A replicated log without its commands. It records only the log's length and, for each ballot, the
 * log position at which that ballot's leader started appending.
 */
export interface WholeLog {
  readonly runs: readonly { readonly ballot: Ballot; readonly start: number }[];
  readonly length: number;
}

export const EMPTY_LOG: WholeLog = { runs: [], length: 0 };

/**
 * A measure of how up to date a log is, compared first by ballot and then by length. A new leader
 * adopts the most up-to-date log that its quorum reports.
 */
export interface LogEnd {
  readonly ballot: Ballot;
  readonly length: number;
}

/**
 * Determines when a log takes on a leader's ballot, for the purpose of comparing how up to date
 * logs are.
 * - `entry`: once the log has an entry written in that ballot, as in Raft. The leader must write a
 *   new entry before older entries can be chosen.
 * - `history`: once the log contains the leader's initial log. Acceptors vote for the older entries
 *   again.
 */
export type Stamp = 'entry' | 'history';

export const endOf = (log: WholeLog, stamp: Stamp): LogEnd => ({
  // With the `history` stamp, a log already has the ballot in which its next entry would be written.
  ballot: ballotOfEntry(log, stamp === 'entry' ? log.length : log.length + 1),
  length: log.length,
});

export const compareEnds = (firstEnd: LogEnd, secondEnd: LogEnd): number =>
  firstEnd.ballot - secondEnd.ballot || firstEnd.length - secondEnd.length;

/** Returns the first `upto` entries of a log. */
export function logPrefix(log: WholeLog, upto: number): WholeLog {
  const runs = log.runs.every(({ start }) => start <= upto)
    ? log.runs
    : log.runs.filter(({ start }) => start <= upto);
  return runs === log.runs && upto >= log.length
    ? log
    : { runs, length: Math.min(log.length, upto) };
}

/** Returns the ballot in which an entry was written. Entries count from 1. */
export function ballotOfEntry({ runs }: WholeLog, entry: number): Ballot {
  for (let index = runs.length - 1; index >= 0; index--)
    if (runs[index]!.start < entry) return runs[index]!.ballot;
  return NO_BALLOT;
}

/** Returns the length of the common prefix of two logs. */
export function commonPrefixLength(firstLog: WholeLog, secondLog: WholeLog): number {
  const differsAfter = (start: number): boolean =>
    ballotOfEntry(firstLog, start + 1) !== ballotOfEntry(secondLog, start + 1);
  let length = Math.min(firstLog.length, secondLog.length);
  // Two logs can begin to differ only where a run of one of them starts.
  for (const { start } of firstLog.runs) if (start < length && differsAfter(start)) length = start;
  for (const { start } of secondLog.runs) if (start < length && differsAfter(start)) length = start;
  return length;
}

export const isLogPrefixOf = (firstLog: WholeLog, secondLog: WholeLog): boolean =>
  commonPrefixLength(firstLog, secondLog) === firstLog.length;

/**
 * Returns true if one log is a prefix of the other, which is the whole-log counterpart of equal
 * values.
 */
export const arePrefixRelated = (firstLog: WholeLog, secondLog: WholeLog): boolean =>
  isLogPrefixOf(firstLog, secondLog) || isLogPrefixOf(secondLog, firstLog);

export const formatLogEnd = ({ ballot, length }: LogEnd, names: Names): string =>
  length === 0
    ? `an empty log${ballot === NO_BALLOT ? '' : ` of ballot ${names.ballot(ballot)}`}`
    : `${length} ${length === 1 ? 'entry' : 'entries'} ending in ballot ${names.ballot(ballot)}`;

const formatAcceptors = (set: AcceptorSet, names: Names): string =>
  membersOf(set).map(names.acceptor).join(', ') || 'nobody';

export const promiseIsHighest: Guard<{ readonly ballot: Ballot; readonly promised: Ballot }> = {
  'promise-is-highest': {
    formula: 'b >= every ballot that the acceptor promised',
    holds: ({ ballot, promised }) => ballot >= promised,
    numbers: ({ ballot, promised }, names) =>
      `${names.ballot(ballot)} >= ${names.ballot(promised)}`,
    isTerse: true,
  },
};

/** In protocols whose ballots have no fixed owner, this rule ensures one leader per ballot. */
export const onePromisePerBallot: Guard<{
  readonly leaderId: string;
  readonly previousLeaderId: string | undefined;
}> = {
  'one-promise-per-ballot': {
    formula: 'the acceptor promised b to no other leader',
    holds: ({ leaderId, previousLeaderId }) =>
      previousLeaderId === undefined || previousLeaderId === leaderId,
    numbers: ({ previousLeaderId }) =>
      `the acceptor already promised this ballot to ${previousLeaderId ?? 'nobody'}`,
  },
};

/**
 * A promise must report the acceptor's current log; otherwise the leader would miss votes cast
 * between the report and the promise.
 */
export const promiseReportsLog: Guard<{ readonly reported: LogEnd; readonly end: LogEnd }> = {
  'promise-reports-log': {
    formula: "the promise reports the end of the acceptor's replicated log",
    holds: ({ reported, end }) => compareEnds(reported, end) === 0,
    numbers: ({ reported, end }, names) =>
      `the promise reports ${formatLogEnd(reported, names)}, but ` +
      `the acceptor has ${formatLogEnd(end, names)}`,
  },
};

interface Election {
  readonly quorums: readonly AcceptorSet[];
  /**
   * `promisers` holds the acceptors that promised the ballot. `promisersWithoutNewerLog` holds the
   * subset whose logs are no more up to date than the log that the new leader adopted.
   */
  readonly promisers: AcceptorSet;
  readonly promisersWithoutNewerLog: AcceptorSet;
  readonly adoptedLogEnd: LogEnd;
}

export const leaderHasQuorum: Guard<Election> = {
  'leader-has-quorum': {
    formula: 'a quorum promised b',
    holds: ({ quorums, promisers }) => includesQuorum(quorums, promisers),
    numbers: ({ promisers }, names) => `promised by ${formatAcceptors(promisers, names)}`,
  },
};

/**
 * A new leader must adopt the most up-to-date log that its quorum reports. That quorum intersects
 * every quorum that chose entries, so the adopted log contains every entry that can be chosen.
 */
export const adoptsMostUpToDate: Guard<Election> = {
  'adopts-most-up-to-date': {
    formula:
      "for some quorum of promises for b: the leader's replicated log " +
      'is at least as up to date as every reported log',
    holds: ({ quorums, promisersWithoutNewerLog }) =>
      includesQuorum(quorums, promisersWithoutNewerLog),
    numbers: ({ promisers, promisersWithoutNewerLog, adoptedLogEnd }, names) =>
      `the leader adopted ${formatLogEnd(adoptedLogEnd, names)}, but ` +
      `${formatAcceptors(promisers & ~promisersWithoutNewerLog, names)} reported a more ` +
      'up-to-date log',
  },
};

export const oneLeaderPerBallot: Guard<{
  readonly node: string;
  readonly leader: string | undefined;
}> = {
  'one-leader-per-ballot': {
    formula: 'ballot b has no other leader',
    holds: ({ node, leader }) => leader === undefined || leader === node,
    numbers: ({ leader }) => `the leader is ${leader ?? 'nobody'}`,
  },
};

export const leaderOnlyAppends: Guard<{ readonly newLength: number; readonly length: number }> = {
  'leader-only-appends': {
    formula: 'the replicated log of ballot b only grows',
    holds: ({ newLength, length }) => newLength >= length,
    numbers: ({ newLength, length }) => `${newLength} >= ${length}`,
    isTerse: true,
  },
};

export const voteKeepsPromise: Guard<{ readonly ballot: Ballot; readonly promised: Ballot }> = {
  'vote-keeps-promise': {
    formula: 'b >= every ballot that the acceptor promised',
    holds: ({ ballot, promised }) => ballot >= promised,
    numbers: ({ ballot, promised }, names) =>
      `${names.ballot(ballot)} >= ${names.ballot(promised)}`,
    isTerse: true,
  },
};

export const voteHasAccept: Guard<{
  readonly votedLength: number;
  readonly log: WholeLog | undefined;
}> = {
  'vote-has-accept': {
    formula: 'the leader of b has all entries that the vote covers',
    holds: ({ votedLength, log }) => log !== undefined && votedLength <= log.length,
    numbers: ({ log }) =>
      log === undefined
        ? 'the ballot has no leader'
        : `the leader's replicated log has length ${log.length}`,
  },
};

/**
 * When an acceptor votes, it must not truncate entries that the leader's log also has, because
 * those entries may already count toward a quorum.
 */
export const voteKeepsLog: Guard<{ readonly length: number; readonly requiredLength: number }> = {
  'vote-keeps-log': {
    formula: 'the acceptor keeps every entry that the leader of b also has',
    holds: ({ length, requiredLength }) => length >= requiredLength,
    numbers: ({ length, requiredLength }) => `${length} >= ${requiredLength}`,
    isTerse: true,
  },
};

/**
 * When a vote overwrites entries, the entries behind them must go too. Otherwise the acceptor
 * reports a ballot and a length that identify another log than the one that it holds.
 */
export const voteCutsStaleTail: Guard<{ readonly length: number; readonly maxLength: number }> = {
  'vote-cuts-stale-tail': {
    formula: 'the acceptor keeps no entry behind one that conflicts with the leader of b',
    holds: ({ length, maxLength }) => length <= maxLength,
    numbers: ({ length, maxLength }) => `${length} <= ${maxLength}`,
    isTerse: true,
  },
};

/**
 * Entries are chosen only by a quorum of votes in one ballot. Copies of the entries in logs of
 * older ballots do not count toward that quorum, because a log from an intermediate ballot can
 * still replace them.
 */
export const chosenHasVotes: Guard<{
  readonly quorums: readonly AcceptorSet[];
  readonly voters: AcceptorSet;
  readonly acceptorsWithCopy: AcceptorSet;
}> = {
  'chosen-has-votes': {
    formula: 'a quorum voted for these entries in ballot b',
    holds: ({ quorums, voters }) => includesQuorum(quorums, voters),
    numbers: ({ voters, acceptorsWithCopy }, names) =>
      `voted in this ballot: ${formatAcceptors(voters, names)}; hold a copy from ` +
      `any ballot: ${formatAcceptors(acceptorsWithCopy, names)}`,
  },
};

export const decidedIsChosen: Guard<{ readonly log: WholeLog; readonly chosen: WholeLog }> = {
  'decided-is-chosen': {
    formula: 'the decided entries are a prefix of a chosen log',
    holds: ({ log, chosen }) => isLogPrefixOf(log, chosen),
    numbers: ({ log, chosen }) =>
      `${commonPrefixLength(log, chosen)} of ${log.length} entries are chosen`,
  },
};

export const decidedOnlyGrows: Guard<{ readonly index: number; readonly previous: number }> = {
  'decided-only-grows': {
    formula: "the decided index is at least the node's previous one since its last restart",
    holds: ({ index, previous }) => index >= previous,
    numbers: ({ index, previous }) => `${index} >= ${previous}`,
    isTerse: true,
  },
};

export const restartRemembersLog: Guard<{
  readonly log: WholeLog;
  readonly votedLog: WholeLog;
  readonly end: LogEnd;
  readonly votedLogEnd: LogEnd;
  readonly promised: Ballot;
  readonly promiseBeforeCrash: Ballot;
}> = {
  'restart-remembers': {
    formula: 'the acceptor recovers its promise and every entry that it voted for',
    // The log recovered after a restart must also keep its last ballot (its term, in Raft).
    // Otherwise the acceptor would report the log as less up to date than it is.
    holds: ({ log, votedLog, end, votedLogEnd, promised, promiseBeforeCrash }) =>
      promised >= promiseBeforeCrash &&
      isLogPrefixOf(votedLog, log) &&
      (votedLogEnd.length === 0 || compareEnds(end, votedLogEnd) >= 0),
    numbers: ({ log, votedLog, end, votedLogEnd, promised, promiseBeforeCrash }, names) =>
      `the acceptor promised ballot ${names.ballot(promiseBeforeCrash)} and recovered ` +
      names.ballot(promised) +
      (votedLogEnd.length === 0
        ? ''
        : `; it voted for ${formatLogEnd(votedLogEnd, names)} and ` +
          `recovered ${commonPrefixLength(votedLog, log)} of them`) +
      (end.ballot < votedLogEnd.ballot ? `, ending in ballot ${names.ballot(end.ballot)}` : ''),
  },
};

/**
 * The safety property of whole-log protocols: of any two chosen logs, one is a prefix of the other.
 */
export const logsAgree: Guard<{ readonly firstLog: WholeLog; readonly secondLog: WholeLog }> = {
  agreement: {
    formula: 'of any two chosen logs, one is a prefix of the other',
    holds: ({ firstLog, secondLog }) => arePrefixRelated(firstLog, secondLog),
    numbers: ({ firstLog, secondLog }, names) => {
      const entry = commonPrefixLength(firstLog, secondLog) + 1;
      return (
        `entry ${entry} comes from ballot ` +
        `${names.ballot(ballotOfEntry(firstLog, entry))} in one chosen log ` +
        `and from ballot ${names.ballot(ballotOfEntry(secondLog, entry))} in ` +
        'the other'
      );
    },
  },
};

export const leaderHasChosen: Guard<{ readonly log: WholeLog; readonly chosen: WholeLog }> = {
  'leader-has-chosen': {
    formula: 'the replicated log of ballot b starts with all entries chosen below b',
    holds: ({ log, chosen }) => isLogPrefixOf(chosen, log),
    numbers: ({ log, chosen }) =>
      `the leader has only ${commonPrefixLength(chosen, log)} of ` +
      `the ${chosen.length} chosen entries`,
  },
};
