/**
 * A Raft follower may delete a conflicting tail when it refuses an append, or crash before it has
 * appended. No event says so, and the next one that states the log's length shows it.
 */

import { mayDropTail } from '../../../../../model/whole-log/conflicting-tail.js';
import {
  type LogEnd,
  commonPrefixLength,
  isLogPrefixOf,
} from '../../../../../model/whole-log/whole-log.js';
import { markException } from '../../../rules/context.js';
import type { NodeState } from '../run-state.js';
import { type SharedLog, endOfSharedLog, logPrefix, toComparableLogs } from '../shared-log.js';
import type { WholeLogCheckerState } from '../state.js';

/**
 * Returns the entries that no leader can contradict. Where events are missing, a leader's older
 * entries are guessed, and may only seem to conflict with them.
 */
function finalLengthOf(
  { ballots, stated }: WholeLogCheckerState,
  node: NodeState,
  lastVote: LogEnd,
): number {
  const chosenBefore = ballots.longestChosenLogBelow(lastVote.ballot)?.log;
  const chosenLength = Math.max(
    stated.find(lastVote.ballot)?.settled.length ?? 0,
    ballots.stateOf(lastVote.ballot).chosenLength,
    chosenBefore === undefined
      ? 0
      : commonPrefixLength(...toComparableLogs(node.log, chosenBefore)),
  );
  return Math.max(node.decided.length, Math.min(chosenLength, lastVote.length));
}

/** Returns true if an elected leader contradicts the node's entries beyond `keptLength`. */
export function hasConflictingTail(
  checkerState: WholeLogCheckerState,
  node: NodeState,
  keptLength: number,
  lastVote = node.lastVote,
): boolean {
  if (
    keptLength < finalLengthOf(checkerState, node, lastVote) ||
    checkerState.isEarlyEntry(keptLength + 1)
  )
    return false;
  const votedBallot = lastVote.ballot;
  return [...checkerState.ballots.all].some(({ ballot, log: ledLog, firstAcceptLine }) => {
    // A log that is only inferred shows no conflict.
    if (ledLog === undefined || firstAcceptLine === undefined || ballot < votedBallot) return false;
    const [log, leaderLog] = toComparableLogs(node.log, ledLog);
    return mayDropTail({ log, votedBallot, keptLength, leaderBallot: ballot, leaderLog });
  });
}

/**
 * Gives the node this log, if it lacks only a conflicting tail. If a vote shows the drop,
 * `earlierVote` is the node's last one before it.
 */
export function dropConflictingTail(
  checkerState: WholeLogCheckerState,
  nodeId: string,
  kept: SharedLog,
  earlierVote?: LogEnd,
): void {
  const node = checkerState.node(nodeId);
  const { length } = kept;
  if (checkerState.symbols.stamp !== 'entry' || length >= node.log.length) return;
  if (!isLogPrefixOf(...toComparableLogs(kept, node.log))) return;
  if (!hasConflictingTail(checkerState, node, length, earlierVote)) return;
  node.shortenedLog = { ballot: endOfSharedLog(node.log, 'entry').ballot, length };
  node.log = logPrefix(node.log, length);
  node.votedPrefix = logPrefix(node.votedPrefix, length);
  node.lastVote = { ballot: node.lastVote.ballot, length: Math.min(node.lastVote.length, length) };
  node.lengthOmittedBy = undefined;
  markException(checkerState.exceptions, 'conflicting-tail');
}
