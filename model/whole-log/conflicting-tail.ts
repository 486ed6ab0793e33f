/**
 * The exception `conflicting-tail`: with the stamp `entry`, a node may drop entries that a later
 * leader contradicts, without voting for that leader's. Such a leader has every entry that the
 * node's votes can help to choose, so those all lie before the first conflict.
 * conflicting-tail.slow.test.ts checks agreement with this step.
 */

import type { Ballot } from '../types.js';
import { type WholeLog, commonPrefixLength, endOf } from './whole-log.js';

export interface TailDrop {
  readonly log: WholeLog;
  /** The highest ballot in which the node has voted. */
  readonly votedBallot: Ballot;
  readonly keptLength: number;
  /** The ballot and the current log of a leader that has been elected. */
  readonly leaderBallot: Ballot;
  readonly leaderLog: WholeLog;
}

export function mayDropTail({
  log,
  votedBallot,
  keptLength,
  leaderBallot,
  leaderLog,
}: TailDrop): boolean {
  const sharedLength = commonPrefixLength(log, leaderLog);
  const hasConflict = sharedLength < Math.min(log.length, leaderLog.length);
  const isLaterLeader = leaderBallot >= Math.max(votedBallot, endOf(log, 'entry').ballot);
  return hasConflict && isLaterLeader && keptLength >= sharedLength;
}
