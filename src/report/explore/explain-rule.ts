/** Builds the output of `paxcheck explain` for an id that a report prints. */

import { RULES_BEHIND } from '../../../model/properties/derivation.js';
import { REGISTER_INVARIANTS } from '../../../model/properties/register.js';
import {
  type FindingKind,
  EVIDENCE_KINDS,
  FAILURE_KINDS,
} from '../../../model/rules/finding-kinds.js';
import { isRuleId, RULE_GUIDES } from '../text/rule-guides.js';
import { RUNNER_FINDINGS } from '../text/runner-findings.js';
import { wrapLine } from '../text/terminal.js';

export interface ReportTopic extends FindingKind {
  /** Paragraphs by label, which the text shows in place of `meaning`. */
  readonly paragraphs?: Readonly<Record<string, string>>;
}

const LABEL_WIDTH = 13;
const TEXT_WIDTH = 67;

function withGuide(kind: FindingKind): ReportTopic {
  if (!isRuleId(kind.id)) return kind;
  const { why, how } = RULE_GUIDES[kind.id];
  return { ...kind, paragraphs: { Why: why, 'To keep it': how, Severity: kind.meaning } };
}

const LIVELOCK: FindingKind = {
  id: 'livelock',
  sentence: 'The nodes keep taking steps, but never reach their goal.',
  meaning:
    'This is a failure of liveness, not of safety. In the usual case, two proposers pre-empt each ' +
    'other with ever higher ballots. Let a refused proposer wait for a timer before it retries. ' +
    'In your own model, a "recoverable" property with "everyRun" finds livelocks, and must name ' +
    'that step in "timers". A run that returns to an earlier state is a proof. One that only ' +
    'needs ever higher numbers is evidence, so raise "spare" to see whether it ends. ' +
    'See docs/guides/custom-models.md#livelocks.',
};

export const RULE_TOPICS: readonly ReportTopic[] = [
  ...FAILURE_KINDS.map(withGuide),
  LIVELOCK,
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

const paragraphLines = ([label, text]: [string, string]): string[] =>
  wrapLine(text, TEXT_WIDTH).map(
    (line, index) => (index === 0 ? `${label}:` : '').padEnd(LABEL_WIDTH) + line.trimStart(),
  );

export function describeRule({ id, sentence, meaning, paragraphs }: ReportTopic): string[] {
  const invariants = invariantsNeeding(id);
  return [
    `${id}: ${sentence}`,
    '',
    ...(paragraphs === undefined ? [meaning] : Object.entries(paragraphs).flatMap(paragraphLines)),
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
