/**
 * The traces in traces/, generated, and always the same. Here is what each of them is: a log with what is expected of it, and why; the reason
 * must not be our own checker's output. Written by hand are those of rules (rule-entries.ts, and the examples beside it), made from the
 * model are those of mutants (mutant-entries.ts) and of all that a correct acceptor does (coverage-entries.ts). stored-node.ts reads
 * them as they are committed; busy-run.ts and log-run.ts make long logs, for tests.
 */
import type { Verdict } from '../../model/rules/rules.js';
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';

export interface CorpusEntry {
  readonly id: string;
  readonly about: string;
  readonly lines: readonly [TraceHeader, ...TraceEvent[]];
  readonly bounds: {
    readonly acceptors: number;
    readonly ballots: number;
    readonly values: number;
  };
  readonly expected: Verdict;
  /** The first wrong line (the header is line 1) and the rule that it breaks; absent if no line is wrong. */
  readonly wrong?: { readonly line: number; readonly rule: string };
}
