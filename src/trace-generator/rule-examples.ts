/**
 * The handwritten traces for rule-entries.ts. Each string is an event: node, kind, ballot and
 * value. `1:x` is a vote for x in ballot 1.
 */

import type { Verdict } from '../../model/rules/rules.js';
import type { QuorumRule, TraceHeader } from '../trace/wire/wire.js';
import { SYNOD_HEADER } from './headers.js';
import { type Step, CHOSEN_X, PROPOSED_X, VOTED_X } from './notation.js';

export interface RuleExample {
  readonly rule: string;
  /** Names the traces, if the rule has several examples. */
  readonly name?: string;
  readonly keeps: readonly Step[];
  readonly breaks: readonly Step[];
  /** The line number of the violation in this example's faulty trace. The header is line 1. */
  readonly line: number;
  readonly verdict: Verdict;
  /** The reason for the expected verdict. */
  readonly because: string;
  readonly quorums?: { readonly keeps: QuorumRule; readonly breaks: QuorumRule };
  readonly header?: Partial<TraceHeader>;
}

/**
 * Acceptors a2 and a3 promise ballot 2 without having voted, so the leader of ballot 2 is free to
 * propose y.
 */
const OPEN_2_FREE = ['p2 prepare 2', 'a2 promise 2', 'a3 promise 2'];

const CONTESTED_1 = [
  'p1 prepare 1',
  'p2 prepare 1',
  'a1 promise 1',
  'a2 promise 1',
  'a3 promise 1',
];

const COLOCATED_A3: Partial<TraceHeader> = {
  nodes: SYNOD_HEADER.nodes.map((node) =>
    node.id === 'a3' ? { ...node, roles: ['acceptor', 'leader', 'learner'] } : node,
  ),
};

/** a3 wins ballot 2, and hears of the vote of a1 for x. */
const A3_ELECTED = ['a3 prepare 2', 'a3 promise 2', 'a1 promise 2 1:x'];

export const RULE_EXAMPLES: readonly RuleExample[] = [
  {
    rule: 'promise-kept',
    keeps: [...PROPOSED_X, ...OPEN_2_FREE, 'a1 accepted 1 x', 'a2 nack 1 accept'],
    breaks: [...PROPOSED_X, ...OPEN_2_FREE, 'a2 accepted 1 x'],
    line: 9,
    verdict: 'unsafe',
    because:
      'a1 can still vote and make x chosen in ballot 1, while the ' +
      'promises for ballot 2 let its leader choose y',
  },
  {
    rule: 'promise-kept',
    name: 'copied-entry',
    header: COLOCATED_A3,
    keeps: [...CHOSEN_X, 'p2 prepare 2', 'a3 promise 2', 'a3 decided x', 'a3 accepted 1 x'],
    breaks: [...VOTED_X, ...OPEN_2_FREE, 'a3 accepted 1 x'],
    line: 10,
    verdict: 'unsafe',
    because: 'x was not chosen before a3 copied it, so the leader of ballot 2 can choose y',
  },
  {
    rule: 'promise-kept',
    name: 'adopted-entry',
    header: COLOCATED_A3,
    keeps: [...VOTED_X, ...A3_ELECTED, 'a3 accepted 1 x', 'a3 accept 2 x'],
    breaks: [...VOTED_X, 'a3 prepare 2', 'a3 promise 2', 'a2 promise 2', 'a3 accepted 1 x'],
    line: 10,
    verdict: 'unsafe',
    because: 'no promise reported x to a3, so its vote chooses x while ballot 2 can choose y',
  },
  {
    rule: 'vote-has-proposal',
    name: 'stored-decision',
    header: COLOCATED_A3,
    keeps: [...CHOSEN_X, 'p2 prepare 2', 'a3 promise 2', 'a3 decided x', 'a3 accepted 2 x'],
    breaks: [...CHOSEN_X, 'p2 prepare 2', 'a3 promise 2', 'a3 decided x', 'a3 accepted 2 y'],
    line: 11,
    verdict: 'unsafe',
    because: 'a3 stores y although x is decided, so a new leader can adopt y from it',
  },
  {
    rule: 'accept-takes-highest-vote',
    name: 'own-vote',
    header: COLOCATED_A3,
    keeps: [...CHOSEN_X, ...A3_ELECTED, 'a3 accepted 2 x', 'a3 accept 2 x'],
    breaks: [...CHOSEN_X, ...A3_ELECTED, 'a3 accepted 2 y', 'a3 accept 2 y'],
    line: 11,
    verdict: 'unsafe',
    because: "x is chosen and was reported, but the leader's own vote proposes y",
  },
  {
    rule: 'promise-has-prepare',
    name: 'own-promise',
    header: COLOCATED_A3,
    keeps: [...VOTED_X, 'a3 promise 2', 'a3 prepare 2', 'a1 promise 2 1:x'],
    breaks: ['p1 prepare 1', 'a3 promise 1', 'a3 promise 2', 'a3 prepare 2', 'a1 promise 3'],
    line: 6,
    verdict: 'deviates',
    because: 'a3 may open a ballot with its own promise, but a1 is no leader',
  },
  {
    rule: 'promise-reports-highest-vote',
    keeps: [...CHOSEN_X, 'p2 prepare 2', 'a2 promise 2 1:x', 'a3 promise 2'],
    breaks: [...CHOSEN_X, 'p2 prepare 2', 'a2 promise 2', 'a3 promise 2'],
    line: 9,
    verdict: 'unsafe',
    because:
      'x is chosen, but a2 does not report its vote, so the leader ' +
      'of ballot 2 can choose y with a3',
  },
  {
    rule: 'promise-monotone',
    keeps: [...VOTED_X, 'p2 prepare 2', 'a1 promise 2 1:x', 'a1 promise 2 1:x'],
    breaks: ['p1 prepare 1', 'p2 prepare 2', 'a1 promise 2', 'a1 promise 1'],
    line: 5,
    verdict: 'deviates',
    because:
      'the promise reports the correct vote, and the acceptor ' +
      'still casts no vote below ballot 2',
  },
  {
    rule: 'promise-has-prepare',
    keeps: VOTED_X,
    breaks: ['p1 prepare 1', 'a1 promise 1', 'a1 promise 2'],
    line: 4,
    verdict: 'deviates',
    because: 'an unrequested promise only restricts the acceptor that made it',
  },
  {
    rule: 'vote-has-proposal',
    keeps: VOTED_X,
    breaks: [...VOTED_X, 'a2 accepted 1 y', 'a3 accepted 1 y'],
    line: 7,
    verdict: 'unsafe',
    because:
      'a2 and a3 choose y although ballot 1 proposed x, so a new ' +
      'leader that sees only the vote of a1 can choose x',
  },
  {
    rule: 'one-vote-per-ballot',
    keeps: [...VOTED_X, 'a1 accepted 1 x'],
    breaks: ['p1 accept 1 x', 'a1 accepted 1 x', 'a2 accepted 1 x', 'a1 accepted 1 y'],
    line: 5,
    verdict: 'unsafe',
    because:
      'a1 and a2 have chosen x, but a1 can now report its second ' +
      'vote in that ballot to a new leader',
    header: { complete: ['prepare', 'promise', 'accepted', 'nack', 'decided', 'crash', 'restart'] },
  },
  {
    rule: 'vote-monotone',
    keeps: [
      ...PROPOSED_X,
      'a3 accepted 1 x',
      'p2 prepare 2',
      'a1 promise 2',
      'a2 promise 2',
      'p2 accept 2 y',
      'a3 accepted 2 y',
    ],
    breaks: [
      ...PROPOSED_X,
      'p2 prepare 2',
      'a1 promise 2',
      'a2 promise 2',
      'p2 accept 2 y',
      'a3 accepted 2 y',
      'a3 accepted 1 x',
    ],
    line: 11,
    verdict: 'deviates',
    because:
      'a3 made no promise and ballot 1 can no longer reach a quorum, so the ' +
      'vote is harmless as long as a3 keeps its vote in ballot 2',
  },
  {
    rule: 'restart-remembers',
    keeps: [
      ...CHOSEN_X,
      'a2 crash',
      'a2 restart 1 1:x',
      'p2 prepare 2',
      'a2 promise 2 1:x',
      'a3 promise 2',
    ],
    breaks: [...CHOSEN_X, 'a2 crash', 'a2 restart []', 'p2 prepare 2', 'a3 promise 2'],
    line: 9,
    verdict: 'unsafe',
    because:
      'a1 and a2 have chosen x, but a2 has lost its vote, so a2 and a3 can choose y in ballot 2',
  },
  {
    rule: 'down-is-silent',
    keeps: [...CHOSEN_X, 'a2 crash', 'a2 restart 1 1:x', 'p2 prepare 2', 'a2 promise 2 1:x'],
    breaks: [...CHOSEN_X, 'a2 crash', 'p2 prepare 2', 'a2 promise 2 1:x'],
    line: 10,
    verdict: 'deviates',
    because: 'a2 logs an event while it is crashed, but the event itself is valid',
  },
  {
    rule: 'ballot-owned',
    keeps: ['p1 prepare 1', 'p1 prepare 1', 'p2 prepare 2'],
    breaks: ['p1 prepare 1', 'p2 prepare 1', 'p2 prepare 2'],
    line: 3,
    verdict: 'deviates',
    because:
      'two leaders share a ballot, which is harmless here because ' +
      'they do not both propose in it',
  },
  {
    rule: 'ballot-owned',
    name: 'shared-ballot',
    header: { version: '1.9', ballots: { kind: 'integer', shared: true } },
    keeps: [...CONTESTED_1, 'p1 accept 1 x', 'a1 accepted 1 x', 'a2 accepted 1 x'],
    breaks: [...CONTESTED_1, 'a2 promise 1', 'p1 accept 1 x', 'p2 accept 1 y'],
    line: 7,
    verdict: 'unsafe',
    because:
      'a2 promises a shared ballot to both leaders, so both win it and propose different values',
  },
  {
    rule: 'ballot-opened',
    keeps: ['p1 prepare 1', 'p2 prepare 2', 'p2 accept 2 y', 'a1 accepted 2 y'],
    breaks: ['p1 prepare 1', 'p2 accept 2 y'],
    line: 3,
    verdict: 'deviates',
    because:
      'no acceptor has promised or voted, so no other value can be ' +
      'chosen; this trace does not log promises',
    header: { complete: ['prepare', 'accept', 'accepted', 'nack', 'decided', 'crash', 'restart'] },
  },
  {
    rule: 'one-value-per-ballot',
    keeps: [...PROPOSED_X, 'p1 accept 1 x'],
    breaks: [...PROPOSED_X, 'p1 accept 1 y'],
    line: 6,
    verdict: 'unsafe',
    because:
      'a1 and a2 can vote for x, and an acceptor that receives ' +
      'both proposals can also vote for the second',
  },
  {
    rule: 'accept-has-quorum',
    keeps: ['p1 prepare 1', 'a1 promise 1', ...OPEN_2_FREE, 'p2 accept 2 y'],
    breaks: [...CHOSEN_X, 'p2 prepare 2', 'a3 promise 2', 'p2 accept 2 y'],
    line: 10,
    verdict: 'unsafe',
    because:
      'x is chosen, but the single promise for ballot 2 does not ' +
      'report it, so that ballot can choose y',
  },
  {
    rule: 'accept-takes-highest-vote',
    keeps: [...CHOSEN_X, 'p2 prepare 2', 'a2 promise 2 1:x', 'a3 promise 2', 'p2 accept 2 x'],
    breaks: [...CHOSEN_X, 'p2 prepare 2', 'a2 promise 2 1:x', 'a3 promise 2', 'p2 accept 2 y'],
    line: 11,
    verdict: 'unsafe',
    because: 'x is chosen and was reported, but the leader proposes y',
  },
  {
    rule: 'decision-has-quorum',
    keeps: [...CHOSEN_X, 'l1 decided x'],
    breaks: [...VOTED_X, ...OPEN_2_FREE, 'l1 decided x'],
    line: 10,
    verdict: 'unsafe',
    because:
      'the learner decides x after a single vote, so the leader of ballot 2 can still choose y',
  },
  {
    rule: 'agreement',
    keeps: [...CHOSEN_X, 'l1 decided x', 'l2 decided x'],
    breaks: ['p1 accept 1 x', 'a1 accepted 1 x', 'a2 accepted 1 x', 'l1 decided x', 'l2 decided y'],
    line: 6,
    verdict: 'unsafe',
    because: 'two learners decided different values',
    header: { complete: ['prepare'] },
  },
  {
    rule: 'decision-stable',
    keeps: [...CHOSEN_X, 'l1 decided x', 'l1 decided x'],
    breaks: [...CHOSEN_X, 'l1 decided x', 'l1 decided y'],
    line: 9,
    verdict: 'unsafe',
    because: 'a learner changed its decision',
    header: { complete: ['prepare'] },
  },
  {
    rule: 'validity',
    keeps: ['c1 propose x', ...CHOSEN_X, 'l1 decided x'],
    breaks: ['c1 propose y', ...CHOSEN_X, 'l1 decided x'],
    line: 8,
    verdict: 'unsafe',
    because: 'no client proposed the chosen value',
    header: { complete: [...SYNOD_HEADER.complete, 'propose'] },
  },
  {
    rule: 'quorums-intersect',
    keeps: PROPOSED_X,
    breaks: PROPOSED_X,
    line: 1,
    verdict: 'unsafe',
    because:
      'with three acceptors, a phase 1 quorum of one and a phase 2 ' +
      'quorum of two need not intersect',
    quorums: {
      keeps: { kind: 'flexible', phase1: 2, phase2: 2 },
      breaks: { kind: 'flexible', phase1: 1, phase2: 2 },
    },
  },
  {
    rule: 'needless-refusal',
    keeps: [
      'p2 prepare 2',
      'a1 promise 2',
      'a2 promise 2',
      'p2 accept 2 y',
      'a1 accepted 2 y',
      'p1 prepare 1',
      'a1 nack 1 prepare',
    ],
    breaks: [...VOTED_X, 'p2 prepare 2', 'a1 nack 2 prepare'],
    line: 8,
    verdict: 'conforms',
    because:
      'no promise of a1 forbids ballot 2; the refusal only delays progress, so it is a warning',
  },
];
