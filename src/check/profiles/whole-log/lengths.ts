/**
 * Checks the rule `leader-has-chosen` using only the log lengths that events state. If a new
 * leader's log is shorter than a log chosen in a lower ballot, the rule is violated, whatever the
 * entries are and whatever events are missing.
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
  if (ballot > (checkerState.latestLeaderLogLength?.ballot ?? -Infinity))
    checkerState.latestLeaderLogLength = leaderLength;
  compareLengths(checkerState, event, checkerState.longestChosenLength, leaderLength);
}

/**
 * Checks that the leader of the highest ballot did not start with fewer entries than a lower ballot
 * has now chosen. Call it only for a `chosen` event that is itself valid.
 */
export function checkChosenLength(
  checkerState: WholeLogCheckerState,
  event: ChosenEvent,
  ballot: number,
): void {
  const chosenLength = { ballot, length: Number(event.upto), line: checkerState.line };
  if (chosenLength.length > (checkerState.longestChosenLength?.length ?? 0))
    checkerState.longestChosenLength = chosenLength;
  compareLengths(checkerState, event, chosenLength, checkerState.latestLeaderLogLength);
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
    expected:
      `a replicated log that contains the ${chosenLength.length} entries ` +
      `chosen in ${checkerState.formatBallot(chosenLength.ballot)}`,
    got:
      `a log of length ${leaderLength.length} in ` + checkerState.formatBallot(leaderLength.ballot),
    because: [chosenLength.line, leaderLength.line],
    isDefinite: true,
  }));
}
