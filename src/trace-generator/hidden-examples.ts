/**
 * Handwritten incomplete traces, in which some kinds of event are not logged. Each trace violates a
 * rule regardless of what the unlogged events were.
 */

import type { Verdict } from '../../model/rules/rules.js';
import type { Step } from './notation.js';

export interface HiddenExample {
  readonly id: string;
  readonly rule: string;
  readonly lines: readonly Step[];
  readonly line: number;
  readonly verdict: Verdict;
  readonly explanation: string;
  readonly complete: readonly string[];
  readonly order?: 'per-node';
}

export const HIDDEN_EXAMPLES: readonly HiddenExample[] = [
  {
    id: 'hidden-promises-report-another-value',
    rule: 'accept-takes-highest-vote',
    complete: [],
    lines: ['a2 promise 2 1:y', 'a3 promise 2 1:y', 'a1 promise 2 2:x'],
    line: 4,
    verdict: 'unsafe',
    explanation:
      'the leader of ballot 2 needed a promise from a2 or a3, which had both voted for y ' +
      'in ballot 1, yet it proposed x; y is chosen, and x can be chosen too',
  },
  {
    id: 'hidden-votes-decide',
    rule: 'accept-takes-highest-vote',
    complete: ['accept'],
    lines: ['p1 accept 1 x', 'l1 decided x', 'p2 accept 3 y'],
    line: 4,
    verdict: 'unsafe',
    explanation:
      'a quorum voted for x in ballot 1, the only ballot that proposed x, so the leader ' +
      'of ballot 3 must have seen that vote; y can be chosen after x',
  },
  {
    id: 'hidden-promises-of-a-quorum-named',
    rule: 'accept-has-quorum',
    complete: ['accepted'],
    lines: [
      'a1 accepted 2 y',
      { at: 'p2', kind: 'accept', ballot: 2, value: 'y', quorum: ['a1', 'a2'] },
      'a2 accepted 1 x',
    ],
    line: 4,
    verdict: 'unsafe',
    explanation:
      'the leader of ballot 2 counts a promise from a2, but a2 then votes in ' +
      'ballot 1; if a3 does too, x is chosen and y can still be chosen',
  },
  {
    id: 'hidden-promises-forgotten',
    rule: 'accept-has-quorum',
    complete: ['prepare', 'accept', 'accepted'],
    lines: [
      'p1 prepare 1',
      'p2 accept 2 y',
      'a1 accepted 2 y',
      'a1 restart [] 2:y',
      'a2 accepted 2 y',
      'a2 restart [] 2:y',
    ],
    line: 7,
    order: 'per-node',
    verdict: 'inconclusive',
    explanation:
      'the leader of ballot 2 needed a promise from a1 or a2, but ' +
      'both later report having made none; the other promises are not ' +
      'logged, so the safety impact is unknown',
  },
];
