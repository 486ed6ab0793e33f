/** Builds the output of `paxcheck explain` for an id that a report prints. */
import { RULES_BEHIND } from '../../../model/properties/derivation.js';
import type { FindingKind } from '../../../model/rules/finding-kinds.js';
import { EVIDENCE_KINDS, FAILURE_KINDS } from '../../../model/rules/finding-kinds.js';
import { RUNNER_FINDINGS } from '../text/runner-findings.js';
import { REGISTER_INVARIANTS } from '../../../model/properties/register.js';

export const RULE_TOPICS: readonly FindingKind[] = [
  ...FAILURE_KINDS,
  ...EVIDENCE_KINDS,
  ...RUNNER_FINDINGS,
  ...REGISTER_INVARIANTS.map(({ name, sentence }) => ({
    id: name,
    sentence,
    meaning: 'This is an invariant of a register, whose value may change. See spec/registers.md.',
  })),
];

const invariantsNeeding = (id: string): string[] =>
  Object.entries(RULES_BEHIND)
    .filter(([, rules]) => rules.includes(id))
    .map(([name]) => name);

export function describeRule({ id, sentence, meaning }: FindingKind): string[] {
  const invariants = invariantsNeeding(id);
  return [
    `${id}: ${sentence}`,
    '',
    meaning,
    ...(invariants.length === 0
      ? []
      : [
          '',
          `These invariants depend on it: ${invariants.join(', ')}.`,
          `For more, run "paxcheck explain ${invariants[0]!} --counterexamples".`,
        ]),
  ];
}

export const ruleJson = ({ id, sentence, meaning }: FindingKind): object => ({
  format: 'paxcheck-explanation',
  version: 1,
  name: id,
  kind: 'rule',
  sentence,
  meaning,
  invariants: invariantsNeeding(id),
});
