/** Reduces a finding to a minimal set of lines that contradict each other. */

import { minimizeList } from '../../base/minimize.js';
import type { TracedEvent } from '../../trace/trace.js';
import { checkEvent } from '../rules/check-event.js';
import type { CompiledTrace } from '../rules/compile.js';
import { createCheckerContext } from '../rules/context.js';
import type { Finding } from '../rules/finding.js';
import { checkUnrequestedValues } from './unrequested-values.js';

/**
 * Checks only the given events of the trace and returns their findings, without searching for a
 * safety impact.
 */
export function findViolations(
  compiledTrace: CompiledTrace,
  events: readonly TracedEvent[],
): Finding[] {
  const checker = createCheckerContext(compiledTrace);
  for (const { event, line } of events) checkEvent(checker, event, line);
  checkUnrequestedValues(checker);
  return checker.findings;
}

/** The total number of events that minimization may examine, which takes about a second. */
const MAX_EXAMINED_EVENTS = 300_000;

/**
 * Returns, in ascending order, a minimal set of earlier lines that reproduces the finding with the
 * same rule and the same failed conditions. The lines that the finding already cites almost always
 * suffice, so they are tried first.
 */
export function minimalCoreOf(compiledTrace: CompiledTrace, finding: Finding): readonly number[] {
  const { events } = compiledTrace.trace;
  const findingIndex = events.findIndex(({ line }) => line === finding.line);
  if (findingIndex < 0) return [];
  const offendingEvent = events[findingIndex]!;
  const isSameFinding = ({ line, rule, blocked }: Finding): boolean =>
    line === finding.line &&
    rule === finding.rule &&
    conjunctsOf(blocked) === conjunctsOf(finding.blocked);
  const subsetIfReproducing = (subset: readonly TracedEvent[]): readonly TracedEvent[] | null =>
    findViolations(compiledTrace, [...subset, offendingEvent]).some(isSameFinding) ? subset : null;
  const earlierEvents = events.slice(0, findingIndex);
  const citedEvents = earlierEvents.filter(({ line }) => finding.because.includes(line));
  const initialCore =
    subsetIfReproducing(citedEvents) ??
    (earlierEvents.length <= MAX_EXAMINED_EVENTS ? subsetIfReproducing(earlierEvents) : null);
  if (initialCore === null) return finding.because;
  const core = minimizeList(initialCore, subsetIfReproducing, MAX_EXAMINED_EVENTS).map(
    ({ line }) => line,
  );
  return [...new Set([...core, ...insufficientQuorumLines(finding)])].sort((a, b) => a - b);
}

/**
 * For a proposal that lacks a quorum of promises, returns the lines of the promises that the
 * finding cites. The report needs these lines, but minimization would drop them, because the rule
 * is also violated without them.
 */
export const insufficientQuorumLines = ({ rule, because }: Finding): readonly number[] =>
  rule === 'accept-has-quorum' ? because : [];

const conjunctsOf = (failedConjuncts: Finding['blocked']): string =>
  failedConjuncts.map(({ conjunct }) => conjunct).join();
