/**
 * Checks the replies of acceptors: promises, votes and nacks. Each handler applies the model's
 * guards to the acceptor's `history`, the replies that it sent before.
 *
 * This file has the textbook case. The others are in trimmed-promises.ts (compacted slots),
 * promise-reports.ts (reports besides the highest vote), revealed-votes.ts (unlogged votes),
 * own-steps.ts (a leader's own promise and vote), stored-entries.ts (entries that are no votes) and
 * shared-ballots.ts (competing leaders).
 */

import { highestPromise, highestVote, highestVoteBelow, maxBal } from '../../../model/history.js';
import {
  hiddenVoteWasPossible,
  promiseKept,
  promiseMonotone,
  promiseReportsHighestVote,
  refusalIsNeeded,
  voteMonotone,
} from '../../../model/rules/acceptor-rules.js';
import { promiseHasPrepare } from '../../../model/rules/cluster-rules.js';
import { type Vote, showVote } from '../../../model/types.js';
import type { AcceptedEvent, AcceptEvent, NackEvent, PromiseEvent } from '../../trace/wire/wire.js';
import {
  earlierVotePrerequisite,
  firstPromiseAbove,
  prerequisitesOfReport,
} from './acceptor-prerequisites.js';
import {
  type CheckerContext,
  type EventSite,
  checkRule,
  highestPromiseLine,
  isComplete,
  voteLine,
} from './context.js';
import { floorAdvice } from './forgotten-votes.js';
import { hiddenVoteContext, mayBeUnloggedVote } from './hidden-votes.js';
import {
  hasPresumedProposal,
  openedByPromise,
  proposeByVote,
  proposesByVote,
  revealOwnVotes,
} from './own-steps.js';
import { type Prerequisite, leaderMessage, ownEvent } from './prerequisites.js';
import { type ParsedPromise, checkOtherReports, parsePromise } from './promise-reports.js';
import { checkSharedPromise } from './shared-ballots.js';
import {
  mayBeStored,
  mayTakeReport,
  prerequisitesOfStoring,
  sourceIfStored,
  storedEntryAdvice,
  storeEntry,
} from './stored-entries.js';
import { chosenFlagAdvice } from './substitute-reports.js';
import { handlePromiseWithoutSlot } from './trimmed-promises.js';
import { markLatePromise, markLateVote } from './used-exceptions.js';
import { type Alternative, checkVoteValue, recordVote } from './votes.js';

/** Phase 1b: a promise answers a prepare, reports the highest vote, and is below no earlier one. */
export function onPromise(checker: CheckerContext, event: PromiseEvent, line: number): void {
  if (handlePromiseWithoutSlot(checker, event, line)) return;
  revealOwnVotes(checker, event, line);
  const parsed = parsePromise(checker, event, line);
  const { acceptor, reportsOwnVote } = parsed;
  if (isComplete(checker, 'prepare')) checkHasPrepare(checker, parsed);
  // This may add unlogged votes to the history, which the next rule must see.
  checkOtherReports(checker, parsed);
  if (reportsOwnVote) checkReportsHighestVote(checker, parsed);
  checkPromiseMonotone(checker, parsed);
  markLatePromise(checker, checker.state.acceptors[acceptor]!.history, parsed.promise);
  const promise =
    checker.symbols.header.ballots.shared === true
      ? checkSharedPromise(checker, event, parsed.promise, parsed.eventSite)
      : parsed.promise;
  if (reportsOwnVote) checker.state.recordReply(acceptor, promise, line);
  else checker.state.recordPromiseKeepingVote(acceptor, promise, line);
}

/** An `accepted` event is a stored entry or a vote, and a leader's vote may be its proposal too. */
export function onAccepted(checker: CheckerContext, event: AcceptedEvent, line: number): void {
  const { rankOf, valueOf, names } = checker.symbols;
  const { at } = event;
  const vote = { ballot: rankOf(event.ballot), value: valueOf(event.value) };
  const source = sourceIfStored(checker, at, vote);
  if (source !== undefined) {
    storeEntry(checker, at, vote, source);
    return;
  }
  const leadership = proposesByVote(checker, at, vote);
  if (leadership !== undefined) proposeByVote(checker, vote, leadership, { at, line });
  else if (hasPresumedProposal(checker, at, vote.ballot)) {
    checker.suspect?.('vote-has-proposal', line);
    if (checker.symbols.isInOrder) checker.stream?.onUnknownLeader();
  }
  if (checker.stream && mayTakeReport(checker, at, vote)) checker.stream.onUnknownLeader();
  checkVote(checker, vote, { line, at, got: () => `a vote for ${showVote(vote, names)}` });
}

/** A leader that stores a decided value under its ballot, and then proposes it, has voted for it. */
export function countStoredProposal(
  checker: CheckerContext,
  event: AcceptEvent,
  line: number,
): void {
  const { symbols, state } = checker;
  const acceptor = symbols.acceptors.indexOf(event.at);
  const vote = { ballot: symbols.rankOf(event.ballot), value: symbols.valueOf(event.value) };
  if (state.hasStored(acceptor, vote) && vote.ballot >= maxBal(state.acceptors[acceptor]!.history))
    state.recordReply(acceptor, { kind: 'accepted', ...vote }, line);
}

/** Phase 2b: a vote keeps the acceptor's promises, matches a proposal, and is below no earlier one. */
function checkVote(checker: CheckerContext, vote: Vote, eventSite: EventSite): void {
  const { symbols, state } = checker;
  const { names } = symbols;
  const { at, line } = eventSite;
  const acceptor = symbols.acceptors.indexOf(at);
  const { history } = state.acceptors[acceptor]!;
  const asStoredEntry: Alternative = {
    needs: () => prerequisitesOfStoring(checker, at, vote),
    advice: () => storedEntryAdvice(checker, at, vote),
  };
  const needs = (): Prerequisite[] => [
    ...earlierVotePrerequisite(checker, acceptor, vote),
    ...asStoredEntry.needs(),
  ];
  // If the trace can lack votes, this event may repeat one that was cast before the latest promise.
  const isCastNow = !mayBeUnloggedVote(checker, acceptor, vote);
  checkRule(checker, {
    rule: 'promise-kept',
    guard: isCastNow ? promiseKept : hiddenVoteWasPossible,
    context: hiddenVoteContext(checker, acceptor, vote),
    isExercised: history.promises.length > 0,
    line,
    describeViolation: () => ({
      at,
      got: eventSite.got(),
      expected:
        `no new vote below ballot ${names.ballot(highestPromise(history))}` +
        asStoredEntry.advice(),
      needs,
      because: [highestPromiseLine(checker, acceptor)],
    }),
  });
  checkVoteValue(checker, acceptor, vote, eventSite, asStoredEntry);
  if (isCastNow)
    checkRule(checker, {
      rule: 'vote-monotone',
      guard: voteMonotone,
      context: { history, vote },
      isExercised: history.votes.length > 0,
      line,
      describeViolation: () => {
        const highestCastVote = highestVote(history);
        return {
          at,
          got: eventSite.got(),
          expected: `ballot ${names.ballot(highestCastVote?.ballot ?? 0)} or higher${asStoredEntry.advice()}`,
          needs,
          because: [voteLine(checker, acceptor, highestCastVote)],
        };
      },
    });
  markLateVote(checker, acceptor, vote);
  if (mayBeStored(checker, at, vote))
    state.recordReply(acceptor, { kind: 'accepted', ...vote }, line);
  else recordVote(checker, acceptor, vote, isCastNow, eventSite);
}

/** A refusal is always safe, but a needless one can prevent progress. */
export function onNack(checker: CheckerContext, event: NackEvent, line: number): void {
  const { symbols, state } = checker;
  const acceptor = symbols.acceptors.indexOf(event.at);
  const ballot = symbols.rankOf(event.ballot);
  const context = {
    state: state.acceptors[acceptor]!.state,
    request: event.of,
    ballot,
    isFastPaxos: symbols.fast !== undefined,
  };
  checkRule(checker, {
    rule: 'needless-refusal',
    guard: refusalIsNeeded,
    context,
    line,
    describeViolation: () => ({
      at: event.at,
      got: `a refusal of ${event.of}(${symbols.names.ballot(ballot)})`,
      expected: `a ${event.of === 'prepare' ? 'promise' : 'vote'}, or no reply`,
    }),
  });
}

function checkHasPrepare(
  checker: CheckerContext,
  { event, promise, eventSite }: ParsedPromise,
): void {
  const { at, line, got } = eventSite;
  const { ballot } = promise;
  const { prepares } = checker.state;
  const leadership = prepares.includes(ballot) ? undefined : openedByPromise(checker, event);
  if (leadership === 'presumed' && checker.symbols.header.ballots.shared !== true)
    checker.stream?.onPresumedLeader(ballot);
  checkRule(checker, {
    rule: 'promise-has-prepare',
    guard: promiseHasPrepare,
    context: { ballot, prepares: leadership === undefined ? prepares : [ballot] },
    line,
    describeViolation: () => ({
      at,
      got: got(),
      expected: 'an earlier prepare that this promise answers',
      needs: () => [leaderMessage(checker, 'prepare', ballot)],
    }),
  });
}

function checkReportsHighestVote(checker: CheckerContext, parsed: ParsedPromise): void {
  const { event, acceptor, promise, substitute } = parsed;
  const { at, line, got } = parsed.eventSite;
  const { names } = checker.symbols;
  const { history } = checker.state.acceptors[acceptor]!;
  const highestCastVote = highestVoteBelow(history, promise.ballot) ?? highestVote(history);
  checkRule(checker, {
    rule: 'promise-reports-highest-vote',
    guard: promiseReportsHighestVote,
    context: { history, promise },
    isExercised: highestCastVote !== null || promise.vote !== null,
    line,
    describeViolation: () => ({
      at,
      got: got(),
      expected: `a report of ${showVote(highestCastVote, names)}${floorAdvice(checker, event)}${chosenFlagAdvice(checker, event)}`,
      because: [
        voteLine(checker, acceptor, highestCastVote),
        voteLine(checker, acceptor, promise.vote),
      ],
      needs: () => prerequisitesOfReport(checker, event, promise, substitute),
    }),
  });
}

function checkPromiseMonotone(checker: CheckerContext, parsed: ParsedPromise): void {
  const { acceptor, promise } = parsed;
  const { at, line, got } = parsed.eventSite;
  const { ballot } = promise;
  const { names } = checker.symbols;
  const { history } = checker.state.acceptors[acceptor]!;
  checkRule(checker, {
    rule: 'promise-monotone',
    guard: promiseMonotone,
    context: { history, promise },
    isExercised: history.promises.length > 0,
    line,
    describeViolation: () => ({
      at,
      got: got(),
      expected: `ballot ${names.ballot(highestPromise(history))} or higher`,
      needs: () => [ownEvent('promise', at, ballot, firstPromiseAbove(checker, acceptor, ballot))],
      because: [highestPromiseLine(checker, acceptor)],
    }),
  });
}
