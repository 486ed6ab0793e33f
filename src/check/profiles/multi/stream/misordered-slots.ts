/**
 * Judges the slots that violated a rule in the merged order of per-node traces, although they are
 * valid when ordered on their own. Some event in such a slot had to be merged before its logged
 * prerequisite. That is no contradiction if an earlier copy of the prerequisite may be unlogged.
 * In total order, the same happens to a batch with a request that is logged only when it is retried.
 */

import { attributesOf, hasTrait } from '../../../../../model/rules/attributes.js';
import { ruleNamed } from '../../../../../model/rules/rules.js';
import type { BlindSpots } from '../../../evidence/blind-spots.js';
import { resolveFinding } from '../../../evidence/resolution.js';
import { mayNeedUnloggedProposal } from '../../../single-decree/remembered-proposals.js';
import type { UnresolvedFinding } from '../../../types/analysis.js';
import type { CandidateViolation } from './candidate-violations.js';
import type { SlotAnalysis } from './slot-analyses.js';
import type { StreamingChecker } from './streaming-checker.js';

interface MisorderedSlots {
  readonly unresolved: UnresolvedFinding[];
  /** The violations that no unlogged copy explains. */
  readonly unorderable: CandidateViolation[];
}

export function judgeMisorderedSlots(
  { candidateViolations, symbols, partialEvents }: StreamingChecker,
  analyses: readonly SlotAnalysis[],
  blindSpots: BlindSpots,
): MisorderedSlots {
  const result: MisorderedSlots = { unresolved: [], unorderable: [] };
  // With omitted fields, the first pass may only have guessed wrongly.
  if (partialEvents.partialEventCount > 0) return result;
  for (const analysis of analyses) {
    const { slot, findings, unresolved, explanation } = analysis;
    const candidate = candidateViolations.get(slot);
    if (candidate?.isCertain !== true || slot <= blindSpots.latestSlot) continue;
    if (findings.length + unresolved.length > 0) continue;
    if (explanation !== undefined && mayNeedUnloggedProposal(symbols.header, candidate.rule))
      continue;
    const entry = resolveByEarlierCopy(candidate, analysis, blindSpots);
    if (entry === undefined) result.unorderable.push(candidate);
    else result.unresolved.push(entry);
  }
  return result;
}

function prerequisiteOf(rule: string): string {
  const kind = attributesOf(rule)?.needs?.prerequisites[0];
  return kind ?? (hasTrait(rule, 'phase-1') ? 'promise' : 'accepted');
}

function resolveByEarlierCopy(
  { rule, slot, origin, line: suspectLine }: CandidateViolation,
  { trace }: SlotAnalysis,
  blindSpots: BlindSpots,
): UnresolvedFinding | undefined {
  const before = trace.events.find(({ event, line }) =>
    blindSpots.isTotalOrder
      ? line === suspectLine
      : event.at === origin?.at && event.i === origin.i,
  );
  if (before === undefined) return undefined;
  const { event, line } = before;
  const kind = prerequisiteOf(rule);
  const ballot = 'ballot' in event ? event.ballot : undefined;
  const candidates = trace.header.nodes.map(({ id }) => ({
    node: id,
    fitsBeforeStart: true,
    fitsAfterEnd: false,
  }));
  const resolution = resolveFinding(
    [{ kind, slot, ballot, candidates, before, suffices: (nodes) => nodes.length > 0 }],
    blindSpots,
  );
  const finding = {
    line,
    slot,
    rule,
    severity: ruleNamed(rule).severity,
    at: event.at,
    blocked: [],
    because: [],
    expected: `an earlier "${kind}" event`,
    got: `"${event.kind}" before the logged "${kind}", which may be a second copy`,
  };
  return resolution && { finding, resolution, count: 1 };
}
