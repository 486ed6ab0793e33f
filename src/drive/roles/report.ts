/** What the suite of a leader or learner found, as stable JSON: format `paxcheck-drive`, version 1 (spec/driver-protocol.md). */
import type { Severity, Verdict } from '../../../model/rules/rules.js';
import type { HelloAnswer, TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import type { RoleName } from '../scenario/subject.js';

export interface RoleCase {
  readonly rule: string;
  /** Of a log: where it is broken. */
  readonly slot?: number;
  /** What the subject was given, in order. */
  readonly inputs: readonly string[];
  /** Everything that happened, the rest of the cluster and the subject's answers included. */
  readonly steps: readonly string[];
  readonly conjunct: string;
  readonly formula: string;
  readonly numbers: string;
  readonly expected: string;
  readonly got: string;
  /** The same as a paxos-trace, line by line: `paxcheck check` says the same of it. */
  readonly trace: readonly [TraceHeader, ...TraceEvent[]];
}

export interface RoleRule {
  readonly id: string;
  readonly severity: Severity;
  readonly result: 'kept' | 'broken' | 'not tested';
  /** Answers that could have broken it. */
  readonly exercised: number;
  readonly broken: number;
}

export interface RoleReport {
  readonly format: 'paxcheck-drive';
  readonly version: 1;
  readonly role: RoleName;
  /** It was judged as the leader of a value that changes, as one that decides slot after slot, or with ballots in which clients propose. */
  readonly profile?: 'register' | 'multi' | 'fast';
  readonly implementation: HelloAnswer['implementation'];
  readonly verdict: Verdict;
  /** False: it never proposed anything (a leader), or decided anything (a learner). */
  readonly tested: boolean;
  readonly summary: string;
  /** Driven as one decision, its value changed after it was decided; as a register it is not unsafe. */
  readonly changes?: true;
  readonly symptom?: RoleCase;
  /** The shortest case that can cost agreement, if the symptom is another. */
  readonly proof?: RoleCase;
  readonly others: readonly RoleCase[];
  readonly consequence?: {
    readonly property: string;
    readonly because: string;
    readonly cluster: string;
    readonly actions: number;
    readonly run: readonly string[];
  };
  readonly deviations: readonly { readonly property: string; readonly because: string }[];
  readonly nondeterministic?: {
    readonly inputs: readonly string[];
    readonly first: readonly string[];
    readonly second: readonly string[];
  };
  readonly rules: readonly RoleRule[];
  readonly bounds: {
    readonly situations: readonly {
      readonly name: string;
      readonly acceptors: number;
      readonly reached: boolean;
      readonly length: number;
      readonly sequences: number;
      readonly states: number;
      readonly complete: boolean;
    }[];
    /** Sequences that were run from the start, and different ones with a known answer. */
    readonly sequences: number;
    readonly observed: number;
    readonly restarts: 'crash' | 'kill' | 'none';
    readonly seed: number;
  };
  readonly assumptions: readonly string[];
  readonly notChecked: readonly string[];
  readonly next: readonly string[];
}
