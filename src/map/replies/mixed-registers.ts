/** Recognises a trace that mixes several registers, because their log lines use the same name. */

import { requiredReport } from './matching.js';
import type { AcceptorLog, Rank, Reply } from './types.js';

type RepliesByNode = ReadonlyMap<string, ReadonlyMap<Rank, Reply>>;

/**
 * Returns true if a vote is missing from all replies to one ballot, and an acceptor that omitted it
 * reports it again later. Acceptors do that when requests alternate between two registers.
 *
 * Data loss looks different. A single acceptor can relearn a lost vote from the others, so one
 * omission does not count, unless there is only one log file. A vote that all lost does not return.
 */
export function mixesRegisters(
  acceptors: ReadonlyMap<string, AcceptorLog>,
  repliesByNode: RepliesByNode,
): boolean {
  const enoughOmissions = Math.min(2, acceptors.size);
  const isOmittedByAll = (vote: Rank, ballot: Rank): boolean => {
    let omissions = 0;
    for (const [node, replyByBallot] of repliesByNode) {
      const reply = replyByBallot.get(ballot);
      if (reply === undefined) continue;
      if (reply.reported >= vote) return false;
      if (requiredReport(acceptors.get(node)!, ballot) === vote) omissions++;
    }
    return omissions >= enoughOmissions;
  };

  for (const [node, replyByBallot] of repliesByNode) {
    const omittedVotes = new Set<Rank>();
    for (const [ballot, { reported, decided }] of [...replyByBallot].sort(([a], [b]) => a - b)) {
      if (omittedVotes.has(reported) || omittedVotes.has(decided)) return true;
      const vote = requiredReport(acceptors.get(node)!, ballot);
      if (reported < vote && isOmittedByAll(vote, ballot)) omittedVotes.add(vote);
    }
  }
  return false;
}
