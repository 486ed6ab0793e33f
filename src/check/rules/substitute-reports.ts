/**
 * Applies the exceptions of model/rules/substitute-reports.ts to a trace. A report counts as a vote
 * wherever the node can have cast that vote unlogged, and as a substitute only otherwise.
 */

import { allows } from '../../../model/guard.js';
import { hasVote, highestVoteAmong } from '../../../model/history.js';
import { includesQuorum } from '../../../model/quorum.js';
import {
  hiddenVoteWasPossible,
  promiseReportsHighestVote,
} from '../../../model/rules/acceptor-rules.js';
import {
  type SubstituteContext,
  allowsSubstitute,
  keepsChosenVote,
  listsOlderProposal,
  meansChosen,
} from '../../../model/rules/substitute-reports.js';
import type { Ballot, Vote } from '../../../model/types.js';
import type { PromiseEvent, PromiseVote, TraceHeader } from '../../trace/wire/wire.js';
import { type CheckerContext, isComplete, valuesProposedIn } from './context.js';
import { hiddenVoteContext, mayBeUnloggedVote, possibleQuorums } from './hidden-votes.js';
import { mayBeLeader } from './leader-knowledge.js';
import { isProposalJustified } from './leader.js';
import { highestLedBallot } from './node-facts.js';
import { type Prerequisite, ownEvent, proposalFor, quorumOfVotes } from './prerequisites.js';
import { allowsShortcuts, chosenReportsIn } from './reports.js';
import { translateVotes } from './symbol-table.js';

export const mayReportSubstitutes = (header: TraceHeader, node: string): boolean =>
  allowsShortcuts(header) && mayBeLeader(header, node);

const isLearner = ({ nodes }: TraceHeader, node: string): boolean =>
  nodes.some(({ id, roles }) => id === node && roles.includes('learner'));

type Report = Pick<SubstituteContext, 'history' | 'promise'>;

/** Returns the promise's highest report, unless it has none or its node may report no substitute. */
export function reportOf(
  { symbols, state }: CheckerContext,
  event: PromiseEvent,
): Report | undefined {
  const vote = highestVoteAmong(translateVotes(symbols, event.votes ?? []));
  if (vote === null || !mayReportSubstitutes(symbols.header, event.at)) return undefined;
  return {
    history: state.acceptors[symbols.acceptors.indexOf(event.at)]!.history,
    promise: { kind: 'promise', ballot: symbols.rankOf(event.ballot), vote },
  };
}

function mayBeCast(
  checker: CheckerContext,
  node: string,
  { history, promise: { vote } }: Report,
): boolean {
  const acceptor = checker.symbols.acceptors.indexOf(node);
  return (
    hasVote(history, vote) ||
    checker.state.hasStored(acceptor, vote) ||
    (mayBeUnloggedVote(checker, acceptor, vote) &&
      allows(hiddenVoteWasPossible, hiddenVoteContext(checker, acceptor, vote)))
  );
}

/**
 * Returns the entries below the promise's highest one that cannot be votes, but that the node may
 * list once they have been proposed.
 */
export function olderSubstitutes(
  checker: CheckerContext,
  event: PromiseEvent,
): { vote: Vote; isProposed: boolean }[] {
  const { at, votes = [] } = event;
  const highest = votes.length > 1 ? reportOf(checker, event) : undefined;
  if (highest === undefined) return [];
  return translateVotes(checker.symbols, votes).flatMap((vote) => {
    const report = { ...highest, promise: { ...highest.promise, vote } };
    if (vote.ballot >= highest.promise.vote.ballot || mayBeCast(checker, at, report)) return [];
    const context = substituteContextOf(checker, at, report);
    return allows(listsOlderProposal, { ...context, proposals: [vote] })
      ? [{ vote, isProposed: allows(listsOlderProposal, context) }]
      : [];
  });
}

/** Returns the context for the exceptions if the promise needs one, whether or not one applies. */
export function neededSubstitute(
  checker: CheckerContext,
  event: PromiseEvent,
): SubstituteContext | undefined {
  const report = reportOf(checker, event);
  if (report === undefined) return undefined;
  const isHighestVote =
    mayBeCast(checker, event.at, report) &&
    promiseReportsHighestVote['no-higher-vote-was-cast']!.holds(report);
  return isHighestVote ? undefined : substituteContextOf(checker, event.at, report);
}

export function substituteContextOf(
  checker: CheckerContext,
  node: string,
  report: Report,
): SubstituteContext {
  const { state } = checker;
  const { vote } = report.promise;
  const mayBeUnloggedProposal =
    !isComplete(checker, 'accept') &&
    valuesProposedIn(checker, vote.ballot).length === 0 &&
    isProposalJustified(checker, vote, undefined);
  const hasLoggedDecision = state.decisionOf(node) === vote.value;
  const chosenIn = lowestChoosingBallot(checker, vote, hasLoggedDecision);
  const mayHaveDecidedUnlogged = chosenIn < Infinity && !isComplete(checker, 'decided');
  return {
    ...report,
    proposals: mayBeUnloggedProposal ? [vote] : state.accepts,
    chosenIn,
    ledBallot: isComplete(checker, 'prepare')
      ? highestLedBallot(state.ballotOwners, node)
      : Infinity,
    hasDecided: hasLoggedDecision || mayHaveDecidedUnlogged,
  };
}

/**
 * Returns the reports of a chosen value that may as well be the node's vote under a wrong ballot.
 * Nothing shows what a node knows that is no learner.
 */
export function doubtfulChosenReports(checker: CheckerContext, event: PromiseEvent): PromiseVote[] {
  const { symbols, state } = checker;
  const { possible } = chosenReportsIn(checker, event);
  if (possible.length === 0 || !isLearner(symbols.header, event.at)) return [];
  const { history } = state.acceptors[symbols.acceptors.indexOf(event.at)]!;
  const ballot = symbols.rankOf(event.ballot);
  return possible.filter((report) => {
    const vote = translateVotes(symbols, [report])[0]!;
    const promise = { kind: 'promise', ballot, vote } as const;
    return (
      state.chosen.includes(vote.value) &&
      !allows(meansChosen, substituteContextOf(checker, event.at, { history, promise }))
    );
  });
}

/** Returns the alternative to reporting the node's vote, if it may have meant a chosen value. */
export const chosenFlagAdvice = (checker: CheckerContext, event: PromiseEvent): string =>
  doubtfulChosenReports(checker, event).length > 0
    ? `, or "chosen": true if ${event.at} knew the decision, which it has not logged`
    : '';

/** Unlogged votes count only for a decided value. The search for unlogged events must supply them. */
export function lowestChoosingBallot(
  checker: CheckerContext,
  { value }: Vote,
  isDecided: boolean,
  proposals: readonly Vote[] = checker.state.accepts,
): Ballot {
  const { quorums, tallies } = checker.state;
  const possibleTallies =
    isDecided && !isComplete(checker, 'accepted')
      ? possibleQuorums(checker, proposals, undefined).possible
      : tallies;
  return possibleTallies
    .filter(({ vote, voters }) => vote.value === value && includesQuorum(quorums.phase2, voters))
    .reduce((lowest, { vote }) => Math.min(lowest, vote.ballot), Infinity);
}

/** Returns true if a promise may have left out this unlogged vote, because its value was chosen. */
export function maySubstituteHide(checker: CheckerContext, hiddenVote: Vote): boolean {
  const { state, symbols } = checker;
  return symbols.acceptors.some((node, acceptor) => {
    if (state.decisionOf(node) !== hiddenVote.value || !mayReportSubstitutes(symbols.header, node))
      return false;
    const history = { ...state.acceptors[acceptor]!.history, votes: [hiddenVote] };
    return history.promises.some(
      ({ vote, ...promise }) =>
        vote !== null &&
        vote.ballot < hiddenVote.ballot &&
        allows(
          keepsChosenVote,
          substituteContextOf(checker, node, { history, promise: { ...promise, vote } }),
        ),
    );
  });
}

/** Assumes that the proposal was sent, and chosen early enough for a node that has led to know it. */
export const assumingChoice = (
  checker: CheckerContext,
  context: SubstituteContext,
): SubstituteContext => ({
  ...context,
  proposals: [context.promise.vote],
  chosenIn: Math.min(context.promise.vote.ballot, context.ledBallot || Infinity),
  hasDecided: context.hasDecided || !isComplete(checker, 'decided'),
});

/** Returns the missing events with which an exception would have applied. */
export function prerequisitesOfSubstitute(
  checker: CheckerContext,
  node: string,
  context: SubstituteContext | undefined,
): Prerequisite[] {
  if (context === undefined) return [];
  const { vote } = context.promise;
  if (allowsSubstitute({ ...context, proposals: [vote] })) return proposalFor(checker, vote);
  if (allowsSubstitute({ ...context, hasDecided: true })) return [ownEvent('decided', node)];
  return allowsSubstitute(assumingChoice(checker, context))
    ? quorumOfVotes(checker, vote.value, vote.ballot)
    : [];
}
