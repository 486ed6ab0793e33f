/**
 * Defines an entry of the corpus of example traces, which is generated deterministically into the
 * `traces` folder. Each entry has a trace, an expected result, and a justification of that result
 * that is independent of paxcheck's own output.
 *
 * The rule examples are handwritten (rule-entries.ts). The mutant counterexamples
 * (mutant-entries.ts, counterexample-entries.ts) and the correct runs (coverage-entries.ts,
 * walk-entries.ts) come from the models. testing/stored.nodejs.ts reads the committed files.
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
  readonly expectedVerdict: Verdict;
  /**
   * The first violating line (the header is line 1) and the rule it violates. Absent if there is no
   * violation.
   */
  readonly firstViolation?: { readonly line: number; readonly rule: string };
}
