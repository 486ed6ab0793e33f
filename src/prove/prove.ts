/**
 * Discharges the proof obligations of a system, and searches for a small counterexample to each
 * obligation that fails.
 */

import { type Counterexample, findCounterexample } from './counterexample.js';
import type { SolverAnswer, SolverResult, Solver } from './formula/solver.js';
import {
  type Obligation,
  obligationsOf,
  smtOf,
  sortNamesFor,
  undecidableSort,
} from './obligations.js';
import type { QuorumRule } from './system/invariant.js';
import type { System } from './system/system.js';

/**
 * Whether an obligation was proved, refuted, or left undecided. `unknown` never counts as proved.
 */
export type ObligationOutcome = 'holds' | 'fails' | 'unknown';

export interface ObligationResult {
  readonly obligation: Obligation;
  readonly answer: SolverAnswer;
  readonly outcome: ObligationOutcome;
  readonly elapsedMs: number;
  readonly reason?: string;
  /**
   * For a failed proof obligation, a counterexample in a small cluster, or null if none was found
   * within the search bounds.
   */
  readonly counterexample?: Counterexample | null;
}

export interface Proof {
  readonly system: System;
  readonly rule: QuorumRule;
  readonly solver: string;
  readonly results: readonly ObligationResult[];
  /**
   * The overall result of the proof. It is `inconclusive` if the solver left an obligation
   * undecided. It is also `inconclusive` if every obligation holds but the formulas cover only some
   * of the protocol variant's steps.
   */
  readonly verdict: 'proved' | 'fails' | 'inconclusive';
}

export interface ProveOptions {
  /** The solver timeout for each obligation. */
  readonly timeoutMs?: number;
  readonly now?: () => number;
  readonly onResult?: (result: ObligationResult, doneCount: number, totalCount: number) => void;
  /**
   * The maximum number of failed obligations to find counterexamples for; unlimited by default.
   * Unless this limit is 0, the prover always searches for a counterexample to an obligation that
   * the solver left undecided.
   */
  readonly maxCounterexamples?: number;
}

const DEFAULT_TIMEOUT_MS = 20_000;

/**
 * Checks all proof obligations of the system under the given quorum assumption. Throws if an
 * obligation is outside the decidable fragment of first-order logic.
 */
export async function prove(
  system: System,
  rule: QuorumRule,
  solver: Solver,
  options: ProveOptions = {},
): Promise<Proof> {
  const obligations = obligationsOf(system);
  const results: ObligationResult[] = [];
  let counterexamplesLeft = options.maxCounterexamples ?? Infinity;
  for (const obligation of obligations) {
    const result = await checkObligation(
      system,
      obligation,
      rule,
      solver,
      options,
      counterexamplesLeft > 0,
    );
    if (result.counterexample) counterexamplesLeft--;
    results.push(result);
    options.onResult?.(result, results.length, obligations.length);
  }
  const outcomes = new Set(results.map(({ outcome }) => outcome));
  const verdict = outcomes.has('fails')
    ? 'fails'
    : outcomes.has('unknown') || system.partialModelNote !== undefined
      ? 'inconclusive'
      : 'proved';
  return { system, rule, solver: solver.name, results, verdict };
}

async function checkObligation(
  system: System,
  obligation: Obligation,
  rule: QuorumRule,
  solver: Solver,
  options: ProveOptions,
  wantsCounterexample: boolean,
): Promise<ObligationResult> {
  const { timeoutMs = DEFAULT_TIMEOUT_MS, now = () => performance.now() } = options;
  const names = sortNamesFor(rule, system);
  const cyclicSort = undecidableSort(obligation, names);
  if (cyclicSort !== null)
    throw new Error(
      `${system.id}: ${obligation.id} is not in the decidable fragment: ` +
        `Skolem functions lead from ${cyclicSort} to ${cyclicSort}`,
    );
  const startTime = now();
  const { answer, reason } = await solver.solve(smtOf(obligation, names), timeoutMs);
  const result = {
    obligation,
    answer,
    elapsedMs: now() - startTime,
    ...(reason !== undefined && { reason }),
  };
  if (obligation.kind === 'possible')
    return {
      ...result,
      outcome: answer === 'sat' ? 'holds' : answer === 'unsat' ? 'fails' : 'unknown',
    };
  if (answer === 'unsat') return { ...result, outcome: 'holds' };
  // A counterexample is a cluster state, so none can be shown for refinement obligations or for the
  // more abstract systems (Voting and Consensus).
  const hasStates = obligation.system === system && obligation.kind !== 'refinement';
  if (
    !hasStates ||
    (!wantsCounterexample && (answer === 'sat' || options.maxCounterexamples === 0))
  )
    return { ...result, outcome: answer === 'sat' ? 'fails' : 'unknown' };
  // A counterexample also refutes an obligation that the solver left undecided.
  const counterexample = await findCounterexample(system, obligation, rule, solver, timeoutMs);
  return {
    ...result,
    outcome: answer === 'sat' || counterexample !== null ? 'fails' : 'unknown',
    counterexample,
  };
}

/**
 * Wraps a solver with a cache, because the buggy protocol variants share most of their proof
 * obligations with the correct protocol.
 */
export function cachingSolver(solver: Solver): Solver {
  const cache = new Map<string, Promise<SolverResult>>();
  return {
    ...solver,
    solve: (text, timeoutMs) => {
      const key = text.replace(/^;.*\n/gm, '');
      const answer = cache.get(key) ?? solver.solve(text, timeoutMs);
      cache.set(key, answer);
      return answer;
    },
  };
}
