/**
 * Handwritten traces of Raft-like protocols (the `whole-log` profile). Each example's `about` field
 * justifies its expected result, which is worked out by hand and not copied from the checker's
 * output.
 */
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import type { CorpusEntry } from './corpus.js';
import type { Example } from './example.js';
import { entriesOf, violating } from './example.js';

const HEADER: TraceHeader = {
  format: 'paxos-trace',
  version: '1.2',
  profile: 'whole-log',
  stamp: 'entry',
  nodes: ['n1', 'n2', 'n3'].map((id) => ({ id, roles: ['acceptor', 'leader', 'learner'] })),
  quorums: { kind: 'majority' },
  ballots: { kind: 'integer' },
  order: 'total',
  complete: ['promise', 'accept', 'accepted', 'chosen'],
  durable: 'before-send',
  source: { implementation: 'written by hand' },
};

/** The last ballot and the length of a node's log. */
type LogEndTuple = [ballot: number, length: number];
const EMPTY_LOG_END: LogEndTuple = [0, 0];

const promise = (at: string, ballot: number, to: string, logEnd: LogEndTuple): TraceEvent => ({
  at,
  kind: 'promise',
  ballot,
  to,
  last: logEnd,
});

const eventsOf =
  (kind: 'accept' | 'accepted' | 'chosen') =>
  (at: string, ballot: number, upto: number): TraceEvent => ({ at, kind, ballot, upto });
const accept = eventsOf('accept');
const acceptedEvent = eventsOf('accepted');
const chosen = eventsOf('chosen');

/** Node n1 becomes leader of ballot 1 with n2's promise, and appends entry 1 to its own log. */
const APPEND = [
  promise('n1', 1, 'n1', EMPTY_LOG_END),
  promise('n2', 1, 'n1', EMPTY_LOG_END),
  accept('n1', 1, 0),
  accept('n1', 1, 1),
  acceptedEvent('n1', 1, 1),
];
const COMMIT = [...APPEND, acceptedEvent('n2', 1, 1), chosen('n1', 1, 1)];

/** Node n2, which has entry 1, becomes leader of ballot 2 with n3's promise. */
const FAILOVER = [
  promise('n2', 2, 'n2', [1, 1]),
  promise('n3', 2, 'n2', EMPTY_LOG_END),
  accept('n2', 2, 1),
];

const EXAMPLES: readonly Example[] = [
  {
    id: 'leader-change',
    about: 'n2 takes over with the chosen entry 1, and commits entry 2 of its own ballot',
    events: [
      ...COMMIT,
      ...FAILOVER,
      accept('n2', 2, 2),
      acceptedEvent('n2', 2, 2),
      acceptedEvent('n3', 2, 2),
      chosen('n2', 2, 2),
    ],
  },
  {
    id: 'history-stamp',
    about: 'with the stamp "history", n2 commits the adopted entry 1 again without appending',
    header: { stamp: 'history' },
    events: [
      ...COMMIT,
      ...FAILOVER,
      acceptedEvent('n2', 2, 1),
      acceptedEvent('n3', 2, 1),
      chosen('n2', 2, 1),
    ],
  },
  {
    id: 'unchosen-entry',
    about: 'only n1 has entry 1 of ballot 1, so ballot 2 may replace it',
    events: [
      ...APPEND,
      promise('n3', 2, 'n3', EMPTY_LOG_END),
      promise('n2', 2, 'n3', EMPTY_LOG_END),
      accept('n3', 2, 0),
      accept('n3', 2, 1),
      acceptedEvent('n3', 2, 1),
      acceptedEvent('n1', 2, 1),
      chosen('n3', 2, 1),
    ],
  },
  {
    id: 'broken-promise',
    about:
      'n2 votes in ballot 1 after promising ballot 2, so entry 1 is chosen and n3 can replace it',
    ...violating(
      'vote-keeps-promise',
      [...APPEND, promise('n3', 2, 'n3', EMPTY_LOG_END), promise('n2', 2, 'n3', EMPTY_LOG_END)],
      acceptedEvent('n2', 1, 1),
      [chosen('n1', 1, 1)],
    ),
  },
  {
    id: 'forgotten-log',
    about: 'n2 reports an empty log although it has the chosen entry 1, so n3 can replace it',
    ...violating(
      'promise-reports-log',
      [...COMMIT, promise('n3', 2, 'n3', EMPTY_LOG_END)],
      promise('n2', 2, 'n3', EMPTY_LOG_END),
    ),
  },
  {
    id: 'stale-leader',
    about: 'n3 leads with an empty log although n2 reported the chosen entry 1',
    ...violating(
      'adopts-most-up-to-date',
      [...COMMIT, promise('n3', 2, 'n3', EMPTY_LOG_END), promise('n2', 2, 'n3', [1, 1])],
      accept('n3', 2, 0),
    ),
  },
  {
    id: 'no-quorum',
    about:
      'n3 leads with only its own promise and an empty log, so it can replace the chosen entry 1',
    ...violating(
      'leader-has-quorum',
      [...COMMIT, promise('n3', 2, 'n3', EMPTY_LOG_END)],
      accept('n3', 2, 0),
    ),
  },
  {
    id: 'early-commit',
    about: 'n1 commits entry 1 with only its own vote, so n2 and n3 can choose another',
    ...violating('chosen-has-votes', APPEND, chosen('n1', 1, 1)),
  },
];

/**
 * Returns the corpus entries for Raft-like (whole-log) protocols. These traces contain no values,
 * so each entry's `values` bound is used as the maximum log length.
 */
export const wholeLogEntries = (): CorpusEntry[] =>
  EXAMPLES.flatMap((example) =>
    entriesOf(example, HEADER, { acceptors: 3, ballots: 2, values: 2 }),
  );
