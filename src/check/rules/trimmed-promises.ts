/** Checks Multi-Paxos promises that leave out a slot because the acceptor has compacted it. */

import { highestVote } from '../../../model/history.js';
import { trimmedIsChosen } from '../../../model/rules/log-rules.js';
import { showVote } from '../../../model/types.js';
import type { PromiseEvent } from '../../trace/wire/wire.js';
import { type CheckerContext, checkRule, isComplete, voteLine } from './context.js';
import { compactedBy, forgetsVote, isForgettable } from './forgotten-votes.js';
import { quorumOfVotes } from './prerequisites.js';

/**
 * Checks and records a promise whose `floor` is above this slot, or whose acceptor was allowed to
 * forget its vote. Does nothing and returns false for any other promise.
 */
export function handlePromiseWithoutSlot(
  checker: CheckerContext,
  event: PromiseEvent,
  line: number,
): boolean {
  if (event.floor !== undefined) {
    onTrimmedPromise(checker, event, line);
    return true;
  }
  if (!forgetsVote(checker, event) || !isForgettable(checker, compactedBy(event), event))
    return false;
  const { symbols, state } = checker;
  const acceptor = symbols.acceptors.indexOf(event.at);
  state.recordTrimmedPromise(acceptor, symbols.rankOf(event.ballot), line, 'forgotten');
  return true;
}

/** An acceptor may trim a slot in which it has voted only after a value is chosen there. */
function onTrimmedPromise(checker: CheckerContext, event: PromiseEvent, line: number): void {
  const { symbols, state } = checker;
  const acceptor = symbols.acceptors.indexOf(event.at);
  const ballot = symbols.rankOf(event.ballot);
  state.recordTrimmedPromise(acceptor, ballot, line);
  if (!isComplete(checker, 'accepted')) return;
  const highestCastVote = highestVote(state.acceptors[acceptor]!.history);
  const context = { hasVoted: highestCastVote !== null, chosen: state.chosen };
  checkRule(checker, {
    rule: 'promise-covers-slots',
    guard: trimmedIsChosen,
    context,
    isExercised: highestCastVote !== null,
    line,
    describeViolation: () => ({
      at: event.at,
      got: `a promise for ballot ${symbols.names.ballot(ballot)} that treats this slot as trimmed`,
      expected: `a report of ${showVote(highestCastVote, symbols.names)}`,
      because: [voteLine(checker, acceptor, highestCastVote)],
      needs: () => quorumOfVotes(checker, undefined),
    }),
  });
  // A leader that uses this promise will assume that the acceptor never voted in the slot.
  if (highestCastVote !== null && state.chosen.length === 0)
    state.recordReply(acceptor, { kind: 'promise', ballot, vote: null }, line);
}
