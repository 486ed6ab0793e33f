/** The `evidence` field of a verdict in JSON output; see docs/reference/json.md. */

import type { BlindSpot, Evidence, EvidenceGap } from '../../check/evidence/types.js';
import type { CheckResult } from '../../check/pipeline.js';
import { traceOfFinding } from './event-lookup.js';
import {
  describeCoverage,
  describeAssumption,
  describeBlindSpots,
  describeGap,
} from './evidence.js';
import { passedOverJson } from './passed-over.js';
import { inputPlace } from './places.js';

const blindSpotJson = (blindSpot: BlindSpot, result: CheckResult): object => ({
  ...blindSpot,
  ...describeBlindSpots([blindSpot], result),
});

const gapJson = (gap: EvidenceGap, result: CheckResult): object => ({
  ...gap,
  ...((gap.kind === 'unresolved' || gap.kind === 'unlisted-exception') && {
    ...inputPlace(traceOfFinding(result, gap), gap.line),
    blindSpots: gap.blindSpots.map((blindSpot) => blindSpotJson(blindSpot, result)),
  }),
  ...describeGap(gap, result),
});

export const evidenceJson = (evidence: Evidence, result: CheckResult): object => ({
  ...evidence,
  checked: describeCoverage(result),
  blindSpots: evidence.blindSpots.map((blindSpot) => blindSpotJson(blindSpot, result)),
  assumptions: evidence.assumptions.map((assumption) => ({
    ...assumption,
    ...(assumption.kind === 'excused-end' && {
      findings: assumption.findings.map((finding) => ({
        ...finding,
        ...inputPlace(traceOfFinding(result, finding), finding.line),
      })),
    }),
    ...describeAssumption(assumption, result),
  })),
  gaps: evidence.gaps.map((gap) => gapJson(gap, result)),
  ...(evidence.passedOver !== undefined && {
    passedOver: evidence.passedOver.map((group) => passedOverJson(group, result)),
  }),
});
