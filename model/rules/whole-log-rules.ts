/**
 * The rules of whole-log protocols such as Raft, in which a leader adopts an entire log. The guards
 * of these rules are in whole-log/whole-log.ts, along with whole-log versions of the `agreement`
 * and `restart-remembers` rules.
 */

const rule = (id: string, sentence: string) => ({ id, severity: 'safety' as const, sentence });

export const WHOLE_LOG_RULES = [
  rule('promise-is-highest', 'An acceptor promises no ballot below one that it promised.'),
  rule('one-promise-per-ballot', 'An acceptor promises a ballot to one leader.'),
  rule('promise-reports-log', 'A promise reports where the log of its acceptor ends.'),
  rule('leader-has-quorum', 'A leader begins after a quorum promised its ballot.'),
  rule(
    'adopts-most-up-to-date',
    'A leader goes on from a log that is as up to date as each that its quorum reports.',
  ),
  rule('leader-has-chosen', 'The log of a leader begins with all that was chosen before.'),
  rule('one-leader-per-ballot', 'A ballot has one leader.'),
  rule('leader-only-appends', 'The log of a ballot only grows.'),
  rule('vote-keeps-promise', 'An acceptor casts no vote below a ballot that it promised.'),
  rule('vote-has-accept', 'A vote is for entries that the leader of its ballot has.'),
  rule('vote-keeps-log', 'A vote drops no entry that the log of its leader has, too.'),
  rule(
    'chosen-has-votes',
    'Entries are chosen after a quorum voted in one ballot for a log that has them.',
  ),
  rule('decided-is-chosen', 'Only what is chosen is decided.'),
];
