/** Checks acceptor crashes, and the state logged in `restart` and `state` events. */

import type { AcceptorState } from '../../../model/acceptor.js';
import { allows } from '../../../model/guard.js';
import { highestVoteAmong, hasVote, highestPromise, highestVote } from '../../../model/history.js';
import { restartRemembers } from '../../../model/rules/acceptor-rules.js';
import { type Vote, showVote } from '../../../model/types.js';
import type { RestartEvent, StateEvent } from '../../trace/wire/wire.js';
import {
  type CheckerContext,
  isComplete,
  checkRule,
  highestPromiseLine,
  voteLine,
} from './context.js';
import { narrowJustificationsByPromise } from './hidden-promises.js';
import { mayBeUnloggedVote } from './hidden-votes.js';
import { mayBeLeader } from './leader-knowledge.js';
import { checkChosenReport } from './learner.js';
import { highestLedBallot } from './node-facts.js';
import { revealOwnVotes } from './own-steps.js';
import { ownEvent, proposalFor } from './prerequisites.js';
import { effectiveChosenReports } from './reports.js';
import { revealVote } from './revealed-votes.js';
import { standsForVote } from './stored-entries.js';
import { isNoBallot, translateVotes } from './symbol-table.js';

type LoggedState = Pick<StateEvent, 'promised' | 'votes'>;

/** Records that the acceptor may have stored a vote and crashed before logging it. */
export function onCrash(checker: CheckerContext, nodeId: string): void {
  const { symbols, state } = checker;
  const acceptor = symbols.acceptors.indexOf(nodeId);
  if (acceptor < 0 || !isComplete(checker, 'accepted')) return;
  state.crash(acceptor, isComplete(checker, 'accept') && symbols.isInOrder);
  const record = state.acceptors[acceptor]!;
  if (mayBeLeader(symbols.header, nodeId))
    record.ballotAtCrash = Math.max(
      record.state.promised,
      highestLedBallot(state.ballotOwners, nodeId),
    );
}

export function onRestart(checker: CheckerContext, event: RestartEvent, line: number): void {
  const hasNoDurableState = checker.symbols.header.durable === 'none';
  const { state, symbols } = checker;
  const acceptor = symbols.acceptors.indexOf(event.at);
  // A restart implies a crash. Record that crash if it was not logged, or if an unlogged restart
  // and second crash may have followed the logged crash.
  if (state.acceptors[acceptor]?.isDown !== true || !isComplete(checker, 'restart'))
    onCrash(checker, event.at);
  const recoveredFields = checkOtherEntries(
    checker,
    hasNoDurableState
      ? { ...event, promised: event.promised ?? [], votes: event.votes ?? [] }
      : event,
    line,
  );
  const restoredAcceptor = checkRecoveredState(
    checker,
    event.at,
    recoveredFields,
    line,
    'a restart with',
    (vote) => mayBeUnloggedVote(checker, acceptor, vote),
  );
  if (acceptor >= 0)
    state.recordRestart(
      acceptor,
      recoveredFields.votes && highestVoteAmong(translateVotes(symbols, recoveredFields.votes)),
    );
  if (restoredAcceptor !== undefined)
    checker.state.acceptors[restoredAcceptor.acceptor]!.state = restoredAcceptor.state;
}

/** Checks what a node holds in place of a logged vote. Returns the state that is left to check. */
export function checkOtherEntries(
  checker: CheckerContext,
  event: RestartEvent | StateEvent,
  line: number,
): LoggedState {
  const { symbols, state } = checker;
  const acceptor = symbols.acceptors.indexOf(event.at);
  if (acceptor < 0) return event;
  revealOwnVotes(checker, event, line);
  const reports = effectiveChosenReports(checker, event);
  const entry = highestVoteAmong(translateVotes(symbols, event.votes ?? []));
  const vote = highestVote(state.acceptors[acceptor]!.history);
  if (reports.length === 0 && !standsForVote(checker, acceptor, entry, vote)) return event;
  for (const value of reports.map((report) => checker.symbols.valueOf(report.value))) {
    const got = (): string => `${checker.symbols.names.value(value)} stored as chosen`;
    checkChosenReport(checker, 'restart-remembers', value, { line, at: event.at, got });
  }
  return event.promised === undefined ? {} : { promised: event.promised };
}

/**
 * Checks that the state in a `restart` or `state` event covers all earlier promises and votes of
 * the acceptor. Returns that state, or undefined if the event logs no acceptor state.
 */
export function checkRecoveredState(
  checker: CheckerContext,
  at: string,
  loggedState: LoggedState,
  line: number,
  verb: string,
  isPossible: (vote: Vote) => boolean = () => true,
): { acceptor: number; state: AcceptorState } | undefined {
  const { symbols, state } = checker;
  const { names } = symbols;
  const acceptor = symbols.acceptors.indexOf(at);
  if (acceptor < 0 || (loggedState.promised === undefined && loggedState.votes === undefined))
    return undefined;
  const record = state.acceptors[acceptor]!;
  const promisedBallot =
    loggedState.promised === undefined
      ? undefined
      : isNoBallot(loggedState.promised)
        ? 0
        : symbols.rankOf(loggedState.promised);
  const votes = loggedState.votes && translateVotes(symbols, loggedState.votes);
  const vote = votes && highestVoteAmong(votes);
  const describeEvent = (): string =>
    `${verb} promise ${promisedBallot === undefined ? 'not logged' : names.ballot(promisedBallot)} and ` +
    (vote === undefined ? 'votes not logged' : showVote(vote, names));
  const wasPossible = vote == null || hasVote(record.history, vote) || isPossible(vote);
  // A recovered vote was cast, even if the crash prevented it from being logged.
  for (const recoveredVote of votes?.filter((entry) => !state.hasStored(acceptor, entry)) ?? [])
    if (
      !isComplete(checker, 'accepted') ||
      recoveredVote.ballot > (highestVote(record.history)?.ballot ?? 0)
    )
      revealVote(checker, acceptor, recoveredVote, { line, at, got: describeEvent });
  const { history } = record;
  checkRule(checker, {
    rule: 'restart-remembers',
    guard: restartRemembers,
    context: { history, promised: promisedBallot, vote, isPossible: wasPossible },
    isExercised: history.promises.length + history.votes.length > 0,
    line,
    describeViolation: () => ({
      at,
      got: describeEvent(),
      expected: `promise ${names.ballot(highestPromise(history))} and ${showVote(highestVote(history), names)}`,
      needs: () =>
        vote != null && allows(restartRemembers, { history, promised: promisedBallot, vote })
          ? [...proposalFor(checker, vote), ownEvent('accepted', at, vote.ballot)]
          : [],
      because: [
        highestPromiseLine(checker, acceptor),
        voteLine(checker, acceptor, highestVote(history)),
      ],
    }),
  });
  if (promisedBallot !== undefined)
    narrowJustificationsByPromise(checker, acceptor, promisedBallot, {
      line,
      at,
      got: describeEvent,
    });
  return {
    acceptor,
    state: {
      promised: promisedBallot ?? record.state.promised,
      vote: vote === undefined ? record.state.vote : vote,
    },
  };
}
