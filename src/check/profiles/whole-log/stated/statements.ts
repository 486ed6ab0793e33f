/**
 * Reads what each event states about replicated logs, and reports the conflicts between those
 * statements. Only the order of each node's own events matters here.
 */

import type { Ballot } from '../../../../../model/types.js';
import {
  type LogEnd,
  type WholeLog,
  leaderHasChosen,
  logsAgree,
} from '../../../../../model/whole-log/whole-log.js';
import { provenanceOf } from '../../../../trace/provenance.js';
import type { AcceptEvent, RestartEvent, TraceEvent } from '../../../../trace/wire/wire.js';
import type { WholeLogCheckerState } from '../state.js';
import type { Conflict } from './stated-logs.js';

/** Call it after the event has been checked against the reconstructed logs. */
export function recordStatements(checkerState: WholeLogCheckerState, event: TraceEvent): void {
  const { symbols, stated, line } = checkerState;
  switch (event.kind) {
    case 'promise':
      if (event.last !== undefined) recordOwnLog(checkerState, event.at, symbols.endOf(event.last));
      break;
    case 'accept':
      recordLeaderLog(checkerState, event);
      break;
    case 'accepted':
      recordHeldEntries(checkerState, event.at, symbols.rankOf(event.ballot), Number(event.upto));
      break;
    case 'restart':
      recordRecoveredLog(checkerState, event);
      break;
    case 'chosen':
    case 'decided':
      if (event.kind === 'chosen' && event.ballot !== undefined)
        stated.addChosen(symbols.rankOf(event.ballot), Number(event.upto), line, true);
      else recordDecision(checkerState, event, Number(event.upto));
      break;
    case 'applied':
      recordDecision(checkerState, event, Number(event.slot));
      break;
    default:
  }
  if (stated.conflicts.length > 0)
    for (const conflict of stated.conflicts.splice(0))
      reportConflict(checkerState, event, conflict);
}

/**
 * A decision names no ballot, and unlogged votes may have replaced the entries that the node was
 * last known to hold. It keeps what it has decided, so its next statement identifies the entries.
 */
function recordDecision(
  checkerState: WholeLogCheckerState,
  event: TraceEvent,
  length: number,
): void {
  const { line, lastRestart, symbols } = checkerState;
  const node = checkerState.node(event.at);
  if (length > node.decided.length) node.decided = { length, line };
  // No event is missing between two events that a map made from one line of a log file.
  if (
    lastRestart?.at === event.at &&
    event.loc !== undefined &&
    event.loc === lastRestart.loc &&
    provenanceOf(symbols.header) !== undefined
  )
    recordRecoveredLog(checkerState, lastRestart);
}

/** Records that a node holds the first entries of a ballot's log. */
function recordHeldEntries(
  checkerState: WholeLogCheckerState,
  nodeId: string,
  ballot: Ballot,
  length: number,
): void {
  const { decided } = checkerState.node(nodeId);
  checkerState.stated.addChosen(ballot, Math.min(length, decided.length), decided.line, false);
}

function recordOwnLog(checkerState: WholeLogCheckerState, nodeId: string, end: LogEnd): void {
  const { stated, symbols, line } = checkerState;
  if (end.length === 0) return;
  // Under `entry`, the leader of that ballot wrote the last entry.
  stated.limitStart(end.ballot, end.length - (symbols.stamp === 'entry' ? 1 : 0), line);
  recordHeldEntries(checkerState, nodeId, end.ballot, end.length);
}

function recordLeaderLog(checkerState: WholeLogCheckerState, event: AcceptEvent): void {
  const { ballots, stated, symbols, line } = checkerState;
  const ballot = symbols.rankOf(event.ballot);
  const { leader, firstAcceptLine, statedAdoption } = ballots.stateOf(ballot);
  if (leader !== event.at) {
    stated.addRival(ballot, Number(event.upto), line);
    return;
  }
  const length = Math.min(Number(event.upto), statedAdoption?.length ?? Infinity);
  if (line === firstAcceptLine) stated.limitStart(ballot, length, line, statedAdoption?.ballot);
  recordHeldEntries(checkerState, event.at, ballot, Number(event.upto));
}

function recordRecoveredLog(checkerState: WholeLogCheckerState, event: RestartEvent): void {
  const { stated, symbols } = checkerState;
  const node = checkerState.node(event.at);
  const lastEnd = event.log?.at(-1);
  checkerState.lastRestart = event;
  // Under `history`, a leader may decide entries of a log that it has adopted but not yet stored.
  if (lastEnd !== undefined && symbols.stamp === 'entry') {
    const end = symbols.endOf(lastEnd);
    recordOwnLog(checkerState, event.at, end);
    // The node has learned of the decision from a leader whose ballot it has reached.
    const length = Math.min(end.length, node.decided.length);
    if (event.promised !== undefined && node.promisedBallot >= end.ballot)
      stated.addChosen(node.promisedBallot, length, node.decided.line, true);
  }
  node.decided = { length: 0, line: 0 };
}

function reportConflict(
  checkerState: WholeLogCheckerState,
  event: TraceEvent,
  { lower, higher, sharedLength }: Conflict,
): void {
  const { formatBallot } = checkerState;
  const lowerLog = (length: number): WholeLog => ({
    runs: [{ ballot: lower.ballot, start: 0 }],
    length,
  });
  const higherLog = (length: number): WholeLog => ({
    runs: [...lowerLog(0).runs, { ballot: higher.ballot, start: sharedLength }],
    length,
  });
  if (sharedLength < higher.chosen.length) {
    const lines = [lower.chosen.line, higher.start.line, higher.chosen.line];
    const logs = {
      firstLog: higherLog(higher.chosen.length),
      secondLog: lowerLog(lower.chosen.length),
    };
    if (!checkerState.confirmReported('agreement'))
      checkerState.checkRule(logsAgree, logs, event, () => ({
        expected:
          `no conflict with the ${lower.chosen.length} chosen entries of ` +
          formatBallot(lower.ballot),
        got:
          `${higher.chosen.length} chosen entries of ${formatBallot(higher.ballot)}, ` +
          `which differ from entry ${sharedLength + 1} on at the latest`,
        because: lines,
        isDefinite: true,
      }));
  } else if (sharedLength < lower.settled.length) {
    const logs = { log: higherLog(sharedLength), chosen: lowerLog(lower.settled.length) };
    if (!checkerState.confirmReported('leader-has-chosen'))
      checkerState.checkRule(leaderHasChosen, logs, event, () => ({
        expected:
          `a replicated log that contains the ${lower.settled.length} entries ` +
          `chosen in ${formatBallot(lower.ballot)}`,
        got: `a log with at most ${sharedLength} of them in ${formatBallot(higher.ballot)}`,
        because: [lower.settled.line, higher.start.line],
        isDefinite: true,
        // The leader overwrites chosen entries with whatever it appends, so no search is needed.
        severity: 'consensus',
      }));
  }
}
