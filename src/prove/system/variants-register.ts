/**
 * The register mutants as formulas. This file has the mutants specific to registers (ids starting
 * with C) and the acceptor mutant A9, whose register version differs from its single-decree
 * version.
 */

import type { Cluster } from '../../../model/synod.js';
import {
  acceptor,
  all,
  and,
  ballot,
  below,
  equal,
  implies,
  not,
  notAbove,
  or,
  some,
  term,
  value,
  type Formula,
  type Term,
} from '../formula/formula.js';
import {
  type SystemParts,
  type StepCase,
  a,
  b,
  c,
  d,
  localMove,
  reportsStored,
  v,
  w,
} from './parts.js';
import { appliesAgain } from './register.js';
import {
  barred,
  forgetsPromise,
  forgetsVote,
  member1,
  member2,
  never,
  promisesBallot,
  quiet,
  reported,
  stored,
  storesVote,
  voted,
} from './relations.js';
import { type Move, type Relation, type Updates, relation } from './system.js';
import { LEADER_FORMULAS } from './variants-leader.js';

const [A, C, E, W] = [acceptor('A'), ballot('C'), ballot('E'), value('W')];
const t = term('t', 'quorum2');

const requestedVote = { ballot: b, value: v };
const voteCase = (
  label: string,
  parameters: readonly Term[],
  condition: Formula,
  updates: Updates,
): StepCase => ({
  label,
  parameters,
  condition,
  updates: { ...promisesBallot(a, b), ...updates },
  announcedVote: requestedVote,
});
const localCase = (
  label: string,
  parameters: readonly Term[],
  condition: Formula,
  updates: Updates,
): StepCase => ({ label, parameters, condition, updates, announcedVote: null });

/** States that the highest vote of acceptor a, which is for value w in ballot c, is chosen. */
const isChosen = and(
  voted(a, c, w),
  all([C, W], implies(voted(a, C, W), notAbove(C, c))),
  all([A], implies(member2(A, t), voted(A, c, w))),
);
const learnMove = (updates: Updates): Move =>
  localMove('learn', localCase('', [c, w, t], isChosen, updates));

/**
 * States that the acceptor knows that its vote is chosen. Used by mutant C5, whose uncommitted
 * state expires.
 */
const knowsVoteIsChosen = relation('committed');
const COMMITTED: Relation = {
  sorts: ['acceptor'],
  isInitiallyTrue: false,
  holdsInCluster: (cluster: Cluster, [x]) =>
    (cluster.acceptors[x!]!.state as { isCommitted: boolean }).isCommitted,
};
const clearsCommitted: Updates = { committed: (x) => and(not(equal(x, a)), knowsVoteIsChosen(x)) };

/**
 * The bound variables of the learner formula. Their names are unique, so that an enclosing formula
 * cannot capture them.
 */
const [AL, ML, BL, WL, QL] = [
  acceptor('AL'),
  acceptor('ML'),
  ballot('BL'),
  value('WL'),
  term('QL', 'quorum1'),
];

export const REGISTER_FORMULAS: Readonly<Record<string, Partial<SystemParts>>> = {
  A9: {
    reportCases: [
      reportsStored[0]!,
      {
        label: 'reports its vote as one in the ballot promised before',
        parameters: [c, w, d],
        condition: and(
          stored(a, c, w),
          not(barred(a, d)),
          all([E], implies(below(E, d), barred(a, E))),
        ),
        report: { ballot: d, value: w },
      },
    ],
  },
  C1: { proposalUpdates: appliesAgain },
  C2: {
    decisionRule: (x) =>
      some(
        [BL, QL, ML, WL],
        and(
          all([AL], implies(member1(AL, QL), quiet(AL, BL, x))),
          member1(ML, QL),
          reported(ML, BL, x, WL),
        ),
      ),
  },
  C3: {
    votes: [
      voteCase('the first', [], never(a), storesVote(a, requestedVote)),
      voteCase(
        'above its highest',
        [c, w],
        and(stored(a, c, w), below(c, b)),
        storesVote(a, requestedVote),
      ),
      voteCase('not above its highest', [c, w], and(stored(a, c, w), notAbove(b, c)), {}),
    ],
    moves: [learnMove(forgetsPromise(a))],
  },
  C4: { adoptionCases: LEADER_FORMULAS.P3!.adoptionCases! },
  C5: {
    relations: { committed: COMMITTED },
    votes: [
      voteCase('the first', [], never(a), { ...storesVote(a, requestedVote), ...clearsCommitted }),
      voteCase('in another ballot', [c, w], and(stored(a, c, w), not(equal(c, b))), {
        ...storesVote(a, requestedVote),
        ...clearsCommitted,
      }),
      voteCase('again in the same ballot', [w], stored(a, b, w), storesVote(a, requestedVote)),
    ],
    internalStepCases: [
      localCase('all expires', [], not(knowsVoteIsChosen(a)), {
        ...forgetsPromise(a),
        ...forgetsVote(a),
      }),
      localCase(
        'its promise falls to its vote',
        [c, w],
        and(knowsVoteIsChosen(a), stored(a, c, w)),
        promisesBallot(a, c),
      ),
      localCase('its promise expires', [], and(knowsVoteIsChosen(a), never(a)), forgetsPromise(a)),
    ],
    moves: [learnMove({ committed: (x) => or(knowsVoteIsChosen(x), equal(x, a)) })],
  },
};
