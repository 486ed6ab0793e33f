/** The fields that the reports of all roles share (format `paxcheck-drive`, version 1). */

import type { Severity, Verdict } from '../../model/rules/rules.js';
import type { HelloAnswer } from '../trace/wire/wire.js';
import { type SuiteEvidence, decideVerdict } from './verdict.js';

export interface CommonReport<Role extends string> {
  readonly format: 'paxcheck-drive';
  readonly version: 1;
  readonly role: Role;
  readonly implementation: HelloAnswer['implementation'];
  readonly verdict: Verdict;
  /**
   * False if an acceptor never promised or voted, a leader never proposed, a learner or cluster
   * never decided, or the successful operations of Maelstrom nodes prove nothing.
   */
  readonly tested: boolean;
  /** The verdict as one sentence. */
  readonly summary: string;
}

export function composeCommonReport<Role extends string>(
  role: Role,
  implementation: HelloAnswer['implementation'],
  evidence: SuiteEvidence,
  summarize: (verdict: Verdict) => string,
): CommonReport<Role> {
  const verdict = decideVerdict(evidence);
  return {
    format: 'paxcheck-drive',
    version: 1,
    role,
    implementation,
    verdict,
    tested: evidence.tested,
    summary: summarize(verdict),
  };
}

/** A counterexample: a run of a cluster with this implementation that violates a safety property. */
export interface Counterexample {
  readonly property: string;
  readonly because: string;
  /** Describes which nodes make up the cluster. */
  readonly cluster: string;
  readonly actions: number;
  /** The run as numbered steps. Indented lines describe the effect of a step. */
  readonly run: readonly string[];
}

export interface Nondeterminism {
  readonly inputs: readonly string[];
  readonly first: readonly string[];
  readonly second: readonly string[];
}

/** The report on one acceptor, leader or learner. A `Case` is a violating input sequence. */
export interface SingleRoleReport<Role extends string, Case> extends CommonReport<Role> {
  /** The protocol family that was tested for. Absent for single-decree Paxos. */
  readonly profile?: 'register' | 'multi' | 'fast';
  /** The shortest input sequence whose last answer violates a rule. */
  readonly symptom?: Case;
  /** The shortest sequence that explains `consequence`. Absent if `symptom` explains it. */
  readonly proof?: Case;
  /** The shortest sequence for each violated rule that neither `symptom` nor `proof` shows. */
  readonly others: readonly Case[];
  readonly consequence?: Counterexample;
  /** Cluster properties that fail even though agreement holds. */
  readonly deviations: readonly { readonly property: string; readonly because: string }[];
  readonly nondeterministic?: Nondeterminism;
  readonly rules: readonly CountedRuleResult[];
  /** The assumptions that the verdict depends on. */
  readonly assumptions: readonly string[];
  readonly notChecked: readonly string[];
  readonly next: readonly string[];
}

export interface RuleResult {
  readonly id: string;
  readonly severity: Severity;
  readonly result: 'kept' | 'broken' | 'not tested';
  /** The number of answers or events that could have violated the rule. */
  readonly exercised: number;
}

export interface CountedRuleResult extends RuleResult {
  /** The number of answers that violated the rule. */
  readonly broken: number;
}

export const ruleResultOf = (
  { id, severity }: Pick<RuleResult, 'id' | 'severity'>,
  exercised: number,
  isBroken: boolean,
): RuleResult => ({
  id,
  severity,
  result: isBroken ? 'broken' : exercised > 0 ? 'kept' : 'not tested',
  exercised,
});
