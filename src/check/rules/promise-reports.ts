/**
 * Reads what a promise reports. In textbook Paxos that is the acceptor's highest vote, which
 * acceptor.ts checks. This file checks what else implementations report: older votes, votes that
 * were never logged, a chosen value (reports.ts) and substitutes (substitute-reports.ts).
 */

import { allows } from '../../../model/guard.js';
import { highestVoteAmong, highestVoteBelow } from '../../../model/history.js';
import { promiseReportsHighestVote } from '../../../model/rules/acceptor-rules.js';
import { promiseOfChosen } from '../../../model/rules/report-rules.js';
import {
  type SubstituteContext,
  allowsSubstitute,
  passesOnProposal,
} from '../../../model/rules/substitute-reports.js';
import {
  type PromiseMessage,
  type Value,
  type Vote,
  sameVote,
  showVote,
} from '../../../model/types.js';
import type { PromiseEvent } from '../../trace/wire/wire.js';
import { earlierVotePrerequisite } from './acceptor-prerequisites.js';
import {
  type CheckerContext,
  type EventSite,
  checkRule,
  markException,
  markExercised,
  valuesProposedIn,
} from './context.js';
import { mayBeUnloggedVote } from './hidden-votes.js';
import { checkProposal } from './leader.js';
import { checkChosenReport } from './learner.js';
import { effectiveChosenReports, markIfConclusive } from './reports.js';
import { revealVote } from './revealed-votes.js';
import type { CheckedPromise } from './state.js';
import { standsForVote } from './stored-entries.js';
import { doubtfulChosenReports, neededSubstitute, olderSubstitutes } from './substitute-reports.js';
import { translateVotes } from './symbol-table.js';

/** A promise event in the model's terms. */
export interface ParsedPromise {
  readonly event: PromiseEvent;
  readonly eventSite: EventSite;
  readonly acceptor: number;
  readonly promise: CheckedPromise;
  /** Every reported vote or substitute, not only the highest. */
  readonly votes: readonly Vote[];
  readonly chosenValues: readonly Value[];
  /** Set if the highest report could be valid only as a substitute. */
  readonly substitute: SubstituteContext | undefined;
  /** False if a chosen value, stored entry or substitute takes the place of the highest vote. */
  readonly reportsOwnVote: boolean;
}

export function parsePromise(
  checker: CheckerContext,
  event: PromiseEvent,
  line: number,
): ParsedPromise {
  const { symbols, state } = checker;
  const { names } = symbols;
  const { at } = event;
  const acceptor = symbols.acceptors.indexOf(at);
  const ballot = symbols.rankOf(event.ballot);
  const chosenReports = effectiveChosenReports(checker, event).filter(
    (report) => !doubtfulChosenReports(checker, event).includes(report),
  );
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
  const ownVote = highestVoteBelow(state.acceptors[acceptor]!.history, ballot);
  const needsVote =
    chosenValue === undefined && !standsForVote(checker, acceptor, promise.vote, ownVote);
  const substitute = needsVote ? neededSubstitute(checker, event) : undefined;
  const isSubstitute = substitute !== undefined && allowsSubstitute(substitute);
  const reportsOwnVote = needsVote && !isSubstitute;
  return { event, eventSite, acceptor, promise, votes, chosenValues, substitute, reportsOwnVote };
}

/** Checks all reports except the highest vote, and records the unlogged votes that they reveal. */
export function checkOtherReports(checker: CheckerContext, parsed: ParsedPromise): void {
  const { event, eventSite, acceptor, promise, votes, chosenValues, substitute } = parsed;
  const isSubstitute = substitute !== undefined && !parsed.reportsOwnVote;
  const substitutes = [
    ...olderSubstitutes(checker, event).flatMap(({ vote, isProposed }) => (isProposed ? vote : [])),
    ...(isSubstitute ? [substitute.promise.vote] : []),
  ];
  const ownVotes = votes.filter(
    (vote) =>
      !checker.state.hasStored(acceptor, vote) &&
      !substitutes.some((other) => sameVote(vote, other)),
  );
  checkReportedVotes(checker, acceptor, ownVotes, promise, eventSite);
  for (const value of chosenValues)
    checkChosenReport(checker, 'promise-reports-highest-vote', value, eventSite);
  for (const proposal of substitutes) {
    const isKept =
      isSubstitute && proposal === substitute.promise.vote && !allows(passesOnProposal, substitute);
    markException(checker, isKept ? 'kept-chosen-vote' : 'passed-on-proposal');
    onSubstitute(checker, proposal, eventSite);
  }
}

/** A valid substitute is no vote, but it may reveal an unlogged proposal. */
function onSubstitute(checker: CheckerContext, proposal: Vote, eventSite: EventSite): void {
  markExercised(checker, 'promise-reports-highest-vote');
  checker.onSubstituteReport?.(proposal);
  if (valuesProposedIn(checker, proposal.ballot).length === 0)
    checkProposal(checker, proposal, eventSite);
}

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
