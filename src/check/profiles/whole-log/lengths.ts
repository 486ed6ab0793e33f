/**
 * Checks `leader-has-chosen` on logged lengths alone. A leader's log that is shorter than one chosen
 * in a lower ballot violates the rule whatever events are missing, and whatever the entries are.
 */
import { leaderHasChosen } from '../../../../model/whole-log/whole.js';
import type { AcceptEvent, ChosenEvent } from '../../../trace/wire/wire.js';
import type { LoggedLength, WholeBench } from './bench.js';

/** Call for a leader's first `accept`. */
export function checkLeaderLength(bench: WholeBench, event: AcceptEvent): void {
  const ballot = bench.terms.rankOf(event.ballot);
  const leader = { ballot, length: Number(event.upto), line: bench.line };
  if (ballot > (bench.latestLeader?.ballot ?? -Infinity)) bench.latestLeader = leader;
  compare(bench, event, bench.longestChosen, leader);
}

/** Call for a `chosen` that is not itself a violation. */
export function checkChosenLength(bench: WholeBench, event: ChosenEvent, ballot: number): void {
  const chosen = { ballot, length: Number(event.upto), line: bench.line };
  if (chosen.length > (bench.longestChosen?.length ?? 0)) bench.longestChosen = chosen;
  compare(bench, event, chosen, bench.latestLeader);
}

function compare(
  bench: WholeBench,
  event: AcceptEvent | ChosenEvent,
  chosen: LoggedLength | undefined,
  leader: LoggedLength | undefined,
): void {
  if (chosen === undefined || leader === undefined) return;
  if (chosen.ballot >= leader.ballot || chosen.length <= leader.length) return;
  // The comparison of derived logs may have reported the same violation.
  const reported = bench.findings.find(
    ({ rule, line }) => rule === 'leader-has-chosen' && line >= Math.min(chosen.line, leader.line),
  );
  if (reported !== undefined) {
    bench.definite.add(reported);
    return;
  }
  const context = {
    log: { runs: [], length: leader.length },
    chosen: { runs: [], length: chosen.length },
  };
  bench.require(leaderHasChosen, context, event, () => ({
    expected: `a log with the ${chosen.length} entries chosen in ${bench.ballot(chosen.ballot)}`,
    got: `a log of ${leader.length} entries in ${bench.ballot(leader.ballot)}`,
    because: [chosen.line, leader.line],
    isDefinite: true,
  }));
}
