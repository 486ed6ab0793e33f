/**
 * Logs that are adopted as a whole: Sequence Paxos, Viewstamped Replication, Raft, Neon's safekeepers. It is one decision again, with a log for
 * the value, and "is a beginning of" for "equals". An acceptor has one vote, which is its whole log, in a ballot; within a ballot the log may grow.
 *
 * A ballot has one leader, and its log only grows. So a ballot and a length name a log, and no value is needed to compare two of them.
 */
import type { Guard } from '../guard.js';
import type { AcceptorSet } from '../quorum.js';
import { includesQuorum, membersOf } from '../quorum.js';
import type { Ballot, Names } from '../words.js';
import { NO_BALLOT } from '../words.js';

/** Who led when: each ballot with the length that the log had when its leader began. */
export interface WholeLog {
  readonly runs: readonly { readonly ballot: Ballot; readonly start: number }[];
  readonly length: number;
}

export const EMPTY_LOG: WholeLog = { runs: [], length: 0 };

/** How up to date a log is: the ballot that it is of, then its length. Of all these protocols the higher one is adopted. */
export interface LogEnd {
  readonly ballot: Ballot;
  readonly length: number;
}

/**
 * When a log is of a ballot: with its first `entry` there, as in Raft, or as soon as it has all that the leader began with, its `history`. That is the only
 * difference between "an entry must be written before older ones are chosen" and "older entries are voted for again".
 */
export type Stamp = 'entry' | 'history';

export const endOf = ({ runs, length }: WholeLog, stamp: Stamp): LogEnd => ({
  ballot:
    runs.filter(({ start }) => (stamp === 'entry' ? start < length : start <= length)).at(-1)
      ?.ballot ?? NO_BALLOT,
  length,
});

export const compareEnds = (one: LogEnd, other: LogEnd): number =>
  one.ballot - other.ballot || one.length - other.length;

/** The first entries of a log. */
export const beginningOf = ({ runs, length }: WholeLog, upto: number): WholeLog => ({
  runs: runs.filter(({ start }) => start <= upto),
  length: Math.min(length, upto),
});

/** The ballot in which this entry was written; entries are counted from 1. */
export const ballotOfEntry = ({ runs }: WholeLog, entry: number): Ballot =>
  runs.filter(({ start }) => start < entry).at(-1)?.ballot ?? NO_BALLOT;

/** How many first entries two logs have in common. */
export function inCommon(one: WholeLog, other: WholeLog): number {
  const shorter = Math.min(one.length, other.length);
  const changes = [...one.runs, ...other.runs]
    .map(({ start }) => start)
    .filter((start) => start < shorter)
    .sort((a, b) => a - b);
  return (
    changes.find((start) => ballotOfEntry(one, start + 1) !== ballotOfEntry(other, start + 1)) ??
    shorter
  );
}

export const begins = (one: WholeLog, other: WholeLog): boolean =>
  inCommon(one, other) === one.length;

/** One of them is a beginning of the other: in place of "equals". */
export const agree = (one: WholeLog, other: WholeLog): boolean =>
  begins(one, other) || begins(other, one);

export const showEnd = ({ ballot, length }: LogEnd, names: Names): string =>
  length === 0
    ? `an empty log${ballot === NO_BALLOT ? '' : ` of ballot ${names.ballot(ballot)}`}`
    : `${length} ${length === 1 ? 'entry' : 'entries'}, the last ballot ${names.ballot(ballot)}`;

const showSet = (set: AcceptorSet, names: Names): string =>
  membersOf(set).map(names.acceptor).join(', ') || 'nobody';

export const promiseIsHighest: Guard<{ readonly ballot: Ballot; readonly promised: Ballot }> = {
  'promise-is-highest': {
    formula: 'b >= every ballot that a promised',
    holds: ({ ballot, promised }) => ballot >= promised,
    numbers: ({ ballot, promised }, names) =>
      `${names.ballot(ballot)} >= ${names.ballot(promised)}`,
  },
};

/** Where ballots have no owner, this makes one leader. */
export const onePromisePerBallot: Guard<{
  readonly to: string;
  readonly before: string | undefined;
}> = {
  'one-promise-per-ballot': {
    formula: 'a promised b to nobody else',
    holds: ({ to, before }) => before === undefined || before === to,
    numbers: ({ before }) => `a promised it to ${before ?? 'nobody'}`,
  },
};

/** What it votes for between the report and the promise nobody would hear of. */
export const promiseReportsLog: Guard<{ readonly reported: LogEnd; readonly end: LogEnd }> = {
  'promise-reports-log': {
    formula: 'the report is the end of its log',
    holds: ({ reported, end }) => compareEnds(reported, end) === 0,
    numbers: ({ reported, end }, names) =>
      `reported: ${showEnd(reported, names)}; it has ${showEnd(end, names)}`,
  },
};

interface Election {
  readonly quorums: readonly AcceptorSet[];
  /** Who promised the ballot; and of these, who has no log that is more up to date than the one adopted. */
  readonly promised: AcceptorSet;
  readonly notAhead: AcceptorSet;
  readonly adopted: LogEnd;
}

export const leaderHasQuorum: Guard<Election> = {
  'leader-has-quorum': {
    formula: 'a quorum promised b',
    holds: ({ quorums, promised }) => includesQuorum(quorums, promised),
    numbers: ({ promised }, names) => `promised by ${showSet(promised, names)}`,
  },
};

/** Every quorum that chose something has an acceptor in this one, and the most up-to-date log has all that can be chosen. */
export const adoptsMostUpToDate: Guard<Election> = {
  'adopts-most-up-to-date': {
    formula:
      'for some quorum of promises of b: the log is at least as up to date as each that they report',
    holds: ({ quorums, notAhead }) => includesQuorum(quorums, notAhead),
    numbers: ({ promised, notAhead, adopted }, names) =>
      `it goes on from ${showEnd(adopted, names)}; ${showSet(promised & ~notAhead, names)} reported more`,
  },
};

export const oneLeaderPerBallot: Guard<{
  readonly node: string;
  readonly leader: string | undefined;
}> = {
  'one-leader-per-ballot': {
    formula: 'nobody else leads b',
    holds: ({ node, leader }) => leader === undefined || leader === node,
    numbers: ({ leader }) => `the leader is ${leader ?? 'nobody'}`,
  },
};

export const leaderOnlyAppends: Guard<{ readonly upto: number; readonly length: number }> = {
  'leader-only-appends': {
    formula: 'the log of b only grows',
    holds: ({ upto, length }) => upto >= length,
    numbers: ({ upto, length }) => `${upto} >= ${length}`,
  },
};

export const voteKeepsPromise: Guard<{ readonly ballot: Ballot; readonly promised: Ballot }> = {
  'vote-keeps-promise': {
    formula: 'b >= every ballot that a promised',
    holds: ({ ballot, promised }) => ballot >= promised,
    numbers: ({ ballot, promised }, names) =>
      `${names.ballot(ballot)} >= ${names.ballot(promised)}`,
  },
};

export const voteHasAccept: Guard<{ readonly upto: number; readonly log: WholeLog | undefined }> = {
  'vote-has-accept': {
    formula: 'the log of b is as long',
    holds: ({ upto, log }) => log !== undefined && upto <= log.length,
    numbers: ({ log }) => (log === undefined ? 'nobody leads b' : `the leader has ${log.length}`),
  },
};

/** Others have counted what it had. */
export const voteKeepsLog: Guard<{ readonly length: number; readonly kept: number }> = {
  'vote-keeps-log': {
    formula: 'no entry is dropped that the log of b has, too',
    holds: ({ length, kept }) => length >= kept,
    numbers: ({ length, kept }) => `${length} >= ${kept}`,
  },
};

/** Copies in logs of older ballots are no votes: they can still lose against a log of a ballot between. */
export const chosenHasVotes: Guard<{
  readonly quorums: readonly AcceptorSet[];
  readonly voters: AcceptorSet;
  readonly copies: AcceptorSet;
}> = {
  'chosen-has-votes': {
    formula: 'a quorum voted in b for a log as long',
    holds: ({ quorums, voters }) => includesQuorum(quorums, voters),
    numbers: ({ voters, copies }, names) =>
      `voted in b: ${showSet(voters, names)}; copies, also of older ballots: ${showSet(copies, names)}`,
  },
};

export const decidedIsChosen: Guard<{ readonly log: WholeLog; readonly chosen: WholeLog }> = {
  'decided-is-chosen': {
    formula: 'it is a beginning of a chosen log',
    holds: ({ log, chosen }) => begins(log, chosen),
    numbers: ({ log, chosen }) => `${inCommon(log, chosen)} of ${log.length} entries are chosen`,
  },
};

export const restartRemembersLog: Guard<{
  readonly log: WholeLog;
  readonly voted: WholeLog;
  readonly end: LogEnd;
  readonly votedEnd: LogEnd;
  readonly promised: Ballot;
  readonly before: Ballot;
}> = {
  'restart-remembers': {
    formula: 'the promise and the log that it voted for are there',
    // A log that is as long, and no longer of the ballot that it was voted for in, would be reported as less.
    holds: ({ log, voted, end, votedEnd, promised, before }) =>
      promised >= before &&
      begins(voted, log) &&
      (votedEnd.length === 0 || compareEnds(end, votedEnd) >= 0),
    numbers: ({ log, voted, end, votedEnd, promised, before }, names) =>
      `promised ${names.ballot(before)}, back with ${names.ballot(promised)}; voted for ${showEnd(votedEnd, names)}, back with ${inCommon(voted, log)} of them${end.ballot < votedEnd.ballot ? `, the last ballot ${names.ballot(end.ballot)}` : ''}`,
  },
};

/** What the rules are for. */
export const logsAgree: Guard<{ readonly one: WholeLog; readonly other: WholeLog }> = {
  agreement: {
    formula: 'of two chosen logs one is a beginning of the other',
    holds: ({ one, other }) => agree(one, other),
    numbers: ({ one, other }, names) => {
      const entry = inCommon(one, other) + 1;
      return `entry ${entry} is of ballot ${names.ballot(ballotOfEntry(one, entry))} in one, and of ballot ${names.ballot(ballotOfEntry(other, entry))} in the other`;
    },
  },
};

export const leaderHasChosen: Guard<{ readonly log: WholeLog; readonly chosen: WholeLog }> = {
  'leader-has-chosen': {
    formula: 'the log of b begins with all that is chosen below b',
    holds: ({ log, chosen }) => begins(chosen, log),
    numbers: ({ log, chosen }) =>
      `it has ${inCommon(chosen, log)} of ${chosen.length} entries that are chosen`,
  },
};
