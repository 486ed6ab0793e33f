/**
 * Looks for a finding's missing prerequisites later in the trace. If they are there, either the
 * lines are out of order or the events happened too late.
 */
import { minimizeList } from '../../base/minimize.js';
import type { TracedEvent } from '../../trace/trace.js';
import type { CompiledTrace } from '../rules/compile.js';
import type { Finding } from '../rules/finding.js';
import { findViolations } from './contradiction.js';
import { PREREQUISITE_KINDS_BY_RULE } from '../rules/unlogged.js';

/**
 * Longer traces are not searched. MAX_LATER_EVENTS limits the candidate events after the finding.
 */
const MAX_EVENTS = 20_000;
const MAX_LATER_EVENTS = 200;
/** The total number of events that minimization may examine. */
const MAX_EXAMINED_EVENTS = 50_000;

/**
 * Returns a minimal set of later lines that would have satisfied the rule had they come before the
 * finding, or an empty list.
 */
export function findLatePrerequisites(
  compiled: CompiledTrace,
  finding: Finding,
): readonly number[] {
  const { events } = compiled.trace;
  const kinds = PREREQUISITE_KINDS_BY_RULE[finding.rule];
  const findingIndex = events.findIndex(({ line }) => line === finding.line);
  if (kinds === undefined || findingIndex < 0 || events.length > MAX_EVENTS) return [];
  const isCandidate = ({ event }: TracedEvent): boolean =>
    kinds.includes(event.kind) &&
    (finding.rule !== 'promise-reports-highest-vote' || event.at === finding.at);
  const laterEvents = events
    .slice(findingIndex + 1)
    .filter(isCandidate)
    .slice(0, MAX_LATER_EVENTS);
  const earlierEvents = events.slice(0, findingIndex);
  const ifSatisfiesRule = (subset: readonly TracedEvent[]): readonly TracedEvent[] | null =>
    findViolations(compiled, [...earlierEvents, ...subset, events[findingIndex]!]).some(
      ({ line, rule }) => line === finding.line && rule === finding.rule,
    )
      ? null
      : subset;
  return laterEvents.length === 0 || ifSatisfiesRule(laterEvents) === null
    ? []
    : minimizeList(laterEvents, ifSatisfiesRule, MAX_EXAMINED_EVENTS).map(({ line }) => line);
}
