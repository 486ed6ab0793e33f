/** An SMT solver's answer to `(check-sat)`. */
export type SolverAnswer = 'sat' | 'unsat' | 'unknown';

export interface SolverResult {
  readonly answer: SolverAnswer;
  /** The solver's reason for an `unknown` answer. */
  readonly reason?: string;
  /** For a satisfiable propositional problem, the propositions that are true in the model. */
  readonly truePropositions: ReadonlySet<string>;
}

export interface Solver {
  readonly name: string;
  /** Solves an SMT-LIB problem in a fresh context. Throws if any assertion cannot be parsed. */
  readonly solve: (text: string, timeoutMs: number) => Promise<SolverResult>;
  readonly close: () => void;
}

/** Counts the assertions in a generated problem, which has one per line. */
export const countAssertions = (text: string): number =>
  text.split('\n').filter((line) => line.startsWith('(assert ')).length;
