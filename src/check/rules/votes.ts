/** The steps that logged votes (acceptor.ts) share with unlogged ones (revealed-votes.ts). */

import { didNotVoteAt, hasVote } from '../../../model/history.js';
import { oneVotePerBallot, voteHasProposal } from '../../../model/rules/acceptor-rules.js';
import type { Vote } from '../../../model/types.js';
import {
  type CheckerContext,
  type EventSite,
  acceptLines,
  checkRule,
  isComplete,
  valuesProposedIn,
  voteLine,
} from './context.js';
import { narrowJustificationsByVote } from './hidden-promises.js';
import { checkProposal } from './leader.js';
import { checkChosenAfterVote } from './learner.js';
import { type Prerequisite, proposalFor } from './prerequisites.js';

/** Another way in which an event that is no valid vote could have been valid. */
export interface Alternative {
  readonly needs: () => Prerequisite[];
  readonly advice: () => string;
}

/**
 * Checks the rules that apply to a vote regardless of when it was cast: one value per ballot, and a
 * matching proposal.
 */
export function checkVoteValue(
  checker: CheckerContext,
  acceptor: number,
  vote: Vote,
  eventSite: EventSite,
  alternative?: Alternative,
): void {
  const { symbols, state } = checker;
  const { names } = symbols;
  const { at, line, got: describeEvent } = eventSite;
  const { history } = state.acceptors[acceptor]!;
  checkRule(checker, {
    rule: 'one-vote-per-ballot',
    guard: oneVotePerBallot,
    context: { history, vote },
    isExercised: !didNotVoteAt(history, vote.ballot),
    line,
    describeViolation: () => ({
      at,
      got: describeEvent(),
      expected: "the same value as the acceptor's earlier vote in this ballot",
      because: [voteLine(checker, acceptor, vote)],
      needs: () => alternative?.needs() ?? [],
    }),
  });
  if (isComplete(checker, 'accept')) {
    checkRule(checker, {
      rule: 'vote-has-proposal',
      guard: voteHasProposal,
      context: { accepts: state.accepts, vote, any: symbols.fast?.anyValue },
      line,
      describeViolation: () => ({
        at,
        got: describeEvent(),
        expected: `an earlier accept with this ballot and value${alternative?.advice() ?? ''}`,
        because: acceptLines(checker, vote.ballot),
        needs: () => [...proposalFor(checker, vote), ...(alternative?.needs() ?? [])],
      }),
    });
  } else if (!valuesProposedIn(checker, vote.ballot).includes(vote.value)) {
    checkProposal(checker, vote, {
      ...eventSite,
      got: () =>
        `${describeEvent()}, which implies that ` +
        `accept(${names.ballot(vote.ballot)}, ${names.value(vote.value)}) ` +
        'was sent',
    });
  }
}

/** Records the vote, and checks the value that it may cause to be chosen. */
export function recordVote(
  checker: CheckerContext,
  acceptor: number,
  vote: Vote,
  isCastNow: boolean,
  eventSite: EventSite,
): void {
  const { chosen, acceptors } = checker.state;
  const isRepeat = hasVote(acceptors[acceptor]!.history, vote);
  checker.state.recordReply(acceptor, { kind: 'accepted', ...vote }, eventSite.line);
  if (!isRepeat) narrowJustificationsByVote(checker, acceptor, vote, isCastNow, eventSite);
  checkChosenAfterVote(checker, chosen, eventSite);
}
