/**
 * Checks `leader-has-chosen` on logged lengths alone. A leader's log that is shorter than one chosen
 * in a lower ballot violates the rule whatever events are missing, and whatever the entries are.
 */
import { leaderHasChosen } from '../../../../model/whole-log/whole-log.js';
import type { AcceptEvent, ChosenEvent } from '../../../trace/wire/wire.js';
import type { LoggedLength, WholeLogCheckerState } from './state.js';

/**
 * Compares a new leader's log length with the longest chosen log. Call it for the leader's first
 * `accept`.
 */
export function checkLeaderLength(checkerState: WholeLogCheckerState, event: AcceptEvent): void {
  const ballot = checkerState.symbols.rankOf(event.ballot);
  const leader = { ballot, length: Number(event.upto), line: checkerState.line };
  if (ballot > (checkerState.latestLeader?.ballot ?? -Infinity)) checkerState.latestLeader = leader;
  compareLengths(checkerState, event, checkerState.longestChosen, leader);
}

/**
 * Compares a chosen length with the latest leader's log. Call it for a `chosen` event that is
 * itself valid.
 */
export function checkChosenLength(
  checkerState: WholeLogCheckerState,
  event: ChosenEvent,
  ballot: number,
): void {
  const chosen = { ballot, length: Number(event.upto), line: checkerState.line };
  if (chosen.length > (checkerState.longestChosen?.length ?? 0))
    checkerState.longestChosen = chosen;
  compareLengths(checkerState, event, chosen, checkerState.latestLeader);
}

function compareLengths(
  checkerState: WholeLogCheckerState,
  event: AcceptEvent | ChosenEvent,
  chosen: LoggedLength | undefined,
  leader: LoggedLength | undefined,
): void {
  if (chosen === undefined || leader === undefined) return;
  if (chosen.ballot >= leader.ballot || chosen.length <= leader.length) return;
  // The comparison of derived logs may have reported the same violation.
  const existingFinding = checkerState.findings.find(
    ({ rule, line }) => rule === 'leader-has-chosen' && line >= Math.min(chosen.line, leader.line),
  );
  if (existingFinding !== undefined) {
    checkerState.definiteFindings.add(existingFinding);
    return;
  }
  const context = {
    log: { runs: [], length: leader.length },
    chosen: { runs: [], length: chosen.length },
  };
  checkerState.checkRule(leaderHasChosen, context, event, () => ({
    expected: `a log with the ${chosen.length} entries chosen in ${checkerState.formatBallot(chosen.ballot)}`,
    got: `a log of ${leader.length} entries in ${checkerState.formatBallot(leader.ballot)}`,
    because: [chosen.line, leader.line],
    isDefinite: true,
  }));
}
