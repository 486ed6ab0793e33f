/** Discharges the obligations of a system, and finds a small state for each that fails. */
import type { Counterexample } from './counterexample.js';
import { counterexampleTo } from './counterexample.js';
import type { Obligation } from './obligations.js';
import { obligationsOf, smtOf, sortNamesFor, undecidableSort } from './obligations.js';
import type { QuorumRule } from './system/invariant.js';
import type { Answer, Solved, Solver } from './formula/solver.js';
import type { System } from './system/system.js';

/** `holds`: shown. `fails`: there is a state that says no. `unknown` is never taken for the first. */
export type Outcome = 'holds' | 'fails' | 'unknown';

export interface Judged {
  readonly obligation: Obligation;
  readonly answer: Answer;
  readonly outcome: Outcome;
  readonly milliseconds: number;
  readonly reason?: string;
  /** Where it fails: a state of a small cluster, or null if none was found within the bounds that are tried. */
  readonly counterexample?: Counterexample | null;
}

export interface Proof {
  readonly system: System;
  readonly rule: QuorumRule;
  readonly solver: string;
  readonly judged: readonly Judged[];
  /** `inconclusive` also where everything holds of a system that leaves steps of its mutant out. */
  readonly verdict: 'proved' | 'fails' | 'inconclusive';
}

export interface ProveOptions {
  /** For one obligation. */
  readonly milliseconds?: number;
  readonly now?: () => number;
  readonly onJudged?: (judged: Judged, done: number, total: number) => void;
  /** States for so many of what fails, and for what would be unknown without one; default: for all. 0: for none. */
  readonly counterexamples?: number;
}

const DEFAULT_MILLISECONDS = 20_000;

/** Everything that must hold of the system, with quorums of that rule. Throws if an obligation is not in the decidable fragment. */
export async function prove(
  system: System,
  rule: QuorumRule,
  solver: Solver,
  options: ProveOptions = {},
): Promise<Proof> {
  const obligations = obligationsOf(system);
  const judged: Judged[] = [];
  let left = options.counterexamples ?? Infinity;
  for (const obligation of obligations) {
    const one = await judge(system, obligation, rule, solver, options, left > 0);
    if (one.counterexample) left--;
    judged.push(one);
    options.onJudged?.(one, judged.length, obligations.length);
  }
  const outcomes = new Set(judged.map(({ outcome }) => outcome));
  const verdict = outcomes.has('fails')
    ? 'fails'
    : outcomes.has('unknown') || system.partial !== undefined
      ? 'inconclusive'
      : 'proved';
  return { system, rule, solver: solver.name, judged, verdict };
}

async function judge(
  system: System,
  obligation: Obligation,
  rule: QuorumRule,
  solver: Solver,
  options: ProveOptions,
  wantsState: boolean,
): Promise<Judged> {
  const { milliseconds = DEFAULT_MILLISECONDS, now = () => performance.now() } = options;
  const names = sortNamesFor(rule, system);
  const cycle = undecidableSort(obligation, names);
  if (cycle !== null)
    throw new Error(
      `${system.id}: ${obligation.id} is not in the decidable fragment: Skolem functions lead from ${cycle} to ${cycle}`,
    );
  const started = now();
  const { answer, reason } = await solver.solve(smtOf(obligation, names), milliseconds);
  const result = {
    obligation,
    answer,
    milliseconds: now() - started,
    ...(reason !== undefined && { reason }),
  };
  if (obligation.kind === 'possible')
    return {
      ...result,
      outcome: answer === 'sat' ? 'holds' : answer === 'unsat' ? 'fails' : 'unknown',
    };
  if (answer === 'unsat') return { ...result, outcome: 'holds' };
  // The levels above have no clusters to show.
  const hasStates = obligation.system === system && obligation.kind !== 'refinement';
  if (!hasStates || (!wantsState && (answer === 'sat' || options.counterexamples === 0)))
    return { ...result, outcome: answer === 'sat' ? 'fails' : 'unknown' };
  // A state of a small cluster settles what was unknown, too.
  const counterexample = await counterexampleTo(system, obligation, rule, solver, milliseconds);
  return {
    ...result,
    outcome: answer === 'sat' || counterexample !== null ? 'fails' : 'unknown',
    counterexample,
  };
}

/** The same solver with a memory: mutants share most of their obligations with the reference. */
export function remembering(solver: Solver): Solver {
  const known = new Map<string, Promise<Solved>>();
  return {
    ...solver,
    solve: (text, milliseconds) => {
      const key = text.replace(/^;.*\n/gm, '');
      const answer = known.get(key) ?? solver.solve(text, milliseconds);
      known.set(key, answer);
      return answer;
    },
  };
}
