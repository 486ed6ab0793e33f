/**
 * Decides whether a node's next event can be appended to the merged trace. It can once all the
 * messages that it depends on have been sent.
 */

import { allows } from '../../../model/guard.js';
import { hasVote } from '../../../model/history.js';
import { voteHasProposal } from '../../../model/rules/acceptor-rules.js';
import {
  decisionHasQuorum,
  promiseHasPrepare,
  validity,
} from '../../../model/rules/cluster-rules.js';
import { isSafetySeverity, ruleNamed } from '../../../model/rules/rules.js';
import { allowsSubstitute } from '../../../model/rules/substitute-reports.js';
import type { Vote } from '../../../model/types.js';
import type { BallotToken, PromiseEvent, TraceEvent } from '../../trace/wire/wire.js';
import { type CheckerContext, isComplete, valuesProposedIn } from '../rules/context.js';
import { compactedBy, forgetsVote, isForgettable } from '../rules/forgotten-votes.js';
import { mayBeUnloggedVote } from '../rules/hidden-votes.js';
import { isProposalJustified, needsException } from '../rules/leader.js';
import {
  type DecisionEvent,
  translateDecision,
  isBareReply,
  isEmptyResult,
} from '../rules/learner.js';
import {
  type Leadership,
  hasPresumedProposal,
  openedByPromise,
  proposesByVote,
} from '../rules/own-steps.js';
import { chosenReportsIn } from '../rules/reports.js';
import { awaitsSource, sourceIfStored } from '../rules/stored-entries.js';
import { assumingChoice, neededSubstitute, olderSubstitutes } from '../rules/substitute-reports.js';
import { translateVotes } from '../rules/symbol-table.js';
import { mayOmitSlot } from './trimmed-slots.js';

/**
 * Which rules an event must satisfy before it is appended. With `all`, it also waits for events that
 * would excuse it, such as the decisions that let an acceptor forget a vote. A blocked merge falls
 * back on `safety`: only the rules whose violation can affect safety.
 */
export type RuleScope = 'all' | 'safety';

const IS_IN_SCOPE: Readonly<Record<RuleScope, (rule: string) => boolean>> = {
  all: () => true,
  safety: (rule) => isSafetySeverity(ruleNamed(rule).severity),
};

/**
 * Returns true if all the messages that the event depends on have been sent. It considers only the
 * rules in scope, and only the message kinds that are logged completely. With `isWrite`, a promise or
 * `accepted` may be a write to storage that answers no message, even if nothing shows that.
 */
export function isEventEnabled(
  checker: CheckerContext,
  event: TraceEvent,
  scope: RuleScope,
  isWrite = false,
): boolean {
  const { symbols, state } = checker;
  switch (event.kind) {
    case 'promise':
      return isPromiseEnabled(checker, event, scope, isWrite);
    case 'accept':
      return isProposalJustified(checker, translateVote(checker, event), event, IS_IN_SCOPE[scope]);
    case 'accepted': {
      const vote = translateVote(checker, event);
      if (isWrite && sourceIfStored(checker, event.at, vote) !== undefined) return true;
      // The source of a stored entry may still come. Otherwise this vote is the violation.
      const record = state.acceptors[symbols.acceptors.indexOf(event.at)]!;
      const isOwn =
        vote.ballot >= record.state.promised &&
        isLeader(proposesByVote(checker, event.at, vote), isWrite);
      if (scope === 'all' && !isOwn && awaitsSource(checker, event.at, vote)) return false;
      return isVoteEnabled(checker, event.at, vote, scope, isWrite);
    }
    case 'restart':
    case 'state': {
      const chosenReports = Object.values(chosenReportsIn(checker, event)).flat();
      const votes = (event.votes ?? []).filter((vote) => !chosenReports.includes(vote));
      const decisions = [
        ...chosenReports,
        ...(event.kind === 'state' ? (event.decided ?? []) : []),
      ];
      return (
        areVotesEnabled(checker, event.at, translateVotes(symbols, votes), scope, isWrite) &&
        decisions.every(({ value }) => isDecisionEnabled(checker, { value }))
      );
    }
    case 'nack': {
      const ballot = symbols.rankOf(event.ballot);
      const needsRequest = IS_IN_SCOPE[scope]('needless-refusal') && isComplete(checker, event.of);
      if (!needsRequest) return true;
      return event.of === 'prepare'
        ? state.prepares.includes(ballot)
        : valuesProposedIn(checker, ballot).length > 0;
    }
    case 'chosen':
    case 'decided':
      return isDecisionEnabled(checker, event);
    case 'applied': {
      const hasOnlyDecisions = !isComplete(checker, 'accepted') && isComplete(checker, 'decided');
      return hasOnlyDecisions
        ? state.chosenOrDecided.includes(symbols.valueOf(event.value))
        : isDecisionEnabled(checker, { value: event.value });
    }
    case 'returned':
      if (isBareReply(checker, event))
        return !isComplete(checker, 'accepted') || state.chosen.length > 0;
      return (
        isEmptyResult(checker, event.value) || isDecisionEnabled(checker, { value: event.value })
      );
    default:
      return true;
  }
}

function isPromiseEnabled(
  checker: CheckerContext,
  event: PromiseEvent,
  scope: RuleScope,
  isWrite: boolean,
): boolean {
  const { symbols, state } = checker;
  const acceptor = symbols.acceptors.indexOf(event.at);
  if (event.floor !== undefined)
    return !isComplete(checker, 'accepted') || mayOmitSlot(state, acceptor);
  // The leaders' decisions may still come. Otherwise the promise itself is the violation.
  const awaitsLeadersDecisions =
    scope === 'all' &&
    forgetsVote(checker, event) &&
    !isForgettable(checker, compactedBy(event), event);
  if (awaitsLeadersDecisions) return false;
  const needsPrepare = IS_IN_SCOPE[scope]('promise-has-prepare') && isComplete(checker, 'prepare');
  const awaitsPrepare =
    needsPrepare &&
    !allows(promiseHasPrepare, {
      ballot: symbols.rankOf(event.ballot),
      prepares: state.prepares,
    }) &&
    !isLeader(openedByPromise(checker, event), isWrite);
  if (olderSubstitutes(checker, event).some(({ isProposed }) => !isProposed)) return false;
  const substitute = neededSubstitute(checker, event);
  if (substitute !== undefined && allowsSubstitute(substitute)) return !awaitsPrepare;
  const chosenReports = Object.values(chosenReportsIn(checker, event)).flat();
  const votes = (event.votes ?? []).filter((vote) => !chosenReports.includes(vote));
  const awaitsSubstitute =
    substitute !== undefined &&
    chosenReports.length === 0 &&
    allowsSubstitute(assumingChoice(checker, substitute));
  if (awaitsPrepare || awaitsSubstitute) return false;
  if (!chosenReports.every(({ value }) => isDecisionEnabled(checker, { value }))) return false;
  // A vote that a crash left unlogged appears only in this promise's report, so the promise
  // must wait for that vote's proposal.
  const unloggedVotes = translateVotes(symbols, votes).filter((vote) =>
    mayBeUnloggedVote(checker, acceptor, vote),
  );
  return areVotesEnabled(checker, event.at, unloggedVotes, scope, isWrite);
}

/**
 * Returns true if the event makes a proposal that further promises could spare an exception. A merge
 * takes it last, so that a textbook run does not need an exception merely because of the order.
 */
export function awaitsPromises(checker: CheckerContext, event: TraceEvent): boolean {
  if (event.kind !== 'accept' && event.kind !== 'accepted') return false;
  if (!isComplete(checker, 'promise')) return false;
  const vote = translateVote(checker, event);
  if (event.kind === 'accept') return needsException(checker, vote, event);
  return valuesProposedIn(checker, vote.ballot).length === 0 && needsException(checker, vote);
}

const isLeader = (leadership: Leadership | undefined, isWrite: boolean): boolean =>
  leadership === 'shown' || (isWrite && leadership === 'presumed');

const translateVote = (
  { symbols }: CheckerContext,
  { ballot, value }: { readonly ballot: BallotToken; readonly value?: unknown },
): Vote => ({ ballot: symbols.rankOf(ballot), value: symbols.valueOf(value) });

/**
 * Returns true if each of the node's given votes has a proposal that has been sent, or that the
 * messages so far would justify.
 */
export const areVotesEnabled = (
  checker: CheckerContext,
  nodeId: string,
  votes: readonly Vote[],
  scope: RuleScope,
  isWrite: boolean,
): boolean =>
  votes.every(
    (vote) =>
      checker.state.hasStored(checker.symbols.acceptors.indexOf(nodeId), vote) ||
      isVoteEnabled(checker, nodeId, vote, scope, isWrite),
  );

function isVoteEnabled(
  checker: CheckerContext,
  nodeId: string,
  vote: Vote,
  scope: RuleScope,
  isWrite: boolean,
): boolean {
  const { symbols, state } = checker;
  const history = state.acceptors[symbols.acceptors.indexOf(nodeId)]?.history;
  if (history === undefined || hasVote(history, vote)) return true;
  if (valuesProposedIn(checker, vote.ballot).includes(vote.value))
    return !hasPresumedProposal(checker, nodeId, vote.ballot);
  if (isLeader(proposesByVote(checker, nodeId, vote), isWrite))
    return isProposalJustified(checker, vote, { at: nodeId }, IS_IN_SCOPE[scope]);
  return isComplete(checker, 'accept')
    ? allows(voteHasProposal, { accepts: state.accepts, vote, any: symbols.fast?.anyValue })
    : isProposalJustified(checker, vote, undefined, IS_IN_SCOPE[scope]);
}

function isDecisionEnabled(checker: CheckerContext, event: DecisionEvent): boolean {
  const { symbols, state } = checker;
  const { value, ballot, counted } = translateDecision(symbols, event);
  // Reject an unchosen value early. This test is faster than the `decisionHasQuorum` rule below,
  // which also checks the ballot and the voters.
  if (isComplete(checker, 'accepted') && !state.chosen.includes(value)) return false;
  // A request that will never come was already missed when the value was first chosen or decided.
  const isRequestSettled = (): boolean =>
    state.chosenOrDecided.includes(value) && symbols.isProposedLater?.(value) !== true;
  const isRequested =
    !isComplete(checker, 'propose') ||
    isRequestSettled() ||
    allows(validity, {
      value,
      proposed: [...state.requestedValues, ...(symbols.proposed?.(value) ?? [])],
    });
  const hasProposal =
    !isComplete(checker, 'accept') ||
    state.accepts.some(
      (accept) =>
        (ballot === undefined || accept.ballot === ballot) &&
        (accept.value === value || accept.value === symbols.fast?.anyValue),
    );
  return (
    isRequested &&
    hasProposal &&
    (!isComplete(checker, 'accepted') ||
      allows(decisionHasQuorum, {
        tallies: state.tallies,
        quorums: state.quorums,
        value,
        ballot,
        counted,
      }))
  );
}
