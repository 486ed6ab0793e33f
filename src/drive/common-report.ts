/** The fields that the reports of all roles share (format `paxcheck-drive`, version 1). */
import type { Severity, Verdict } from '../../model/rules/rules.js';
import type { HelloAnswer } from '../trace/wire/wire.js';
import type { SuiteEvidence } from './verdict.js';
import { decideVerdict } from './verdict.js';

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
