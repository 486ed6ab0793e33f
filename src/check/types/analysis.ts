/**
 * The outcome of a profile's analysis of a run. It has no verdict: only `decideVerdict` in
 * ../verdict.ts assigns one.
 */
import type { Resolution } from '../evidence/resolution.js';
import type { EvidenceGap } from '../evidence/types.js';
import type { Finding } from '../rules/finding.js';
import type { CheckResult } from './result.js';

/** The worst outcome of the definite violations; `harmless` if there are none. */
export type Impact = 'harmless' | 'unknown' | 'counterexample';

const IMPACTS_WORST_FIRST: readonly Impact[] = ['counterexample', 'unknown'];

export const worstImpact = (impacts: readonly Impact[]): Impact =>
  IMPACTS_WORST_FIRST.find((impact) => impacts.includes(impact)) ?? 'harmless';

/** Returns the impact that the outcome of a counterexample search stands for. */
export function impactOfSearch(outcome: 'none' | 'unknown' | 'disagreement' | undefined): Impact {
  if (outcome === 'disagreement') return 'counterexample';
  return outcome === 'unknown' ? 'unknown' : 'harmless';
}

/** A finding whose prerequisite may be in a blind spot. */
export interface UnresolvedFinding {
  readonly finding: Finding;
  readonly resolution: Resolution;
  /** The number of findings that this one stands for. */
  readonly count: number;
}

/** The result fields that `decideVerdict` derives from the blind spots. */
type DerivedField = 'verdict' | 'evidence' | 'lost' | 'unlogged' | 'missed' | 'since' | 'bySize';

export interface Analysis extends Omit<CheckResult, DerivedField> {
  readonly impact: Impact;
  readonly unresolved: readonly UnresolvedFinding[];
  /**
   * Counts the slots, register ballots or log entries: those that are excused because the trace
   * starts mid-run, and all of them.
   */
  readonly extent?: { readonly excused: number; readonly total: number };
  /** Reasons for insufficient evidence, other than unresolved findings and missing lines. */
  readonly gaps: readonly EvidenceGap[];
  /**
   * The event kinds that were inferred. Defaults to the protocol kinds that the header does not
   * declare complete.
   */
  readonly inferredKinds?: readonly string[];
}

export const isExcused = ({ resolution }: UnresolvedFinding): boolean =>
  resolution.excuse !== undefined;

/** Returns true if the analysis has no violation and no evidence gap that prevents a pass. */
export const isClean = ({ first, impact, gaps, unresolved }: Analysis): boolean =>
  first === undefined && impact === 'harmless' && gaps.length === 0 && unresolved.every(isExcused);
