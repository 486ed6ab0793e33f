/**
 * The checker state of a whole-log trace at the current line, with the findings so far.
 * acceptors.ts, leaders.ts and learners.ts check each event against it and then apply the event,
 * valid or not.
 */

import { type Guard, allows, blockedBy } from '../../../../model/guard.js';
import { type RuleId, ruleNamed } from '../../../../model/rules/rules.js';
import { WHOLE_LOG_RULES } from '../../../../model/rules/whole-log-rules.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import type { ExerciseCounts } from '../../rules/context.js';
import { ExceptionUses } from '../../rules/exception-uses.js';
import { Boundary } from './boundary.js';
import { WholeLogClassifier } from './classify.js';
import { Doubts } from './doubts.js';
import type { ViolationDetails, WholeLogFinding } from './finding.js';
import { RunState } from './run-state.js';
import { Denials } from './stated/denials.js';
import { kindNeededBy } from './stated/needed-kind.js';

/**
 * The maximum number of findings that are stored. The first agreement violation, the first
 * finding of each cause and the first repeat that may do harm are stored even beyond this limit.
 */
const MAX_FINDINGS = 100;

export class WholeLogCheckerState extends RunState {
  readonly findings: WholeLogFinding[] = [];
  /** The latest finding that was left out of `findings`, because it repeats a cause. */
  lastRepeat: WholeLogFinding | undefined;
  readonly ruleCoverage: Record<string, number> = Object.fromEntries(
    [...WHOLE_LOG_RULES.map(({ id }) => id), 'restart-remembers', 'agreement'].map((id) => [id, 0]),
  );
  readonly exceptions = {
    exercised: {} as ExerciseCounts,
    exceptionUses: new ExceptionUses(this.blindSpots.header),
  };
  /**
   * The findings that follow from logged fields alone, so that no missing event can explain them.
   */
  readonly definiteFindings = new WeakSet<WholeLogFinding>();
  /**
   * True if missing events may explain the most recent finding. The checker then continues as if
   * those events had happened.
   */
  isLastFindingUnresolved = false;
  readonly boundary: Boundary = new Boundary(this, this.blindSpots);
  readonly doubts: Doubts = new Doubts(this, this.boundary);
  readonly denials: Denials = new Denials(this);
  readonly classifier: WholeLogClassifier = new WholeLogClassifier(this);

  /** Returns true for an entry up to the boundary of a trace that starts in mid-run. */
  isEarlyEntry(entry: number): boolean {
    return entry <= this.boundary.lastEntry && this.doubts.aboutStarts().length > 0;
  }

  /**
   * Checks one rule, counts it as exercised, and records a finding if it is violated. Returns true
   * if the rule holds.
   */
  checkRule<C>(
    guard: Guard<C>,
    context: C,
    event: TraceEvent,
    describeViolation: () => ViolationDetails,
  ): boolean {
    const [rule] = Object.keys(guard) as [string];
    const isSatisfied = allows(guard, context);
    if (isSatisfied) {
      this.countExercised(rule);
      return true;
    }
    const details = describeViolation();
    const {
      expected,
      got,
      because = [],
      isDefinite = false,
      severity = ruleNamed(rule).severity,
    } = details;
    const needs = kindNeededBy(rule, details.sources, this.symbols.header);
    const missingKinds = isDefinite || needs === null || this.seenKinds.has(needs) ? [] : [needs];
    this.countExercised(rule, missingKinds.length === 0 ? 1 : 0);
    const finding: WholeLogFinding = {
      line: this.line,
      rule,
      severity,
      at: event.at,
      blocked: blockedBy(guard, context, this.symbols.names),
      expected,
      got,
      because: [...new Set(because)].filter((line) => line > 0 && line < this.line),
      missingKinds,
      ...(details.shortQuorum && { shortQuorum: details.shortQuorum }),
      ...(details.unchosenEntry !== undefined && { unchosenEntry: details.unchosenEntry }),
    };
    if (isDefinite) this.definiteFindings.add(finding);
    this.isLastFindingUnresolved = !isDefinite && this.classifier.classify(finding, event, details);
    const isFirstDisagreement =
      severity === 'consensus' &&
      !this.findings.some(
        (earlier) =>
          earlier.severity === 'consensus' && (!isDefinite || this.definiteFindings.has(earlier)),
      );
    if (this.isLastFindingUnresolved) return false;
    if (this.findings.length < MAX_FINDINGS || isFirstDisagreement || this.hasNewCause(finding))
      this.findings.push(finding);
    else if (missingKinds.length === 0) this.lastRepeat = finding;
    return false;
  }

  private hasNewCause({ rule, shortQuorum }: WholeLogFinding): boolean {
    return !this.findings.some(
      (earlier) =>
        earlier.rule === rule &&
        earlier.shortQuorum?.acceptors === shortQuorum?.acceptors &&
        earlier.shortQuorum?.declared === shortQuorum?.declared &&
        earlier.shortQuorum?.isNeedless === shortQuorum?.isNeedless &&
        earlier.shortQuorum?.ignoresReport === shortQuorum?.ignoresReport,
    );
  }

  /**
   * Call it when logged fields alone prove a violation of the rule. Returns true if the violation
   * needs no finding, because the rule has one, which is now definite.
   */
  confirmReported(rule: RuleId): boolean {
    const ofRule = this.findings.filter((finding) => finding.rule === rule);
    if (ofRule.some((finding) => this.definiteFindings.has(finding))) return true;
    const current = ofRule.find(({ line }) => line === this.line);
    if (current !== undefined) this.definiteFindings.add(current);
    return current !== undefined;
  }

  /** A rule that needs optional events, such as `configure`, is listed only once it is checked. */
  private countExercised(rule: string, count = 1): void {
    this.ruleCoverage[rule] = (this.ruleCoverage[rule] ?? 0) + count;
  }
}
