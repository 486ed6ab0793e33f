/** Reduces a finding to a minimal set of lines that contradict each other. */
import { minimizeList } from '../../base/minimize.js';
import type { TracedEvent } from '../../trace/trace.js';
import { createCheckerContext } from '../rules/context.js';
import type { CompiledTrace } from '../rules/compile.js';
import type { Finding } from '../rules/finding.js';
import { checkUnrequestedValues } from './unrequested-values.js';
import { checkEvent } from '../rules/check-event.js';

/**
 * Checks only the given events of the trace and returns their findings, without searching for a
 * safety impact.
 */
export function findViolations(compiled: CompiledTrace, events: readonly TracedEvent[]): Finding[] {
  const checker = createCheckerContext(compiled);
  for (const { event, line } of events) checkEvent(checker, event, line);
  checkUnrequestedValues(checker);
  return checker.findings;
}

/** The total number of events that minimization may examine, which takes about a second. */
const MAX_EXAMINED_EVENTS = 300_000;

/**
 * Returns a minimal set of earlier lines that reproduces the finding with the same rule and
 * conjuncts, ascending. The lines that the rule itself names almost always suffice, so they are
 * tried first.
 */
export function minimalCoreOf(compiled: CompiledTrace, finding: Finding): readonly number[] {
  const { events } = compiled.trace;
  const findingIndex = events.findIndex(({ line }) => line === finding.line);
  if (findingIndex < 0) return [];
  const offendingEvent = events[findingIndex]!;
  const isSameFinding = ({ line, rule, blocked }: Finding): boolean =>
    line === finding.line &&
    rule === finding.rule &&
    conjunctsOf(blocked) === conjunctsOf(finding.blocked);
  const ifReproduces = (subset: readonly TracedEvent[]): readonly TracedEvent[] | null =>
    findViolations(compiled, [...subset, offendingEvent]).some(isSameFinding) ? subset : null;
  const earlierEvents = events.slice(0, findingIndex);
  const citedEvents = earlierEvents.filter(({ line }) => finding.because.includes(line));
  const initialCore =
    ifReproduces(citedEvents) ??
    (earlierEvents.length <= MAX_EXAMINED_EVENTS ? ifReproduces(earlierEvents) : null);
  if (initialCore === null) return finding.because;
  const core = minimizeList(initialCore, ifReproduces, MAX_EXAMINED_EVENTS).map(({ line }) => line);
  return [...new Set([...core, ...insufficientQuorumLines(finding)])].sort((a, b) => a - b);
}

/**
 * Returns the lines that show an insufficient quorum: promises that are too few or omit the slot.
 * Minimization would drop them, because the rule is also violated without them.
 */
export const insufficientQuorumLines = ({ rule, because }: Finding): readonly number[] =>
  rule === 'accept-has-quorum' ? because : [];

const conjunctsOf = (blocked: Finding['blocked']): string =>
  blocked.map(({ conjunct }) => conjunct).join();
