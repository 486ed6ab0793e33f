/**
 * Handwritten traces of what clients are told. Each example's `about` field justifies its expected
 * result.
 */
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import type { CorpusEntry } from './corpus.js';
import type { Example } from './example.js';
import { entriesOf, violating } from './example.js';
import { ACCEPTORS, nodesWith, SYNOD_HEADER } from './headers.js';
import { eventOf, P1_ELECTED } from './notation.js';

const HEADER: TraceHeader = {
  ...SYNOD_HEADER,
  version: '1.1',
  profile: 'multi',
  nodes: [
    ...nodesWith(['acceptor'], ACCEPTORS),
    ...nodesWith(['leader', 'learner'], ['p1']),
    ...nodesWith(['client'], ['c1', 'c2']),
  ],
  complete: ['propose', 'prepare', 'promise', 'accept', 'accepted'],
};

/** Returns the proposal of a value and the two votes that choose it. */
const choose = (value: string, fields: object = {}): TraceEvent[] =>
  [`p1 accept 1 ${value}`, `a1 accepted 1 ${value}`, `a2 accepted 1 ${value}`].map((line) => ({
    ...eventOf('synod', line),
    ...fields,
  }));

const REQUEST: TraceEvent = { at: 'c1', kind: 'propose', op: 'w1', value: 'x' };
const OTHER_REQUEST: TraceEvent = { at: 'c2', kind: 'propose', op: 'w2', value: 'y' };
const FAILED: TraceEvent = { at: 'c1', kind: 'failed', op: 'w1' };
const REPLY: TraceEvent = { at: 'c1', kind: 'returned', op: 'w1', slot: 1 };
const START = [...P1_ELECTED, REQUEST];
const IN_SLOT = { slot: 1 };
const BATCHES: Partial<TraceHeader> = { version: '1.4' };

const REPLY_EXAMPLES: readonly Example[] = [
  {
    id: 'reply-after-quorum',
    about: 'c1 is told of slot 1 after two votes have chosen its request there',
    events: [...START, ...choose('x', IN_SLOT), REPLY],
  },
  {
    id: 'reply-before-quorum',
    about: 'c1 is told of slot 1 after one vote, so a later leader may fill the slot otherwise',
    ...violating('decision-has-quorum', [...START, ...choose('x', IN_SLOT).slice(0, 2)], REPLY),
  },
  {
    id: 'reply-names-other-slot',
    about: 'c1 is told of slot 1, which holds the request of c2',
    ...violating('reply-is-chosen', [...START, OTHER_REQUEST, ...choose('y', IN_SLOT)], REPLY),
  },
  {
    id: 'reply-in-batch',
    about: 'c1 is told of slot 1, whose batch holds its request',
    header: BATCHES,
    events: [...START, OTHER_REQUEST, ...choose('yx', { slot: 1, ops: ['w2', 'w1'] }), REPLY],
  },
  {
    id: 'reply-outside-batch',
    about: 'c1 is told of slot 1, whose batch holds only the request of c2',
    header: BATCHES,
    ...violating(
      'reply-is-chosen',
      [
        ...START,
        OTHER_REQUEST,
        // Only the proposal lists the batch, so a report must cite it.
        choose('y', { slot: 1, ops: ['w2'] })[0]!,
        ...choose('y', { slot: 1 }).slice(1),
      ],
      REPLY,
    ),
  },
];

const failureExamples = (chooseX: readonly TraceEvent[]): Example[] => [
  {
    id: 'failed-then-chosen',
    about: 'the only request for x is reported as failed, and x is then chosen',
    ...violating('failed-has-no-effect', START, FAILED, chooseX),
  },
  {
    id: 'chosen-then-failed',
    about: 'x is chosen, and the only request for x is then reported as failed',
    ...violating('failed-has-no-effect', [...START, ...chooseX], FAILED),
  },
  {
    id: 'failed-then-retried',
    about: 'c1 retries its failed request, so the second attempt may be the one that is chosen',
    events: [...START, FAILED, { ...REQUEST }, ...chooseX],
  },
  {
    id: 'failed-with-same-value',
    about: 'the request of c1 fails, but c2 requests x too',
    events: [...START, { ...OTHER_REQUEST, value: 'x' }, FAILED, ...chooseX],
  },
];

const BOUNDS = { ballots: 1, values: 2 };
const SLOTLESS_HEADERS: readonly TraceHeader[] = [
  { ...HEADER, profile: 'synod' },
  { ...HEADER, profile: 'register', initial: 'empty' },
  {
    ...HEADER,
    version: '1.3',
    profile: 'fast',
    fastQuorums: { kind: 'flexible', phase1: 2, phase2: 3 },
  },
];

/**
 * Per-node Multi-Paxos traces are left out by default, because the library's `check` must accept
 * every stored trace, and those need `checkAll`.
 */
export const clientEntries = ({ withPerNodeLogs = false } = {}): CorpusEntry[] => [
  ...[...REPLY_EXAMPLES, ...failureExamples(choose('x', IN_SLOT))].flatMap((example) =>
    entriesOf(withPerNodeLogs ? example : { ...example, needsTotalOrder: true }, HEADER, BOUNDS),
  ),
  ...SLOTLESS_HEADERS.flatMap((header) =>
    failureExamples(choose('x'))
      .filter(({ id }) => id.startsWith('failed-then'))
      .flatMap((example) => entriesOf(example, header, BOUNDS)),
  ),
];
