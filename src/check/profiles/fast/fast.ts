/** Single-decree Paxos with fast ballots. */
import { joinParts } from '../../../trace/parts.js';
import type { Trace } from '../../../trace/trace.js';
import type { TraceHeader } from '../../../trace/wire/wire.js';
import type { Analysis } from '../../types/analysis.js';
import type { CheckContext, CheckProfile } from '../../types/profile.js';
import { withClockSkew } from '../../single-decree/clock-skew.js';
import { onlyDecisions } from '../../single-decree/decisions-only.js';
import { analyzeInOrder, analyzeUnordered } from '../../single-decree/single-decree.js';
import { asLogged } from '../../single-decree/whole.js';
import { lackingIn } from '../../rules/unlogged.js';
import type { Detector } from '../multi/decision-monitor.js';
import { decisionMonitor } from '../multi/decision-monitor.js';
import { fastDetector } from './detector.js';

/** Unless all of these are complete, only decisions can be compared. */
const NEEDED_KINDS = ['promise', 'accept', 'accepted'] as const;

const incompleteKinds = ({ complete }: TraceHeader): string[] =>
  NEEDED_KINDS.filter((kind) => !complete.includes(kind));

const nothingComplete = (header: TraceHeader): TraceHeader => ({ ...header, complete: [] });

export const fastProfile: CheckProfile = {
  unit: 'none',
  isStreaming: false,
  createMonitor: (context, { isLive }) =>
    decisionMonitor(
      (trace) => analyzeTrace(trace, context),
      isLive === true ? detectorFor(context.header) : undefined,
    ),
  analyzeParts(traces, context) {
    const parts = joinParts(traces);
    if (incompleteKinds(parts.header).length === 0) return analyzeUnordered(parts, context);
    const byNode = new Map(
      [...parts.byNode].map(([node, events]) => [node, onlyDecisions(events)]),
    );
    const analysis = analyzeUnordered(
      { ...parts, header: nothingComplete(parts.header), byNode },
      context,
    );
    return asPartial(analysis, context, [...parts.byNode.values()].flat().length);
  },
  orderOf: ({ trace }) => asLogged(trace),
};

function analyzeTrace(trace: Trace, context: CheckContext): Analysis {
  if (incompleteKinds(trace.header).length === 0)
    return withClockSkew(analyzeInOrder(trace, context), context);
  const decisions = {
    ...trace,
    header: nothingComplete(trace.header),
    events: onlyDecisions(trace.events),
  };
  return asPartial(analyzeInOrder(decisions, context), context, trace.events.length);
}

function asPartial(analysis: Analysis, { header, spots }: CheckContext, events: number): Analysis {
  const unseen = incompleteKinds(header);
  return {
    ...analysis,
    events,
    unseen,
    lacking: lackingIn(header, spots.survey.kinds, analysis.notTested),
    gaps: [{ kind: 'decisions-only', eventKinds: unseen }, ...analysis.gaps],
  };
}

function detectorFor(header: TraceHeader): Detector {
  if (incompleteKinds(header).length === 0) return fastDetector(header);
  const detect = fastDetector(nothingComplete(header));
  return (event, line) =>
    onlyDecisions([{ event }]).some((decision) => detect(decision.event, line));
}
