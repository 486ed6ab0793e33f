/**
 * Detects traces whose lines were merged by the timestamps of skewed clocks. If a node appears to
 * use a message before it is sent, the trace is not in its real order, and other apparent
 * violations may be artefacts of the wrong order. Clock skew does not affect the order of each
 * node's own events.
 */

import { hasTrait } from '../../../model/rules/attributes.js';
import type { PartEvent } from '../../trace/node-cursor.js';
import type { Trace } from '../../trace/trace.js';
import { findViolations } from '../diagnosis/contradiction.js';
import { findLatePrerequisites } from '../diagnosis/late-prerequisites.js';
import { type MergedTrace, linearize } from '../ordering/linearize.js';
import { compileTrace } from '../rules/compile.js';
import { type Finding, isSafetyFinding } from '../rules/finding.js';
import { type Analysis, type UnresolvedFinding, isClean, isExcused } from '../types/analysis.js';
import type { CheckContext } from '../types/profile.js';
import type { ClockSkew } from '../types/result.js';
import { analyzeDecision } from './decision.js';

/** Traces with more events than this limit are not reordered to correct clock skew. */
const MAX_EVENTS = 20_000;

/**
 * A finding at a node that uses a message before the trace shows it being sent. `lineDistance` is
 * the number of lines between the use and the send.
 */
interface PrematureUse {
  readonly finding: Finding;
  readonly receiver: string;
  readonly sender: string;
  readonly lineDistance: number;
}

/**
 * Reorders a trace whose lines were merged by the timestamps of skewed clocks. Traces recorded by a
 * test harness are already in their real order and stay unchanged.
 */
export function withClockSkew(analysis: Analysis, { blindSpots }: CheckContext): Analysis {
  const mayBeSkewed =
    blindSpots.trust !== 'harness' &&
    (analysis.first !== undefined || analysis.unresolved.some(assumesResend)) &&
    analysis.unresolved.every((entry) => isExcused(entry) || assumesResend(entry));
  return (mayBeSkewed ? reanalyzeInNodeOrder(withoutResends(analysis)) : undefined) ?? analysis;
}

const assumesResend = ({ resolution }: UnresolvedFinding): boolean =>
  resolution.assumesRetransmission === true;

const traceOfFinding = ({ trace, slots }: Analysis, { slot }: Finding): Trace =>
  (slot === undefined ? undefined : slots?.get(slot)) ?? trace;

/**
 * Near an open start, a message that is used before it is sent may have been resent, so the finding
 * is unresolved. This function makes it a finding again, to test whether clock skew explains it.
 */
function withoutResends(analysis: Analysis): Analysis {
  const findings = analysis.unresolved.filter(assumesResend).map(({ finding }) => ({
    ...finding,
    later: findLatePrerequisites(compileTrace(traceOfFinding(analysis, finding)), finding),
  }));
  return {
    ...analysis,
    findings: [...findings, ...analysis.findings],
    unresolved: analysis.unresolved.filter((entry) => !assumesResend(entry)),
  };
}

/**
 * Re-analyses a trace whose line order contradicts causality. Returns the new analysis if some
 * order that preserves each node's own event order explains all events, and otherwise undefined.
 * Slots without findings are not reordered.
 */
function reanalyzeInNodeOrder(result: Analysis): Analysis | undefined {
  const { trace, findings, log, slots } = result;
  if (
    trace.header.order !== 'total' ||
    trace.header.linearized === true ||
    (log?.unexplored ?? 0) > 0
  )
    return undefined;
  const prematureUses = findings.flatMap((finding) =>
    findPrematureUse(finding, traceOfFinding(result, finding)),
  );
  if (
    prematureUses.length === 0 ||
    findings.some(
      (finding) => isSafetyFinding(finding) && log !== undefined && finding.slot === undefined,
    )
  )
    return undefined;
  const violatingTraces = log === undefined ? [trace] : [...(slots?.values() ?? [])];
  if (violatingTraces.reduce((sum, { events }) => sum + events.length, 0) > MAX_EVENTS)
    return undefined;
  const reorderedTraces = violatingTraces.map(reorderByNode);
  if (!reorderedTraces.every(isExplained)) return undefined;
  const largestSkew = prematureUses.reduce((a, b) => (b.lineDistance > a.lineDistance ? b : a));
  const nodes = [largestSkew.receiver, largestSkew.sender].filter((node) =>
    prematureUses.every(({ receiver, sender }) => node === receiver || node === sender),
  );
  const clockSkew = {
    line: largestSkew.finding.line,
    nodes:
      nodes.length === 0
        ? [...new Set(prematureUses.flatMap(({ receiver, sender }) => [receiver, sender]))]
        : nodes,
    lines: largestSkew.lineDistance,
  };
  const warnings = findings.filter(({ severity }) => severity === 'warning');
  const analysisWithoutViolations = {
    ...result,
    findings: warnings,
    first: undefined,
    impact: undefined,
    clocks: clockSkew,
  };
  if (!isCleanAfterReordering(result, clockSkew, reorderedTraces))
    return { ...analysisWithoutViolations, gaps: [{ kind: 'clock-skew' }, ...result.gaps] };
  return {
    ...analysisWithoutViolations,
    ...(log !== undefined && { log: { ...log, wrongSlots: 0 } }),
  };
}

/**
 * Returns true if the finding does not affect safety, or if its prerequisites appear later in the
 * trace by no more lines than the observed clock skew.
 */
const isExplainedBySkew = (finding: Finding, { lines }: ClockSkew): boolean =>
  !isSafetyFinding(finding) || ((finding.later ?? []).at(-1) ?? Infinity) - finding.line <= lines;

/** Returns true if the clock skew accounts for every finding and the reordered traces have none. */
function isCleanAfterReordering(
  { findings, log, omittedFields }: Analysis,
  clockSkew: ClockSkew,
  reorderedTraces: readonly MergedTrace[],
): boolean {
  const isNodeLevelFinding = ({ severity, slot }: Finding): boolean =>
    severity !== 'warning' && log !== undefined && slot === undefined;
  if (
    omittedFields !== undefined ||
    findings.some(
      (finding) => isNodeLevelFinding(finding) || !isExplainedBySkew(finding, clockSkew),
    )
  )
    return false;
  return reorderedTraces.every(({ trace }) => isClean(analyzeDecision(trace, {})));
}

function findPrematureUse(finding: Finding, { events }: Trace): PrematureUse[] {
  const { rule, at, line, later = [] } = finding;
  const sendEvent = events.find((tracedEvent) => tracedEvent.line === later[0]);
  if (
    !hasTrait(rule, 'causality') ||
    sendEvent === undefined ||
    at === undefined ||
    sendEvent.event.at === at
  )
    return [];
  return [
    { finding, receiver: at, sender: sendEvent.event.at, lineDistance: sendEvent.line - line },
  ];
}

/** Reorders the trace, preserving only the order of each node's own events. */
function reorderByNode(trace: Trace): MergedTrace {
  const eventsByNode = new Map<string, PartEvent[]>();
  for (const {
    event: { cause: _, ...event },
    line,
  } of trace.events) {
    const nodeEvents = eventsByNode.get(event.at) ?? [];
    eventsByNode.set(event.at, nodeEvents);
    nodeEvents.push({ event: { ...event, i: nodeEvents.length }, line, file: trace.file });
  }
  const { header, file, headerLine, warnings } = trace;
  return linearize({
    header,
    firstHeaderPosition: { file, line: headerLine },
    eventsByNode,
    lastIndexByNode: new Map(
      [...eventsByNode].map(([node, nodeEvents]) => [node, String(nodeEvents.length - 1)]),
    ),
    warnings,
  });
}

/**
 * Returns true if the merged trace violates no safety rule and every event in it came after its
 * prerequisites.
 */
const isExplained = ({ trace, unexplained }: MergedTrace): boolean =>
  unexplained.size === 0 &&
  !findViolations(compileTrace(trace), trace.events).some(isSafetyFinding);
