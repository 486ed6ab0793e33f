/** Everything that a report can name as a finding, apart from the model's properties. */

import { type Rule, EVERY_RULE } from './rules.js';

export interface FindingKind extends Pick<Rule, 'id' | 'sentence'> {
  /** What such a finding means for the user. */
  readonly meaning: string;
}

const MEANING_OF_SEVERITY: Readonly<Record<Rule['severity'], string>> = {
  consensus: 'A violation is unsafe in itself.',
  safety: 'A violation may lead to disagreement. The report says whether it can in that run.',
  deviation: 'A violation differs from the reference protocol, but is harmless alone.',
  warning: 'A violation is allowed, but worth a look.',
};

/** The findings about an implementation: the rules, and the failures that only `drive` can see. */
export const FAILURE_KINDS: readonly FindingKind[] = [
  ...EVERY_RULE.map(({ id, sentence, severity }) => ({
    id,
    sentence,
    meaning: MEANING_OF_SEVERITY[severity],
  })),
  {
    id: 'stuck',
    sentence:
      'When a quorum of nodes is up and their network is reliable, a client that retries ' +
      'gets a new request completed, and every replica that follows the log catches up.',
    meaning:
      'This is a failure of liveness, not of safety. Look for a message that is never resent, ' +
      'a timer that is not set again, or a wait for more than a quorum.',
  },
  {
    id: 'assertion',
    sentence: 'A node handles every input without failing an assertion, throwing or exiting.',
    meaning:
      "The run ends there, so its effect on safety is unknown. Start from the node's output " +
      'in the report.',
  },
  {
    id: 'nondeterministic',
    sentence: 'An implementation answers the same inputs in the same way.',
    meaning:
      'Otherwise a failure cannot be replayed. Look for clocks, random numbers, threads, ' +
      'and state that survives init.',
  },
];

/** The findings about a trace's evidence, which the CI formats list like rules. */
export const EVIDENCE_KINDS: readonly FindingKind[] = [
  {
    id: 'inconclusive',
    sentence: 'A trace must hold enough evidence for a verdict.',
    meaning:
      'This is never a pass. The report names the missing events or the limit that was reached.',
  },
  {
    id: 'no-order',
    sentence: "Some order of the nodes' events must satisfy the rules.",
    meaning:
      'Either events are missing or a node violates a rule. The report names the event that fits no order.',
  },
];
