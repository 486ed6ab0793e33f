/** Determines which replicated log a new leader adopted. */

import { includesQuorum } from '../../../../../model/quorum.js';
import { NO_BALLOT } from '../../../../../model/types.js';
import { type LogEnd, compareEnds } from '../../../../../model/whole-log/whole-log.js';
import type { AcceptEvent } from '../../../../trace/wire/wire.js';
import type { BallotState, ReceivedPromise } from '../ballot-states.js';
import { endOfSharedLog } from '../shared-log.js';
import type { WholeLogCheckerState } from '../state.js';
import { doubtsAboutCrash, doubtsAboutTail, omittedField, unloggedKind } from './logs.js';

const mostUpToDateOf = (reports: readonly ReceivedPromise[]): ReceivedPromise =>
  reports.reduce((best, report) => (compareEnds(report.last, best.last) > 0 ? report : best));

/** Returns true if an unlogged promise could make the leader adopt another log than `adoptedEnd`. */
function mayUseUnloggedPromise(
  checkerState: WholeLogCheckerState,
  event: AcceptEvent,
  reports: readonly ReceivedPromise[],
  adoptedEnd: LogEnd,
): boolean {
  const { logs, nodes, symbols } = checkerState;
  const upto = Number(event.upto);
  const keepsOwnLog = compareEnds(reports[0]!.last, adoptedEnd) === 0 && adoptedEnd.length <= upto;
  const mayHaveNewerLog = (id: string): boolean => {
    const end = endOfSharedLog(nodes.get(id)?.log ?? logs.emptyLog, symbols.stamp);
    const hasMovedOn = end.ballot >= symbols.rankOf(event.ballot);
    return hasMovedOn || (end.length <= upto && compareEnds(end, adoptedEnd) > 0);
  };
  return (event.quorum ?? symbols.acceptors)
    .filter((id) => reports.every(({ node }) => node !== id))
    .some((id) => !keepsOwnLog || mayHaveNewerLog(id));
}

/**
 * Returns the end of the log that a leader adopted. `reports` starts with the leader's own log. If
 * no event states the adopted log and there are several possibilities, the result is a guess.
 */
export function adoptedLogEndOf(
  checkerState: WholeLogCheckerState,
  event: AcceptEvent,
  { statedAdoption }: BallotState,
  reports: readonly ReceivedPromise[],
): LogEnd {
  const { ballots, membership, symbols } = checkerState;
  const upto = Number(event.upto);
  for (const report of reports)
    if (mayIncludeLostEntries(checkerState, report))
      checkerState.doubts.add(doubtsAboutCrash(checkerState, report.node));
  if (event.last !== undefined) {
    const emptyReports = reports.filter(({ last }) => last.length === 0);
    if (Number(event.last[1]) > 0) return symbols.endOf(event.last);
    return emptyReports.length > 0
      ? mostUpToDateOf(emptyReports).last
      : { ballot: NO_BALLOT, length: 0 };
  }
  // A leader needs only a quorum of promises. It may not have received the others.
  const isBestOfQuorum = ({ last }: ReceivedPromise): boolean =>
    last.length <= upto &&
    includesQuorum(
      membership.quorumsAt(event.at).phase1,
      checkerState.acceptorSetOf(
        reports.filter((other) => compareEnds(other.last, last) <= 0).map(({ node }) => node),
      ),
    );
  // If no logged quorum fits, a promise that the trace lacks may complete one.
  const lacksReport = symbols.acceptors.some((id) => reports.every(({ node }) => node !== id));
  const fittingReports = reports.filter(({ last }) => last.length <= upto);
  const candidates = symbols.stamp === 'entry' ? [reports[0]!] : reports.filter(isBestOfQuorum);
  const { node, last, isStated } = mostUpToDateOf(
    [candidates, lacksReport ? fittingReports : [], reports].find(({ length }) => length > 0)!,
  );
  if (statedAdoption !== undefined || checkerState.isEarlyEntry(upto)) return last;
  if (candidates.some((candidate) => compareEnds(candidate.last, last) !== 0))
    checkerState.doubts.add([omittedField('accept', 'last')]);
  if (symbols.stamp === 'history' && mayUseUnloggedPromise(checkerState, event, reports, last))
    checkerState.doubts.add(
      // A merge may place the promise after the election.
      symbols.header.linearized === true
        ? [omittedField('accept', 'last')]
        : unloggedKind(checkerState, 'promise'),
    );
  const mayHaveMore =
    upto > last.length && (ballots.stateOf(last.ballot).log?.length ?? 0) > last.length;
  if (!isStated && mayHaveMore) checkerState.doubts.add(doubtsAboutTail(checkerState, node));
  return last;
}

/** A node may have lost the entries for which it had not voted in a crash. */
function mayIncludeLostEntries(
  checkerState: WholeLogCheckerState,
  { node, log, isStated }: ReceivedPromise,
): boolean {
  const { votedPrefix, initialLog } = checkerState.node(node);
  return (
    !isStated &&
    !checkerState.isEarlyEntry(log.length) &&
    log.length > Math.max(votedPrefix.length, initialLog.length)
  );
}
