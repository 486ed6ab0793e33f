/** Says which rules a cluster test has exercised. */

import { LINEARIZABILITY_RULE, RULES } from '../../../../model/rules/rules.js';
import { SERVICE_RULES } from '../../../../model/rules/service-rules.js';
import { MEMBERSHIP_RULES, WHOLE_LOG_RULES } from '../../../../model/rules/whole-log-rules.js';
import { isSafetyFinding } from '../../../check/rules/finding.js';
import { type RuleResult, ruleResultOf } from '../../common-report.js';
import type { ClusterHarness } from '../harness/harness.js';
import { type ReportedFailure, findingFor } from '../triage/failures.js';

export function summarizeRules(
  harness: ClusterHarness,
  failures: readonly ReportedFailure[],
): RuleResult[] {
  const violatedRules = new Set(
    failures.flatMap((failure) => [
      findingFor(failure)?.rule,
      ...failure.result.findings.filter(isSafetyFinding).map(({ rule }) => rule),
    ]),
  );
  const rules = [
    ...WHOLE_LOG_RULES,
    ...MEMBERSHIP_RULES,
    ...RULES,
    LINEARIZABILITY_RULE,
    ...SERVICE_RULES,
  ];
  return rules.flatMap((rule) => {
    const exercisedCount = harness.statistics.exercisedCounts.get(rule.id);
    if (exercisedCount === undefined) return [];
    const isBroken = violatedRules.has(rule.id);
    return [ruleResultOf(rule, Math.max(exercisedCount, Number(isBroken)), isBroken)];
  });
}

export const ONLY_DECISIONS = ', but only decisions were compared';

/** Returns true if no safety rule on promises, proposals or votes was exercised. */
export const comparesOnlyDecisions = (rules: readonly RuleResult[]): boolean =>
  !rules.some(({ id, exercised }) => exercised > 0 && BALLOT_RULES.includes(id));

/** Every profile exercises one of these as soon as its nodes report promises, proposals or votes. */
const BALLOT_RULES = [
  'promise-kept',
  'one-promise-per-ballot',
  'one-value-per-ballot',
  'accept-has-quorum',
  'vote-has-proposal',
  'vote-has-accept',
  'decision-has-quorum',
];
