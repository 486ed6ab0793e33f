/**
 * Finds the minimal set of earlier events that a whole-log finding needs: without any one of them,
 * the same line would not violate the same rule.
 */

import { minimizeList } from '../../../base/minimize.js';
import type { Trace, TracedEvent } from '../../../trace/trace.js';
import type { TraceHeader } from '../../../trace/wire/wire.js';
import type { Finding } from '../../rules/finding.js';
import { checkWholeLogEvent } from './check-event.js';
import { ServiceChecker } from './service/service-checker.js';
import { WholeLogCheckerState } from './state.js';

/**
 * Returns every finding of these events. It assumes that only the header's undeclared kinds can be
 * missing, and does not search for the safety impact of a finding.
 */
export function findWholeLogViolations(
  header: TraceHeader,
  events: readonly TracedEvent[],
): readonly Finding[] {
  const checkerState = new WholeLogCheckerState(header);
  const { blindSpots, classifier, doubts } = checkerState;
  const service = new ServiceChecker(checkerState, { blindSpots });
  for (const { event, line } of events) {
    classifier.confirmFinding(event);
    checkWholeLogEvent(checkerState, event, line);
    service.feed(event, line);
    doubts.afterEvent(event);
  }
  const { definite } = classifier.finish();
  return [...definite, ...service.findings()].sort((a, b) => a.line - b.line);
}

/**
 * The total number of events that minimizing a finding's causes may check. Checking that many takes
 * about a second.
 */
const MINIMIZE_BUDGET_EVENTS = 300_000;

export function withMinimalCauses({ header, events }: Trace, finding: Finding): Finding {
  const earlierEvents = events.filter(({ line }) => line <= finding.line);
  const violatingEvent = earlierEvents.pop();
  if (violatingEvent?.line !== finding.line || earlierEvents.length * 10 > MINIMIZE_BUDGET_EVENTS)
    return finding;
  // A subset that violates the rule with another ballot or length would not explain the report.
  const reproduces = (subset: readonly TracedEvent[]): readonly TracedEvent[] | null =>
    findWholeLogViolations(header, [...subset, violatingEvent]).some(
      ({ line, rule, expected }) =>
        line === finding.line && rule === finding.rule && expected === finding.expected,
    )
      ? subset
      : null;
  return reproduces(earlierEvents) === null
    ? finding
    : {
        ...finding,
        because: minimizeList(earlierEvents, reproduces, MINIMIZE_BUDGET_EVENTS).map(
          ({ line }) => line,
        ),
      };
}
