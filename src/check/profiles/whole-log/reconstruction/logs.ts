/**
 * Reconstructs the contents of replicated logs that events describe only in part, or that no leader
 * ever had. The search for a violation's safety impact starts from these logs, so they must be the
 * logs that the trace shows, and not those that a correct node would hold.
 */

import { type Ballot, NO_BALLOT } from '../../../../../model/types.js';
import {
  type LogEnd,
  commonPrefixLength,
  compareEnds,
  isLogPrefixOf,
} from '../../../../../model/whole-log/whole-log.js';
import type { AcceptedEvent, ChosenEvent, DecidedEvent } from '../../../../trace/wire/wire.js';
import type { BlindSpot } from '../../../evidence/types.js';
import {
  type LogSegment,
  type SharedLog,
  endOfSharedLog,
  logPrefix,
  toComparableLogs,
} from '../shared-log.js';
import type { WholeLogCheckerState } from '../state.js';

/** The `rivalIndex` of entries that no leader wrote. Second leaders have the index 1. */
const UNKNOWN_WRITER = 2;

/** Extends a log to `end` with entries that match those of no leader. */
export const withUnknownEntries = (
  { logs }: WholeLogCheckerState,
  prefix: SharedLog,
  { ballot, length }: LogEnd,
): SharedLog => ({ ...logs.createLeaderLog(ballot, prefix, UNKNOWN_WRITER), length });

/** Returns the blind spot of an event kind that the header does not declare complete. */
export const unloggedKind = ({ symbols }: WholeLogCheckerState, kind: string): BlindSpot[] =>
  symbols.isComplete(kind) ? [] : [{ kind: 'inferred-events', eventKinds: [kind] }];

export const omittedField = (eventKind: string, field: string): BlindSpot => ({
  kind: 'omitted-field',
  eventKind,
  field,
});

const VOTE_WITHOUT_LAST = omittedField('accepted', 'last');
const RESTART_WITHOUT_LOG = omittedField('restart', 'log');

/** Returns the omissions that may hide a crash, which can lose the entries beyond a node's votes. */
export const doubtsAboutCrash = (checkerState: WholeLogCheckerState, nodeId: string): BlindSpot[] =>
  checkerState.node(nodeId).lengthOmittedBy === 'restart'
    ? [RESTART_WITHOUT_LOG]
    : unloggedKind(checkerState, 'restart');

/** Returns the omissions that may hide entries which a node stored without acknowledging them. */
export const doubtsAboutTail = (checkerState: WholeLogCheckerState, nodeId: string): BlindSpot[] =>
  checkerState.node(nodeId).lengthOmittedBy === 'accepted'
    ? [VOTE_WITHOUT_LAST]
    : doubtsAboutCrash(checkerState, nodeId);

/** Returns the log that ends at `end`, even if its leader has not logged all of those entries. */
export const reportedLogOf = (
  checkerState: WholeLogCheckerState,
  end: LogEnd,
  nodeLog: SharedLog,
): SharedLog => ({ last: checkerState.logEndingAt(end, nodeLog).last, length: end.length });

/**
 * Returns the log that a leader gets if it adopts a report which is not the end of the node's log.
 * If the report is longer than its ballot's log, the node's further entries cannot be that leader's.
 */
export function logOfFalseReport(
  checkerState: WholeLogCheckerState,
  reportedEnd: LogEnd,
  nodeLog: SharedLog,
): SharedLog {
  const namedLog = checkerState.logEndingAt(reportedEnd, nodeLog);
  if (namedLog.length === reportedEnd.length) return namedLog;
  const knownLength = commonPrefixLength(...toComparableLogs(nodeLog, namedLog));
  return withUnknownEntries(checkerState, logPrefix(namedLog, knownLength), reportedEnd);
}

/**
 * Returns the log that a `chosen` or `decided` event declares final. Entries beyond the end of the
 * node's log are taken to be those that the same leader has yet to send, or to write.
 */
export function claimedLogOf(
  checkerState: WholeLogCheckerState,
  event: ChosenEvent | DecidedEvent,
): SharedLog {
  const { ballots, chosen, symbols } = checkerState;
  const upto = Number(event.upto);
  const leaderLog =
    event.kind === 'chosen' && event.ballot !== undefined
      ? ballots.stateOf(symbols.rankOf(event.ballot)).log
      : undefined;
  const ownLog = leaderLog ?? checkerState.node(event.at).log;
  const knownLog = isLogPrefixOf(...toComparableLogs(ownLog, chosen.log)) ? chosen.log : ownLog;
  return { last: logPrefix(knownLog, upto).last, length: upto };
}

/**
 * Returns true if a correct node can have the entries between a vote's `upto` and its `last` only
 * from the vote's leader, because it cannot have kept them from its own log.
 */
export function needsLeaderEntries(
  { ballots, nodes, symbols }: WholeLogCheckerState,
  event: AcceptedEvent,
): boolean {
  const [upto, length] = [Number(event.upto), Number(event.last ?? 0)];
  if (length <= upto) return false;
  const ownLog = nodes.get(event.at)?.log;
  const leaderLog = ballots.stateOf(symbols.rankOf(event.ballot)).log;
  if (ownLog === undefined || leaderLog === undefined || length > ownLog.length) return true;
  return (
    commonPrefixLength(...toComparableLogs(ownLog, leaderLog)) < upto ||
    (symbols.stamp === 'history' && upto >= leaderLog.last.start)
  );
}

/**
 * Returns the entries that a node must still have after a crash. A leader may send its own entries
 * before it stores them, so those are durable only once it has voted for them.
 */
export function durableLogOf(checkerState: WholeLogCheckerState, nodeId: string): SharedLog {
  const { log, votedPrefix } = checkerState.node(nodeId);
  const isOwnLog =
    checkerState.seenKinds.has('accepted') &&
    checkerState.ballots.stateOf(log.last.ballot).leader === nodeId;
  return isOwnLog ? logPrefix(log, Math.max(log.last.start, votedPrefix.length)) : log;
}

/**
 * Returns the log that a node recovered, given the position at which each ballot's entries end. A
 * snapshot knows only the ballot of its last entry, so the first position stands for the known log
 * that ends there, whichever ballots that log's earlier entries have.
 */
export function recoveredLogOf(
  checkerState: WholeLogCheckerState,
  nodeId: string,
  ends: readonly LogEnd[],
): SharedLog {
  const { ballots, logs, nodes, symbols } = checkerState;
  const [firstEnd] = ends;
  if (firstEnd === undefined) return logs.emptyLog;
  const append = (log: SharedLog, { ballot, length }: LogEnd): SharedLog => ({
    last: log.last.ballot === ballot ? log.last : logs.createLeaderLog(ballot, log).last,
    length,
  });
  const nodeLogs = [...nodes.values()].map(({ log }) => log);
  const knownLogEndingAt = (end: LogEnd): SharedLog | undefined =>
    [nodes.get(nodeId)?.log, ballots.stateOf(end.ballot).log, ...nodeLogs]
      .flatMap((log) => (log === undefined ? [] : logEndingAtEntry(log, end)))
      .find((log) => compareEnds(endOfSharedLog(log, symbols.stamp), end) === 0);
  // The earlier positions would contradict a wrong guess, and the last one identifies the log.
  const mayBeGuessed =
    checkerState.doubts.hasArisen ||
    checkerState.isEarlyEntry(1) ||
    ends.some(({ ballot }) => ballots.stateOf(ballot).log === undefined);
  const guessedLog = mayBeGuessed ? knownLogEndingAt(ends.at(-1)!) : undefined;
  if (guessedLog !== undefined) return guessedLog;
  const snapshotLog = knownLogEndingAt(firstEnd);
  // No known log shows which ballots the entries before the first position have.
  if (
    snapshotLog === undefined &&
    firstEnd.length > 0 &&
    !checkerState.isEarlyEntry(firstEnd.length) &&
    nodeLogs.some((log) => log.length > 0) &&
    (firstEnd.length > 1 || symbols.stamp === 'history')
  )
    checkerState.doubts.add([doubtAboutRecovery(checkerState, nodeId, firstEnd)]);
  return ends.reduce(append, snapshotLog ?? logs.emptyLog);
}

/** Recovered entries of a ballot that has no leader in the trace suggest a cut, not a snapshot. */
function doubtAboutRecovery(
  { ballots, symbols }: WholeLogCheckerState,
  node: string,
  { ballot }: LogEnd,
): BlindSpot {
  const lacksLeader = symbols.isComplete('accept') && ballots.stateOf(ballot).log === undefined;
  return lacksLeader && symbols.header.since === undefined
    ? { kind: 'open-start', node }
    : RESTART_WITHOUT_LOG;
}

/** Returns a log's first `length` entries, without a later ballot that starts right after them. */
function logEndingAtEntry(log: SharedLog, { ballot, length }: LogEnd): SharedLog {
  const { last } = logPrefix(log, length);
  const segment = last.start === length && last.ballot !== ballot ? last.parent : last;
  return { last: segment, length: segment.ballot === ballot ? length : 0 };
}

/**
 * Returns true if the segment's entries may come from lower ballots too: it stands for all entries
 * of a snapshot, or of a log from before the trace, and only its last entry's ballot is known.
 */
const isAbbreviated = ({ ballots }: WholeLogCheckerState, segment: LogSegment): boolean =>
  segment.depth === 1 && ballots.stateOf(segment.ballot).log?.last !== segment;

/** Returns true if two logs certainly have entries of different ballots at a position. */
export function differAtEntry(
  checkerState: WholeLogCheckerState,
  firstLog: SharedLog,
  secondLog: SharedLog,
  entry: number,
): boolean {
  const possibleBallots = (log: SharedLog): { lowest: Ballot; highest: Ballot } => {
    const { last: segment } = logPrefix(log, entry - 1);
    const lowest = isAbbreviated(checkerState, segment) ? NO_BALLOT : segment.ballot;
    return { lowest, highest: segment.ballot };
  };
  const [first, second] = [possibleBallots(firstLog), possibleBallots(secondLog)];
  return first.highest < second.lowest || second.highest < first.lowest;
}
