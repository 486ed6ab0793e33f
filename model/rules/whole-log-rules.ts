/**
 * The rules of whole-log protocols such as Raft, in which a leader adopts an entire log. The guards
 * of these rules are in whole-log/whole-log.ts, along with whole-log versions of the `agreement`
 * and `restart-remembers` rules.
 */

const rule = <Id extends string>(id: Id, sentence: string) => ({
  id,
  severity: 'safety' as const,
  sentence,
});

export const WHOLE_LOG_RULES = [
  rule(
    'promise-is-highest',
    'An acceptor must not promise a ballot below one that it has already promised.',
  ),
  rule('one-promise-per-ballot', 'An acceptor must promise each ballot to only one leader.'),
  rule(
    'promise-reports-log',
    "A promise must report the last ballot and the length of the acceptor's replicated log.",
  ),
  rule(
    'leader-has-quorum',
    'A leader must collect promises from a quorum before it leads a ballot.',
  ),
  rule(
    'adopts-most-up-to-date',
    "A new leader's replicated log must be at least as up to " +
      'date as every log that its quorum reports.',
  ),
  rule(
    'leader-has-chosen',
    "A leader's replicated log must start with all entries chosen in lower ballots.",
  ),
  rule('one-leader-per-ballot', 'Each ballot must have only one leader.'),
  rule('leader-only-appends', 'Within a ballot, the leader may only append to its replicated log.'),
  rule('vote-keeps-promise', 'An acceptor must not vote below a ballot that it has promised.'),
  rule('vote-has-accept', "An acceptor must vote only for entries that the ballot's leader has."),
  rule(
    'vote-keeps-log',
    'When it votes, an acceptor must not truncate entries that the leader also has.',
  ),
  rule(
    'vote-cuts-stale-tail',
    'When a vote overwrites entries, the acceptor must truncate all later entries that the leader does not have.',
  ),
  rule(
    'chosen-has-votes',
    'Entries count as chosen only after a quorum has voted for them in one ballot.',
  ),
  rule('decided-is-chosen', 'A node must decide only entries that are chosen.'),
];

/**
 * The rules of membership changes, whose guards are in whole-log/membership.ts. They need `configure`
 * events, so a result lists one of them only if the trace exercised it.
 */
export const MEMBERSHIP_RULES = [
  rule(
    'one-change-at-a-time',
    'A leader may append a membership change only after the previous change is committed.',
  ),
  rule(
    'commit-before-change',
    'A leader must commit in its own ballot before it uses a single-server change of its own.',
  ),
  rule(
    'configurations-intersect',
    'The quorums of consecutive configurations must intersect, except across a stop-sign.',
  ),
  rule(
    'configuration-is-current',
    "A leader's configuration must be at most one change behind its replicated log.",
  ),
  rule('stop-sign-is-last', 'No entry may follow a stop-sign in the configuration that it ends.'),
  rule(
    'activation-is-due',
    'A node must not use a configuration earlier than the protocol activates it.',
  ),
];

/** The decided entries stay chosen, so a node that forgets them endangers only its state machine. */
export const DECIDED_INDEX_RULE = {
  id: 'decided-only-grows',
  severity: 'deviation',
  sentence: "A node's decided index must not decrease unless the node restarts.",
} as const;

export type WholeLogRuleId = (typeof WHOLE_LOG_RULES | typeof MEMBERSHIP_RULES)[number]['id'];
