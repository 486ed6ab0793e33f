/**
 * The catalogue of rules, with the severity of violating each. Ids are never reused, and
 * spec/synod.md is normative. The guards are in acceptor-rules.ts, `model/leader.ts`,
 * cluster-rules.ts, log-rules.ts and unlogged-step-rules.ts.
 */
import { isFinished } from '../draft.js';
import { WHOLE_LOG_RULES } from './whole-log-rules.js';

/**
 * The consequence of violating a rule.
 * - `consensus`: the violation is itself unsafe, such as two chosen values.
 * - `safety`: it may lead to disagreement; the model checker decides whether it can in each case.
 * - `deviation`: it differs from the reference but is harmless alone.
 * - `warning`: it is allowed but worth a look.
 */
export type Severity = 'consensus' | 'safety' | 'deviation' | 'warning';

/**
 * The rank of a severity: 0 for a violation, 1 for a deviation, and 2 for a warning. Each report
 * format has its own labels for the three ranks.
 */
export type SeverityRank = 0 | 1 | 2;

const SEVERITY_RANKS: Readonly<Record<Severity, SeverityRank>> = {
  consensus: 0,
  safety: 0,
  deviation: 1,
  warning: 2,
};

export const severityRankOf = (severity: Severity): SeverityRank => SEVERITY_RANKS[severity];

/** Returns true if violating a rule of this severity is, or may lead to, a disagreement. */
export const isSafetySeverity = (severity: Severity): boolean => severityRankOf(severity) === 0;

export interface Rule {
  readonly id: string;
  readonly severity: Severity;
  readonly sentence: string;
}

const rule = (severity: Severity, id: string, sentence: string): Rule => ({
  id,
  severity,
  sentence,
});

const ALL_WITH_DRAFTS: readonly Rule[] = [
  rule('safety', 'promise-kept', 'An acceptor casts no new vote below a ballot that it promised.'),
  rule(
    'safety',
    'promise-reports-highest-vote',
    'A promise reports the highest vote that its acceptor cast.',
  ),
  rule('deviation', 'promise-monotone', "An acceptor's promises do not go down."),
  rule('deviation', 'promise-has-prepare', 'A promise answers a prepare that was sent.'),
  rule(
    'safety',
    'vote-has-proposal',
    'A vote is for a value that the leader of its ballot proposed.',
  ),
  rule('safety', 'one-vote-per-ballot', 'An acceptor votes for at most one value in a ballot.'),
  rule('deviation', 'vote-monotone', "An acceptor's votes do not go down."),
  rule(
    'safety',
    'restart-remembers',
    'After a restart an acceptor knows what it had promised and voted.',
  ),
  rule('deviation', 'down-is-silent', 'A node does nothing between its crash and its restart.'),
  rule('safety', 'ballot-owned', 'A ballot has one leader.'),
  rule('deviation', 'ballot-opened', 'A leader proposes in a ballot that it opened with prepare.'),
  rule('safety', 'one-value-per-ballot', 'A leader proposes one value in a ballot.'),
  rule(
    'safety',
    'accept-has-quorum',
    'A leader proposes after a quorum of phase 1 promised its ballot.',
  ),
  rule(
    'safety',
    'accept-takes-highest-vote',
    'A leader proposes the value of the highest vote that its quorum reports, if there is one.',
  ),
  rule(
    'safety',
    'decision-has-quorum',
    'A value is decided after a quorum of phase 2 voted for it in one ballot.',
  ),
  rule('consensus', 'agreement', 'No two different values are chosen or decided.'),
  rule('consensus', 'decision-stable', 'A learner does not change its mind.'),
  rule('consensus', 'validity', 'Only a value that was proposed is decided.'),
  rule(
    'safety',
    'promise-covers-slots',
    'A promise for many slots reports every slot in which its acceptor voted, unless it was decided and trimmed.',
  ),
  rule('safety', 'applied-is-decided', 'A state machine applies only what is chosen in its slot.'),
  rule(
    'consensus',
    'applied-in-order',
    'A state machine applies the slots in their order, each once and none left out.',
  ),
  rule(
    'safety',
    'configuration-of-slot',
    'All nodes go by the same configuration in a slot, and know it before they use the slot.',
  ),
  rule(
    'consensus',
    'read-is-fresh',
    'A read finds every slot of which a client was told before the read began.',
  ),
  rule('safety', 'quorums-intersect', 'Every quorum of phase 1 meets every quorum of phase 2.'),
  rule('warning', 'needless-refusal', 'An acceptor refuses only what it must refuse.'),
];

/**
 * The linearizability rule. It applies only to register traces that record client calls and
 * results.
 */
export const LINEARIZABILITY_RULE: Rule = rule(
  'consensus',
  'linearizable',
  'Operations of clients take effect one after the other, each between its ' +
    'beginning and its end, and find what the one before left.',
);

export const RULES: readonly Rule[] = ALL_WITH_DRAFTS.filter(isFinished);

/** The ids of all rules that traces are checked against, including unfinished rules. */
export const CHECKED_RULE_IDS: readonly string[] = ALL_WITH_DRAFTS.map(({ id }) => id);

/** Finds a rule by id, even an unfinished one. Throws if there is no such rule. */
export function ruleNamed(id: string): Rule {
  const match = [...ALL_WITH_DRAFTS, LINEARIZABILITY_RULE, ...WHOLE_LOG_RULES].find(
    (candidate) => candidate.id === id,
  );
  if (match === undefined) throw new Error(`no rule ${id}`);
  return match;
}

/**
 * The outcome of a check. `unsafe` means that a cluster can choose two values. `deviates` means
 * that the implementation differs from the reference, but no run within the stated bounds violates
 * agreement as a result. `inconclusive` is never a pass.
 */
export type Verdict = 'conforms' | 'deviates' | 'unsafe' | 'inconclusive';

/** All verdicts, worst first. */
export const VERDICTS: readonly Verdict[] = ['unsafe', 'inconclusive', 'deviates', 'conforms'];

/** Returns the worst of the verdicts, or `conforms` if there are none. */
export const worstVerdict = (verdicts: readonly Verdict[]): Verdict =>
  VERDICTS.find((verdict) => verdicts.includes(verdict)) ?? 'conforms';
