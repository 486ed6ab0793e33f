/** A solver of SMT-LIB texts, wherever it runs. */
export type Answer = 'sat' | 'unsat' | 'unknown';

export interface Solved {
  readonly answer: Answer;
  /** Why it is unknown. */
  readonly reason?: string;
  /** Of a text without sorts that is satisfiable: the propositions that are true. */
  readonly truths: ReadonlySet<string>;
}

export interface Solver {
  readonly name: string;
  /** The answer for the declarations and assertions in the text, in a context of its own. Throws if it cannot read all of them. */
  readonly solve: (text: string, milliseconds: number) => Promise<Solved>;
  readonly close: () => void;
}

/** How many assertions a text of ours has: one a line. */
export const assertionsIn = (text: string): number =>
  text.split('\n').filter((line) => line.startsWith('(assert ')).length;
