/**
 * Fast Paxos example traces. The handwritten traces cover collisions and every rule that works
 * differently in fast ballots. The generated traces are the shortest counterexamples of the buggy
 * Fast Paxos variants.
 */

import { findAmbiguousQuorums, fastPaxos } from '../../model/fast.js';
import {
  type FastMutant,
  BALLOTS_OF_FAST_MUTANTS,
  FAST_MUTANTS,
  fastWith,
} from '../../model/mutants/fast-mutants.js';
import { type Cluster, type Transition, blockers } from '../../model/synod.js';
import { range } from '../../model/util/lists.js';
import { explore } from '../engine/paxos/engine.js';
import { traceOfRun } from '../trace/from-run.js';
import type { TraceHeader } from '../trace/wire/wire.js';
import type { CorpusEntry } from './corpus.js';
import { type Example, entryOf } from './example.js';
import { clusterOf, SYNOD_HEADER } from './headers.js';
import { perNodeForms } from './rule-forms.js';

const EVENT_KINDS = [
  'prepare',
  'promise',
  'accept',
  'accepted',
  'nack',
  'chosen',
  'decided',
  'propose',
  'crash',
  'restart',
];

const fastCluster = (acceptorCount: number, fastQuorumSize: number): Partial<TraceHeader> => ({
  nodes: clusterOf(
    range(1, acceptorCount).map((number) => `a${number}`),
    ['c1'],
  ),
  fastQuorums: { kind: 'flexible', phase1: fastQuorumSize, phase2: fastQuorumSize },
});

/** By default there are four acceptors, of which any three form both a classic and a fast quorum. */
const HEADER: TraceHeader = {
  ...SYNOD_HEADER,
  ...fastCluster(4, 3),
  version: '1.3',
  profile: 'fast',
  complete: EVENT_KINDS,
};

const FAST_BALLOT_START = ['c1 propose x', 'c1 propose y', 'p1 accept 1 any=true'];
const COLLISION = [
  ...FAST_BALLOT_START,
  'a1 accepted 1 x',
  'a2 accepted 1 x',
  'a3 accepted 1 y',
  'a4 accepted 1 y',
];
/**
 * Events after which value x may be chosen: x has two of the three votes it needs, and acceptor a4
 * may have cast the third.
 */
const POSSIBLY_CHOSEN_X = [
  ...FAST_BALLOT_START,
  'a1 accepted 1 x',
  'a2 accepted 1 x',
  'a3 accepted 1 y',
  'p2 prepare 2',
  'a1 promise 2 1:x',
  'a2 promise 2 1:x',
  'a3 promise 2 1:y',
];

const EXAMPLES: readonly Example[] = [
  {
    id: 'fast-chosen',
    about:
      'three of four acceptors vote for the same client value, so it ' +
      'is chosen without passing through a leader',
    events: [
      ...FAST_BALLOT_START,
      'a1 accepted 1 x',
      'a2 accepted 1 x',
      'a4 accepted 1 x',
      'l1 decided x',
      'a3 accepted 1 y',
      'l2 decided x',
    ],
  },
  {
    id: 'fast-collision',
    about:
      'the votes collide, so no value can be chosen in ballot 1 ' +
      'and the leader of ballot 2 may propose z',
    events: [
      ...COLLISION,
      'c1 propose z',
      'p2 prepare 2',
      'a1 promise 2 1:x',
      'a2 promise 2 1:x',
      'a3 promise 2 1:y',
      'a4 promise 2 1:y',
      'p2 accept 2 z',
      'a1 accepted 2 z',
      'a2 accepted 2 z',
      'a3 accepted 2 z',
      'l1 decided z',
    ],
  },
  {
    id: 'fast-again',
    about: 'the leader of ballot 2 may propose any value, and lets clients propose again',
    events: [
      ...COLLISION,
      'p2 prepare 2',
      'a1 promise 2 1:x',
      'a3 promise 2 1:y',
      'a4 promise 2 1:y',
      'a2 promise 2 1:x',
      'p2 accept 2 any=true',
      'a1 accepted 2 y',
      'a2 accepted 2 y',
      'a3 accepted 2 y',
      'l1 decided y',
    ],
  },
  {
    id: 'fast-accept-takes-highest-vote-kept',
    about: 'a4 may have voted for x, so the leader of ballot 2 proposes x',
    events: [
      ...POSSIBLY_CHOSEN_X,
      'p2 accept 2 x',
      'a4 accepted 1 x',
      'a1 accepted 2 x',
      'l1 decided x',
    ],
  },
  {
    id: 'fast-accept-takes-highest-vote-broken',
    about:
      'the leader of ballot 2 proposes y, although a vote from a4 ' +
      'can still make x chosen in ballot 1',
    firstViolation: { line: 12, rule: 'accept-takes-highest-vote' },
    events: [...POSSIBLY_CHOSEN_X, 'p2 accept 2 y'],
  },
  {
    id: 'fast-vote-has-proposal-kept',
    about: 'acceptors vote for client values after the leader allows any value',
    events: [...FAST_BALLOT_START, 'a1 accepted 1 y', 'a2 accepted 1 x'],
  },
  {
    id: 'fast-vote-has-proposal-broken',
    firstViolation: { line: 9, rule: 'vote-has-proposal' },
    header: fastCluster(3, 3),
    about:
      'a3 votes for a client value that the leader did not allow; a1 and a2 can ' +
      'choose x, while the next leader sees one vote for x and one for y',
    events: [
      'c1 propose x',
      'c1 propose y',
      'p2 prepare 2',
      'a1 promise 2',
      'a2 promise 2',
      'p2 accept 2 x',
      'a1 accepted 2 x',
      'a3 accepted 2 y',
    ],
  },
  {
    id: 'fast-one-vote-per-ballot-kept',
    about: "an acceptor that has already voted refuses another client's value",
    events: [...FAST_BALLOT_START, 'a1 accepted 1 x', 'a1 nack 1 accept'],
  },
  {
    id: 'fast-one-vote-per-ballot-broken',
    about: 'a1 and a2 vote for both values in ballot 1, so each value gets three votes',
    firstViolation: { line: 7, rule: 'one-vote-per-ballot' },
    events: [
      ...FAST_BALLOT_START,
      'a1 accepted 1 x',
      'a2 accepted 1 x',
      'a1 accepted 1 y',
      'a2 accepted 1 y',
    ],
  },
  {
    id: 'fast-decision-has-quorum-kept',
    about: 'a fast ballot needs votes from four of five acceptors',
    header: fastCluster(5, 4),
    events: [
      ...FAST_BALLOT_START,
      'a1 accepted 1 x',
      'a2 accepted 1 x',
      'a3 accepted 1 x',
      'a4 accepted 1 x',
      'l1 decided x',
    ],
  },
  {
    id: 'fast-decision-has-quorum-broken',
    firstViolation: { line: 8, rule: 'decision-has-quorum' },
    header: fastCluster(5, 4),
    about:
      'l1 decides x after only three of five votes; a4 and a5 can vote ' +
      'for y, which lets the next leader propose any value',
    events: [
      ...FAST_BALLOT_START,
      'a1 accepted 1 x',
      'a2 accepted 1 x',
      'a3 accepted 1 x',
      'l1 decided x',
    ],
  },
  {
    id: 'fast-quorums-intersect-broken',
    firstViolation: { line: 1, rule: 'quorums-intersect' },
    header: fastCluster(3, 2),
    about:
      'the fast quorum is a simple majority, so two acceptors can report x ' +
      'and y while the third has made one of them chosen',
    events: [...FAST_BALLOT_START, 'a1 accepted 1 x'],
  },
  {
    id: 'fast-one-value-per-ballot-broken',
    verdict: 'deviates',
    firstViolation: { line: 6, rule: 'one-value-per-ballot' },
    header: fastCluster(3, 3),
    about: 'the leader lets clients propose and then proposes x itself, as any client could',
    events: [...FAST_BALLOT_START, 'a1 accepted 1 y', 'p1 accept 1 x'],
  },
  {
    id: 'fast-votes-hidden',
    about: 'votes may be missing, so only decisions are checked',
    verdict: 'inconclusive',
    header: { complete: EVENT_KINDS.filter((kind) => kind !== 'accepted') },
    events: [...FAST_BALLOT_START, 'a1 accepted 1 x', 'l1 decided x'],
  },
  {
    id: 'fast-votes-hidden-broken',
    about: 'votes may be missing, and two learners decide different values',
    firstViolation: { line: 7, rule: 'agreement' },
    header: { complete: EVENT_KINDS.filter((kind) => kind !== 'accepted') },
    events: [...FAST_BALLOT_START, 'a1 accepted 1 x', 'l1 decided x', 'l2 decided y'],
  },
];

/**
 * Returns true for a step that correct Fast Paxos could not take: a forbidden proposal or a second
 * vote in a ballot.
 */
function isViolatingStep(
  mutant: FastMutant,
  stateBefore: Cluster,
  { action, next }: Transition,
): boolean {
  if (action.kind === 'accept')
    return (
      blockers(fastPaxos(mutant.acceptors, BALLOTS_OF_FAST_MUTANTS, 2), stateBefore, action)
        .length > 0
    );
  return (
    action.kind === 'vote' &&
    next.acceptors[action.acceptor]!.history.votes.filter(({ ballot }) => ballot === action.ballot)
      .length > 1
  );
}

function mutantEntry(mutant: FastMutant): CorpusEntry {
  const protocol = fastWith(mutant, mutant.acceptors, BALLOTS_OF_FAST_MUTANTS, 2);
  const { start, transitions } = explore(protocol, { symmetry: 'none' }).properties.find(
    ({ name }) => name === 'Agreement',
  )!.run!;
  const id = `mutant-${mutant.id}`;
  const violatingIndex = transitions.findIndex((transition, index) =>
    isViolatingStep(mutant, transitions[index - 1]?.next ?? start, transition),
  );
  const line =
    findAmbiguousQuorums(protocol.quorums) !== null
      ? 1
      : traceOfRun(protocol, { start, transitions: transitions.slice(0, violatingIndex) }).length +
        1;
  return {
    id,
    about: `${mutant.title}; Agreement is violated after ${transitions.length} actions`,
    lines: traceOfRun(protocol, { start, transitions }, { id, title: mutant.title }),
    bounds: { acceptors: mutant.acceptors, ballots: BALLOTS_OF_FAST_MUTANTS, values: 2 },
    expectedVerdict: 'unsafe',
    firstViolation: { line, rule: mutant.rule! },
  };
}

export const fastEntries = (): CorpusEntry[] => [
  ...EXAMPLES.map((example) => entryOf(example, HEADER, { ballots: 2, values: 3 })).flatMap(
    (entry) => [entry, ...perNodeForms(entry)],
  ),
  ...FAST_MUTANTS.map(mutantEntry),
];
