/** The runs that many whole-log examples begin with. */

import type { Verdict } from '../../../model/rules/rules.js';
import type { TraceHeader } from '../../trace/wire/wire.js';

export const nodesOf = (count: number): TraceHeader['nodes'] =>
  Array.from({ length: count }, (_, index) => ({
    id: `n${index + 1}`,
    roles: ['acceptor', 'leader', 'learner'],
  }));

/** Returns the promises of a candidate and its supporters. */
export const promises = (
  candidate: string,
  ballot: number,
  supporters: readonly string[],
): string[] => [candidate, ...supporters].map((node) => `${node} promise ${ballot} ${candidate}`);

/** Returns the election of a leader whose replicated log has `length` entries. */
export const election = (
  leader: string,
  ballot: number,
  supporters: readonly string[],
  length: number,
): string[] => [...promises(leader, ballot, supporters), `${leader} accept ${ballot} ${length}`];

/** Returns the votes of a leader and its followers, and the leader's conclusion. */
export const votes = (
  leader: string,
  ballot: number,
  followers: readonly string[],
  upto: number,
): string[] => [
  ...[leader, ...followers].map((node) => `${node} accepted ${ballot} ${upto}`),
  `${leader} chosen ${ballot} ${upto}`,
];

/** Returns the lines in which a leader appends entries up to `upto` and commits them. */
export const commit = (
  leader: string,
  ballot: number,
  followers: readonly string[],
  upto: number,
): string[] => [`${leader} accept ${ballot} ${upto}`, ...votes(leader, ballot, followers, upto)];

export const N1_ELECTED = election('n1', 1, ['n2'], 0);
/** Only the leader n1 has entry 1. */
export const ENTRY_APPENDED = [...N1_ELECTED, 'n1 accept 1 1', 'n1 accepted 1 1'];
/** Entry 1 is chosen by n1 and n2. */
export const ENTRY_CHOSEN = [...N1_ELECTED, ...commit('n1', 1, ['n2'], 1)];

/** Two traces with a common start: one keeps a rule, and the other violates it. */
export interface RulePair {
  readonly rule: string;
  /** Distinguishes a further pair for the same rule. */
  readonly variant?: string;
  readonly header?: Partial<TraceHeader>;
  readonly start: readonly string[];
  readonly kept: { readonly about: string; readonly lines: readonly string[] };
  readonly broken: {
    /** What happens, and why the verdict follows. */
    readonly about: string;
    /** Defaults to `unsafe`. */
    readonly verdict?: Verdict;
    readonly before?: readonly string[];
    readonly violation: string;
    readonly after?: readonly string[];
  };
}
