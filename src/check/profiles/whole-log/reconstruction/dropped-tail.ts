/**
 * A Raft follower may delete a conflicting tail when it refuses an append, or crash before it has
 * appended. No event says so, and the next one that states the log's length shows it.
 */
import { mayDropTail } from '../../../../../model/whole-log/conflicting-tail.js';
import { commonPrefixLength, isLogPrefixOf } from '../../../../../model/whole-log/whole-log.js';
import { markException } from '../../../rules/context.js';
import type { SharedLog } from '../shared-log.js';
import { logPrefix, toComparableLogs } from '../shared-log.js';
import type { WholeLogCheckerState } from '../state.js';

/** Gives the node this log, if it lacks only entries that an elected leader contradicts. */
export function dropConflictingTail(
  checkerState: WholeLogCheckerState,
  nodeId: string,
  kept: SharedLog,
): void {
  const node = checkerState.node(nodeId);
  const keptLength = kept.length;
  if (checkerState.symbols.stamp !== 'entry' || keptLength >= node.log.length) return;
  if (!isLogPrefixOf(...toComparableLogs(kept, node.log))) return;
  const votedBallot = node.lastVote.ballot;
  // Where events are missing, a leader's older entries are guessed, and may only seem to conflict.
  const chosenLength = Math.max(
    checkerState.stated.find(votedBallot)?.settled.length ?? 0,
    commonPrefixLength(...toComparableLogs(node.log, checkerState.chosen.log)),
  );
  if (
    keptLength < Math.min(chosenLength, node.lastVote.length) ||
    checkerState.isEarlyEntry(keptLength + 1)
  )
    return;
  const isAllowed = [...checkerState.ballots.all].some(
    ({ ballot, log: ledLog, firstAcceptLine }) => {
      // A log that is only inferred shows no conflict.
      if (ledLog === undefined || firstAcceptLine === undefined || ballot < votedBallot)
        return false;
      const [log, leaderLog] = toComparableLogs(node.log, ledLog);
      return mayDropTail({ log, votedBallot, keptLength, leaderBallot: ballot, leaderLog });
    },
  );
  if (!isAllowed) return;
  node.log = logPrefix(node.log, keptLength);
  node.votedPrefix = logPrefix(node.votedPrefix, keptLength);
  node.lastVote = { ballot: votedBallot, length: Math.min(node.lastVote.length, keptLength) };
  node.lengthOmittedBy = undefined;
  markException(checkerState.exceptions, 'conflicting-tail');
}
