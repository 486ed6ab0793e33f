/**
 * Handwritten traces of Raft-like protocols (the `whole-log` profile). Each example's `about` field
 * justifies its expected result, which is worked out by hand and not copied from the checker's
 * output.
 */

import type { TraceHeader } from '../../trace/wire/wire.js';
import type { CorpusEntry } from '../corpus.js';
import { type Example, type ExampleBounds, entriesOf, violating } from '../example.js';
import { SYNOD_HEADER } from '../headers.js';
import { eventOf, eventsOf } from '../notation.js';
import { MEMBERSHIP_PAIRS } from './membership-pairs.js';
import { REPLICATION_PAIRS } from './replication-pairs.js';
import { type RulePair, nodesOf } from './runs.js';
import { SERVICE_PAIRS } from './service-pairs.js';

const HEADER: TraceHeader = {
  ...SYNOD_HEADER,
  version: '1.2',
  profile: 'whole-log',
  stamp: 'entry',
  nodes: nodesOf(3),
  complete: ['promise', 'accept', 'accepted', 'chosen'],
};

/** Node n1 becomes leader of ballot 1 with n2's promise, and appends entry 1 to its own log. */
const APPEND = [
  'n1 promise 1 n1 [0,0]',
  'n2 promise 1 n1 [0,0]',
  'n1 accept 1 0',
  'n1 accept 1 1',
  'n1 accepted 1 1',
];
const COMMIT = [...APPEND, 'n2 accepted 1 1', 'n1 chosen 1 1'];

/** Node n2, which has entry 1, becomes leader of ballot 2 with n3's promise. */
const FAILOVER = ['n2 promise 2 n2 [1,1]', 'n3 promise 2 n2 [0,0]', 'n2 accept 2 1'];

const violatingLine = (
  rule: string,
  before: readonly string[],
  violation: string,
  after: readonly string[] = [],
): ReturnType<typeof violating> =>
  violating(
    rule,
    eventsOf('whole-log', before),
    eventOf('whole-log', violation),
    eventsOf('whole-log', after),
  );

const EXAMPLES: readonly Example[] = [
  {
    id: 'leader-change',
    about: 'n2 takes over with the chosen entry 1, and commits entry 2 of its own ballot',
    events: eventsOf('whole-log', [
      ...COMMIT,
      ...FAILOVER,
      'n2 accept 2 2',
      'n2 accepted 2 2',
      'n3 accepted 2 2',
      'n2 chosen 2 2',
    ]),
  },
  {
    id: 'history-stamp',
    about: 'with the stamp "history", n2 commits the adopted entry 1 again without appending',
    header: { stamp: 'history' },
    events: eventsOf('whole-log', [
      ...COMMIT,
      ...FAILOVER,
      'n2 accepted 2 1',
      'n3 accepted 2 1',
      'n2 chosen 2 1',
    ]),
  },
  {
    id: 'unchosen-entry',
    about: 'only n1 has entry 1 of ballot 1, so ballot 2 may replace it',
    events: eventsOf('whole-log', [
      ...APPEND,
      'n3 promise 2 n3 [0,0]',
      'n2 promise 2 n3 [0,0]',
      'n3 accept 2 0',
      'n3 accept 2 1',
      'n3 accepted 2 1',
      'n1 accepted 2 1',
      'n3 chosen 2 1',
    ]),
  },
  {
    id: 'broken-promise',
    about:
      'n2 votes in ballot 1 after promising ballot 2, so entry 1 is chosen and n3 can replace it',
    ...violatingLine(
      'vote-keeps-promise',
      [...APPEND, 'n3 promise 2 n3 [0,0]', 'n2 promise 2 n3 [0,0]'],
      'n2 accepted 1 1',
      ['n1 chosen 1 1'],
    ),
  },
  {
    id: 'forgotten-log',
    about: 'n2 reports an empty log although it has the chosen entry 1, so n3 can replace it',
    ...violatingLine(
      'promise-reports-log',
      [...COMMIT, 'n3 promise 2 n3 [0,0]'],
      'n2 promise 2 n3 [0,0]',
    ),
  },
  {
    id: 'stale-leader',
    about: 'n3 leads with an empty log although n2 reported the chosen entry 1',
    ...violatingLine(
      'adopts-most-up-to-date',
      [...COMMIT, 'n3 promise 2 n3 [0,0]', 'n2 promise 2 n3 [1,1]'],
      'n3 accept 2 0',
    ),
  },
  {
    id: 'no-quorum',
    about:
      'n3 leads with only its own promise and an empty log, so it can replace the chosen entry 1',
    ...violatingLine('leader-has-quorum', [...COMMIT, 'n3 promise 2 n3 [0,0]'], 'n3 accept 2 0'),
  },
  {
    id: 'early-commit',
    about: 'n1 commits entry 1 with only its own vote, so n2 and n3 can choose another',
    ...violatingLine('chosen-has-votes', APPEND, 'n1 chosen 1 1'),
  },
];

function examplesOf({ rule, variant, header, start, kept, broken }: RulePair): Example[] {
  const complete = [
    ...new Set([...(header?.complete ?? HEADER.complete), 'restart', 'snapshot', 'configure']),
  ];
  const pairHeader = { version: '1.5', ...header, complete };
  const name = variant === undefined ? rule : `${rule}-${variant}`;
  const { before = [], violation, after, verdict = 'unsafe' } = broken;
  return [
    {
      id: `${name}-kept`,
      about: kept.about,
      header: pairHeader,
      events: eventsOf('whole-log', [...start, ...kept.lines]),
    },
    {
      id: `${name}-broken`,
      about: broken.about,
      verdict,
      header: pairHeader,
      ...violatingLine(rule, [...start, ...before], violation, after),
      // Another interleaving may avoid the violation, or put another one first.
      needsTotalOrder: true,
    },
  ];
}

/**
 * Returns the example's bounds, which are at least 2. These traces contain no values, so the
 * `values` bound is used as the maximum log length.
 */
function boundsOf({ events }: Example): ExampleBounds {
  const accepts = events.flatMap((event) =>
    typeof event !== 'string' && event.kind === 'accept' ? [event] : [],
  );
  return {
    ballots: Math.max(2, ...accepts.map(({ ballot }) => Number(ballot))),
    values: Math.max(2, ...accepts.map(({ upto }) => Number(upto))),
  };
}

/** Returns the corpus entries for Raft-like (whole-log) protocols. */
export const wholeLogEntries = (): CorpusEntry[] =>
  [
    ...EXAMPLES,
    ...[...REPLICATION_PAIRS, ...MEMBERSHIP_PAIRS, ...SERVICE_PAIRS].flatMap(examplesOf),
  ].flatMap((example) => entriesOf(example, HEADER, boundsOf(example)));
