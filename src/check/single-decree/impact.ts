/** Searches for the safety impact of each definite violation in one decision, as the violations are found. */
import type { ImpactSearchBudget } from '../types/result.js';
import { DEFAULT_MAX_IMPACT_SEARCHES } from '../types/result.js';
import type { ClassifyingContext } from '../diagnosis/classify.js';
import type { Consequence } from '../diagnosis/impact-search.js';
import { searchImpact, IMPACT_SEVERITY } from '../diagnosis/impact-search.js';
import type { CompiledTrace } from '../rules/compile.js';
import type { CheckerContext } from '../rules/context.js';
import { createCheckerContext } from '../rules/context.js';
import type { Finding } from '../rules/finding.js';
import { isSafetyFinding } from '../rules/finding.js';
import { checkEvent } from '../rules/check-event.js';
import { unrequestedValues } from '../rules/learner.js';
import { AMNESIA_IMPACT } from '../diagnosis/amnesia.js';

const BELOW_PROMISE_RULES: ReadonlySet<string> = new Set(['promise-kept', 'promise-monotone']);

export class ImpactSearch {
  /** The violation with the worst impact so far. The earliest one wins a tie. */
  worst: { readonly finding: Finding; readonly consequence: Consequence } | undefined;
  private processedCount = 0;

  constructor(
    private readonly checker: ClassifyingContext,
    private readonly explorations: ImpactSearchBudget,
  ) {}

  /**
   * Processes the new findings. Call it after each event; one search covers all violations of that
   * event.
   */
  update(): void {
    const { findings, resolutions } = this.checker;
    if (findings.length === this.processedCount) return;
    const newFindings = findings
      .slice(this.processedCount)
      .filter((finding) => !resolutions.has(finding));
    this.processedCount = findings.length;
    const safetyFindings = newFindings.filter(isSafetyFinding);
    if (safetyFindings[0] !== undefined && this.needsSearch(safetyFindings))
      this.recordIfWorse(safetyFindings[0], this.search(safetyFindings[0]));
    const amnesiaFinding = newFindings.find((finding) => this.followsRestartWithoutState(finding));
    if (amnesiaFinding !== undefined) this.recordIfWorse(amnesiaFinding, AMNESIA_IMPACT);
  }

  private needsSearch(safetyFindings: readonly Finding[]): boolean {
    if (this.worst === undefined) return true;
    const isCounterexample = safetyFindings.some(({ severity }) => severity === 'consensus');
    return !isCounterexample && this.worst.consequence.kind !== 'disagreement';
  }

  private recordIfWorse(finding: Finding, consequence: Consequence): void {
    if (
      this.worst === undefined ||
      IMPACT_SEVERITY[consequence.kind] > IMPACT_SEVERITY[this.worst.consequence.kind]
    )
      this.worst = { finding, consequence };
  }

  private search(finding: Finding): Consequence {
    if (this.explorations.left-- <= 0) {
      const reason =
        this.worst === undefined
          ? 'it was not explored, as other wrong lines go first'
          : `only the first ${DEFAULT_MAX_IMPACT_SEARCHES} wrong lines are explored`;
      return { kind: 'unknown', reason };
    }
    const consequence = this.searchFrom(this.checker);
    const isProven = consequence.kind !== 'disagreement' || finding.severity === 'consensus';
    if (isProven || !this.wasUnsafeBefore(finding)) return consequence;
    return {
      kind: 'unknown',
      reason:
        'earlier events are missing, and the counterexample that was found depends on their absence',
    };
  }

  /**
   * Returns true if a counterexample already existed before the finding. Unresolved findings leave
   * a state that no correct run reaches, which may be unsafe by itself.
   */
  private wasUnsafeBefore({ line }: Finding): boolean {
    const { compiled, resolutions } = this.checker;
    if (
      ![...resolutions.keys()].some(
        (earlierFinding) => isSafetyFinding(earlierFinding) && earlierFinding.line < line,
      )
    )
      return false;
    const priorChecker = createCheckerContext(compiled);
    for (const traced of compiled.trace.events)
      if (traced.line < line) checkEvent(priorChecker, traced.event, traced.line);
    return this.searchFrom(priorChecker).kind === 'disagreement';
  }

  private searchFrom(checker: CheckerContext<CompiledTrace>): Consequence {
    const { state } = checker;
    const chosenOrDecided = [...state.chosen, ...state.decided];
    return searchImpact(checker.compiled, {
      cluster: state.cluster,
      decided: chosenOrDecided,
      begunAgain: state.reopenedBallots,
      // A value that is already chosen violates validity without any search.
      madeUp: unrequestedValues(checker).filter((value) => !chosenOrDecided.includes(value)),
      limits: this.explorations,
    });
  }

  /** True if an acceptor falls below its promise after a restart that does not log the recovered promise. */
  private followsRestartWithoutState({
    rule,
    at,
    line,
    because: [promiseLine = 0],
  }: Finding): boolean {
    const { header, events } = this.checker.compiled.trace;
    if (!BELOW_PROMISE_RULES.has(rule) || header.durable === 'none') return false;
    const crashesAndRestarts = events.filter(
      (traced) =>
        traced.line > promiseLine &&
        traced.line < line &&
        traced.event.at === at &&
        (traced.event.kind === 'restart' || traced.event.kind === 'crash'),
    );
    const lastEvent = crashesAndRestarts.at(-1)?.event;
    return lastEvent !== undefined && !('promised' in lastEvent);
  }
}
