/** Checks the replies of acceptors: promises, votes and nacks. */
import { highestVoteAmong } from '../../../model/history.js';
import { promiseHasPrepare } from '../../../model/rules/cluster-rules.js';
import { allows } from '../../../model/guard.js';
import { trimmedIsChosen } from '../../../model/rules/log-rules.js';
import {
  didNotVoteAt,
  hasVote,
  highestPromise,
  highestVote,
  highestVoteBelow,
} from '../../../model/history.js';
import {
  hiddenVoteWasPossible,
  oneVotePerBallot,
  promiseKept,
  promiseMonotone,
  promiseReportsHighestVote,
  refusalIsNeeded,
  voteHasProposal,
  voteMonotone,
} from '../../../model/rules/acceptor-rules.js';
import { promiseOfChosen } from '../../../model/rules/report-rules.js';
import { allowsSubstitute } from '../../../model/rules/substitute-reports.js';
import type { PromiseMessage, Vote } from '../../../model/types.js';
import { sameVote, showVote } from '../../../model/types.js';
import type { AcceptedEvent, NackEvent, PromiseEvent } from '../../trace/wire/wire.js';
import type { CheckerContext, EventSite } from './context.js';
import {
  acceptLines,
  isComplete,
  valuesProposedIn,
  checkRule,
  markExercised,
  voteLine,
} from './context.js';
import { checkChosenAfterVote, checkChosenReport } from './learner.js';
import { effectiveChosenReports, markIfConclusive } from './reports.js';
import { narrowJustificationsByVote } from './hidden-promises.js';
import { hiddenVoteContext, mayBeUnloggedVote } from './hidden-votes.js';
import { checkProposal } from './leader.js';
import {
  neededSubstitute,
  olderSubstitutes,
  prerequisitesOfSubstitute,
} from './substitute-reports.js';
import { translateVotes } from './symbol-table.js';
import type { Prerequisite } from './prerequisites.js';
import { leaderMessage, ownEvent, proposalFor, quorumOfVotes } from './prerequisites.js';
import {
  compactedBy,
  floorAdvice,
  forgetsVote,
  isForgettable,
  prerequisitesOfForgetting,
} from './forgotten-votes.js';

/**
 * Checks a promise that omits this slot because the acceptor has trimmed it from its replicated
 * log.
 */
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

export function onPromise(checker: CheckerContext, event: PromiseEvent, line: number): void {
  if (event.floor !== undefined) {
    onTrimmedPromise(checker, event, line);
    return;
  }
  const { symbols, state } = checker;
  const { names } = symbols;
  const { at } = event;
  const acceptor = symbols.acceptors.indexOf(at);
  const ballot = symbols.rankOf(event.ballot);
  if (forgetsVote(checker, event) && isForgettable(checker, compactedBy(event))) {
    state.recordTrimmedPromise(acceptor, ballot, line, 'forgotten');
    return;
  }
  const chosenReports = effectiveChosenReports(checker, event);
  const chosenValues = chosenReports.map(({ value }) => symbols.valueOf(value));
  const [chosenValue] = chosenValues;
  // If the promise event does not log which vote it reported, assume that the acceptor reported the
  // correct one.
  const votes =
    event.votes === undefined
      ? [highestVoteBelow(state.acceptors[acceptor]!.history, ballot) ?? []].flat()
      : translateVotes(
          symbols,
          event.votes.filter((vote) => !chosenReports.includes(vote)),
        );
  const promise = markIfConclusive(
    symbols.header,
    event,
    chosenValue === undefined
      ? { kind: 'promise', ballot, vote: highestVoteAmong(votes) }
      : promiseOfChosen(ballot, chosenValue),
    state.accepts,
  );
  const eventSite: EventSite = {
    line,
    at,
    got: () =>
      `a promise for ballot ${names.ballot(promise.ballot)} that ` +
      `reports ${chosenValue === undefined ? showVote(promise.vote, names) : `${chosenValues.map(names.value).join(' and ')} as chosen`}`,
  };
  if (isComplete(checker, 'prepare')) {
    checkRule(checker, {
      rule: 'promise-has-prepare',
      guard: promiseHasPrepare,
      context: { ballot: promise.ballot, prepares: state.prepares },
      line,
      describeViolation: () => ({
        at,
        got: eventSite.got(),
        expected: 'an earlier prepare for this ballot',
        needs: () => [leaderMessage(checker, 'prepare', ballot)],
      }),
    });
  }
  const substitute = chosenValue === undefined ? neededSubstitute(checker, event) : undefined;
  const isSubstitute = substitute !== undefined && allowsSubstitute(substitute);
  const substitutes = [
    ...olderSubstitutes(checker, event).flatMap(({ vote, isProposed }) => (isProposed ? vote : [])),
    ...(isSubstitute ? [substitute.promise.vote] : []),
  ];
  const ownVotes = votes.filter((vote) => !substitutes.some((other) => sameVote(vote, other)));
  checkReportedVotes(checker, acceptor, ownVotes, promise, eventSite);
  const { history } = state.acceptors[acceptor]!;
  const highestCastVote = highestVoteBelow(history, promise.ballot) ?? highestVote(history);
  for (const value of chosenValues)
    checkChosenReport(checker, 'promise-reports-highest-vote', value, eventSite);
  for (const proposal of substitutes) onSubstitute(checker, proposal, eventSite);
  if (!isSubstitute && chosenValue === undefined)
    checkRule(checker, {
      rule: 'promise-reports-highest-vote',
      guard: promiseReportsHighestVote,
      context: { history, promise },
      isExercised: highestCastVote !== null || promise.vote !== null,
      line,
      describeViolation: () => ({
        at,
        got: eventSite.got(),
        expected: `a report of ${showVote(highestCastVote, names)}${floorAdvice(checker, event)}`,
        because: [
          voteLine(checker, acceptor, highestCastVote),
          voteLine(checker, acceptor, promise.vote),
        ],
        needs: () => [
          ...(allows(omitsNoVoteGuard, { history, promise })
            ? earlierVotePrerequisite(checker, acceptor, promise.vote!)
            : []),
          ...prerequisitesOfSubstitute(checker, at, substitute),
          ...prerequisitesOfForgetting(checker, event),
        ],
      }),
    });
  checkRule(checker, {
    rule: 'promise-monotone',
    guard: promiseMonotone,
    context: { history, promise },
    isExercised: history.promises.length > 0,
    line,
    describeViolation: () => ({
      at,
      got: eventSite.got(),
      expected: `ballot ${names.ballot(highestPromise(history))} or higher`,
      needs: () => [ownEvent('promise', at, ballot, firstPromiseAbove(checker, acceptor, ballot))],
      because: [highestPromiseLine(checker, acceptor)],
    }),
  });
  if (chosenValue === undefined && !isSubstitute) state.recordReply(acceptor, promise, line);
  else state.recordPromiseKeepingVote(acceptor, promise, line);
}

/** A valid substitute is no vote, but it may reveal an unlogged proposal. */
function onSubstitute(checker: CheckerContext, proposal: Vote, eventSite: EventSite): void {
  markExercised(checker, 'promise-reports-highest-vote');
  checker.onSubstituteReport?.(proposal);
  if (valuesProposedIn(checker, proposal.ballot).length === 0)
    checkProposal(checker, proposal, eventSite);
}

const omitsNoVoteGuard = {
  'no-higher-vote-was-cast': promiseReportsHighestVote['no-higher-vote-was-cast']!,
};

function firstPromiseAbove(
  { state }: CheckerContext,
  acceptor: number,
  ballot: number,
): number | undefined {
  const promise = state.acceptors[acceptor]!.history.promises.find(
    (candidate) => candidate.ballot > ballot,
  );
  return promise && state.lineOf('promise', acceptor, promise.ballot);
}

/**
 * Returns the unlogged earlier vote that would explain a finding. It must precede the acceptor's
 * first promise or vote in a higher ballot.
 */
function earlierVotePrerequisite(
  checker: CheckerContext,
  acceptor: number,
  vote: Vote,
): Prerequisite[] {
  const { history } = checker.state.acceptors[acceptor]!;
  if (!didNotVoteAt(history, vote.ballot)) return [];
  const higherVote = history.votes.find(({ ballot }) => ballot > vote.ballot) ?? null;
  const boundingLines = [
    firstPromiseAbove(checker, acceptor, vote.ballot),
    voteLine(checker, acceptor, higherVote),
  ];
  const [beforeLine] = boundingLines.filter((line) => line !== undefined).sort((a, b) => a - b);
  return [
    {
      ...ownEvent('accepted', checker.symbols.acceptors[acceptor]!, vote.ballot, beforeLine),
      changesReport: true,
    },
  ];
}

export const highestPromiseLine = (
  { state }: CheckerContext,
  acceptor: number,
): number | undefined =>
  state.lineOf('promise', acceptor, highestPromise(state.acceptors[acceptor]!.history));

/**
 * Checks that every vote in a promise's report was cast. A report may also reveal a vote that was
 * never logged.
 */
function checkReportedVotes(
  checker: CheckerContext,
  acceptor: number,
  votes: readonly Vote[],
  promise: PromiseMessage,
  eventSite: EventSite,
): void {
  for (const vote of votes) {
    if (mayBeUnloggedVote(checker, acceptor, vote)) revealVote(checker, acceptor, vote, eventSite);
    else if (!sameVote(vote, promise.vote)) {
      const wasCastGuard = {
        'reported-vote-was-cast': promiseReportsHighestVote['reported-vote-was-cast']!,
      };
      const context = {
        history: checker.state.acceptors[acceptor]!.history,
        promise: { ...promise, vote },
      };
      checkRule(checker, {
        rule: 'promise-reports-highest-vote',
        guard: wasCastGuard,
        context,
        line: eventSite.line,
        describeViolation: () => ({
          at: eventSite.at,
          got: eventSite.got(),
          expected: 'a report of a vote that the acceptor cast',
          needs: () => earlierVotePrerequisite(checker, acceptor, vote),
        }),
      });
    }
  }
}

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

export function onAccepted(checker: CheckerContext, event: AcceptedEvent, line: number): void {
  const { symbols, state } = checker;
  const { names } = symbols;
  const { at } = event;
  const acceptor = symbols.acceptors.indexOf(at);
  const { history } = state.acceptors[acceptor]!;
  const vote = { ballot: symbols.rankOf(event.ballot), value: symbols.valueOf(event.value) };
  const eventSite: EventSite = { line, at, got: () => `a vote for ${showVote(vote, names)}` };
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
      expected: `no new vote below ballot ${names.ballot(highestPromise(history))}`,
      needs: () => earlierVotePrerequisite(checker, acceptor, vote),
      because: [highestPromiseLine(checker, acceptor)],
    }),
  });
  checkVoteValue(checker, acceptor, vote, eventSite);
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
          expected: `ballot ${names.ballot(highestCastVote?.ballot ?? 0)} or higher`,
          needs: () => earlierVotePrerequisite(checker, acceptor, vote),
          because: [voteLine(checker, acceptor, highestCastVote)],
        };
      },
    });
  recordVote(checker, acceptor, vote, isCastNow, eventSite);
}

function recordVote(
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

/**
 * Checks the rules that apply to a vote regardless of when it was cast: one value per ballot, and a
 * matching proposal.
 */
function checkVoteValue(
  checker: CheckerContext,
  acceptor: number,
  vote: Vote,
  eventSite: EventSite,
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
        expected: 'an earlier accept with this ballot and value',
        because: acceptLines(checker, vote.ballot),
        needs: () => proposalFor(checker, vote),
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
