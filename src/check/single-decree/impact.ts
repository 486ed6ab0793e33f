/**
 * For each definite violation in one consensus instance, searches for a continuation of the run
 * that violates agreement or validity.
 */

import { hasTrait } from '../../../model/rules/attributes.js';
import type { Value, Vote } from '../../../model/types.js';
import type { TracedEvent } from '../../trace/trace.js';
import { AMNESIA_IMPACT } from '../diagnosis/amnesia.js';
import type { ClassifyingContext } from '../diagnosis/classify.js';
import { findExplanation } from '../diagnosis/explain/find-explanation.js';
import { continueWitness } from '../diagnosis/explain/witness.js';
import { type Consequence, searchImpact, IMPACT_SEVERITY } from '../diagnosis/impact-search.js';
import { isFlexibleRun } from '../diagnosis/used-quorums.js';
import { type Limits, limitOf } from '../evidence/limits.js';
import { checkEvent } from '../rules/check-event.js';
import type { CompiledTrace } from '../rules/compile.js';
import { type CheckerContext, createCheckerContext } from '../rules/context.js';
import { type Finding, isSafetyFinding } from '../rules/finding.js';
import { isReplyWithoutValue, unrequestedValues } from '../rules/learner.js';
import type { ImpactSearchBudget } from '../types/result.js';

/**
 * The searches that found no counterexample, by their cause. The slots of a trace share them along
 * with their budget, so that repeats do not use it up.
 */
const harmlessCauses = new WeakMap<ImpactSearchBudget, Map<string, Consequence>>();

const FLEXIBLE_RUN = 'the acceptors that answered intersect every declared quorum';

const DEPENDS_ON_MISSING_EVENTS: Consequence = {
  kind: 'unknown',
  reason:
    'earlier events are missing, and the counterexample that was found depends on their absence',
};

export class ImpactSearch {
  /** The violation with the worst impact so far. The earliest one wins a tie. */
  worstViolation: { readonly finding: Finding; readonly outcome: Consequence } | undefined;
  private processedFindingCount = 0;
  /** The line of the latest event, if its proposal may rest on a remembered proposal. */
  private adoptionLine: number | undefined;

  constructor(
    private readonly checker: ClassifyingContext,
    private readonly searchBudget: ImpactSearchBudget,
    private readonly limits?: Limits,
    private readonly maxSteps = limitOf(limits, 'unlogged-steps'),
  ) {}

  readonly onUnreportedValue = ({ value }: Vote, line: number): void => {
    if (!this.checker.state.chosen.includes(value)) this.adoptionLine = line;
  };

  /**
   * Processes the new findings. Call it after each event; one search covers all violations of that
   * event.
   */
  update(): void {
    const { findings, resolutions } = this.checker;
    if (this.adoptionLine !== undefined) this.searchAfterAdoption(this.adoptionLine);
    if (findings.length === this.processedFindingCount) return;
    const newFindings = findings
      .slice(this.processedFindingCount)
      .filter((finding) => !resolutions.has(finding));
    this.processedFindingCount = findings.length;
    const safetyFindings = newFindings.filter(isSafetyFinding);
    if (safetyFindings[0] !== undefined && this.needsSearch(safetyFindings))
      this.recordIfWorse(safetyFindings[0], this.search(safetyFindings[0]));
    const amnesiaFinding = newFindings.find((finding) => this.followsRestartWithoutState(finding));
    if (amnesiaFinding !== undefined) this.recordIfWorse(amnesiaFinding, AMNESIA_IMPACT);
  }

  /**
   * A wrong proposal is harmless if it comes too late to get votes, but only until a leader adopts
   * it from memory. The leaders of the search never do that, so the search must run again.
   */
  private searchAfterAdoption(line: number): void {
    this.adoptionLine = undefined;
    const { finding, outcome } = this.worstViolation!;
    const isViolation = this.checker.findings
      .slice(this.processedFindingCount)
      .some(isSafetyFinding);
    if (!isViolation && outcome.kind !== 'disagreement')
      this.recordIfWorse(finding, this.search({ ...finding, line }));
  }

  private needsSearch(safetyFindings: readonly Finding[]): boolean {
    if (safetyFindings.every((finding) => this.isEarlyReply(finding))) return false;
    if (this.worstViolation === undefined) return true;
    const isCounterexample = safetyFindings.some(({ severity }) => severity === 'consensus');
    return !isCounterexample && this.worstViolation.outcome.kind !== 'disagreement';
  }

  /** An early reply without a value changes no state, and is unsafe in itself; see ../clients. */
  private isEarlyReply({ rule, line }: Finding): boolean {
    const { events } = this.checker.symbols.trace;
    return (
      rule === 'decision-has-quorum' &&
      isReplyWithoutValue(events.find((entry) => entry.line === line)?.event)
    );
  }

  private recordIfWorse(finding: Finding, impactResult: Consequence): void {
    if (
      this.worstViolation === undefined ||
      IMPACT_SEVERITY[impactResult.kind] > IMPACT_SEVERITY[this.worstViolation.outcome.kind]
    )
      this.worstViolation = { finding, outcome: impactResult };
  }

  private search(finding: Finding): Consequence {
    const known = harmlessCauses.get(this.searchBudget) ?? new Map<string, Consequence>();
    const isSettled = known.size === 0 || this.worstViolation?.outcome.kind === 'unknown';
    if (isSettled && this.searchBudget.left <= 0) return this.searchWithinBudget(finding);
    const cause = this.describeCause();
    let impact = known.get(cause) ?? this.searchWithinBudget(finding);
    if (impact.kind === 'unknown' && cause === FLEXIBLE_RUN) {
      const { acceptors, ballots, values } = this.checker.symbols;
      impact = {
        kind: 'none',
        reason: cause,
        bounds: { acceptors: acceptors.length, ballots, values },
      };
    }
    if (impact.kind === 'none') harmlessCauses.set(this.searchBudget, known.set(cause, impact));
    return impact;
  }

  /** Equal causes have the same impact. An equal rule is not enough, because the state matters. */
  private describeCause(): string {
    const { findings, shortQuorums, state, symbols } = this.checker;
    const unrequested = unrequestedValues(this.checker);
    const violations = findings.filter(isSafetyFinding).map((finding) => shortQuorums.get(finding));
    if (unrequested.length === 0 && isFlexibleRun(violations)) return FLEXIBLE_RUN;
    return JSON.stringify([
      symbols.quorums,
      Array.from({ length: symbols.ballots }, (_, index) => symbols.tokenOf(index + 1)),
      state.cluster,
      state.chosenOrDecided,
      unrequested,
    ]);
  }

  private searchWithinBudget(finding: Finding): Consequence {
    // In a large cluster, more acceptors repeat the same violation, and each search is cheaper.
    const acceptorCount = this.checker.symbols.acceptors.length;
    const searchesPerUnit = acceptorCount > 8 ? 4 : acceptorCount > 5 ? 2 : 1;
    const isSpent = this.searchBudget.left <= 0;
    this.searchBudget.left -= 1 / searchesPerUnit;
    if (isSpent) {
      const reason =
        this.worstViolation === undefined
          ? 'other violations used up the allowed number of counterexample searches'
          : 'the counterexample search covers only the first ' +
            `${limitOf(this.limits, 'impact-searches') * searchesPerUnit} violations`;
      return { kind: 'unknown', reason, limit: 'impact-searches' };
    }
    const impactResult = this.searchFrom(this.checker);
    const isProven = finding.severity === 'consensus' || finding.rule === 'quorums-intersect';
    if (impactResult.kind !== 'disagreement' || isProven) return impactResult;
    if (this.mayLackProposalOf(finding)) return DEPENDS_ON_MISSING_EVENTS;
    const followsUnresolved = [...this.checker.resolutions.keys()].some(
      (earlierFinding) => isSafetyFinding(earlierFinding) && earlierFinding.line < finding.line,
    );
    if (followsUnresolved)
      return this.wasUnsafeBefore(finding) ? DEPENDS_ON_MISSING_EVENTS : impactResult;
    const { isComplete, fast } = this.checker.symbols;
    if ((isComplete('promise') && isComplete('accepted')) || fast !== undefined)
      return impactResult;
    // A run that explains the events may violate `ballot-owned`, so it can include such a line.
    const firstViolation = this.checker.findings.find(
      (each) => isSafetyFinding(each) && each.rule !== 'ballot-owned',
    );
    return firstViolation !== undefined && !this.wasUnsafeBefore(finding)
      ? impactResult
      : this.searchWithUnloggedEvents(finding, firstViolation?.line ?? Infinity);
  }

  /**
   * The checker's state lacks the unlogged promises and votes that proposals and decisions imply, so
   * no run was in it. This search starts from a run that explains the events before `endLine`.
   */
  private searchWithUnloggedEvents({ line }: Finding, endLine: number): Consequence {
    const { symbols } = this.checker;
    const events = symbols.trace.events.filter((each) => each.line <= line);
    const explained = events.filter((each) => each.line < endLine);
    if (explained.length > limitOf(this.limits, 'unlogged-events'))
      return DEPENDS_ON_MISSING_EVENTS;
    const outcome = findExplanation(symbols, explained, { left: this.maxSteps });
    if (outcome.kind !== 'explained') return DEPENDS_ON_MISSING_EVENTS;
    const searchAfter = (laterEvents: readonly TracedEvent[], values: Value[]): Consequence => {
      const run = continueWitness(outcome.witness, laterEvents);
      return this.searchFrom(run, run.state.decided, values.map(run.symbols.valueOf));
    };
    const rest = events.slice(explained.length);
    const impact = searchAfter(rest, unrequestedValues(this.checker));
    if (rest.length === 0) return impact;
    // The events after the first violation may imply further unlogged ones.
    const isCausedByViolation =
      impact.kind === 'disagreement' &&
      (rest.length === 1 || searchAfter(rest.slice(0, -1), []).kind !== 'disagreement');
    return isCausedByViolation ? impact : DEPENDS_ON_MISSING_EVENTS;
  }

  /** A value whose proposal may be unlogged only seems to violate validity. */
  private mayLackProposalOf({ line }: Finding): boolean {
    const lacksProposal = [...this.checker.resolutions].some(
      ([finding, { needs }]) => finding.line === line && needs.includes('accept'),
    );
    return lacksProposal && unrequestedValues(this.checker).length > 0;
  }

  /**
   * Returns true if a disagreement was already reachable before this finding. Unlogged events
   * can leave the checker in a state that no correct run reaches, and that state may already be
   * unsafe.
   */
  private wasUnsafeBefore({ line, rule }: Finding): boolean {
    const { symbols } = this.checker;
    const priorChecker = createCheckerContext(symbols);
    for (const tracedEvent of symbols.trace.events)
      if (tracedEvent.line < line) checkEvent(priorChecker, tracedEvent.event, tracedEvent.line);
    // In per-node order, the nodes that learn of a premature decision may be merged before it.
    const decided = rule === 'decision-has-quorum' ? [] : priorChecker.state.decided;
    return this.searchFrom(priorChecker, decided).kind === 'disagreement';
  }

  private searchFrom(
    checker: CheckerContext<CompiledTrace>,
    decided = checker.state.decided,
    unrequested = unrequestedValues(checker),
  ): Consequence {
    const { state } = checker;
    const chosenOrDecidedValues = [...state.chosen, ...decided];
    return searchImpact(checker.symbols, {
      cluster: state.cluster,
      decided: chosenOrDecidedValues,
      // An unrequested value that is already chosen violates validity without any search, so it is
      // left out.
      unrequestedValues: unrequested.filter((value) => !chosenOrDecidedValues.includes(value)),
      limits: { ...this.searchBudget, limits: this.limits },
    });
  }

  /**
   * Returns true if the acceptor may have forgotten a promise in a restart. That is the case if it
   * acted in a lower ballot than it had promised, after a crash or restart that did not log its
   * recovered state.
   */
  private followsRestartWithoutState({
    rule,
    at,
    line,
    because: [promiseLine = 0],
  }: Finding): boolean {
    const { header, events } = this.checker.symbols.trace;
    if (!hasTrait(rule, 'below-promise') || header.durable === 'none') return false;
    const crashesAndRestarts = events.filter(
      (tracedEvent) =>
        tracedEvent.line > promiseLine &&
        tracedEvent.line < line &&
        tracedEvent.event.at === at &&
        (tracedEvent.event.kind === 'restart' || tracedEvent.event.kind === 'crash'),
    );
    const lastEvent = crashesAndRestarts.at(-1)?.event;
    return lastEvent !== undefined && !('promised' in lastEvent);
  }
}
