/** Compares the engine's result with TLC's for the same query. */

import type { TimingOrigin } from '../bench/machine.js';
import type { EngineOutcome } from './engine-query.js';
import type { TlcOutcome } from './tlc.js';

export interface Comparison {
  readonly name: string;
  /** Whether the results agree, or null if they could not be compared. */
  readonly agrees: boolean | null;
  /** The engine's result. */
  readonly ours?: EngineOutcome;
  readonly tlc?: TlcOutcome;
  /** The reason why the results were not compared. */
  readonly why?: string;
  /** Where and when TLC's result was measured. */
  readonly taken?: TimingOrigin;
}

/** The contents of spec/tla/results.json. */
export interface RecordedComparisons {
  readonly tlc: string;
  readonly seconds: number;
  readonly rows: readonly Comparison[];
  readonly graphs: readonly { readonly name: string; readonly same: boolean }[];
}

/**
 * Compares states and depth, or the violated invariant and counterexample length. Generated-state
 * totals are not compared, because the tools count steps differently.
 */
export function compareOutcomes(
  name: string,
  engineOutcome: EngineOutcome,
  tlc: TlcOutcome,
): Comparison {
  if (tlc.kind === 'not finished')
    return {
      name,
      agrees: null,
      ours: engineOutcome,
      tlc,
      why: `TLC did not finish in ${Math.round(tlc.seconds)} s`,
    };
  return { name, agrees: outcomesAgree(engineOutcome, tlc), ours: engineOutcome, tlc };
}

function outcomesAgree(engineOutcome: EngineOutcome, tlc: TlcOutcome): boolean {
  if (engineOutcome.kind === 'holds')
    return (
      tlc.kind === 'holds' &&
      tlc.distinct === engineOutcome.distinct &&
      tlc.depth === engineOutcome.depth
    );
  return (
    tlc.kind === 'broken' &&
    tlc.invariant === engineOutcome.invariant &&
    tlc.length === engineOutcome.length
  );
}

export function describeComparison({
  name,
  agrees,
  ours: engineOutcome,
  tlc,
  why: skipReason,
}: Comparison): string {
  if (agrees === null) return `${name}: not compared: ${skipReason ?? ''}`;
  return agrees
    ? `${name}: ${describeOutcome(engineOutcome!)}`
    : `${name}: DIFFERS: paxcheck: ${describeOutcome(engineOutcome!)}; TLC: ${describeOutcome(tlc!)}`;
}

function describeOutcome(outcome: EngineOutcome | TlcOutcome): string {
  switch (outcome.kind) {
    case 'holds':
      return `${outcome.distinct} states, depth ${outcome.depth}`;
    case 'broken':
      return `${outcome.invariant} is violated after ${outcome.length} steps`;
    case 'not finished':
      return 'not finished';
    case 'failed':
      return outcome.why;
  }
}
