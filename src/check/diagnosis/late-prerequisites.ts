/**
 * When an event lacks a prerequisite, such as a vote that lacks its proposal, this module looks for
 * the prerequisite later in the trace. A match means that the lines are out of order or that the
 * prerequisite happened too late.
 */

import { attributesOf } from '../../../model/rules/attributes.js';
import { minimizeList } from '../../base/minimize.js';
import type { TracedEvent } from '../../trace/trace.js';
import type { CompiledTrace } from '../rules/compile.js';
import type { Finding } from '../rules/finding.js';
import { findViolations } from './contradiction.js';

/**
 * Traces with more than MAX_EVENTS events are not searched for late prerequisites. At most
 * MAX_LATER_EVENTS candidate events after the finding are considered.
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
  compiledTrace: CompiledTrace,
  finding: Finding,
): readonly number[] {
  const { events } = compiledTrace.trace;
  const kinds: readonly string[] = attributesOf(finding.rule)?.needs?.prerequisites ?? [];
  const findingIndex = events.findIndex(({ line }) => line === finding.line);
  if (kinds.length === 0 || findingIndex < 0 || events.length > MAX_EVENTS) return [];
  const isCandidate = ({ event }: TracedEvent): boolean =>
    kinds.includes(event.kind) &&
    (finding.rule !== 'promise-reports-highest-vote' || event.at === finding.at);
  const laterEvents = events
    .slice(findingIndex + 1)
    .filter(isCandidate)
    .slice(0, MAX_LATER_EVENTS);
  const earlierEvents = events.slice(0, findingIndex);
  const subsetIfSatisfyingRule = (subset: readonly TracedEvent[]): readonly TracedEvent[] | null =>
    findViolations(compiledTrace, [...earlierEvents, ...subset, events[findingIndex]!]).some(
      ({ line, rule }) => line === finding.line && rule === finding.rule,
    )
      ? null
      : subset;
  return laterEvents.length === 0 || subsetIfSatisfyingRule(laterEvents) === null
    ? []
    : minimizeList(laterEvents, subsetIfSatisfyingRule, MAX_EXAMINED_EVENTS).map(
        ({ line }) => line,
      );
}
