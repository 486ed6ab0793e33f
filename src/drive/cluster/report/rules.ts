/** Says which rules a cluster test has exercised. */

import { LINEARIZABILITY_RULE, RULES } from '../../../../model/rules/rules.js';
import { SERVICE_RULES } from '../../../../model/rules/service-rules.js';
import { MEMBERSHIP_RULES, WHOLE_LOG_RULES } from '../../../../model/rules/whole-log-rules.js';
import { type RuleResult, ruleResultOf } from '../../common-report.js';
import type { SuiteFacts } from './facts.js';

/** A rule that one of the `others` violates has its result there. */
export function summarizeRules(
  suite: SuiteFacts,
  others: readonly SuiteFacts[] = [],
): RuleResult[] {
  const broken = others.flatMap(listResults).filter(({ result }) => result === 'broken');
  return listResults(suite).map((rule) => broken.findLast(({ id }) => id === rule.id) ?? rule);
}

function listResults({ failures, statistics }: SuiteFacts): RuleResult[] {
  const violatedRules = new Set(failures.flatMap((failure) => failure.violatedRules));
  const rules = [
    ...WHOLE_LOG_RULES,
    ...MEMBERSHIP_RULES,
    ...RULES,
    LINEARIZABILITY_RULE,
    ...SERVICE_RULES,
  ];
  return rules.flatMap((rule) => {
    const exercisedCount = statistics.exercisedCounts.get(rule.id);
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
