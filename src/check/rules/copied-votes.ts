/** Applies `copiesChosenEntry` to the votes of nodes that are leader and acceptor in one. */
import { allows } from '../../../model/guard.js';
import { hasVote, highestPromise, maxBal } from '../../../model/history.js';
import { copiesChosenEntry } from '../../../model/rules/acceptor-rules.js';
import type { Vote } from '../../../model/types.js';
import { sameVote } from '../../../model/types.js';
import type { Learning } from './awaited-decisions.js';
import type { CheckerContext } from './context.js';
import { isComplete, markException } from './context.js';
import type { Prerequisite } from './prerequisites.js';
import { ownEvent, quorumOfVotes } from './prerequisites.js';
import { lowestChoosingBallot, mayReportSubstitutes } from './substitute-reports.js';

/** A node that also promises below its promise has more likely forgotten it than copied an entry. */
const mayCopy = ({ symbols, state }: CheckerContext, node: string): boolean =>
  mayReportSubstitutes(symbols.header, node) &&
  state.acceptors[symbols.acceptors.indexOf(node)]?.hasLoweredPromise !== true;

/**
 * Returns true if the node may copy entries, and the vote is new and below its promise. A vote that
 * is only below another vote more likely shows that voting does not raise the promise.
 */
function looksCopied(checker: CheckerContext, node: string, vote: Vote): boolean {
  const { symbols, state } = checker;
  const history = state.acceptors[symbols.acceptors.indexOf(node)]?.history;
  return (
    history !== undefined &&
    vote.ballot < highestPromise(history) &&
    !hasVote(history, vote) &&
    mayCopy(checker, node)
  );
}

/** A stream has no later events yet, so its checker waits for the decision that is assumed here. */
function learningOf(checker: CheckerContext, node: string, vote: Vote): Learning | 'before' {
  const { state, symbols } = checker;
  if (state.decisionOf(node) === vote.value) return 'before';
  return symbols.learningAfter?.(node, vote.ballot) ?? 'assumed';
}

const knows = (learning: Learning | 'before'): boolean =>
  learning === 'before' || learning === 'next' || learning === 'assumed';

const mayKnow = (learning: Learning | 'before'): boolean =>
  knows(learning) || learning === 'unknown';

/** Only a decision is a sign of unlogged votes. It may be the one that follows the copy. */
const isDecided = (checker: CheckerContext, node: string, vote: Vote): boolean =>
  checker.state.decided.includes(vote.value) ||
  (looksCopied(checker, node, vote) && learningOf(checker, node, vote) === 'next');

function wouldBeCopy(
  checker: CheckerContext,
  node: string,
  vote: Vote,
  knowsDecision: boolean,
): boolean {
  // The copy may be the first sign of its proposal.
  const { accepts } = checker.state;
  const proposals = isComplete(checker, 'accept') ? accepts : [...accepts, vote];
  const chosenIn = lowestChoosingBallot(checker, vote, isDecided(checker, node, vote), proposals);
  return allows(copiesChosenEntry, { vote, chosenIn, knowsDecision });
}

/** Returns true if the vote may need the exception, and meets its condition. */
export function isCopy(checker: CheckerContext, node: string, vote: Vote): boolean {
  const { state } = checker;
  if (!state.chosenOrDecided.includes(vote.value) && !isDecided(checker, node, vote)) return false;
  const mayFollowUnloggedPromise =
    !isComplete(checker, 'promise') &&
    state.accepts.some(({ ballot }) => ballot > vote.ballot) &&
    mayCopy(checker, node);
  if (!mayFollowUnloggedPromise && !looksCopied(checker, node, vote)) return false;
  return wouldBeCopy(checker, node, vote, knows(learningOf(checker, node, vote)));
}

/** Reports the use of the exception, or leaves that to a caller that still awaits the decision. */
export function noteCopy(checker: CheckerContext, node: string, vote: Vote): void {
  const { history } = checker.state.acceptors[checker.symbols.acceptors.indexOf(node)]!;
  // Only the search for unlogged events can tell whether an unlogged promise needs the exception.
  if (hasVote(history, vote) || vote.ballot >= maxBal(history)) return;
  if (checker.onAwaitedDecision !== undefined && learningOf(checker, node, vote) === 'assumed')
    checker.onAwaitedDecision();
  else markException(checker, 'copied-vote');
}

/** Returns true if votes that other nodes have yet to log can show this one to be a copy. */
export const awaitsChoice = (checker: CheckerContext, node: string, vote: Vote): boolean =>
  looksCopied(checker, node, vote) &&
  mayKnow(learningOf(checker, node, vote)) &&
  !wouldBeCopy(checker, node, vote, true);

/** Returns true if the vote lacks only its node's decision to be a copy. */
export const lacksOnlyDecision = (checker: CheckerContext, node: string, vote: Vote): boolean =>
  looksCopied(checker, node, vote) && wouldBeCopy(checker, node, vote, true);

/** Returns true if the vote is a copy, should the node's next event be the decision. */
export const mayBecomeCopy = (checker: CheckerContext, node: string, vote: Vote): boolean =>
  lacksOnlyDecision(checker, node, vote) && learningOf(checker, node, vote) !== 'not next';

/**
 * Returns the missing events with which this vote would be a copy: the node's decision, or the votes
 * of other nodes.
 */
export function prerequisitesOfCopy(
  checker: CheckerContext,
  node: string,
  vote: Vote,
): Prerequisite[] {
  if (!looksCopied(checker, node, vote)) return [];
  const learning = learningOf(checker, node, vote);
  const decision = ownEvent('decided', node);
  // With neither the decision nor the proposal in the trace, nothing speaks for a copy.
  const mayBeInferred = checker.state.accepts.some((proposal) => sameVote(proposal, vote));
  if (wouldBeCopy(checker, node, vote, true))
    return [{ ...decision, mayBeInferred, mayFollow: learning === 'unknown' }];
  if (!isDecided(checker, node, vote)) return [];
  if (!mayKnow(learning) && isComplete(checker, 'decided')) return [decision];
  return quorumOfVotes(checker, vote.value, vote.ballot).map((votes) => ({
    ...votes,
    nodes: votes.nodes.filter((peer) => peer !== node),
  }));
}
