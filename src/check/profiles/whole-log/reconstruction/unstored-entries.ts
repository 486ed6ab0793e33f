/**
 * A leader may send entries before it stores them, and lose them in a crash. If its `restart` lists
 * no log, the next event that states the log's length shows what it has recovered.
 */

import { compareEnds, isLogPrefixOf } from '../../../../../model/whole-log/whole-log.js';
import type { AcceptEvent, PromiseEvent } from '../../../../trace/wire/wire.js';
import { markException } from '../../../rules/context.js';
import { type SharedLog, endOfSharedLog, logPrefix, toComparableLogs } from '../shared-log.js';
import type { WholeLogCheckerState } from '../state.js';
import { dropConflictingTail } from './dropped-tail.js';

/** Gives the node this log, if it lacks only entries that the node sent and never voted for. */
export function recoverWithoutUnstored(
  checkerState: WholeLogCheckerState,
  nodeId: string,
  log: SharedLog,
): void {
  const { stamp, isComplete } = checkerState.symbols;
  const node = checkerState.node(nodeId);
  if (node.sentEntries?.mayBeLost !== true || !isComplete('accepted')) return;
  const isOlderThan = (other: SharedLog): boolean =>
    compareEnds(endOfSharedLog(log, stamp), endOfSharedLog(other, stamp)) < 0;
  const hasLoss = isOlderThan(node.log) && isLogPrefixOf(...toComparableLogs(log, node.log));
  const keepsVotes = log.length >= node.votedPrefix.length && !isOlderThan(node.votedPrefix);
  if (!hasLoss || !keepsVotes || isOlderThan(node.sentEntries.earlierLog)) return;
  node.log = log;
  node.shortenedLog = { ballot: node.followedBallot, length: log.length };
  node.lengthOmittedBy = undefined;
  markException(checkerState.exceptions, 'unstored-entry');
}

/** A promise or a ballot's first accept may state the log, which settles what the node has lost. */
export function recoverStatedLog(
  checkerState: WholeLogCheckerState,
  { at, last }: PromiseEvent | AcceptEvent,
): void {
  const { stamp, endOf } = checkerState.symbols;
  const node = checkerState.node(at);
  if (last === undefined) return;
  const end = endOf(last);
  const kept = logPrefix(node.log, end.length);
  if (end.length === 0 || compareEnds(endOfSharedLog(kept, stamp), end) === 0)
    dropConflictingTail(checkerState, at, kept);
  if (node.sentEntries === undefined) return;
  const log = checkerState.logEndingAt(end, node.log);
  if (end.length === 0 || compareEnds(endOfSharedLog(log, stamp), end) === 0)
    recoverWithoutUnstored(checkerState, at, log);
  node.sentEntries = undefined;
}
