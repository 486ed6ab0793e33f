/**
 * Finds the minimal set of earlier events that a whole-log finding needs: without any one of them,
 * the same line would not violate the same rule.
 */
import { minimal } from '../../../base/minimal.js';
import type { Trace, TracedEvent } from '../../../trace/trace.js';
import type { TraceHeader } from '../../../trace/wire/wire.js';
import type { Finding } from '../../rules/finding.js';
import type { WholeFinding } from './bench.js';
import { foundBy, WholeBench } from './bench.js';
import { judge } from './judge.js';

/** Returns every finding of these events, ignoring blind spots and safety impact. */
export function findingsOfWhole(
  header: TraceHeader,
  events: readonly TracedEvent[],
): readonly WholeFinding[] {
  const checkerState = new WholeBench(header);
  for (const { event, line } of events) judge(checkerState, event, line);
  return foundBy(checkerState);
}

/** The number of events that minimization may check, which takes about a second. */
const MINIMIZE_BUDGET_EVENTS = 300_000;

export function withCore({ header, events }: Trace, finding: Finding): Finding {
  const earlierEvents = events.filter(({ line }) => line <= finding.line);
  const violatingEvent = earlierEvents.pop();
  if (violatingEvent?.line !== finding.line || earlierEvents.length * 10 > MINIMIZE_BUDGET_EVENTS)
    return finding;
  const reproduces = (subset: readonly TracedEvent[]): readonly TracedEvent[] | null =>
    findingsOfWhole(header, [...subset, violatingEvent]).some(
      ({ line, rule }) => line === finding.line && rule === finding.rule,
    )
      ? subset
      : null;
  return reproduces(earlierEvents) === null
    ? finding
    : {
        ...finding,
        because: minimal(earlierEvents, reproduces, MINIMIZE_BUDGET_EVENTS).map(({ line }) => line),
      };
}
