/** What a profile finds in a run. It has no verdict: only `decide` in ../verdict.ts gives one. */
import type { Resolution } from '../evidence/resolution.js';
import type { EvidenceGap } from '../evidence/types.js';
import type { Finding } from '../rules/finding.js';
import type { CheckResult } from './result.js';

/** The worst outcome of the definite violations; `harmless` if there are none. */
export type Impact = 'harmless' | 'unknown' | 'counterexample';

const WORST_FIRST: readonly Impact[] = ['counterexample', 'unknown'];

export const worstImpact = (impacts: readonly Impact[]): Impact =>
  WORST_FIRST.find((impact) => impacts.includes(impact)) ?? 'harmless';

/** Returns the impact that the outcome of a counterexample search stands for. */
export function impactOfSearch(outcome: 'none' | 'unknown' | 'disagreement' | undefined): Impact {
  if (outcome === 'disagreement') return 'counterexample';
  return outcome === 'unknown' ? 'unknown' : 'harmless';
}

/** A finding whose prerequisite may be in a blind spot. */
export interface Unresolved {
  readonly finding: Finding;
  readonly resolution: Resolution;
  /** The number of findings that this one stands for. */
  readonly count: number;
}

/** The fields of a result that `decide` derives from the blind spots. */
type DerivedField = 'verdict' | 'evidence' | 'lost' | 'unlogged' | 'missed' | 'since' | 'bySize';

export interface Analysis extends Omit<CheckResult, DerivedField> {
  readonly impact: Impact;
  readonly unresolved: readonly Unresolved[];
  /** The slots, register ballots or log entries: those that an open start excuses, and all of them. */
  readonly extent?: { readonly excused: number; readonly total: number };
  /** Reasons for insufficient evidence, other than unresolved findings and missing lines. */
  readonly gaps: readonly EvidenceGap[];
  /** The kinds of event that were inferred, if they are not simply those outside `complete`. */
  readonly inferredKinds?: readonly string[];
}

export const isExcused = ({ resolution }: Unresolved): boolean => resolution.excuse !== undefined;

/** True if nothing was violated, and nothing stands in the way of a pass. */
export const isClean = ({ first, impact, gaps, unresolved }: Analysis): boolean =>
  first === undefined && impact === 'harmless' && gaps.length === 0 && unresolved.every(isExcused);
