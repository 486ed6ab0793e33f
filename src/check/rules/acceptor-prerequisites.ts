/** Describes the unlogged events that would excuse an acceptor's violation in an incomplete trace. */

import { allows } from '../../../model/guard.js';
import { didNotVoteAt } from '../../../model/history.js';
import { promiseReportsHighestVote } from '../../../model/rules/acceptor-rules.js';
import type { SubstituteContext } from '../../../model/rules/substitute-reports.js';
import type { PromiseMessage, Vote } from '../../../model/types.js';
import type { PromiseEvent } from '../../trace/wire/wire.js';
import { type CheckerContext, voteLine } from './context.js';
import { prerequisitesOfForgetting } from './forgotten-votes.js';
import { type Prerequisite, ownEvent } from './prerequisites.js';
import { doubtfulChosenReports, prerequisitesOfSubstitute } from './substitute-reports.js';

const omitsNoVoteGuard = {
  'no-higher-vote-was-cast': promiseReportsHighestVote['no-higher-vote-was-cast']!,
};

/** Returns the line on which the acceptor promised its next ballot above this one. */
export function firstPromiseAbove(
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
export function earlierVotePrerequisite(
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

/** Returns the missing events with which the promise's highest report would have been correct. */
export function prerequisitesOfReport(
  checker: CheckerContext,
  event: PromiseEvent,
  promise: PromiseMessage,
  substitute: SubstituteContext | undefined,
): Prerequisite[] {
  const acceptor = checker.symbols.acceptors.indexOf(event.at);
  const { history } = checker.state.acceptors[acceptor]!;
  return [
    ...(doubtfulChosenReports(checker, event).length > 0 ? [ownEvent('decided', event.at)] : []),
    ...(allows(omitsNoVoteGuard, { history, promise })
      ? earlierVotePrerequisite(checker, acceptor, promise.vote!)
      : []),
    ...prerequisitesOfSubstitute(checker, event.at, substitute),
    ...prerequisitesOfForgetting(checker, event),
  ];
}
