/**
 * Analyses the selected slots of a replicated log, each as a separate instance of single-decree
 * Paxos.
 */

import { hasTrait } from '../../../../../model/rules/attributes.js';
import { count } from '../../../../base/base.js';
import type { Visibility } from '../../../diagnosis/classify.js';
import { limitOf } from '../../../evidence/limits.js';
import type { Finding } from '../../../rules/finding.js';
import { analyzeDecision } from '../../../single-decree/decision.js';
import { type Analysis, hasCounterexample } from '../../../types/analysis.js';
import type {
  Explanation,
  ImpactSearchBudget,
  WatchedCheckOptions,
} from '../../../types/result.js';
import type { SlotTrace } from '../slots/slot-traces.js';
import { withoutFindingsOnQuorums } from './unknown-quorums.js';

export interface SlotAnalysis extends Analysis {
  readonly slot: number;
}

export interface SlotAnalyses {
  readonly analyses: readonly SlotAnalysis[];
  /**
   * The outcome of the search for unlogged events in the last searched slot, with the total steps
   * of all slots.
   */
  readonly explanation: Explanation | undefined;
}

/**
 * Analyses each slot as a single-decree trace. All slots share one budget for the counterexample
 * search and one budget for the search for unlogged events.
 */
export function analyzeSlots(
  slots: readonly SlotTrace[],
  searchedSlots: ReadonlySet<number>,
  visibility: Visibility,
  options: WatchedCheckOptions & { readonly explorations: ImpactSearchBudget },
  hasUnknownQuorums: (slot: number) => boolean,
): SlotAnalyses {
  let explanation: Explanation | undefined;
  let isUnsafe = false;
  const analyses = slots.map(({ slot, trace, implicitPromiseLines, unexplained }, index) => {
    options.onProgress?.(() => `${count(index)} of ${count(slots.length)} slots examined`);
    const { outcome = 'found', steps = 0, hidden = [] } = explanation ?? {};
    const reading = analyzeDecision(trace, {
      ...options,
      visibility: { ...visibility, slot },
      shouldSearchHiddenEvents: searchedSlots.has(slot) && outcome === 'found' && !isUnsafe,
      maxSteps: isUnsafe
        ? 0
        : (options.maxSteps ?? limitOf(options.limits, 'unlogged-steps')) - steps,
      ...(unexplained !== undefined && { unexplained }),
    });
    const analysis = hasUnknownQuorums(slot)
      ? withoutFindingsOnQuorums(reading, slot, visibility.spots)
      : reading;
    // One counterexample makes the verdict `unsafe`, so skip both searches in the remaining slots.
    isUnsafe ||= hasCounterexample(analysis);
    if (isUnsafe) options.explorations.left = 0;
    const slotExplanation = analysis.explanation;
    if (slotExplanation !== undefined)
      explanation = {
        ...slotExplanation,
        steps: steps + slotExplanation.steps,
        hidden: [...new Set([...hidden, ...slotExplanation.hidden])],
        ...(slotExplanation.outcome !== 'found' && { slot }),
      };
    return toSlotAnalysis(analysis, slot, implicitPromiseLines);
  });
  return { analyses, explanation };
}

function toSlotAnalysis(
  analysis: Analysis,
  slot: number,
  implicitPromiseLines: ReadonlySet<number>,
): SlotAnalysis {
  const { findings, first, impact, unresolved } = analysis;
  const slotFindings = new Map(
    findings
      .filter(isSlotFinding)
      .map((finding) => [finding, withSlot(finding, slot, implicitPromiseLines)]),
  );
  return {
    ...analysis,
    slot,
    findings: [...slotFindings.values()],
    first: first && slotFindings.get(first),
    impact: impact && {
      ...impact,
      finding: slotFindings.get(impact.finding) ?? impact.finding,
    },
    unresolved: unresolved
      .filter(({ finding }) => isSlotFinding(finding))
      .map((entry) => ({ ...entry, finding: withSlot(entry.finding, slot, implicitPromiseLines) })),
  };
}

/** Returns false for the rules that are checked once for the whole trace rather than per slot. */
export const isSlotFinding = ({ rule }: Finding): boolean => !hasTrait(rule, 'whole-trace');

/**
 * Attaches the slot to a finding. If a multi-slot promise omits the slot's vote, the violated rule
 * is `promise-covers-slots`.
 */
export const withSlot = (
  finding: Finding,
  slot: number,
  implicitPromiseLines: ReadonlySet<number>,
): Finding => ({
  ...finding,
  slot,
  rule:
    finding.rule === 'promise-reports-highest-vote' && implicitPromiseLines.has(finding.line)
      ? 'promise-covers-slots'
      : finding.rule,
});
