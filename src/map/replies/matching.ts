/** Finds the promise that each reply belongs to. */

import { findFirstIndex } from '../../../model/util/lists.js';
import { type AcceptorLog, type LeaderLog, type Rank, type Reply, NO_RANK } from './types.js';

/** Returns the acceptor's highest vote below `ballot`, which its promise for `ballot` must report. */
export function requiredReport({ votes }: AcceptorLog, ballot: Rank): Rank {
  return votes[findFirstIndex(votes, (vote) => vote >= ballot) - 1] ?? NO_RANK;
}

/** Returns the reply to each ballot, assuming that `sender` is the acceptor's address. */
export function matchReplies(
  leaderLogs: readonly LeaderLog[],
  sender: string,
  { promises }: AcceptorLog,
): Map<Rank, Reply> {
  const replies = new Map<Rank, Reply>();
  for (const log of leaderLogs) {
    const promisedBallots: Rank[] = [];
    for (const entry of log) {
      if ('prepared' in entry) {
        if (promises.has(entry.prepared)) insertInOrder(promisedBallots, entry.prepared);
      } else if (entry.event.sender !== sender) continue;
      else if (entry.ballot === undefined) placeReply(entry, promisedBallots, replies);
      else replies.set(entry.ballot, entry);
    }
  }
  return replies;
}

function insertInOrder(ballots: Rank[], ballot: Rank): void {
  ballots.splice(indexAbove(ballots, ballot), 0, ballot);
}

/** Searches from the end, because a leader's ballots and their replies are nearly in order. */
function indexAbove(ballots: readonly Rank[], ballot: Rank): number {
  let index = ballots.length;
  while (index > 0 && ballots[index - 1]! > ballot) index--;
  return index;
}

/**
 * Assigns a reply that names no ballot. Replies can be late, reordered or lost, so it goes where it
 * is least likely to be a violation: to the lowest unanswered ballot above its report.
 *
 * If all those ballots are answered, one of the replies belongs to a prepare that was not logged.
 * The higher reports are then kept, because only a report that is too low is a violation.
 */
function placeReply(reply: Reply, ballots: readonly Rank[], replies: Map<Rank, Reply>): void {
  const candidates = ballots.slice(indexAbove(ballots, reply.reported));
  const unanswered = candidates.find((ballot) => !replies.has(ballot));
  if (unanswered !== undefined) {
    replies.set(unanswered, reply);
    return;
  }
  const outdated = candidates.find((ballot) => replies.get(ballot)!.reported < reply.reported);
  if (outdated === undefined) return;
  const displacedReply = replies.get(outdated)!;
  replies.set(outdated, reply);
  placeReply(displacedReply, ballots.slice(0, ballots.indexOf(outdated)), replies);
}
