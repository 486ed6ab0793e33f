/**
 * Handwritten traces of a CASPaxos-style register. Each example's `about` field justifies its
 * expected result, which is worked out by hand and not copied from the checker's output.
 */

import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import type { CorpusEntry } from './corpus.js';
import { type Example, entriesOf, violating } from './example.js';
import { ACCEPTORS, LEADERS, nodesWith, SYNOD_HEADER } from './headers.js';
import { CHOSEN_X, eventsOf, VOTED_X } from './notation.js';

const KINDS = ['prepare', 'promise', 'accept', 'accepted', 'decided'];

const HEADER: TraceHeader = {
  ...SYNOD_HEADER,
  version: '1.1',
  profile: 'register',
  nodes: [
    ...nodesWith(['acceptor'], ACCEPTORS),
    ...nodesWith(['leader', 'learner'], LEADERS),
    ...nodesWith(['client'], ['c1', 'c2']),
  ],
  complete: KINDS,
};

const events = (...lines: string[]): TraceEvent[] => eventsOf('register', lines);

const decidedEvent = (at: string, ballot: number, value: string): TraceEvent => ({
  at,
  kind: 'decided',
  ballot,
  value,
});

const WRITE_X = [...events(...CHOSEN_X), decidedEvent('p1', 1, 'x')];
const WRITE_Y = [
  ...events('p2 prepare 2', 'a2 promise 2 1:x', 'a3 promise 2', 'p2 accept 2 y'),
  ...events('a2 accepted 2 y', 'a3 accepted 2 y'),
  decidedEvent('p2', 2, 'y'),
];

const removeValues = (event: TraceEvent): TraceEvent =>
  JSON.parse(
    JSON.stringify(event, (key, value: unknown) => (key === 'value' ? undefined : value)),
  ) as TraceEvent;

/** Events in which client c1 writes x and then y, and client c2 then starts a read. */
const BEFORE_READ: TraceEvent[] = [
  { at: 'c1', kind: 'propose', does: 'write', value: 'x' },
  ...WRITE_X,
  { at: 'c1', kind: 'returned' },
  { at: 'c1', kind: 'propose', does: 'write', value: 'y' },
  ...WRITE_Y,
  { at: 'c1', kind: 'returned' },
  { at: 'c2', kind: 'propose', does: 'read', value: null },
];

/**
 * Options for the examples with client operations. Linearizability depends on real time, so these
 * examples need a total order of events and have no variant ordered per node.
 */
const WITH_CLIENTS = { header: { complete: [...KINDS, 'propose'] }, needsTotalOrder: true };

/** Events in which ballot 2 replaces x with a tombstone, for which a1 and a2 vote. */
const WRITE_TOMBSTONE = [
  ...WRITE_X,
  ...events('a3 accepted 1 x', 'p2 prepare 2', 'a1 promise 2 1:x', 'a2 promise 2 1:x'),
  ...events('p2 accept 2 empty', 'a1 accepted 2 empty', 'a2 accepted 2 empty'),
  decidedEvent('p2', 2, 'empty'),
];
const deletion = (at: string): TraceEvent => ({ at, kind: 'state', promised: 2, votes: [] });

const EXAMPLES: readonly Example[] = [
  {
    id: 'two-updates',
    about: 'ballot 2 reads the chosen value x and replaces it with y',
    events: [...WRITE_X, ...WRITE_Y],
  },
  {
    id: 'no-values',
    about: 'ballot 2 reads the update of ballot 1 and replaces it; no event has a value',
    events: [...WRITE_X, ...WRITE_Y].map(removeValues),
  },
  {
    id: 'unchosen-update',
    about: 'only a1 votes for x, so ballot 2 may overlook it',
    events: [
      ...VOTED_X,
      ...events('p2 prepare 2', 'a2 promise 2', 'a3 promise 2'),
      ...events('p2 accept 2 y', 'a2 accepted 2 y', 'a3 accepted 2 y'),
      decidedEvent('p2', 2, 'y'),
    ],
  },
  {
    id: 'fresh-read',
    about: 'a read that starts after y was written returns y',
    ...WITH_CLIENTS,
    events: [...BEFORE_READ, { at: 'c2', kind: 'returned', value: 'y' }],
  },
  {
    id: 'stale-read',
    about: 'a read that starts after y was written returns the older x',
    ...WITH_CLIENTS,
    ...violating('linearizable', BEFORE_READ, { at: 'c2', kind: 'returned', value: 'x' }),
  },
  {
    id: 'broken-promise',
    about:
      'a2 votes in ballot 1 after promising ballot 2, so x is chosen and ballot 2 can overwrite it unread',
    ...violating(
      'promise-kept',
      [...VOTED_X, ...events('p2 prepare 2', 'a2 promise 2', 'a3 promise 2')],
      'a2 accepted 1 x',
    ),
  },
  {
    id: 'forgotten-vote',
    about: 'a2 does not report its vote for the chosen x, so ballot 2 loses that update',
    ...violating(
      'promise-reports-highest-vote',
      [...WRITE_X, 'p2 prepare 2'],
      'a2 promise 2',
      events('a3 promise 2', 'p2 accept 2 y', 'a2 accepted 2 y', 'a3 accepted 2 y'),
    ),
  },
  {
    id: 'no-quorum',
    about: 'p2 proposes with only the promise of a3, which never saw the chosen x',
    ...violating(
      'accept-has-quorum',
      [...WRITE_X, ...events('p2 prepare 2', 'a3 promise 2')],
      'p2 accept 2 y',
    ),
  },
  {
    id: 'key-deleted',
    about:
      'every acceptor holds the tombstone before any deletes it, and ballot 3 creates the key again',
    header: { initial: 'empty' },
    events: [
      ...WRITE_TOMBSTONE,
      'a3 accepted 2 empty',
      ...['a1', 'a2', 'a3'].map(deletion),
      ...events('p1 prepare 3', 'a2 promise 3', 'a3 promise 3', 'p1 accept 3 y'),
      ...events('a2 accepted 3 y', 'a3 accepted 3 y'),
    ],
  },
  {
    id: 'key-deleted-early',
    about: 'a2 deletes the tombstone while a3 still holds x, so ballot 3 brings x back',
    header: { initial: 'empty' },
    ...violating('restart-remembers', WRITE_TOMBSTONE, deletion('a2'), [
      ...events('p1 prepare 3', 'a2 promise 3', 'a3 promise 3 1:x', 'p1 accept 3 x'),
      ...events('a2 accepted 3 x', 'a3 accepted 3 x'),
    ]),
  },
];

export const registerEntries = (): CorpusEntry[] =>
  EXAMPLES.flatMap((example) => entriesOf(example, HEADER, { ballots: 2, values: 2 }));
