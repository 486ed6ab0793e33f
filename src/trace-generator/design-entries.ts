/**
 * Corpus entries for the safe designs that relax the rules of phase 1, and for their unsafe twins. The
 * expected verdicts and lines follow from the stated reasons, not from the checker's output.
 */

import type { PromiseVote, TraceEvent } from '../trace/wire/wire.js';
import type { CorpusEntry } from './corpus.js';
import { endingIn, entryOf } from './example.js';
import { ACCEPTORS, nodesWith, SYNOD_HEADER } from './headers.js';
import { type Step, CHOSEN_X, eventsOf, VOTED_X } from './notation.js';

const promiseOfA3 = (vote: PromiseVote): TraceEvent => ({
  at: 'a3',
  kind: 'promise',
  ballot: 2,
  votes: [vote],
});

/** In an entry with a violated rule, the last step is the violation. */
function entry(name: string, about: string, steps: readonly Step[], rule?: string): CorpusEntry {
  const events = eventsOf('synod', steps);
  const hasFlag = events.some((event) => event.kind === 'promise' && event.votes?.[0]?.chosen);
  return entryOf(
    { id: `design-${name}`, about, ...endingIn(events, rule) },
    { ...SYNOD_HEADER, version: hasFlag ? '1.4' : '1.0' },
    { ballots: 3, values: 2 },
  );
}

const chosenReportEntries = (name: string, vote: PromiseVote): CorpusEntry[] => [
  entry(`${name}-kept`, 'a3 reports the chosen value x, which the leader proposes at once', [
    ...CHOSEN_X,
    'p2 prepare 2',
    promiseOfA3(vote),
    'p2 accept 2 x',
    'a3 accepted 2 x',
  ]),
  entry(
    `${name}-broken`,
    'a3 reports x as chosen after one vote, but a2 and a3 can still choose y',
    [...VOTED_X, 'p2 prepare 2', promiseOfA3(vote)],
    'promise-reports-highest-vote',
  ),
];

/** Ballot 2 proposes y, but gets no vote. */
const PROPOSED_Y = [...VOTED_X, 'p2 prepare 2', 'a2 promise 2', 'a3 promise 2', 'p2 accept 2 y'];

const knownValueEntries = (): CorpusEntry[] => [
  entry(
    'remembered-proposal-kept',
    'p2 proposed y in ballot 2, above the reported vote for x, so y is safe in ballot 3',
    [
      ...PROPOSED_Y,
      'p2 prepare 3',
      'a1 promise 3 1:x',
      'a2 promise 3',
      'p2 accept 3 y',
      'a1 accepted 3 y',
      'a2 accepted 3 y',
    ],
  ),
  entry(
    'remembered-proposal-broken',
    'p1 proposed x in ballot 1, but a reported vote for y is higher, and y is chosen',
    [
      ...PROPOSED_Y,
      'a2 accepted 2 y',
      'a3 accepted 2 y',
      'p1 prepare 3',
      'a1 promise 3 1:x',
      'a2 promise 3 2:y',
      'p1 accept 3 x',
    ],
    'accept-takes-highest-vote',
  ),
  entry(
    'decided-value-kept',
    'p1 saw that x is chosen, so it needs no promises to propose x again',
    [...CHOSEN_X, 'p1 chosen x', 'a3 crash', 'p1 prepare 3', 'p1 accept 3 x'],
  ),
  entry(
    'decided-value-broken',
    'p1 proposes x again without promises, but x has one vote, so ballot 2 can choose y',
    [...VOTED_X, 'a3 crash', 'p1 prepare 3', 'p1 accept 3 x'],
    'accept-has-quorum',
  ),
];

function colocatedEntry(
  name: string,
  about: string,
  steps: readonly Step[],
  rule?: string,
): CorpusEntry {
  return entryOf(
    { id: `design-${name}`, about, ...endingIn(steps, rule) },
    { ...SYNOD_HEADER, nodes: nodesWith(['acceptor', 'leader', 'learner'], ACCEPTORS) },
    { ballots: 4, values: 2 },
  );
}

const A1_VOTED_X = VOTED_X.map((step) => step.replace('p1', 'a1'));
const A2_PASSED_ON_X = [
  ...A1_VOTED_X,
  'a2 prepare 2',
  'a2 promise 2',
  'a1 promise 2 1:x',
  'a3 prepare 3',
  'a2 promise 3 1:x',
];

const substituteEntries = (): CorpusEntry[] => [
  colocatedEntry(
    'passed-on-proposal-kept',
    'a2 reports x, which it read in a promise for its own ballot but never voted for',
    [...A2_PASSED_ON_X, 'a3 promise 3', 'a3 accept 3 x'],
  ),
  colocatedEntry(
    'passed-on-proposal-broken',
    'a3 takes two reports of x for a quorum, but only a1 voted, so a2 and a3 can choose y',
    [...A2_PASSED_ON_X, 'a1 promise 3 1:x', 'a3 decided x'],
    'decision-has-quorum',
  ),
  colocatedEntry(
    'choosing-vote-kept',
    'a1 reports its vote in ballot 1, which chose x, although it voted for x again in ballot 2',
    [
      ...A1_VOTED_X,
      'a2 accepted 1 x',
      'a1 decided x',
      'a2 prepare 2',
      'a1 promise 2 1:x',
      'a2 promise 2 1:x',
      'a2 accept 2 x',
      'a1 accepted 2 x',
      'a3 prepare 3',
      'a1 promise 3 1:x',
    ],
  ),
  colocatedEntry(
    'choosing-vote-broken',
    "a1 reports x from ballot 1, but ballot 3 chose x, so a2's vote for y in ballot 2 outranks it",
    [
      ...A1_VOTED_X,
      'a2 prepare 2',
      'a2 promise 2',
      'a3 promise 2',
      'a2 accept 2 y',
      'a2 accepted 2 y',
      'a3 prepare 3',
      'a1 promise 3 1:x',
      'a3 promise 3',
      'a3 accept 3 x',
      'a1 accepted 3 x',
      'a3 accepted 3 x',
      'a1 decided x',
      'a2 prepare 4',
      'a1 promise 4 1:x',
    ],
    'promise-reports-highest-vote',
  ),
];

export const designEntries = (): CorpusEntry[] => [
  ...chosenReportEntries('chosen-flag', { value: 'x', chosen: true }),
  ...chosenReportEntries('infinite-ballot', { ballot: 2 ** 31 - 1, value: 'x' }),
  entry('early-phase-1-kept', 'one promise reports x from ballot 1, so x is safe in ballot 2', [
    ...VOTED_X,
    'p2 prepare 2',
    'a1 promise 2 1:x',
    'p2 accept 2 x',
    'a2 accepted 2 x',
    'a3 accepted 2 x',
  ]),
  entry(
    'early-phase-1-broken',
    'one promise for ballot 3 reports x from ballot 1, but ballot 2 can choose y with a2 and a3',
    [...VOTED_X, 'p2 prepare 3', 'a1 promise 3 1:x', 'p2 accept 3 x'],
    'accept-has-quorum',
  ),
  ...knownValueEntries(),
  ...substituteEntries(),
];
