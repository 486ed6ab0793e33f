/** Analyses the selected slots of a replicated log, each as one decision. */
import type { Analysis } from '../../../types/analysis.js';
import type { Explanation, Explorations } from '../../../types/result.js';
import { MAX_STEPS } from '../../../types/result.js';
import type { DecisionOptions } from '../../../single-decree/decision.js';
import { analyzeDecision } from '../../../single-decree/decision.js';
import type { Visibility } from '../../../diagnosis/classify.js';
import type { Finding } from '../../../rules/finding.js';
import type { SlotTrace } from '../slots/slot-traces.js';

export interface SlotAnalysis extends Analysis {
  readonly slot: number;
}

export interface SlotAnalyses {
  readonly analyses: readonly SlotAnalysis[];
  /** The outcome of the search for hidden events: that of the last searched slot, with the steps of all. */
  readonly explanation: Explanation | undefined;
}

/** The slots share one budget for the impact search and one for the search for hidden events. */
export function analyzeSlots(
  slots: readonly SlotTrace[],
  searched: ReadonlySet<number>,
  visibility: Visibility,
  options: DecisionOptions & { readonly explorations: Explorations },
): SlotAnalyses {
  let explanation: Explanation | undefined;
  const analyses = slots.map(({ slot, trace, unnamed, unexplained }) => {
    const { outcome = 'found', steps = 0, hidden = [] } = explanation ?? {};
    const analysis = analyzeDecision(trace, {
      ...options,
      visibility: { ...visibility, slot },
      searches: searched.has(slot) && outcome === 'found',
      maxSteps: (options.maxSteps ?? MAX_STEPS) - steps,
      ...(unexplained !== undefined && { unexplained }),
    });
    // One counterexample settles the verdict.
    if (analysis.impact === 'counterexample') options.explorations.left = 0;
    const own = analysis.explanation;
    if (own !== undefined)
      explanation = {
        ...own,
        steps: steps + own.steps,
        hidden: [...new Set([...hidden, ...own.hidden])],
        ...(own.outcome !== 'found' && { slot }),
      };
    return inSlot(analysis, slot, unnamed);
  });
  return { analyses, explanation };
}

function inSlot(analysis: Analysis, slot: number, unnamed: ReadonlySet<number>): SlotAnalysis {
  const { findings, first, consequence, unresolved } = analysis;
  const here = new Map(
    findings.filter(isOfSlot).map((finding) => [finding, placed(finding, slot, unnamed)]),
  );
  return {
    ...analysis,
    slot,
    findings: [...here.values()],
    first: first && here.get(first),
    consequence: consequence && {
      ...consequence,
      finding: here.get(consequence.finding) ?? consequence.finding,
    },
    unresolved: unresolved
      .filter(({ finding }) => isOfSlot(finding))
      .map((each) => ({ ...each, finding: placed(each.finding, slot, unnamed) })),
  };
}

/** These are checked for the log as a whole: for its nodes, its header and its configurations. */
export const isOfSlot = ({ rule }: Finding): boolean =>
  rule !== 'down-is-silent' && rule !== 'quorums-intersect';

/** A promise for many slots that does not name this one reports no vote in it. */
export const placed = (finding: Finding, slot: number, unnamed: ReadonlySet<number>): Finding => ({
  ...finding,
  slot,
  rule:
    finding.rule === 'promise-reports-highest-vote' && unnamed.has(finding.line)
      ? 'promise-covers-slots'
      : finding.rule,
});
