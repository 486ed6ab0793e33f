/**
 * The outcome of a profile's analysis of a run. It has no verdict: only `decideVerdict` in
 * ../verdict.ts assigns one.
 */

import type { Trace } from '../../trace/trace.js';
import type { Consequence } from '../diagnosis/impact-search.js';
import type { BlindSpots } from '../evidence/blind-spots.js';
import type { Resolution } from '../evidence/resolution.js';
import type { EvidenceGap, PassedOver } from '../evidence/types.js';
import type { MergedTrace } from '../ordering/linearize.js';
import type { ExceptionUse } from '../rules/exception-uses.js';
import { type Finding, isSafetyFailure, isSafetyFinding } from '../rules/finding.js';
import type { QuorumUse } from '../rules/short-quorum.js';
import type { ClockSkew, Explanation, SlotCounts, WholeLogImpact } from './result.js';

/** An apparent violation that may be explained by an event missing from the trace. */
export interface UnresolvedFinding {
  readonly finding: Finding;
  readonly resolution: Resolution;
  /** The number of equivalent findings that this entry represents, including itself. */
  readonly count: number;
}

/** A violation, and the outcome of the search for its safety impact. */
interface Impact<Outcome> {
  readonly finding: Finding;
  readonly outcome: Outcome;
}

/** `CheckResult` documents the fields that have the same name there. */
export interface Analysis {
  readonly trace: Trace;
  readonly events: number;
  readonly findings: readonly Finding[];
  readonly first: Finding | undefined;
  /** The worst safety impact among the findings. It takes precedence over `wholeLogImpact`. */
  readonly impact: Impact<Consequence> | undefined;
  /** The worst safety impact that a search of the whole-log model found. */
  readonly wholeLogImpact?: Impact<WholeLogImpact>;
  readonly tested: boolean;
  readonly exercised: Readonly<Record<string, number>>;
  /** The events behind the exceptions in `exercised` that the header does not list. */
  readonly exceptionUses?: readonly ExceptionUse[] | undefined;
  readonly notTested: readonly string[];
  /** The rules that could be tested in full if the listed event kinds were logged completely. */
  readonly rulesLackingEvents: readonly {
    readonly rule: string;
    readonly kinds: readonly string[];
  }[];
  /** Fast Paxos only: the event kinds that are not complete, so that only decisions were checked. */
  readonly incompleteKinds?: readonly string[];
  /** How many events omit fields, and whether some ballot's value is never logged. */
  readonly omittedFields?: { readonly events: number; readonly hasUnknownValues: boolean };
  /** True if the linearizability check ran out of budget. */
  readonly isClientBudgetSpent?: true;
  /** True if a single-decree trace changes its decided value as a register may. */
  readonly isValidAsRegister?: true;
  readonly register?: true;
  readonly update?: string;
  readonly clocks?: ClockSkew;
  readonly unexplained: MergedTrace['unexplained'];
  readonly explanation?: Explanation;
  readonly log?: SlotCounts;
  readonly slots?: ReadonlyMap<number, Trace>;
  readonly unresolved: readonly UnresolvedFinding[];
  /**
   * The number of slots, register ballots or log entries that the trace covers (`total`), and how
   * many of those are exempt from checking because the trace starts mid-run (`excused`).
   */
  readonly extent?: {
    readonly excused: number;
    readonly total: number;
    /** The first entry that is checked in full, if the profile finds its own boundary. */
    readonly since?: number;
  };
  /**
   * The reasons why the trace is insufficient evidence for a pass. Missing lines and the apparent
   * violations in `unresolved` are further reasons, and are not listed here.
   */
  readonly gaps: readonly EvidenceGap[];
  /**
   * The event kinds whose unlogged events the checker inferred. By default, these are `promise`,
   * `accept` and `accepted`, except for any that the header declares to be logged completely.
   */
  readonly inferredKinds?: readonly string[];
  /** The lines whose value is taken to come from an unlogged proposal that a leader remembers. */
  readonly adoptionLines?: readonly number[];
  readonly passedOver?: readonly PassedOver[];
  readonly quorumUses?: readonly QuorumUse[] | undefined;
}

/**
 * Returns the worst safety impact of the definite violations, or `harmless` if there are none. The
 * impact is never stored, so it cannot disagree with the findings and the search that a report shows.
 */
export function impactOf({
  findings,
  impact,
  wholeLogImpact,
}: Analysis): 'harmless' | 'unknown' | 'counterexample' {
  const searchOutcome = (impact ?? wholeLogImpact)?.outcome.kind;
  if (searchOutcome === 'disagreement' || findings.some(isSafetyFailure)) return 'counterexample';
  return searchOutcome === 'unknown' ? 'unknown' : 'harmless';
}

export const hasCounterexample = (analysis: Analysis): boolean =>
  impactOf(analysis) === 'counterexample';

export const isExcused = ({ resolution }: UnresolvedFinding): boolean =>
  resolution.excuse !== undefined;

/** Also true for a finding in the trace's tail, which only the verdict can excuse. */
export const mayBeExcused = (entry: UnresolvedFinding): boolean =>
  isExcused(entry) || entry.resolution.coveredUpto !== undefined;

/**
 * Returns true if the analysis found no violation, and the trace is sufficient evidence for a pass.
 */
export const isClean = ({ first, gaps, unresolved }: Analysis): boolean =>
  first === undefined && gaps.length === 0 && unresolved.every(isExcused);

const DECISION_RULES = ['decision-has-quorum', 'applied-is-decided'];

/**
 * Returns the safety violation that a report leads with: the first one that the trace shows. A line
 * that only a later line refutes counts from that later line, whose node may be the faulty one.
 *
 * A violation that rests on an assumption gives way to a definite one, unless that may only be its
 * consequence at a correct node: a safety failure, or a decision in the same slot.
 */
export function leadingViolationOf(
  findings: readonly Finding[],
  spots: Pick<BlindSpots, 'assumesRunStart'>,
): Finding | undefined {
  const lastLineOf = ({ line, because }: Finding): number => Math.max(line, because.at(-1) ?? 0);
  const violations = findings.filter(isSafetyFinding).sort((a, b) => lastLineOf(a) - lastLineOf(b));
  const isAssumed = ({ unresolved, at }: Finding): boolean =>
    unresolved === true || (at !== undefined && spots.assumesRunStart(at));
  const mayBeConsequence = ({ severity, rule, slot }: Finding, index: number): boolean =>
    index > 0 &&
    (severity === 'consensus' ||
      (DECISION_RULES.includes(rule) &&
        violations.findIndex((other) => other.slot === slot) < index));
  return (
    violations.find((finding, index) => !isAssumed(finding) && !mayBeConsequence(finding, index)) ??
    violations[0]
  );
}

/**
 * If the analysis has a counterexample, reports its probable cause: the first of the `candidates`
 * that precedes the violation, and could not be confirmed because events may be unlogged.
 */
export function withProbableCause(analysis: Analysis, candidates = analysis.unresolved): Analysis {
  const { first } = analysis;
  if (!hasCounterexample(analysis) || first === undefined) return analysis;
  const unresolvedCause = candidates.find(
    ({ finding, resolution }) =>
      resolution.excuse === undefined && isSafetyFinding(finding) && finding.line <= first.line,
  );
  if (unresolvedCause === undefined) return analysis;
  const probableCause = { ...unresolvedCause.finding, unresolved: true as const };
  const findings = [probableCause, ...analysis.findings].sort((a, b) => a.line - b.line);
  return { ...analysis, findings, first: probableCause };
}
