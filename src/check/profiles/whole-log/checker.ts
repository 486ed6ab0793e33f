/** Checks the events of a whole-log trace as they arrive, without keeping them. */

import { wholeLogAttributesOf } from '../../../../model/rules/whole-log-attributes.js';
import type { Trace } from '../../../trace/trace.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import { AMNESIA_IMPACT } from '../../diagnosis/amnesia.js';
import { IMPACT_SEVERITY } from '../../diagnosis/impact-search.js';
import { isFlexibleRun } from '../../diagnosis/used-quorums.js';
import { PassedOverLines } from '../../evidence/passed-over.js';
import { type Finding, firstOfEachRule, worstFailureOf } from '../../rules/finding.js';
import { findHeaderViolation } from '../../rules/header.js';
import { type Analysis, isExcused, withProbableCause } from '../../types/analysis.js';
import type { CheckContext } from '../../types/profile.js';
import {
  type ImpactSearchBudget,
  type WholeLogImpact,
  createImpactBudget,
} from '../../types/result.js';
import type { Boundary } from './boundary.js';
import { checkWholeLogEvent } from './check-event.js';
import { linesOfSupport } from './cited-lines.js';
import { DecidedIndices } from './decided-indices.js';
import type { WholeLogFinding } from './finding.js';
import { findImpactAt } from './impact.js';
import { withMinimalCauses } from './minimal-causes.js';
import { ServiceChecker } from './service/service-checker.js';
import { WholeLogCheckerState } from './state.js';

interface FindingImpact {
  readonly finding: WholeLogFinding;
  readonly safetyImpact: WholeLogImpact;
}

const IMPACT_WITH_UNKNOWN_LOGS: WholeLogImpact = {
  kind: 'unknown',
  reason: "earlier events may be missing, so the nodes' replicated logs cannot be reconstructed",
};

export class WholeLogChecker {
  eventCount = 0;
  private readonly passedOver = new PassedOverLines();
  readonly checkerState: WholeLogCheckerState;
  readonly boundary: Boundary;
  private readonly service: ServiceChecker;
  private readonly decidedIndices: DecidedIndices;
  private readonly impactBudget: ImpactSearchBudget;
  private readonly impacts: FindingImpact[] = [];
  private readonly headerViolation: Omit<Finding, 'line'> | undefined;
  private readonly headerImpact: WholeLogImpact | undefined;
  private assessedFindingCount = 0;
  private hasHarmfulRepeat = false;
  /** For nodes that restarted without logging their recovered promise: the ballot that they had promised. */
  private readonly unreportedRestarts = new Map<string, number>();
  private longestLogLength = 0;

  /** `lastLines` gives each node's last line, if the full trace is known in advance. */
  constructor(
    private readonly context: CheckContext,
    lastLines?: ReadonlyMap<string, number>,
  ) {
    const { header, blindSpots, options } = context;
    const checkerState = (this.checkerState = new WholeLogCheckerState(
      header,
      blindSpots,
      lastLines,
    ));
    this.impactBudget = options.explorations ?? createImpactBudget(options.limits);
    const { quorums, names } = checkerState.symbols;
    this.headerViolation = findHeaderViolation({ header, quorums, names });
    // The search adds nodes to the state that it starts from, so it gets one of its own.
    if (this.headerViolation !== undefined)
      this.headerImpact = findImpactAt(
        new WholeLogCheckerState(header),
        undefined,
        this.impactBudget,
        options.limits,
      );
    this.boundary = checkerState.boundary;
    this.decidedIndices = new DecidedIndices(context);
    this.service = new ServiceChecker(checkerState, { blindSpots, limits: options.limits });
  }

  /**
   * Checks an event, and returns true if it may have introduced a violation. It also returns true
   * for the first event of each kind, because some earlier findings count only once that kind is
   * known to be logged.
   */
  feed(event: TraceEvent, line: number): boolean {
    const { checkerState } = this;
    const { exceptionUses } = checkerState.exceptions;
    const earlierUseCount = exceptionUses.count;
    exceptionUses.beginEvent(event, line);
    this.eventCount++;
    if (event.kind === 'nack') this.passedOver.add('no-rule', { event, line });
    const mayConfirm =
      checkerState.findings.length > 0 &&
      (checkerState.classifier.confirmFinding(event) || !checkerState.seenKinds.has(event.kind));
    if (this.context.blindSpots.mayLackEvents) this.boundary.record(event);
    checkWholeLogEvent(checkerState, event, line);
    const mayViolateService = this.service.feed(event, line);
    const lowersDecidedIndex = this.decidedIndices.feed(event, line);
    checkerState.doubts.afterEvent(event);
    if (this.context.blindSpots.mayLackEvents) checkerState.denials.record(event);
    if ('upto' in event)
      this.longestLogLength = Math.max(this.longestLogLength, Number(event.upto));
    if (event.kind === 'restart' && event.promised !== undefined)
      this.unreportedRestarts.delete(event.at);
    else if (event.kind === 'restart')
      this.unreportedRestarts.set(event.at, checkerState.node(event.at).promisedBallot);
    const finding = checkerState.findings[this.assessedFindingCount];
    const revealsHeader =
      this.headerViolation !== undefined && checkerState.membership.usesHeaderQuorums;
    if (finding === undefined)
      return (
        this.assessRepeat(event, line) ||
        mayConfirm ||
        exceptionUses.count > earlierUseCount ||
        mayViolateService ||
        lowersDecidedIndex ||
        revealsHeader
      );
    this.assessedFindingCount = checkerState.findings.length;
    if (finding.severity !== 'consensus')
      this.impacts.push({ finding, safetyImpact: this.impactOf(finding, event) });
    return true;
  }

  /**
   * A violation that was harmless many times may do harm the next time. Stores the first such
   * repeat, and returns true for it.
   */
  private assessRepeat(event: TraceEvent, line: number): boolean {
    const { findings, lastRepeat: finding } = this.checkerState;
    if (this.hasHarmfulRepeat || finding?.line !== line) return false;
    const safetyImpact = this.impactOf(finding, event);
    if (safetyImpact.kind === 'none') return false;
    this.hasHarmfulRepeat = true;
    findings.push(finding);
    this.assessedFindingCount = findings.length;
    this.impacts.push({ finding, safetyImpact });
    return true;
  }

  private impactOf({ rule }: WholeLogFinding, event: TraceEvent): WholeLogImpact {
    // One counterexample suffices. If its finding is dropped at the end, because an event kind is
    // never logged or events may be missing, the later findings must not count as harmless.
    if (this.impacts.some(({ safetyImpact }) => safetyImpact.kind === 'disagreement'))
      return IMPACT_WITH_UNKNOWN_LOGS;
    if (this.checkerState.doubts.exist) return IMPACT_WITH_UNKNOWN_LOGS;
    const { findings, membership } = this.checkerState;
    if (!membership.mayChange && isFlexibleRun(findings.map(({ shortQuorum }) => shortQuorum)))
      return { kind: 'none' };
    const safetyImpact = findImpactAt(
      this.checkerState,
      event,
      this.impactBudget,
      this.context.options.limits,
    );
    const mayHaveForgotten =
      wholeLogAttributesOf(rule).breaksPromise === true &&
      this.unreportedRestarts.get(event.at) === this.checkerState.node(event.at).promisedBallot;
    return safetyImpact.kind === 'none' && mayHaveForgotten ? AMNESIA_IMPACT : safetyImpact;
  }

  /**
   * Returns the analysis of the events so far. `trace` must contain every event up to line
   * `completeUpTo`; the lists of causes are minimized only for findings up to that line.
   */
  analyze(trace: Trace, completeUpTo = Infinity): Analysis {
    const { seenKinds, ruleCoverage: exercisedSoFar } = this.checkerState;
    const { definite, unresolved, dropped } = this.checkerState.classifier.finish();
    const headerImpacts = this.headerImpactsAt(trace.headerLine);
    const findings = [...headerImpacts.map(({ finding }) => finding), ...definite];
    const ruleCoverage = { ...exercisedSoFar };
    const uncheckedRules: readonly string[] = this.checkerState.membership.uncheckedRules;
    for (const rule of uncheckedRules) ruleCoverage[rule] ??= 0;
    for (const { rule, missingKinds } of findings)
      if (missingKinds.length > 0) ruleCoverage[rule]! += 1;
    const isAnyRuleExercised = Object.values(ruleCoverage).some(
      (exerciseCount) => exerciseCount > 0,
    );
    const notTested = Object.keys(ruleCoverage).filter((id) => ruleCoverage[id] === 0);
    const { exceptions } = this.checkerState;
    Object.assign(ruleCoverage, exceptions.exercised);
    const worstImpact = [...headerImpacts, ...this.impacts]
      .filter(({ finding }) => findings.includes(finding))
      .reduce<FindingImpact | undefined>(
        (worstSoFar, candidate) =>
          worstSoFar !== undefined &&
          IMPACT_SEVERITY[worstSoFar.safetyImpact.kind] >=
            IMPACT_SEVERITY[candidate.safetyImpact.kind]
            ? worstSoFar
            : candidate,
        undefined,
      );
    const consensusViolation = findings.find(({ severity }) => severity === 'consensus');
    // Later findings mostly follow from the first violation, so one of each rule is enough. Finding
    // the causes is slow, and is done only for those that a brief report shows in full.
    const firstOfRules = firstOfEachRule(findings);
    const failure = worstFailureOf(findings);
    const isHeadline = (finding: WholeLogFinding): boolean =>
      finding.line === findings[0]!.line ||
      finding === consensusViolation ||
      finding === failure ||
      finding === worstImpact?.finding;
    const reportedFindings = new Map<WholeLogFinding, Finding>(
      findings
        .filter((finding) => isHeadline(finding) || firstOfRules.includes(finding))
        .map((finding) => [
          finding,
          toPublicFinding(
            isHeadline(finding) && finding.line <= completeUpTo
              ? withCauses(trace, finding)
              : finding,
          ),
        ]),
    );
    const analysis: Analysis = {
      trace,
      events: this.eventCount,
      findings: [...reportedFindings.values()],
      first: reportedFindings.get(findings[0]!),
      impact: undefined,
      tested: isAnyRuleExercised,
      exercised: ruleCoverage,
      exceptionUses: exceptions.exceptionUses.list(),
      notTested,
      unresolved: unresolved.map((entry) => ({
        ...entry,
        finding: toPublicFinding(entry.finding),
      })),
      extent: this.extentOf(unresolved),
      gaps: [],
      quorumUses: definite.flatMap((finding) =>
        finding.shortQuorum === undefined ? [] : { ...finding.shortQuorum, finding },
      ),
      passedOver: this.passedOver.list(),
      inferredKinds: ['promise', 'accept', 'accepted'].filter(
        (kind) => !seenKinds.has(kind) || !this.checkerState.symbols.isComplete(kind),
      ),
      rulesLackingEvents: Object.keys(ruleCoverage).flatMap((rule) => {
        const droppedFinding = dropped.find((finding) => finding.rule === rule);
        if (droppedFinding !== undefined) return { rule, kinds: droppedFinding.missingKinds };
        if (uncheckedRules.includes(rule)) return { rule, kinds: ['configure'] };
        if (!notTested.includes(rule)) return [];
        const { needs, trigger = '' } = wholeLogAttributesOf(rule);
        return needs !== null && seenKinds.has(trigger) && !seenKinds.has(needs)
          ? { rule, kinds: [needs] }
          : [];
      }),
      unexplained: new Map(),
      ...(worstImpact !== undefined && {
        wholeLogImpact: {
          finding: reportedFindings.get(worstImpact.finding)!,
          outcome: worstImpact.safetyImpact,
        },
      }),
    };
    // A healthy node with unlogged appends has many unresolved findings. A finding is a probable
    // cause only if nothing but a further, unlogged configuration could explain it.
    const probableCauses = analysis.unresolved.filter(
      ({ resolution }) => seenKinds.has('configure') && resolution.needs.join() === 'configure',
    );
    return this.decidedIndices.complete(
      withProbableCause(this.service.complete(analysis, this.context), probableCauses),
    );
  }

  /** Returns the header's violation, if any. Missing events cannot explain it. */
  private headerImpactsAt(line: number): FindingImpact[] {
    const { headerViolation, headerImpact: safetyImpact } = this;
    if (headerViolation === undefined || safetyImpact === undefined) return [];
    if (!this.checkerState.membership.usesHeaderQuorums) return [];
    return [{ finding: { line, ...headerViolation, missingKinds: [] }, safetyImpact }];
  }

  /** Returns how many log entries the trace covers, and how many of them precede the boundary. */
  private extentOf(unresolved: Analysis['unresolved']): NonNullable<Analysis['extent']> {
    if (!unresolved.some(isExcused)) return { excused: 0, total: this.longestLogLength };
    const { excusedCount, lastEntry } = this.boundary;
    const checkedCount = Math.max(0, this.longestLogLength - lastEntry);
    const excused = unresolved.some(({ resolution }) => resolution.excuse === 'early-slot')
      ? excusedCount
      : 0;
    return {
      excused,
      total: excused + checkedCount,
      ...(lastEntry > 0 && { since: lastEntry + 1 }),
    };
  }
}

function withCauses(trace: Trace, finding: WholeLogFinding): Finding {
  const because = linesOfSupport(trace, finding);
  return because === undefined ? withMinimalCauses(trace, finding) : { ...finding, because };
}

function toPublicFinding(finding: Finding): Finding {
  const {
    missingKinds: _,
    unchosenEntry: __,
    shortQuorum: ___,
    ...publicFinding
  } = finding as WholeLogFinding;
  return publicFinding;
}
