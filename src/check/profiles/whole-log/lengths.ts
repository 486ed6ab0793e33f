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
  const leaderLength = { ballot, length: Number(event.upto), line: checkerState.line };
  if (ballot > (checkerState.latestLeader?.ballot ?? -Infinity))
    checkerState.latestLeader = leaderLength;
  compareLengths(checkerState, event, checkerState.longestChosen, leaderLength);
}

/**
 * Compares the length of a chosen log with the length of the highest ballot's leader's log. Call it
 * only for a `chosen` event that is itself valid.
 */
export function checkChosenLength(
  checkerState: WholeLogCheckerState,
  event: ChosenEvent,
  ballot: number,
): void {
  const chosenLength = { ballot, length: Number(event.upto), line: checkerState.line };
  if (chosenLength.length > (checkerState.longestChosen?.length ?? 0))
    checkerState.longestChosen = chosenLength;
  compareLengths(checkerState, event, chosenLength, checkerState.latestLeader);
}

function compareLengths(
  checkerState: WholeLogCheckerState,
  event: AcceptEvent | ChosenEvent,
  chosenLength: LoggedLength | undefined,
  leaderLength: LoggedLength | undefined,
): void {
  if (chosenLength === undefined || leaderLength === undefined) return;
  if (chosenLength.ballot >= leaderLength.ballot || chosenLength.length <= leaderLength.length)
    return;
  // The check on the reconstructed log contents may already have reported this violation.
  const existingFinding = checkerState.findings.find(
    ({ rule, line }) =>
      rule === 'leader-has-chosen' && line >= Math.min(chosenLength.line, leaderLength.line),
  );
  if (existingFinding !== undefined) {
    checkerState.definiteFindings.add(existingFinding);
    return;
  }
  const context = {
    log: { runs: [], length: leaderLength.length },
    chosen: { runs: [], length: chosenLength.length },
  };
  checkerState.checkRule(leaderHasChosen, context, event, () => ({
    expected: `a log with the ${chosenLength.length} entries chosen in ${checkerState.formatBallot(chosenLength.ballot)}`,
    got: `a log of ${leaderLength.length} entries in ${checkerState.formatBallot(leaderLength.ballot)}`,
    because: [chosenLength.line, leaderLength.line],
    isDefinite: true,
  }));
}
