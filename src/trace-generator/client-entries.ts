/**
 * Handwritten traces of what clients are told. Each example's `about` field justifies its expected
 * result.
 */

import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import type { CorpusEntry } from './corpus.js';
import { type Example, entriesOf, violating } from './example.js';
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

/** Slot 2 chooses the request of c1, while slot 1 is still free. */
const GAP = [...START, ...choose('x', { slot: 2 })];
const REPLY_ABOVE_GAP: TraceEvent = { ...REPLY, slot: 2 };
const Y_IN_GAP = choose('y', IN_SLOT);

const ORDER_EXAMPLES: readonly Example[] = [
  {
    id: 'write-after-reply',
    about: 'c2 begins after c1 is told of slot 2, and its request goes above the gap, into slot 3',
    events: [...GAP, REPLY_ABOVE_GAP, OTHER_REQUEST, ...choose('y', { slot: 3 })],
  },
  {
    id: 'write-overlaps-reply',
    about: 'c2 begins before c1 is told of slot 2, so its request may take effect first, in slot 1',
    events: [...GAP, OTHER_REQUEST, REPLY_ABOVE_GAP, ...Y_IN_GAP],
  },
  {
    id: 'write-overtakes-reply',
    about: 'c2 begins after c1 is told of slot 2, but its request takes effect first, in slot 1',
    ...violating(
      'write-follows-reply',
      [...GAP, REPLY_ABOVE_GAP, OTHER_REQUEST, ...Y_IN_GAP.slice(0, 2)],
      Y_IN_GAP[2]!,
    ),
    needsTotalOrder: true,
  },
];

const COMMANDS: Partial<TraceHeader> = {
  ...BATCHES,
  complete: [...HEADER.complete, 'executed', 'skipped'],
  // Otherwise an execution could precede the start of a per-node trace.
  since: 0,
};
/** Slot 1 executes the request of c2, and slot 2 skips that of c1, which no other slot holds. */
const NEVER_EXECUTED = [
  ...START,
  OTHER_REQUEST,
  ...choose('y', { slot: 1, ops: ['w2'] }),
  ...choose('x', { slot: 2, ops: ['w1'] }),
  'p1 executed 1 w2',
  'p1 skipped 2 w1',
];
/** The request of c1 is executed in slot 1 with the result 1, and its retry is chosen in slot 2. */
const RETRY_CHOSEN = [
  ...START,
  ...choose('x', { slot: 1, ops: ['w1'] }),
  'p1 executed 1 w1 1',
  { ...REQUEST },
  ...choose('x', { slot: 2, ops: ['w1'] }),
];

const SKIP_EXAMPLES: readonly Example[] = [
  {
    id: 'skipped-then-failed',
    about: 'the request of c1 is skipped and never executed, and c1 is told that it failed',
    header: COMMANDS,
    events: [...NEVER_EXECUTED, FAILED],
  },
  {
    id: 'skipped-then-answered',
    about: 'the request of c1 is skipped and never executed, but c1 is told that it succeeded',
    header: COMMANDS,
    ...violating('reply-is-chosen', NEVER_EXECUTED, 'c1 returned w1 2'),
  },
  {
    id: 'duplicate-same-result',
    about: 'the retry of c1 is skipped, and is answered with the result of its execution',
    header: COMMANDS,
    events: [...RETRY_CHOSEN, 'p1 skipped 2 w1 1', 'c1 returned w1 2'],
  },
  {
    id: 'duplicate-other-result',
    about:
      'the retry of c1 is skipped, and is answered with a result that its execution did not have',
    header: COMMANDS,
    ...violating('same-commands', [...RETRY_CHOSEN, 'p1 skipped 2 w1 2'], 'c1 returned w1 2'),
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
  ...[
    ...REPLY_EXAMPLES,
    ...ORDER_EXAMPLES,
    ...SKIP_EXAMPLES,
    ...failureExamples(choose('x', IN_SLOT)),
  ].flatMap((example) =>
    entriesOf(withPerNodeLogs ? example : { ...example, needsTotalOrder: true }, HEADER, BOUNDS),
  ),
  ...SLOTLESS_HEADERS.flatMap((header) =>
    failureExamples(choose('x'))
      .filter(({ id }) => id.startsWith('failed-then'))
      .flatMap((example) => entriesOf(example, header, BOUNDS)),
  ),
];
