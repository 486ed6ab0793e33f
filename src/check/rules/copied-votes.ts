/** Applies `copiesChosenEntry` to the votes of nodes that are leader and acceptor in one. */
import { allows } from '../../../model/guard.js';
import { hasVote, highestPromise } from '../../../model/history.js';
import { copiesChosenEntry } from '../../../model/rules/acceptor-rules.js';
import type { Vote } from '../../../model/types.js';
import type { CheckerContext } from './context.js';
import { isComplete } from './context.js';
import type { Prerequisite } from './prerequisites.js';
import { quorumOfVotes } from './prerequisites.js';
import { lowestChoosingBallot, mayReportSubstitutes } from './substitute-reports.js';

/** A node that also promises below its promise has more likely forgotten it than copied an entry. */
const mayCopy = ({ symbols, state }: CheckerContext, node: string): boolean =>
  mayReportSubstitutes(symbols.header, node) &&
  state.acceptors[symbols.acceptors.indexOf(node)]?.hasLoweredPromise !== true;

/**
 * Returns true if the node may copy entries, and the vote is new and below its promise. A vote that
 * is only below another vote more likely shows that voting does not raise the promise.
 */
export function looksCopied(checker: CheckerContext, node: string, vote: Vote): boolean {
  const { symbols, state } = checker;
  const history = state.acceptors[symbols.acceptors.indexOf(node)]?.history;
  return (
    history !== undefined &&
    vote.ballot < highestPromise(history) &&
    !hasVote(history, vote) &&
    mayCopy(checker, node)
  );
}

/** Returns true if the vote may need the exception, and meets its condition. */
export function isCopy(checker: CheckerContext, node: string, vote: Vote): boolean {
  const { state } = checker;
  if (!state.chosenOrDecided.includes(vote.value)) return false;
  const mayFollowUnloggedPromise =
    !isComplete(checker, 'promise') &&
    state.accepts.some(({ ballot }) => ballot > vote.ballot) &&
    mayCopy(checker, node);
  if (!mayFollowUnloggedPromise && !looksCopied(checker, node, vote)) return false;
  const chosenIn = lowestChoosingBallot(checker, vote, state.decided.includes(vote.value));
  return allows(copiesChosenEntry, { vote, chosenIn });
}

/**
 * Returns the missing votes of other nodes with which this vote would be a copy. Only a decision is
 * a sign that they were cast.
 */
export function prerequisitesOfCopy(
  checker: CheckerContext,
  node: string,
  vote: Vote,
): Prerequisite[] {
  if (!looksCopied(checker, node, vote) || !checker.state.decided.includes(vote.value)) return [];
  return quorumOfVotes(checker, vote.value, vote.ballot).map((votes) => ({
    ...votes,
    nodes: votes.nodes.filter((peer) => peer !== node),
  }));
}
