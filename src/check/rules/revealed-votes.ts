/** Checks the unlogged votes that a promise or a recovered state reveals. */

import { hasVote } from '../../../model/history.js';
import { hiddenVoteWasPossible } from '../../../model/rules/acceptor-rules.js';
import { type Vote, showVote } from '../../../model/types.js';
import { earlierVotePrerequisite } from './acceptor-prerequisites.js';
import { type CheckerContext, type EventSite, checkRule, highestPromiseLine } from './context.js';
import { hiddenVoteContext } from './hidden-votes.js';
import { markIfInterrupted } from './used-exceptions.js';
import { checkVoteValue, recordVote } from './votes.js';

/**
 * Records a vote that was not logged when it was cast but that a later event reveals. Checks only
 * the rules that do not depend on the exact time of the vote.
 */
export function revealVote(
  checker: CheckerContext,
  acceptor: number,
  vote: Vote,
  eventSite: EventSite,
): void {
  const { state, symbols } = checker;
  const { history } = state.acceptors[acceptor]!;
  if (hasVote(history, vote)) return;
  markIfInterrupted(checker, acceptor, vote);
  const revealedSite: EventSite = {
    ...eventSite,
    got: () => `${eventSite.got()}, which implies a vote for ${showVote(vote, symbols.names)}`,
  };
  checkRule(checker, {
    rule: 'promise-kept',
    guard: hiddenVoteWasPossible,
    context: hiddenVoteContext(checker, acceptor, vote),
    isExercised: history.promises.length > 0,
    line: eventSite.line,
    describeViolation: () => ({
      at: eventSite.at,
      got: revealedSite.got(),
      expected: "a vote consistent with the acceptor's earlier promises",
      needs: () => earlierVotePrerequisite(checker, acceptor, vote),
      because: [highestPromiseLine(checker, acceptor)],
    }),
  });
  checkVoteValue(checker, acceptor, vote, revealedSite);
  recordVote(checker, acceptor, vote, false, revealedSite);
}
