/** The check profile for Fast Paxos: single-decree Paxos with fast ballots. */

import { joinParts } from '../../../trace/parts.js';
import type { Trace } from '../../../trace/trace.js';
import type { TraceHeader } from '../../../trace/wire/wire.js';
import { withSlotlessClientRules } from '../../clients/slotless.js';
import { rulesLackingEvents } from '../../rules/unlogged.js';
import { withClockSkew } from '../../single-decree/clock-skew.js';
import { onlyDecisions } from '../../single-decree/decisions-only.js';
import { findSingleDecreeViolations } from '../../single-decree/findings.js';
import { asLogged } from '../../single-decree/infer-fields.js';
import { analyzeInOrder, analyzeUnordered } from '../../single-decree/single-decree.js';
import type { Analysis } from '../../types/analysis.js';
import type { CheckContext, CheckProfile } from '../../types/profile.js';
import { type Detector, createSingleDecreeMonitor } from '../single-decree-monitor.js';
import { createFastDetector } from './detector.js';

/**
 * The event kinds that must be logged completely for a full Fast Paxos check. If the header does
 * not declare all of them complete, the checker only compares decisions.
 */
const NEEDED_KINDS = ['promise', 'accept', 'accepted'] as const;

const incompleteKinds = ({ complete }: TraceHeader): string[] =>
  NEEDED_KINDS.filter((kind) => !complete.includes(kind));

const withoutCompleteKinds = (header: TraceHeader): TraceHeader => ({ ...header, complete: [] });

export const fastProfile: CheckProfile = {
  unit: 'none',
  isStreaming: false,
  relabelsValues: false,
  findViolations: findSingleDecreeViolations,
  createMonitor: (context, { isLive }) =>
    createSingleDecreeMonitor(
      context,
      (trace) => analyzeTrace(trace, context),
      isLive === true ? createDetector(context.header) : undefined,
    ),
  analyzeNodeTraces(traces, context) {
    const parts = joinParts(traces);
    if (incompleteKinds(parts.header).length === 0) return analyzeUnordered(parts, context);
    const decisionsByNode = new Map(
      [...parts.eventsByNode].map(([node, events]) => [node, onlyDecisions(events)]),
    );
    const analysis = analyzeUnordered(
      { ...parts, header: withoutCompleteKinds(parts.header), eventsByNode: decisionsByNode },
      context,
    );
    return markDecisionsOnly(analysis, context, [...parts.eventsByNode.values()].flat().length);
  },
  orderedTraceOf: ({ trace }) => asLogged(trace),
  withClientRules: withSlotlessClientRules,
};

function analyzeTrace(trace: Trace, context: CheckContext): Analysis {
  if (incompleteKinds(trace.header).length === 0)
    return withClockSkew(analyzeInOrder(trace, context), context);
  const decisionsOnlyTrace = {
    ...trace,
    header: withoutCompleteKinds(trace.header),
    events: onlyDecisions(trace.events),
  };
  return markDecisionsOnly(
    analyzeInOrder(decisionsOnlyTrace, context),
    context,
    trace.events.length,
  );
}

function markDecisionsOnly(
  analysis: Analysis,
  { header, blindSpots }: CheckContext,
  events: number,
): Analysis {
  const missingKinds = incompleteKinds(header);
  return {
    ...analysis,
    events,
    incompleteKinds: missingKinds,
    rulesLackingEvents: rulesLackingEvents(header, blindSpots.survey.kinds, analysis.notTested),
    gaps: [{ kind: 'decisions-only', eventKinds: missingKinds }, ...analysis.gaps],
  };
}

function createDetector(header: TraceHeader): Detector {
  if (incompleteKinds(header).length === 0) return createFastDetector(header);
  const detect = createFastDetector(withoutCompleteKinds(header));
  return (event, line) =>
    onlyDecisions([{ event }]).some((decision) => detect(decision.event, line));
}
