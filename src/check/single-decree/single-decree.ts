/**
 * Analyses a run that has a single consensus instance. The `synod`, `fast` and `register` profiles
 * share this analysis.
 */

import type { JoinedParts } from '../../trace/parts.js';
import type { Trace, TracedEvent } from '../../trace/trace.js';
import type { BlindSpots } from '../evidence/blind-spots.js';
import { ABSENT_LEADER } from '../rules/ballot-leaders.js';
import { withOutsideFacts } from '../rules/outside-facts.js';
import type { Analysis } from '../types/analysis.js';
import type { CheckContext } from '../types/profile.js';
import { hasIncomparableValues } from './comparable.js';
import { analyzeDecision } from './decision.js';
import { linearizeWithInferredFields, inferOmittedFields } from './infer-fields.js';
import { OmissionCounter, withoutAssumedCoverage } from './partial-events.js';

const withAbsentLeader = <Run extends Pick<Trace, 'header'>>(run: Run, spots: BlindSpots): Run =>
  spots.mayLackLeader
    ? { ...run, header: withOutsideFacts(run.header, { leadersOf: () => [ABSENT_LEADER] }) }
    : run;

export function analyzeInOrder(trace: Trace, { blindSpots, options }: CheckContext): Analysis {
  const visibility = { spots: blindSpots };
  return accountForOmittedFields(
    analyzeDecision(inferOmittedFields(withAbsentLeader(trace, blindSpots), visibility), {
      ...options,
      visibility,
    }),
    trace.events,
  );
}

export function analyzeUnordered(
  parts: JoinedParts,
  { blindSpots, options }: CheckContext,
): Analysis {
  const visibility = { spots: blindSpots };
  const { trace, unexplained } = linearizeWithInferredFields(
    withAbsentLeader(parts, blindSpots),
    visibility,
  );
  const analysis = analyzeDecision(trace, { ...options, visibility, unexplained });
  // The log files may have no valid interleaving although no rule is violated, for example if their
  // `cause` fields contradict each other.
  const hasNoOrder = analysis.first === undefined && analysis.unexplained.size > 0;
  const gaps = hasNoOrder ? [...analysis.gaps, { kind: 'no-valid-order' as const }] : analysis.gaps;
  return accountForOmittedFields({ ...analysis, gaps }, [...parts.eventsByNode.values()].flat());
}

function accountForOmittedFields(
  analysis: Analysis,
  loggedEvents: readonly TracedEvent[],
): Analysis {
  const omissions = new OmissionCounter();
  for (const { event } of loggedEvents) omissions.recordEvent(event);
  const analysisWithRealCoverage = withoutAssumedCoverage(analysis, omissions, [
    analysis.trace.supposed,
  ]);
  if (!hasIncomparableValues(analysis.trace)) return analysisWithRealCoverage;
  return {
    ...analysisWithRealCoverage,
    gaps: [...analysisWithRealCoverage.gaps, { kind: 'values-not-comparable' }],
  };
}
